/* The forms in which users get a command's document: text, a job summary, JUnit XML and a page. Each function appends.
 */
#ifndef REPORT_RENDER_RENDER_H
#define REPORT_RENDER_RENDER_H

#include "report/document/document.h"

/* Appends the text that ends a command, without its last line. With `is_brief`, that is the short form of a pass. */
void render_text(const struct document *d, bool is_brief, struct console_text *out);
/* Appends the Markdown for the job summary of GitHub Actions. */
void render_job_summary(const struct document *d, struct buf *out);
void render_junit(const struct document *d, struct buf *out);
/* Appends a page that loads nothing. With `reloads`, it has the script by which a browser follows a hunt's drafts. */
void render_page(const struct document *d, bool reloads, struct buf *out);

/* ---- pieces that several forms have ---- */

/* Appends one find of a suite's test, with its command. */
void render_find_of_test(const struct document_find *find, struct console_text *out);
/*
 * Appends the common heading "failures 2 to 6 of 6, in 13 runs: ..." of the finds in which the test's script merely
 * gave up at a failed request; see document_folds(). Returns the first of them, or NULL if there is none.
 */
const struct document_find *render_folded_heading(const struct document *d, struct buf *out);
/* Appends a find as plain text for a file, which has no lines of source. */
void render_plain_find(const struct document *d, const struct document_find *find, struct buf *out);
/* Appends an SVG plot of the runs, and one of each other series whose total is not 0. `unit` is "seeds" or "runs". */
void render_plots(const struct progress *p, const char *unit, struct buf *out);

#endif
