/*
 * The behaviours that a hunt has seen, and the events at which they were new. kept_generator repeats the beginning of a
 * run that had such an event, and adds a fault there. Logs and corpora call that generator "faults".
 */
#ifndef HUNT_FAULTS_KEPT_RUNS_H
#define HUNT_FAULTS_KEPT_RUNS_H

#include "base/map.h"
#include "search/hunt/context.h"

struct kept_event {
	json_t *trial;   /* the run, for recipe_from_json(), with only the faults that fired */
	int64_t time_ns; /* the event's time; 0 if the run has none at which a fault could start */
	int node;        /* the index of the event's node in the profile; or -1 */
	uint64_t id;     /* the id of the event's class */
	double worth;
	unsigned extended; /* how many runs have added a fault at this event */
};

struct kept_events {
	const struct hunt_context *h;
	struct map seen; /* for each behaviour, the number of runs that had it */
	/*
	 * The number of classes of each family that were new after the first run. That run does not count, because all
	 * its lines may have one prefix.
	 */
	struct map families;
	bool has_first_run;
	struct kept_event *v;
	size_t n;
};

/*
 * Records the new behaviours of a run that has passed, and returns their number. If it has any, the run is usually
 * remembered so that later runs can add faults to it, and *record is then replaced by its record for the corpus.
 */
size_t kept_events_learn(struct kept_events *known, const struct recipe *t, const struct observed *run,
			 json_t **record);
/*
 * Adds the events of a record from kept_events_learn(), unless it is invalid. Returns the number of its new behaviours.
 */
size_t kept_events_load(struct kept_events *known, const json_t *record);
/*
 * Returns a random event of an earlier run, at which the next run is to get a further fault. It prefers events that few
 * runs have had, or have had a fault at. There must be at least one.
 */
const struct kept_event *kept_events_take(struct kept_events *known, struct rng *r);
void kept_events_clear(struct kept_events *known);

#endif
