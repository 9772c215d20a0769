/* Connects a sweep to the simulator and to the checks of the host. */
#ifndef CLI_SIMULATOR_H
#define CLI_SIMULATOR_H

#include "sweep/sweep.h"

struct finding;

/* Sets the members run, preflight and explain. */
void simulator_attach(struct sweep *sweep);

/* Simulates a short shell script with default options, and writes no file. */
void doctor_trial_run(struct finding *f);
/* The function that it puts into sweep->run. */
run_fn simulator_run;

#endif
