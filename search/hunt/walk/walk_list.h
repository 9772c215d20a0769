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

/* What a hunt knows of its test. Each text may be NULL. */
struct walk_aim {
	const char *test;   /* the runner's name for it, which ends with that of its function */
	const char *source; /* the file of the assertion that has failed natively, without its directory */
	unsigned line;
	uint64_t series;  /* only the places that hunts with the same number have tried are skipped */
	const char *path; /* `source` as the report has it: relative, or in another checkout */
};

enum place_kind {
	PLACE_PASS,  /* one pass of a line, which gets a stall */
	PLACE_LOOP,  /* all passes of a line, which get a short hold each */
	PLACE_ENDS,  /* of goroutines */
	PLACE_WRITE, /* to a file */
};

struct walk_place {
	enum place_kind kind;
	unsigned round; /* from 0 */
	uint64_t key;   /* the same in every hunt of the test */
	uint64_t line;  /* the key of its file and line; 0: it has none */
	char *site;     /* JSON text of a switch without its passes and hold; NULL for a write */
	int64_t pass, last_pass, hold_ns;
	int64_t at_ns;     /* of a write */
	unsigned distance; /* from the assertion or the end of the test, in lines */
};

/* All zero is empty. */
struct walk_list {
	struct walk_aim aim;
	int64_t longest_ns; /* of all delays of one run */
	struct walk_place *v;
	size_t n;
	struct strvec sources; /* whose lines are places: the assertion's file, and the test's */
	bool has_goroutines;
	bool has_native_code; /* so a profile with `sources` would show further lines */

	/* Private. */
	unsigned test_line;
	struct map listed, tried, held, conflicts; /* the first three by place.key, the last by place.line */
};

/* Learns the test's file and the lines with conflicts from a search profile. Without an aim, it adds the hottest loops.
 */
void walk_list_survey(struct walk_list *p, const json_t *profile);
/* Adds the lines of p->sources that a profile has seen. */
void walk_list_add_lines(struct walk_list *p, const json_t *profile);
/* `number` counts the writes of a run. */
void walk_list_add_write(struct walk_list *p, unsigned number, int64_t at_ns);
/* The first place that was not tried, or NULL. It is valid until the next one is added. */
const struct walk_place *walk_list_next(const struct walk_list *p);
void walk_list_mark_tried(struct walk_list *p, uint64_t key);
/* The run that tried the place has reached it. Only those count as late. */
void walk_list_mark_held(struct walk_list *p, uint64_t key);
/* Appends "each of 14 lines of queue_test.go was late once", and so on. Appends nothing if no place was tried. */
void walk_list_describe(const struct walk_list *p, struct buf *out);
void walk_list_clear(struct walk_list *p);

#endif
