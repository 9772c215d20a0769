/*
 * Divides the budget among suite runs, isolations and hunts, in rounds, and keeps -j of them running.
 *
 * About ten suite runs come first. Half of the time after the first one is reserved for hunts, if a test uses threads
 * or timers. Each later round takes three times as long as all before it, and gives a quarter of that to suite runs. A
 * suite run abandons a test after a tenth of the budget, and at least 3 s. That run is repeated later with the full
 * time limit, and the test has no result until then.
 *
 * Up to a third of the budget goes to "the loop": suite runs in the user's order and with the default clock, as a shell
 * loop on a busy machine would make them. In every second one, threads wake late.
 */
#ifndef FLAKY_ROUNDS_H
#define FLAKY_ROUNDS_H

#include "search/flaky/suite.h"

/*
 * Runs all suite runs, isolations and hunts of `simrun flaky`, until the budget is used up or no work is left. Records
 * why it stopped in the engine's tally and error.
 */
void rounds_run(struct suite *s);

#endif
