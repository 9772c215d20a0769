/*
 * Selectors name operations of the disk model by what they do and where: "create:data/wal-*", "write:log@2-5". The
 * option -durable and the setting lose= of a power loss take them (docs/reference/causes.md).
 */
#ifndef FSFAULTS_SELECTOR_H
#define FSFAULTS_SELECTOR_H

#include "base/buf.h"
#include "base/err.h"
#include "fsfaults/disk.h"

enum disk_action { DISK_CREATES, DISK_RENAMES, DISK_REMOVES, DISK_WRITES, DISK_RESIZES, DISK_ACTIONS };

/* What a power loss takes of an operation. */
enum disk_portion {
	PORTION_ALL,
	PORTION_DATA,      /* of a write, the data but not the size */
	PORTION_HEAD,      /* its first page or sector */
	PORTION_TAIL,      /* its last page or sector, and the size that reaches there */
	PORTION_TAIL_DATA, /* the same, but not the size */
	PORTION_REMOVAL,   /* of a move between directories, the removal of the old name */
	PORTION_NEW_NAME,  /* or the new name */
};

struct disk_selector {
	enum disk_action action;
	enum disk_portion portion;
	char *pattern;
	uint64_t first, last; /* of the pending operations that match, counted from the newest, which is 1 */
	uint64_t round;       /* 0: each. A fault has one round for each time that a node loses power, from 1. */
	bool at_restart;      /* a rule with DURABLE_AT_RESTART */
};

struct disk_selectors {
	struct disk_selector *v;
	size_t n;
};

/* The rule of -durable that is no selector: everything is durable at the end of set-up. */
#define DURABLE_SETUP "setup"
/* Before a rule, this delays its sync until the node restarts. */
#define DURABLE_AT_RESTART "restart:"

/* Appends one [restart:]ACTION:PATTERN. Returns 0, or -1 with *e. */
int disk_selectors_add_rule(struct disk_selectors *list, const char *text, struct err *e);
/* Appends the selectors of a lose= setting, which are joined by '+'. Returns 0, or -1 with *e. */
int disk_selectors_add_losses(struct disk_selectors *list, const char *text, struct err *e);
/* Removes the selectors of other rounds. */
void disk_selectors_keep_round(struct disk_selectors *list, uint64_t round);
void disk_selectors_clear(struct disk_selectors *list);
/* These only validate. A rule may also be DURABLE_SETUP. */
int disk_rule_check(const char *text, struct err *e);
int disk_losses_check(const char *text, struct err *e);

enum disk_action disk_action_of(const struct disk_op *op);
/* The word before the colon. */
const char *disk_selector_word(enum disk_action action, enum disk_portion portion);

/* The absolute `path` relative to the directory `base` if it lies in there, and otherwise unchanged. */
const char *disk_path_from(const char *base, const char *path);
/*
 * A pattern without a slash is compared with the last component of the absolute `path`, and a relative one starts in
 * `base`. Wildcards do not match a slash.
 */
bool disk_pattern_fits(const char *pattern, const char *base, const char *path);
/*
 * Appends the pattern of the operations that one missing sync would affect, if it affects this one: all names of the
 * directory, or the contents of all files that are named alike. Numbers, generated names and the word `node` (which
 * may be NULL) become wildcards, so the pattern also fits other runs and replicas.
 */
void disk_class_pattern(enum disk_action action, const char *base, const char *path, const char *node, struct buf *out);

#endif
