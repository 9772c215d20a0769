/* What a command's runs have reached of the user's program: its source lines, output, requests and exceptions. */
#ifndef REPORT_LINES_REACH_H
#define REPORT_LINES_REACH_H

#include "base/err.h"
#include "report/lines/branches.h"
#include "report/lines/rare_output.h"
#include "report/lines/unreached.h"
#include "report/pass/explored.h"
#include "report/pass/unnoticed.h"

/* The totals of what a command's runs have reached. It is initially all zero. */
struct reach {
	bool takes_lines; /* the command's own runs record line coverage; a merge fills `table` from journals */
	const char *path; /* of -coverage; NULL: none */
	FILE *file;
	struct line_table table;
	struct branches branches;
	struct unreached unreached;
	struct rare_output output;
	struct request_table requests;
	struct outages outages;
	struct unnoticed unnoticed;
	bool ended;
};

/* Opens the file of -coverage, unless `path` is NULL. Returns 0, or -1 with *e. */
int reach_open(struct reach *r, const char *path, bool takes_lines, struct err *e);
/*
 * Records two things from one run of a hunt for its report: how long each dependency was unavailable, and which
 * exceptions were printed although the run passed.
 */
void reach_add_run(struct reach *r, const struct trial *t);
/*
 * Collects the line coverage, and finds the uncovered branches and functions, and the rare output. Call it after the
 * last run; further calls do nothing.
 */
void reach_end(struct reach *r);
/* Writes and closes the file of -coverage, if there is one. Returns 0, or -1 with *e. */
int reach_write(struct reach *r, struct err *e);
void reach_clear(struct reach *r);
/* Returns a copy of the search's "N of M explored" counts, with the count of source lines that ran filled in. */
struct explored reach_explored(const struct reach *r, const struct explored *of_search);

/*
 * Appends "N of M source lines ran", and with `by_faults` how many ran only under faults. Like the next four functions,
 * it appends one printable line without a newline, or nothing.
 */
void reach_text_counts(const struct reach *r, bool by_faults, struct buf *out);
/* Appends how many source files this host lacks. */
void reach_text_missing(const struct reach *r, struct buf *out);
/* Appends which programs have no line coverage, and why. */
void reach_text_gaps(const struct reach *r, struct buf *out);
/*
 * Appends "FILE:LINE  TEXT" for the line that best identifies an uncovered branch: one with a string literal, or else
 * the first.
 */
void reach_text_branch(const struct branch *b, struct buf *out);
/* Appends a rare line of output, with the runs that printed it. */
void reach_text_output(const struct output_line *line, struct buf *out);
/* Appends the sections of a hunt's page on requests, exceptions, source lines and rare output. */
void reach_html(const struct reach *r, struct buf *out);

#endif
