/*
 * Predicts whether a command runs `simrun workload`, from its text. A run then decides, and is repeated if the
 * prediction was wrong (engine/restart.c), so the answer changes only what a hunt costs.
 */
#ifndef SEARCH_HUNT_MENTIONS_H
#define SEARCH_HUNT_MENTIONS_H

#include "run/run.h"

/* Reads the programs' arguments, the text files that those name, the files that these name, and so on. */
bool mentions_workload(const struct run_config *cfg);

#endif
