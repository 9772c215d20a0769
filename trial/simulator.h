/* The table through which a command reaches the simulator. cli/simulator.c fills it. */
#ifndef TRIAL_SIMULATOR_H
#define TRIAL_SIMULATOR_H

#include "trial/worker.h"

struct compose_origin;
struct scenario;

/* The functions through which the engine uses the simulator. All except run() may be NULL. */
struct simulator {
	run_fn *run;
	/* Starts the helper processes that runs need. It may be called many times. */
	void (*prepare)(void);
	/* Checks the host. Returns 0, or -1 with *e, which already has what explain() would add. */
	int (*preflight)(struct err *e);
	/* Appends the likely cause to the message of a run that could not be made. */
	void (*explain)(char *message, size_t size);
	/* Translates a Compose project into *out, which must be empty. Returns 0, or -1 with *e. */
	int (*translate_compose)(const struct compose_origin *origin, struct scenario *out, struct err *e);
};

extern const struct simulator *engine_simulator; /* set by engine_use() */

#endif
