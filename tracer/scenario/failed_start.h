/*
 * Ends a run whose test polls for a server that a fault has left dead during set-up. Such a test would otherwise go on
 * until the wall-clock limit, and the find would be a timeout instead of the server's failure.
 */
#ifndef TRACER_SCENARIO_FAILED_START_H
#define TRACER_SCENARIO_FAILED_START_H

#include <stdbool.h>

struct sim;

/* Call it when no thread can run. Returns whether it has failed the run. */
bool failed_start_check(struct sim *s);

#endif
