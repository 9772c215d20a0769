/* A single run that has failed, shown like a find: on one screen, or in 30 rows of a log. */
#ifndef REPORT_REPORT_SCREEN_H
#define REPORT_REPORT_SCREEN_H

#include "engine/report/report_run.h"

/* Whether the run gets this form. -v and a replay get the long one. */
bool report_screen_suits(const struct reporter *r, const struct trial *t);
/* Appends what stands between the run's verdict, `head`, and its closing lines, `tail`. */
void report_screen_body(const struct reporter *r, const struct trial *t, const struct console_text *head,
			const struct console_text *tail, struct console_text *out);
/* Prints the parts that the long form of a run shares with a find. `culprit`: the run has not passed. */
void report_long_parts(struct reporter *r, const struct trial *o, bool culprit);

#endif
