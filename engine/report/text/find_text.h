/* The text of a find, for every command and every kind of report (docs/reference/reports.md). All of it is escaped. */
#ifndef REPORT_TEXT_FIND_TEXT_H
#define REPORT_TEXT_FIND_TEXT_H

#include "run/config/plan/plan.h"
#include "engine/report/groups.h"
#include "engine/report/text/output_excerpt.h"

struct find_text {
	enum verdict_class cls;
	const char *node, *text; /* as in struct failure */
	const json_t *symptom;   /* may be NULL */
	const char *needs;       /* printable, indented lines on its faults and its cause; may be NULL */
	const char *dir;         /* the run directory; may be NULL */
	const char *command;     /* that reproduces it; may be NULL */
	uint64_t count, run;     /* the number of runs that showed it, and the first of them */
	bool shrunk;
	bool verbose;   /* adds the specifications of the faults */
	bool as_stored; /* the heading is for JSON, whose values do not follow run/result/wording.h */
	FILE *terminal; /* where the text will be printed; if that is a terminal, the find fits it; may be NULL */
};

/* What shrinking has shown about the faults of a plan. */
enum fault_claim { FAULTS_UNSHRUNK, FAULTS_SUFFICE, FAULTS_ALL_NEEDED };

/* The find that a group's first run stands for. It points into the group. */
struct find_text find_text_of(const struct failure_group *g);
/* Appends what failed, without a newline. */
void find_text_heading(const struct find_text *f, struct buf *out);
/* The same for the first symptom of a run. */
void find_text_heading_of_run(const struct run_result *res, struct buf *out);
/*
 * Appends the indented lines: what it needs, its output, its page, and how to debug it. On a terminal they leave room
 * for the command, and for the heading, which is what `out` has after its last empty line.
 */
void find_text_body(const struct find_text *f, struct buf *out);
/* Appends the line "reproduce: COMMAND", or why there is no command. */
void find_text_command(const struct find_text *f, struct buf *out);
/* Appends the lines of output that matter for the first symptom of a run that has just ended. */
void find_text_output_of_run(const struct run_result *res, int spool, struct buf *out);
/* Visits the same lines, for a shard's journal. */
void find_text_each_output(const struct run_result *res, int spool, output_excerpt_visitor *visit, void *ctx);

/* Appends the details of a result as indented lines. */
void find_text_details(const struct run_result *res, struct buf *out);
/* Appends indented sentences for the faults that had an effect. */
void find_text_faults(const struct plan *plan, enum fault_claim claim, struct buf *out);
/* Appends an indented line in the syntax of -fault for each of those faults. */
void find_text_specs(const struct plan *plan, struct buf *out);
/* Whether the find with this run directory gets the hint that its script must retry. */
bool find_text_lacks_retry(const char *dir);

#endif
