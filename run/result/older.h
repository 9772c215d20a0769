/*
 * Older releases stored some facts only within their sentences. This is the one place that reads those back. Its
 * phrases are those of the stored files, and do not follow today's wording.
 */
#ifndef RUN_RESULT_OLDER_H
#define RUN_RESULT_OLDER_H

#include "protocol/message.h"
#include "run/run.h"

#include <jansson.h>

/* Of a conversation's event without the member of that name. */
struct records older_records(const json_t *event);
uint64_t older_repeats(const json_t *event);
int64_t older_overtaken_by(const json_t *event); /* to the microsecond; or -1 */
bool older_lost(const json_t *event);
bool older_abandoned(const json_t *event);
/* These reword the notes that simrun no longer writes, and copy any other. The caller frees the result. */
char *older_note(const char *note);
char *older_difference(const char *difference);

/* Likewise of a result, which may be NULL. */
enum gave_up older_gave_up(const json_t *result);
char *older_busiest_node(const json_t *result);      /* the caller frees it; or NULL */
bool older_reached_wall_limit(const json_t *result); /* of the class timeout */
/* A new object with the "message" and "location" in the text of a test's symptom. */
json_t *older_assertion(const char *text, const char *test);
/* Of a line of a journal's find. */
bool older_names_preemption(const char *line);

#endif
