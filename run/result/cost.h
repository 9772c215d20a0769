/* The cost of a run. Unlike its CPU time, that follows from what the run has done, so a search that uses it repeats. */
#ifndef RUN_RESULT_COST_H
#define RUN_RESULT_COST_H

#include "run/run.h"

/*
 * Returns an estimate of the CPU time that the finished run has taken, in microseconds. A branch pays only for what
 * follows its snapshot. The estimate does not see computation; bench/scoreboard/README.md has its method and its error.
 */
uint64_t run_cost_us(const struct run_result *res);

#endif
