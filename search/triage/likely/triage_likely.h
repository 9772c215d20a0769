/* The part of triage that keeps likely finds apart from the others. It does nothing without hunt_options.likely. */
#ifndef HUNT_LIKELY_TRIAGE_LIKELY_H
#define HUNT_LIKELY_TRIAGE_LIKELY_H

#include "search/triage/triage.h"

/*
 * If the find's likelihood is undecided, decides it in one run, which has no outage and only the delays of a likely
 * find.
 */
void triage_rate(struct triage *tr, struct find *find);
/*
 * Returns whether to leave the find unshrunk. That is so if -failed looks for another failure. It is also so if the
 * find needs a long stall, and either its test already has such a find, or shrinking would take the time of other
 * tests. It may make a run.
 */
bool triage_leaves_unshrunk(struct triage *tr, struct find *find);
/* Returns whether the find is the failure that likely_search.report describes. */
bool triage_is_reported(const struct triage *tr, const struct find *find);
/*
 * Returns whether the run is the first with the reported failure, or the first that has it within -max-stall. The
 * command that reproduces such a run is printed at once.
 */
bool triage_first_shows_reported(const struct triage *tr, const struct trial *t);
/*
 * Returns whether the run must not join the existing finds of its symptom. That is so if the run is likely as it is and
 * none of them is likely or known, or if only the run has the reported failure.
 */
bool triage_run_is_likelier(const struct triage *tr, struct trial *t, size_t group);
/*
 * Returns whether `find` must stay apart from `earlier`, because only `find` is likely, or only `find` is the reported
 * failure.
 */
bool triage_find_is_likelier(const struct triage *tr, const struct find *find, const struct find *earlier);

#endif
