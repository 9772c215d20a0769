/*
 * Judges a hunt's run that has no faults, but more data, idle time or connections than the test usually has (aged.h).
 * Such a run can fail only because the store or the test was not made for that much.
 */
#ifndef HUNT_VALUES_DOSE_VERDICT_H
#define HUNT_VALUES_DOSE_VERDICT_H

#include "run/run.h"
#include "search/hunt/faults/profile.h"

/*
 * Returns whether the failed run shows a bug of the system. It does not if the run has met a limit or a deadline, or
 * if the test declares that the store may lose keys. After a refusal, a bug is only the end of a server, a hang
 * or a violation of the history.
 * `usual` is the profile of the hunt's first run.
 */
bool dose_shows_bug(const struct profile *usual, const struct run_result *res);
/*
 * Returns whether the store has taken the whole fill, and has then kept answering with errors until the final phase
 * failed. That is a bug unless a quota explains it. It is false if a node has ended early, as under timeout(1).
 */
bool dose_has_stopped_working(const struct profile *usual, const struct run_result *res);

#endif
