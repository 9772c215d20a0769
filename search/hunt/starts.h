/*
 * Lets the runs of a hunt share their start-up (docs/design/hunt.md).
 *
 * Each trial gets a seed. Where that pays, its run has the seed of an earlier run instead, and the trial's seed takes
 * over by a reseed entry at the end of start-up. One account decides that: runs earn credit, and new start-ups spend
 * it. It depends only on counts of syscalls, so a hunt makes the same runs with and without snapshots.
 */
#ifndef HUNT_STARTS_H
#define HUNT_STARTS_H

#include "search/hunt/generator.h"

struct starts;

/*
 * Returns a new object that decides which runs of a hunt share a start-up, and which execute a new one. It keeps the
 * pointer `h`. `shares_loading` is that of hunt_options.
 */
struct starts *starts_new(struct hunt_context *h, bool shares_loading);
/* Sets the job of -j that gets the next trials. Each job shares only its own start-ups. */
void starts_use_job(struct starts *st, unsigned job);
/* Gives the trial a seed, and decides whether it has a start-up of its own. Call it before the generators add. */
void starts_choose(struct starts *st, struct recipe *t);
/*
 * Configures the run either to share an earlier run's start-up or to execute its own, and chooses where it takes
 * snapshots. Call it after the generators' configure().
 */
void starts_configure(struct starts *st, struct recipe *t, struct run_config *cfg);
/*
 * Estimates from the run without faults what a start-up costs, and decides whether later runs should share start-ups.
 * Call it after hunt_take_profile().
 */
void starts_take_profile(struct starts *st);
/*
 * Adds a finished run's cost to the credit from which the hunt pays for new start-ups. It also records the run's
 * start-up, if later runs are to share that.
 */
void starts_learn(struct starts *st, const struct recipe *t, const struct run_result *res);
/* Returns whether most runs will skip start-up. */
bool starts_are_shared(const struct starts *st);
void starts_describe(const struct starts *st, struct hunt_scope *scope);
void starts_free(struct starts *st);

#endif
