/*
 * What no run of a hunt has reached: the program's functions and calls that never ran, and waits that never timed out.
 */
#ifndef REPORT_LINES_UNREACHED_H
#define REPORT_LINES_UNREACHED_H

#include "report/document/console.h"
#include "report/lines/line_table.h"
#include "run/observed.h"

/* A function that never ran, or a call that never ran of a function that did. */
struct unreached_code {
	char *name;       /* of the function that is defined or called; printable */
	const char *path; /* it points into the line table */
	uint32_t line, lines;
	bool changes_files;
};

struct unreached_wait {
	char node[sizeof((struct observed_node){0}).name];
	struct observed_wait at;
};

/* All zero at first. */
struct unreached {
	struct unreached_code *functions; /* those that change files come first, and then the largest */
	struct unreached_code *calls;     /* only those of functions that change files */
	struct unreached_wait *waits;     /* the shortest first, since it is the easiest to reach */
	size_t nfunctions, ncalls, nwaits;
	const struct table_gap *unknown; /* the largest tested program that has no line coverage; or NULL */
	struct map longest_expired;      /* by the hash of a node's name, in ms */
	uint64_t runs, lines_reached, last_run_with_new_lines;
};

/* Notes the waits of a hunt's run, and whether it has reached new lines. */
void unreached_add_run(struct unreached *u, const struct observed *seen);
/* Fills the lists of functions and calls from the table, which must outlive them. */
void unreached_find(struct unreached *u, const struct line_table *table);
void unreached_clear(struct unreached *u);

/* Appends at most three lines under the label "unreached:". Each names the first `most` items of a list. */
void unreached_text(const struct unreached *u, size_t most, struct console_text *out);
/*
 * Returns whether the test should be widened: something is unreached, and the second half of the runs has reached no
 * new line. It then appends the means to `out`.
 */
bool unreached_advice(const struct unreached *u, struct buf *out);
/* Appends the section of a hunt's page with the whole lists, if there is anything in them. */
void unreached_html(const struct unreached *u, struct buf *out);
/* Appends the whole lists as one line of JSON. */
void unreached_json(const struct unreached *u, struct buf *out);

#endif
