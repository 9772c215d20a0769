/*
 * What a hunt and the generator crash-points tell each other about *pairs*, each of a class of crash point and a
 * variant of fault (tracer/fault/online/crash_points.c). The hunt gives its counts in the setting tried=, and the run
 * returns records in run_result.crash_pairs.
 */
#ifndef RUN_CONFIG_PLAN_CRASH_PAIRS_H
#define RUN_CONFIG_PLAN_CRASH_PAIRS_H

#include "base/buf.h"
#include "base/err.h"
#include "base/map.h"

#include <stdint.h>

/* The kinds of fault with which a pair can begin. */
#define CRASH_PAIR_KINDS "crash|power|stop|disk-error|disk-full|fsync-error"

/* Those kinds again, with all disk errors as one. */
enum pair_family { PAIR_CRASH, PAIR_POWER, PAIR_STOP, PAIR_ERROR, PAIR_FAMILIES };
#define PAIR_FAMILY_WORDS "crash|power|stop|error"

/* As a count of tries, this keeps a run from taking the pair. Real counts are less. */
enum { PAIR_SKIPPED = 255 };

enum pair_news {
	PAIR_MET,        /* the run has reached the pair's point for the first time */
	PAIR_TAKEN,      /* it has added the pair's first fault */
	PAIR_ENDED_IDLE, /* background work has ended the pair's sequence before any request, so it has tested little */
	PAIR_IGNORED,    /* the node has repeated the syscall after the pair's error, so further tries are promising */
};

/* A record of run_result.crash_pairs. It travels between two processes of one binary, and is never stored. */
struct crash_pair {
	uint32_t key;
	enum pair_news news;
	unsigned fault; /* with PAIR_TAKEN: the number at the end of that fault's id */
};

/* Returns the family of a kind, or PAIR_FAMILIES if the kind is not among CRASH_PAIR_KINDS. */
enum pair_family crash_pair_family(const char *kind);
/* Returns the key of a pair, from a hash of its class and variant. The two other arguments can be read from the key. */
uint32_t crash_pair_key(uint64_t hash, enum pair_family family, bool in_recovery);
enum pair_family crash_pair_key_family(uint32_t key);
bool crash_pair_key_in_recovery(uint32_t key);

/* Appends a pair's count, which is at most PAIR_SKIPPED, to a value of tried=. */
void crash_pairs_add_tries(struct buf *text, uint32_t key, unsigned tries);
/* Puts the counts of a valid value of tried= into the map, for map_count(). */
void crash_pairs_read_tries(const char *text, struct map *tries);
/* These validate the values of tried= and kinds=. They return 0, or -1 with *e. */
int crash_pairs_check_tries(const char *text, struct err *e);
int crash_pairs_check_kinds(const char *text, struct err *e);
/* Returns whether `word` is among the words of `list`, which are joined by '+'. An empty word never is. */
bool crash_pairs_lists(const char *list, const char *word);

#endif
