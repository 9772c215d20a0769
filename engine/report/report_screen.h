/* A single run that has failed, for a terminal: the sentences of a hunt's find, on one screen. */
#ifndef REPORT_REPORT_SCREEN_H
#define REPORT_REPORT_SCREEN_H

#include "engine/report/report_run.h"

/* Whether the run gets this form. -v and a replay get the long one, and so does a pipe unless the run is shrunk. */
bool report_screen_suits(const struct reporter *r, const struct trial *t);
/* Appends what stands between the run's verdict and its closing lines. `others` has all of these other lines. */
void report_screen_body(const struct reporter *r, const struct trial *t, const char *others, struct buf *out);

#endif
