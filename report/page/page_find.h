/*
 * The part of a run's page that explains its find, in the words of the terminal. Much of that is known only to the
 * search, and only after it has stored the run. So the text is a file of its own in the run directory.
 */
#ifndef REPORT_PAGE_PAGE_FIND_H
#define REPORT_PAGE_PAGE_FIND_H

#include "base/buf.h"
#include "report/document/lines.h"

/*
 * Stores the lines in the run directory `dir`, which may be NULL, and updates its page. The text includes the details
 * that the terminal omits, and leaves out source code, commands and what the page has elsewhere. Errors are ignored.
 */
void page_find_write(const char *dir, const struct find_lines *lines);
/* Puts the stored text of the run directory `dir` into `page`. Returns false if there is no text, or no place for it.
 */
bool page_find_insert(int dir, struct buf *page);

#endif
