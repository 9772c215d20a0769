/*
 * Divides the budget among passes, isolations and hunts, in rounds, and keeps -j of them running.
 *
 * About ten passes come first. Half of the time after the first one is kept for hunts, if a test is a suspect. Each
 * later round takes three times as long as all before it, and gives a quarter of that to passes. A pass abandons a test
 * after a tenth of the budget, and at least 3 s. That run is repeated later with the full time limit, and the test is
 * not-reached until then.
 */
#ifndef FLAKY_ROUNDS_H
#define FLAKY_ROUNDS_H

#include "search/flaky/suite.h"

/* Notes in the engine's tally and error why the rounds have ended. */
void rounds_run(struct suite *s);

#endif
