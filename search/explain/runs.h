/* The further runs that triage makes, within what budget.h allows. Private to triage. */
#ifndef SEARCH_EXPLAIN_RUNS_H
#define SEARCH_EXPLAIN_RUNS_H

#include "search/explain/queue.h"

/* Returns the time that is left of -for, or INT64_MAX without -for. */
int64_t triage_left_ms(const struct triage *tr);
/* Returns whether the search would still start runs, because it has reached none of its limits. */
bool triage_search_goes_on(const struct triage *tr);
/* Returns what the search and the explaining have cost so far, and the mean cost of a run that passes. */
struct balance triage_balance(const struct triage *tr);
/*
 * Returns whether the budget allows an optional run, which only assigns runs to finds more exactly. Outside an
 * examination it also returns true if a run can wait in the queue for that. Runs that tell causes apart do not ask, and
 * are made until the deadline.
 */
bool triage_affords_a_run(const struct triage *tr);
/*
 * Repeats a stored run once with the request's changes. The caller clears *res, whose class
 * is CLASS_HARNESS if no run was made.
 */
void triage_probe(struct triage *tr, struct probe_request request, struct run_result *res);
/*
 * Repeats a stored run once with the request's changes, and returns whether it passes. A passing run with another seed
 * is remembered in tr->passing.
 */
bool triage_passes(struct triage *tr, struct probe_request request);
/*
 * Shrinks the find's run for the symptom x->group into the directory `to`, and updates the find. The find keeps its run
 * if that could not be shrunk, or if the shrink has ended with x->joined.
 */
void triage_shrink(struct exam *x, struct find *find, const char *to);
/*
 * Adds a line to the find's notes if it has a fault before the end of set-up. The line names the setting that excludes
 * such faults.
 */
void triage_note_setup(const struct triage *tr, struct find *find, enum setup_state setup);

#endif
