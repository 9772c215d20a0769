/*
 * The part of a run's page that explains its find, in the words of the terminal. Much of that is known only to the
 * search, and only after it has stored the run, so the part is put into the finished page.
 */
#ifndef REPORT_PAGE_PAGE_FIND_H
#define REPORT_PAGE_PAGE_FIND_H

#include "base/buf.h"
#include "report/document/lines.h"

/*
 * Puts the lines into the page of the run directory `dir`, which may be NULL. It includes the details that the terminal
 * omits, and leaves out source code, commands and what the page has elsewhere. Errors leave the page as it was.
 */
void page_find_write(const char *dir, const struct find_lines *lines);
/* Copies that part from the present page of the run directory `dir` into `page`, which is to replace it. */
void page_find_keep(int dir, struct buf *page);

#endif
