/* The summary as text. Each function appends. */
#ifndef REPORT_SUMMARY_TEXT_H
#define REPORT_SUMMARY_TEXT_H

#include "engine/report/summary/summary.h"

/*
 * The finds of a hunt. The accepted ones come first. If `out` is for a terminal and `verbose` is false, each find fits
 * its screen. `stream` may be NULL.
 */
void summary_text_finds(const struct summary *s, bool verbose, FILE *stream, struct console_text *out);
/* "failures 2 to 6 of 6, in 13 runs: ...", for the finds that summary_folds(). Returns the first of them, or NULL. */
const struct summary_find *summary_text_folded(const struct summary *s, struct buf *out);
/*
 * One find of a suite's test, without its command. If `stream` is a terminal, it fits the screen together with the
 * lines in `before`. Both may be NULL.
 */
void summary_show_find_of_test(const struct summary_find *find, const char *before, FILE *stream,
			       struct console_text *out);
/* The same as plain text for a file. */
void summary_text_find_of_test(const struct summary_find *find, struct buf *out);
/* The line "reproduce:" of a find, or why it has none, as plain text. */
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
