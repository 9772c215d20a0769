/* Tests that fail in one shrunk run are one find, and so are an assertion and a history. Private to triage. */
#ifndef SEARCH_EXPLAIN_SAME_RUN_H
#define SEARCH_EXPLAIN_SAME_RUN_H

#include "search/explain/triage.h"

/*
 * Adds the group's symptom to a find that was shrunk from this same run, if the shrunk run has that symptom too.
 * Returns that find, or NULL.
 */
struct find *triage_join_same_run(struct triage *tr, const struct trial *t, size_t group);

#endif
