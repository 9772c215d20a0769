/* The part of triage that keeps likely finds apart from the others. It does nothing without hunt_options.likely. */
#ifndef SEARCH_EXPLAIN_LIKELY_TRIAGE_LIKELY_H
#define SEARCH_EXPLAIN_LIKELY_TRIAGE_LIKELY_H

#include "search/explain/triage.h"

/*
 * If it is undecided whether the find is likely to occur in the test's native runs, decides that with one more run.
 * That run has no outage, and only delays as short as native runs have.
 */
void triage_rate(struct triage *tr, struct find *find);
/*
 * Returns whether to leave the find unshrunk. With -failed, that is so for every failure but the one that it looks for.
 * Otherwise it is so only for a find that needs a stall within -max-stall, other than a late reply, and is rated
 * LIKELIHOOD_POSSIBLE. In addition, its test must already have such a find shrunk, or shrinking must take time that
 * other tests need. Rating the find may make a run.
 */
bool triage_leaves_unshrunk(struct triage *tr, struct find *find);
/* Returns whether the find is the failure that a CI job has reported, which `simrun flaky -failed` looks for. */
bool triage_is_reported(const struct triage *tr, const struct find *find);
/*
 * Returns whether the run is the first with the failure that `simrun flaky -failed` looks for, or the first that has it
 * within -max-stall. The command that reproduces such a run is printed at once.
 */
bool triage_first_shows_reported(const struct triage *tr, const struct trial *t);
/*
 * Returns whether the run must not join the existing finds of its symptom. That is so if the run, even unshrunk, is
 * rated as likely to occur natively, and none of them is likely or known. It is also so if only the run has the failure
 * that `simrun flaky -failed` looks for.
 */
bool triage_run_is_likelier(const struct triage *tr, struct trial *t, size_t group);
/*
 * Returns whether `find` must stay apart from `earlier`, because only `find` is rated as likely to occur in native test
 * runs, or only `find` is the failure that `simrun flaky -failed` looks for.
 */
bool triage_find_is_likelier(const struct triage *tr, const struct find *find, const struct find *earlier);

#endif
