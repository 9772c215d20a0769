/* The lines of source code that a find quotes. */
#ifndef ENGINE_FIND_SOURCE_LINES_H
#define ENGINE_FIND_SOURCE_LINES_H

#include "engine/find/record.h"

/* Adds the lines that the find's causes name, or else its symptom, if sources_find() allows their files. */
void find_quote_sources(const struct find_record *f, struct find_lines *out);

#endif
