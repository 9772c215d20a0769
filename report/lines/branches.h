/*
 * The branches that never ran, in functions that did.
 *
 * A branch is a stretch of lines with code, of which none ran. A function extends from its first line to that of the
 * next one, so a closure belongs to the function around it. The source text decides what is worth showing: a branch is
 * left out if it has only brackets, or if it is short and ends the program. Without that text, nothing is listed.
 */
#ifndef REPORT_LINES_BRANCHES_H
#define REPORT_LINES_BRANCHES_H

#include "report/lines/line_table.h"

struct branch {
	const char *path;     /* the table's */
	uint32_t first, last; /* the lines of `source`: the branch, and a few before it */
	uint32_t from;        /* its first line that never ran */
	uint32_t telling;     /* its first line with a string, which is often a message; else `from` */
	unsigned interest;
	struct strvec source;
};

struct branches {
	struct branch *v; /* by path and line */
	size_t n;
	size_t missing_sources; /* files with lines that ran, which cannot be read */
};

void branches_find(const struct line_table *t, struct branches *out);
/*
 * Fills best[] with up to `max` uncovered branches, and returns their number. Those most worth showing, such as one
 * with a message, come first.
 */
size_t branches_best(const struct branches *b, const struct branch **best, size_t max);
void branches_clear(struct branches *b);

#endif
