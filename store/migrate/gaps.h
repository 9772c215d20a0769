/* Journals up to 0.8.0 have each gap as its sentence. */
#ifndef STORE_MIGRATE_GAPS_H
#define STORE_MIGRATE_GAPS_H

#include <jansson.h>

/* Converts the member of `object`, which has a sentence in each line, to a list for gaps_load(). */
void name_gaps(json_t *object, const char *member);

#endif
