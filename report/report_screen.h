/* A single run that has failed, shown like a find: in about 30 rows. */
#ifndef REPORT_REPORT_SCREEN_H
#define REPORT_REPORT_SCREEN_H

#include "report/report_run.h"

/*
 * Returns whether the failed run is reported in the short form of a find. With -v, and in a replay, it gets the long
 * one.
 */
bool report_screen_suits(const struct reporter *r, const struct trial *t);
/*
 * Appends the body of the run's short report, which goes between the verdict `head` and the closing lines `tail`. Those
 * two only determine how many rows are left.
 */
void report_screen_body(const struct reporter *r, const struct trial *t, const struct console_text *head,
			const struct console_text *tail, struct console_text *out);
/*
 * Prints the details in the long report of one run: its counterexample or stacks, what power losses did to files, its
 * causes and its messages. `culprit` says that the run has not passed.
 */
void report_long_parts(struct reporter *r, const struct trial *o, bool culprit);
/* Appends a run's hints to *out. With `has_find`, it skips the hint for an undone read, which the find prints. */
void report_add_hints(const struct buf *hints, bool has_find, struct buf *out);

#endif
