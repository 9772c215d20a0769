/* The parts of text that the report of a run (report_run.c) shares with that of the command (report_end.c). */
#ifndef REPORT_REPORT_PARTS_H
#define REPORT_REPORT_PARTS_H

#include "report/report_run.h"

#define WHY_NO_FAULT ": none was due, or only the driver ran, which is a target only with -faults driver"

enum { VERDICT_LINES = 20 }; /* in a job summary */

/* Returns the word by which the report counts runs: "run" or "seed". */
const char *reporter_unit(const struct reporter *r);
void reporter_print_operations(struct reporter *r, const struct op_counts *ops);
void reporter_print_auto_nodes(struct reporter *r);
/* Prints what the passing runs have shown about the availability of writes, if anything. */
void reporter_print_availability(struct reporter *r);
/* Prints the hints of the first run that did not pass. */
void reporter_print_hints(struct reporter *r);
/* Prints the hints of the first run that did not pass, and the command that reproduces it. */
void reporter_print_repro(struct reporter *r);
/*
 * Appends the warnings of a passing hunt's short text: exceptions that the test did not notice, and excused failures.
 */
void reporter_pass_warnings(const struct reporter *r, struct console_text *out);
/* Appends the short text of a passing hunt: what it survived, explored and left untested, and the next step. */
void reporter_pass_brief(const struct reporter *r, struct console_text *out);
/* Appends the lists of a passing hunt's long text, such as uncovered lines and rare output. */
void reporter_pass_lists(const struct reporter *r, struct console_text *out);
/* Appends the notes of a passing hunt, and the command that it suggests next. */
void reporter_pass_advice(const struct reporter *r, struct console_text *out);

#endif
