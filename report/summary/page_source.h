/* The lines of source that the page of a command shows. */
#ifndef REPORT_SUMMARY_PAGE_SOURCE_H
#define REPORT_SUMMARY_PAGE_SOURCE_H

#include "report/document/document.h"

/* Adds to each find a few lines of the project's files around each of the first locations that it names. */
void page_add_sources(struct document *d);

#endif
