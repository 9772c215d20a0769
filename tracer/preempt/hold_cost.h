/*
 * A thread that polls for a delayed one can need minutes of CPU time for a few virtual milliseconds. That says nothing
 * about the program, so a search limits the CPU time that a run spends during its holds. A loop that goes on after the
 * last hold may be a livelock, and still ends at the wall-clock limit.
 */
#ifndef TRACER_PREEMPT_HOLD_COST_H
#define TRACER_PREEMPT_HOLD_COST_H

#include "tracer/core/sim.h"

/* simrun delays a thread from now on, for so long. */
void hold_cost_begin(struct sim *s, int64_t hold_ns);
/* At each tick: stops the run with run_result.spun_in_hold, if it reaches its limit or its deadline within a hold. */
void hold_cost_check(struct sim *s, int64_t now_ms);

#endif
