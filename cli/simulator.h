/* Connects the engine to the simulator and to the checks of the host. */
#ifndef CLI_SIMULATOR_H
#define CLI_SIMULATOR_H

#include "engine/lanes.h"

struct finding;

extern const struct simulator real_simulator;
/* Its member `run`. */
run_fn simulator_run;

/* Simulates a short shell script with default options, and writes no file. */
void doctor_trial_run(struct finding *f);
/* Fills in SOURCES_MAX findings: whether each source of arch/sources.h gives one value in two runs. */
void doctor_try_sources(struct finding *f);

#endif
