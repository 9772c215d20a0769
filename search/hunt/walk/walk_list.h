/*
 * The places at which a test can be late, and their order. Lines come from thread profiles. The first round has each
 * line once, the ends of goroutines, and the writes to files. Later rounds have the other passes of the lines.
 */
#ifndef HUNT_WALK_WALK_LIST_H
#define HUNT_WALK_WALK_LIST_H

#include "base/buf.h"
#include "base/map.h"
#include "base/strvec.h"

#include <jansson.h>

/* What a hunt of `simrun flaky` knows of its test. Each string may be NULL. */
struct walk_aim {
	const char *test;   /* the runner's name of the test, which ends with that of its function */
	const char *source; /* the file of the assertion that has failed natively, without its directory */
	unsigned line;
	uint64_t series;  /* only the places that hunts with the same number have tried are skipped */
	const char *path; /* `source` as the report has it: relative, or in another checkout */
};

enum place_kind {
	PLACE_PASS,  /* one pass of a line, which gets a stall */
	PLACE_LOOP,  /* all passes of a line, which get a short hold each */
	PLACE_ENDS,  /* the ends of all goroutines, which get a short hold each */
	PLACE_WRITE, /* one write to a file, which gets a stall of the disk */
};

struct walk_place {
	enum place_kind kind;
	unsigned round; /* places of a lower round, from 0, are tried first */
	uint64_t key;   /* identifies the place in every hunt of the test */
	uint64_t line;  /* the key of its file and line; 0: it has none */
	char *site;     /* JSON text of a switch without its passes and hold; NULL for a write */
	int64_t pass, last_pass, hold_ns;
	int64_t at_ns;     /* the time of a write */
	unsigned distance; /* the number of lines from the assertion, or from the end of the test */
};

/* The places of one test, and which of them were tried. A zeroed list is empty. */
struct walk_list {
	struct walk_aim aim;
	int64_t longest_ns; /* the limit of all delays of one run together */
	struct walk_place *v;
	size_t n;
	struct strvec sources; /* the files whose lines are places: the assertion's, and the test's */
	bool has_goroutines;
	bool has_native_code; /* if so, a profile with `sources` would show further lines */

	/* The members below are private to walk_list.c. */
	unsigned test_line;
	struct map listed, tried, held, conflicts; /* sets; the first three by place.key, the last by place.line */
};

/*
 * Learns the test's source file and the lines with conflicting accesses from a thread profile. If the hunt is not of a
 * single test, it adds a few hot loops with conflicts to the places at which to delay the program.
 */
void walk_list_survey(struct walk_list *p, const json_t *profile);
/* Adds the lines of the files p->sources that a thread profile has seen to the places at which to delay the test. */
void walk_list_add_lines(struct walk_list *p, const json_t *profile);
/*
 * Adds a write to a file to the places at which to delay the test. `number` is its position among the run's sampled
 * writes.
 */
void walk_list_add_write(struct walk_list *p, unsigned number, int64_t at_ns);
/* Returns the next untried place at which to delay the test, or NULL. The pointer is valid until a place is added. */
const struct walk_place *walk_list_next(const struct walk_list *p);
void walk_list_mark_tried(struct walk_list *p, uint64_t key);
/* Records that the delay at the line or write with this key took effect. The summary counts only those as delayed. */
void walk_list_mark_held(struct walk_list *p, uint64_t key);
/* Appends "each of 14 lines of queue_test.go was late once", and so on. Appends nothing if no place was tried. */
void walk_list_describe(const struct walk_list *p, struct buf *out);
void walk_list_clear(struct walk_list *p);

#endif
