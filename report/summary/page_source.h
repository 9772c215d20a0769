/* Source locations on the page of a command, and the lines around them. */
#ifndef REPORT_SUMMARY_PAGE_SOURCE_H
#define REPORT_SUMMARY_PAGE_SOURCE_H

#include "report/sources/sources.h"
#include "report/summary/summary.h"

/* Appends the text, with locations such as "db.c:7" marked. */
void page_add_marking_locations(struct buf *b, const char *text);
/* Appends a few lines of the project's files around each of the first locations that the find names. */
void page_add_sources(struct buf *b, struct sources *sources, const struct summary_find *find);

#endif
