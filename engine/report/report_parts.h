/* The parts of text that the report of a run (report_run.c) shares with that of the command (report_end.c). */
#ifndef REPORT_REPORT_PARTS_H
#define REPORT_REPORT_PARTS_H

#include "engine/report/report_run.h"

#define WHY_NO_FAULT ": none was due, or only the driver ran, which is a target only with -faults driver"

enum { VERDICT_LINES = 20 }; /* in a job summary */

/* "run" or "seed". */
const char *reporter_unit(const struct reporter *r);
void reporter_print_operations(struct reporter *r, const struct op_counts *ops);
void reporter_print_auto_nodes(struct reporter *r);
/* The hints of the first run that did not pass. */
void reporter_print_availability(struct reporter *r);
void reporter_print_hints(struct reporter *r);
/* Those hints, and the command that reproduces that run. */
void reporter_print_repro(struct reporter *r);
/*
 * These append the parts of a passing hunt's text: the warnings and the lines of its short form, the lists of its long
 * form, and the next step of both.
 */
void reporter_pass_warnings(const struct reporter *r, struct console_text *out);
void reporter_pass_brief(const struct reporter *r, struct console_text *out);
void reporter_pass_lists(const struct reporter *r, struct console_text *out);
void reporter_pass_advice(const struct reporter *r, struct console_text *out);

#endif
