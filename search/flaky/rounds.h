/* Divides the budget among passes, isolations and hunts, in rounds, and keeps -j of them running. */
#ifndef FLAKY_ROUNDS_H
#define FLAKY_ROUNDS_H

#include "search/flaky/suite.h"

/* Notes in the engine's tally and error why the rounds have ended. */
void rounds_run(struct suite *s);

#endif
