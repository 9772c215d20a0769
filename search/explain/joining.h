/*
 * Shows that a failed run has the cause of an earlier find, at less than the cost of a whole shrink: by that find's
 * remedy, or by comparing the cause as soon as the shrink has named it. Private to triage.
 */
#ifndef SEARCH_EXPLAIN_JOINING_H
#define SEARCH_EXPLAIN_JOINING_H

#include "search/explain/queue.h"

/*
 * Returns a find whose remedy removes the symptom x->group, and adds the symptom to it, or returns NULL. It tries the
 * finds from index `from` on, and those with the same symptom first.
 */
struct find *join_by_remedy(const struct exam *x, size_t from);
/* Implements shrink_guide.has_joined() for the struct exam `ctx`, with the finds that are new since its last call. */
bool join_later_find(void *ctx, int *signal);
/* Implements shrink_guide.compare() for the struct exam `ctx`. It sets exam.joined if the shrink is to end. */
enum cause_news join_by_cause(void *ctx, struct find_record *named, bool is_final);
/* Merges `other` into `into` with find_absorb(), and records from which run on the search avoids the result. */
void join_finds(const struct triage *tr, struct find *into, struct find *other);

#endif
