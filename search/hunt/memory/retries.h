/*
 * The failures of earlier hunts. A hunt repeats each before it draws a run. An edit may have moved a bug only slightly,
 * so one that passes for the first time also gets a few runs with other random choices.
 */
#ifndef HUNT_MEMORY_RETRIES_H
#define HUNT_MEMORY_RETRIES_H

#include "engine/trial/trial.h"
#include "search/hunt/generator.h"

struct retries {
	struct hunt_context *h;
	json_t *waiting, *nearby; /* records */
	uint64_t passed, undecided, excluded;
};

void retries_init(struct retries *r, struct hunt_context *h);
/* Adds a failed run to the corpus, if there is one. */
void retries_keep(struct retries *r, const struct trial *t);
void retries_load(struct retries *r, json_t *record);
/* Whether it has made *t such a run. */
bool retries_take(struct retries *r, struct recipe *t);
/* After all other changes to its configuration. */
void retries_configure(struct recipe *t, struct run_config *cfg);
/* Any trial is over, and triage has decided on it. */
void retries_settle(struct retries *r, const struct trial *t);
/* Those that failed when they were last tried, and that this hunt has not started. */
size_t retries_open(const struct retries *r);
void retries_describe(const struct retries *r, struct hunt_scope *scope);
void retries_clear(struct retries *r);

/* A scenario or a script can narrow the faults under the same command line. Stored runs must not bring them back. */
void record_add_limits(json_t *record, const struct hunt_context *h);
bool record_is_within_limits(const json_t *record, const struct hunt_context *h);

#endif
