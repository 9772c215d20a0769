/* The further runs that triage makes, within what budget.h allows. Private to triage. */
#ifndef HUNT_TRIAGE_RUNS_H
#define HUNT_TRIAGE_RUNS_H

#include "search/triage/budget.h"
#include "search/triage/triage.h"
#include "search/shrink/shrink_run.h"

/* What is left of -for; INT64_MAX without it. */
int64_t triage_left_ms(const struct triage *tr);
/* For a symptom that has a find. */
bool triage_has_time(const struct triage *tr);
/* Whether the search would start further runs. */
bool triage_search_goes_on(const struct triage *tr);
/* Whether the shrinking of a costly chain waits for the search. */
bool triage_postpones_chains(const struct triage *tr);
/* For a run that only improves the counts. Those that tell causes apart are made until the deadline. */
bool triage_affords_a_run(const struct triage *tr);
/* The caller clears *res. Its class is CLASS_HARNESS if no run was made. */
void triage_probe(struct triage *tr, struct probe_request request, struct run_result *res);
bool triage_passes(struct triage *tr, struct probe_request request);
/* Shrinks the find's run into the directory `to`, and updates the find. `x` says what kind of failure it is. False: the
 * find is unchanged. */
bool triage_shrink(struct triage *tr, struct find *find, size_t group, const char *to, struct explaining x);
/* Adds a line to the find's needs if it has a fault before the end of set-up. */
void triage_note_setup(const struct triage *tr, struct find *find, enum setup_state setup);

#endif
