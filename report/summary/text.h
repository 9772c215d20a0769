/* The summary as text. Each function appends. */
#ifndef REPORT_SUMMARY_TEXT_H
#define REPORT_SUMMARY_TEXT_H

#include "report/summary/summary.h"

/* Appends the finds of a hunt, the accepted ones first. With `verbose`, none is folded; see summary_folds(). */
void summary_text_finds(const struct summary *s, bool verbose, struct console_text *out);
/*
 * Appends the common heading "failures 2 to 6 of 6, in 13 runs: ..." of the finds in which the test's script merely
 * gave up at a failed request; see summary_folds(). Returns the first of them, or NULL if there is none.
 */
const struct summary_find *summary_text_folded(const struct summary *s, struct buf *out);
/* Appends one find of a suite's test, without its command. */
void summary_show_find_of_test(const struct summary_find *find, struct console_text *out);
/* Appends one find of a suite's test, without its command, as plain text for a file. */
void summary_text_find_of_test(const struct summary_find *find, struct buf *out);
/* Appends the find's line "reproduce:" as plain text, or why its run cannot be replayed. */
void summary_text_command(const struct summary_find *find, struct buf *out);
/* Appends the numbers of finds, such as "2 new finds, 1 known". */
void summary_text_find_counts(const struct summary *s, struct buf *out);
/* Appends the lists "tested" and "not tested" of a hunt. */
void summary_text_scope(const struct summary *s, struct buf *out);
/* Appends the line "not tested: ..." of a sweep that passed, if anything is untested. */
void summary_text_sweep_limits(const struct summary *s, struct buf *out);
/*
 * Appends a line "not tested: ..." for each entry of s->gaps and s->untested that the text `said` does not already
 * mention.
 */
void summary_text_untested(const struct summary *s, const char *said, struct buf *out);

#endif
