/*
 * The behaviours that a hunt has seen, and the events at which they were new. A later run repeats the beginning of the
 * run that had such an event, and adds a fault there.
 */
#ifndef HUNT_FAULTS_POOL_H
#define HUNT_FAULTS_POOL_H

#include "base/map.h"
#include "search/hunt/context.h"

struct kept_event {
	json_t *trial;   /* valid for recipe_from_json(): the faults that fired, with their outcomes */
	int64_t time_ns; /* 0 if the run has no event at which a fault could start */
	int node;        /* by the profile's indices; or -1 */
	uint64_t id;     /* of its class */
	double worth;
	unsigned extended; /* times */
};

struct pool {
	const struct hunt_context *h;
	struct map seen; /* for each behaviour, the number of runs that had it */
	/* How many classes each has had after the first run, whose lines may all have one prefix. */
	struct map families;
	bool has_first_run;
	struct kept_event *v;
	size_t n;
};

/*
 * Returns the number of new behaviours of a run that has passed. If it keeps the run, it replaces *record by that run's
 * record for the corpus.
 */
size_t pool_learn(struct pool *pool, const struct recipe *t, const struct observed *run, json_t **record);
/* Adds such a record unless it is invalid. Returns the number of its behaviours that are new. */
size_t pool_load(struct pool *pool, const json_t *record);
/* Prefers events that few runs have shown, and that were seldom taken. The pool must not be empty. */
const struct kept_event *pool_take(struct pool *pool, struct rng *r);
void pool_clear(struct pool *pool);

#endif
