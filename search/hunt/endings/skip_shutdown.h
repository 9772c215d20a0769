/*
 * Chooses the runs of a hunt that may end at their verdict, without the shutdown of the nodes (docs/design/hunt.md).
 * tracer/scenario/shutdown.h decides whether such a run does, and engine/restart.c repeats it in full unless it passes.
 */
#ifndef HUNT_ENDINGS_SKIP_SHUTDOWN_H
#define HUNT_ENDINGS_SKIP_SHUTDOWN_H

#include "search/hunt/generator.h"

/* Counts the runs that have skipped their shutdown. It starts zeroed. */
struct skip_shutdown {
	bool all_whole; /* no further run may skip its shutdown */
	uint64_t candidates, runs, skipped;
};

/*
 * Sets cfg->ends_at_verdict in three of four eligible runs, so that they end after their last check and save the time
 * of shutting the nodes down. Call it after starts_configure().
 */
void skip_shutdown_configure(struct skip_shutdown *s, const struct hunt_context *h, const struct recipe *t,
			     struct run_config *cfg);
void skip_shutdown_learn(struct skip_shutdown *s, const struct run_result *res);
void skip_shutdown_describe(const struct skip_shutdown *s, struct hunt_scope *scope);

#endif
