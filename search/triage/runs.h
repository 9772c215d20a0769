/* The further runs that triage makes, within what budget.h allows. Private to triage. */
#ifndef SEARCH_TRIAGE_RUNS_H
#define SEARCH_TRIAGE_RUNS_H

#include "search/triage/budget.h"
#include "search/triage/triage.h"
#include "search/shrink/shrink_run.h"

/* Returns the time that is left of -for, or INT64_MAX without -for. */
int64_t triage_left_ms(const struct triage *tr);
/* Returns whether triage may still spend time on a symptom that already has a find. */
bool triage_has_time(const struct triage *tr);
/* Returns whether the search would still start runs, because it has reached none of its limits. */
bool triage_search_goes_on(const struct triage *tr);
/*
 * Returns whether the shrinking of failures with a long plan of faults and expensive runs is currently postponed in
 * favour of the search.
 */
bool triage_postpones_chains(const struct triage *tr);
/*
 * Returns whether the budget allows an optional run, which only assigns runs to finds more exactly. Runs that tell
 * causes apart do not ask, and are made until the deadline.
 */
bool triage_affords_a_run(const struct triage *tr);
/*
 * Repeats a stored run once with the request's changes, and charges it to triage. The caller clears *res, whose class
 * is CLASS_HARNESS if no run was made.
 */
void triage_probe(struct triage *tr, struct probe_request request, struct run_result *res);
/*
 * Repeats a stored run once with the request's changes, and returns whether it passes. A passing run with another seed
 * is remembered in tr->passing.
 */
bool triage_passes(struct triage *tr, struct probe_request request);
/*
 * Shrinks the find's run into the directory `to`, and updates the find. `x` says how urgent that is. Returns false if
 * the run could not be shrunk; the find then keeps its run.
 */
bool triage_shrink(struct triage *tr, struct find *find, size_t group, const char *to, struct explaining x);
/*
 * Adds a line to the find's notes if it has a fault before the end of set-up. The line names the setting that excludes
 * such faults.
 */
void triage_note_setup(const struct triage *tr, struct find *find, enum setup_state setup);

#endif
