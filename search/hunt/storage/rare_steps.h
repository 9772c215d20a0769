/*
 * Aims a run at a *rare step*: a change or sync of a file that the run without faults has made only a few times, as in
 * a compaction. Pairs that are taken as they come reach such a step late or never, because the frequent steps use up a
 * run's pairs, and each restart resets the counters and timers that lead to the rare one.
 */
#ifndef SEARCH_HUNT_STORAGE_RARE_STEPS_H
#define SEARCH_HUNT_STORAGE_RARE_STEPS_H

#include "search/hunt/context.h"

/* Returns whether one of these nodes has a rare step that has not had its first runs for this purpose. */
bool rare_steps_are_left(const struct hunt_context *h, uint64_t nodes, bool for_errors);
/*
 * Makes the run repeat the run without faults until just before the rare step of these nodes that has been aimed at
 * least. Returns false, and changes nothing, if they have no rare step. Only the run's lead may call this.
 */
bool rare_steps_aim(struct hunt_context *h, struct recipe *t, uint64_t nodes, bool for_errors);

#endif
