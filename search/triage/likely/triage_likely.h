/* The part of triage that keeps likely finds apart from the others. It does nothing without hunt_options.likely. */
#ifndef HUNT_LIKELY_TRIAGE_LIKELY_H
#define HUNT_LIKELY_TRIAGE_LIKELY_H

#include "search/triage/triage.h"

/* Decides an undecided find in one run, which has no outage and only the delays of a likely find. */
void triage_rate(struct triage *tr, struct find *find);
/*
 * Whether the find stays unshrunk: it needs a long stall, and its test has such a find, or shrinking would take the
 * time of other tests. It may take a run.
 */
bool triage_skips_margin(struct triage *tr, struct find *find);
/* Whether it is the failure that likely_search.report describes. */
bool triage_is_reported(const struct triage *tr, const struct find *find);
/* Whether the run is the first with that failure, or the first within -max-stall. Its command is printed at once. */
bool triage_first_shows_reported(const struct triage *tr, const struct trial *t);
/*
 * Whether the symptom has finds that would hide the failed run: it is likely as it is, and none of them is likely or
 * known; or only the run has the reported failure.
 */
bool triage_run_is_likelier(const struct triage *tr, struct trial *t, size_t group);
/* Whether `find` would be hidden as a part of the earlier one. */
bool triage_find_is_likelier(const struct triage *tr, const struct find *find, const struct find *earlier);

#endif
