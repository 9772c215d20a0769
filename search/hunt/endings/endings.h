/*
 * Chooses the runs of a hunt that may end at their verdict, without the shutdown of the nodes (docs/design/hunt.md).
 * tracer/scenario/shutdown.h decides whether such a run does, and engine/restart.c repeats it in full unless it passes.
 */
#ifndef HUNT_ENDINGS_H
#define HUNT_ENDINGS_H

#include "search/hunt/generator.h"

/* Counts the runs that have skipped their shutdown. It starts zeroed. */
struct endings {
	bool all_whole; /* no further run may skip its shutdown */
	uint64_t candidates, runs, skipped;
};

/* Lets three of four eligible runs end at their verdict. Call it after starts_configure(). */
void endings_configure(struct endings *en, const struct hunt_context *h, const struct recipe *t,
		       struct run_config *cfg);
void endings_learn(struct endings *en, const struct run_result *res);
void endings_describe(const struct endings *en, struct hunt_scope *scope);

#endif
