/* The summary as text. Each function appends. If `terminal` is one, each find fits its screen; it may be NULL. */
#ifndef REPORT_SUMMARY_TEXT_H
#define REPORT_SUMMARY_TEXT_H

#include "engine/report/summary/summary.h"

/* The finds of a hunt. The accepted ones come first, so that the last line reproduces a failure. */
void summary_text_finds(const struct summary *s, bool verbose, FILE *terminal, struct buf *out);
/* "failures 2 to 6 of 6, in 13 runs: ...", for the finds that summary_folds(). Returns the first of them, or NULL. */
const struct summary_find *summary_text_folded(const struct summary *s, struct buf *out);
/* One find of a suite's test, without its command. */
void summary_text_find_of_test(const struct summary_find *find, FILE *terminal, struct buf *out);
void summary_text_command(const struct summary_find *find, struct buf *out);
/* "2 new finds, 1 known" */
void summary_text_find_counts(const struct summary *s, struct buf *out);
/* The lists "tested" and "not tested" of a hunt. */
void summary_text_scope(const struct summary *s, struct buf *out);
/* The last line of a sweep that passed. */
void summary_text_sweep_limits(const struct summary *s, struct buf *out);
/* A line "not tested: ..." for each untested thing and gap that the text `said` lacks. */
void summary_text_untested(const struct summary *s, const char *said, struct buf *out);

#endif
