/* Connects the engine to the simulator and to the checks of the host. */
#ifndef CLI_SIMULATOR_H
#define CLI_SIMULATOR_H

#include "engine/trial/lanes.h"

struct finding;

extern const struct simulator real_simulator;
/* Its member `run`. */
run_fn simulator_run;

/* Simulates a short shell script with default options, and writes no file. */
void doctor_trial_run(struct finding *f);

#endif
