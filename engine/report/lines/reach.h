/* What a command's runs have reached of the user's program: its source lines, output, requests and exceptions. */
#ifndef REPORT_LINES_REACH_H
#define REPORT_LINES_REACH_H

#include "base/err.h"
#include "engine/report/lines/branches.h"
#include "engine/report/lines/rare_output.h"
#include "engine/report/pass/explored.h"
#include "engine/report/pass/unnoticed.h"

/* All zero is a command that has reached nothing. */
struct reach {
	bool takes_lines; /* its own runs do; a merge fills `table` from journals */
	const char *path; /* of -coverage; NULL: none */
	FILE *file;
	struct line_table table;
	struct branches branches;
	struct rare_output output;
	struct request_table requests;
	struct outages outages;
	struct unnoticed unnoticed;
	bool ended;
};

/* Opens the file of -coverage, unless `path` is NULL. Returns 0, or -1 with *e. */
int reach_open(struct reach *r, const char *path, bool takes_lines, struct err *e);
/* Takes the outages and exceptions of a hunt's run. */
void reach_add_run(struct reach *r, const struct trial *t);
/* After the last run. Further calls do nothing. */
void reach_end(struct reach *r);
/* Writes and closes the file of -coverage, if there is one. Returns 0, or -1 with *e. */
int reach_write(struct reach *r, struct err *e);
void reach_clear(struct reach *r);
/* Returns the search's rows, together with that of the source lines. */
struct explored reach_explored(const struct reach *r, const struct explored *of_search);

/* These append one line without its newline, or nothing. The text is printable. */
void reach_text_counts(const struct reach *r, bool by_faults, struct buf *out);
void reach_text_missing(const struct reach *r, struct buf *out);
void reach_text_gaps(const struct reach *r, struct buf *out);
void reach_text_branch(const struct branch *b, struct buf *out);
void reach_text_output(const struct output_line *line, struct buf *out);
/* Appends the sections of a hunt's page. */
void reach_html(const struct reach *r, struct buf *out);

#endif
