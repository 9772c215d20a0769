/* The lines of source code that a find quotes. */
#ifndef REPORT_FIND_SOURCE_LINES_H
#define REPORT_FIND_SOURCE_LINES_H

#include "report/find/record.h"

/*
 * Adds quotations of up to two source lines: those that the find's causes name, or else that of its symptom. Only the
 * project's own source files are quoted; see sources_find().
 */
void find_quote_sources(const struct find_record *f, struct find_lines *out);

#endif
