/* The text about one run. Each function appends. `is_culprit` says that the run has not passed, or was looked for. */
#ifndef REPORT_RUN_TEXT_H
#define REPORT_RUN_TEXT_H

#include "report/report_run.h"

/* Appends the line with the run's verdict, class and message, and the lines that continue it. */
void run_text_verdict(const struct reporter *r, const struct trial *t, struct console_text *out);
/* Appends the hints for a run that has not passed, except for those that its find has. */
void run_text_hints(const struct reporter *r, const struct trial *t, struct console_text *out);
/* Appends the line "reproduce: COMMAND", after the command that shrinks the run if faults had a part in its failure. */
void run_text_commands(const struct reporter *r, const struct trial *t, const char *command, struct console_text *out);
/* Appends the whole report of a command's only run. The reporter's totals must already include the run. */
void run_text_alone(const struct reporter *r, const struct trial *t, bool is_culprit, struct console_text *out);
/* Appends the lines that a sweep or a hunt prints when the run ends. `alike` runs have failed in the same way. */
void run_text_among_many(const struct reporter *r, const struct trial *t, bool is_culprit, uint64_t alike,
			 struct console_text *out);

#endif
