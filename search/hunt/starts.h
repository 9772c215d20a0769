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

/* `shares_loading` is that of hunt_options. It keeps the pointer. */
struct starts *starts_new(struct hunt_context *h, bool shares_loading);
/* See search_use_job(). */
void starts_use_job(struct starts *st, unsigned job);
/* Before the generators add to the trial: gives it a seed, and decides whether it has a start-up of its own. */
void starts_choose(struct starts *st, struct recipe *t);
/* After they have configured the run. */
void starts_configure(struct starts *st, struct recipe *t, struct run_config *cfg);
/* After hunt_take_profile(). */
void starts_take_profile(struct starts *st);
/* Sees every result, from that of the run without faults on. */
void starts_learn(struct starts *st, const struct recipe *t, const struct run_result *res);
/* Whether most runs will skip start-up. */
bool starts_are_shared(const struct starts *st);
void starts_describe(const struct starts *st, struct hunt_scope *scope);
void starts_free(struct starts *st);

#endif
