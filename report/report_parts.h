/* The parts of text that the report of a run (run_text.c) shares with that of the command (summary/closing.c). */
#ifndef REPORT_REPORT_PARTS_H
#define REPORT_REPORT_PARTS_H

#include "report/report_run.h"

#define WHY_NO_FAULT ": none was due, or only the driver ran, which is a target only with -faults driver"

enum { VERDICT_LINES = 20 }; /* in a job summary */

/* Appends the counts of the operations, without a newline. */
void reporter_add_operations(const struct op_counts *ops, struct buf *out);
/* Appends a line for each listening process that has become a node. */
void reporter_add_auto_nodes(const struct reporter *r, struct buf *out);
/*
 * Appends the warnings of a passing hunt's short text: exceptions that the test did not notice, and excused failures.
 */
void reporter_pass_warnings(const struct reporter *r, struct console_text *out);
/* Appends "survived: " and the counts of the faults that had an effect in passing runs, or nothing if there were none.
 */
void reporter_pass_survived(const struct reporter *r, struct buf *out);
/* Appends the short text of a passing hunt: its limits, what it explored and left untested, and the next step. */
void reporter_pass_brief(const struct reporter *r, struct console_text *out);
/* Appends how far a hunt had got when it was interrupted without a failure, and names its page. */
void reporter_interrupted_brief(const struct reporter *r, struct console_text *out);
/* Appends the lists of a passing hunt's long text, such as uncovered lines and rare output. */
void reporter_pass_lists(const struct reporter *r, struct console_text *out);
/* Appends the notes of a passing hunt, and the command that it suggests next. */
void reporter_pass_advice(const struct reporter *r, struct console_text *out);

#endif
