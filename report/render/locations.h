/* Source locations, such as "db.c:7", within a sentence. */
#ifndef REPORT_RENDER_LOCATIONS_H
#define REPORT_RENDER_LOCATIONS_H

#include "base/buf.h"

/* Returns the length of the location with which `word` begins, or 0 if there is none. */
size_t location_length(const char *word);
/* Appends the text as HTML, with its locations marked. */
void page_add_marking_locations(struct buf *b, const char *text);

#endif
