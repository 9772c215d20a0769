/*
 * The classes of events that mark a change of a node's state, collected from all runs: lines and SDK events.
 * Many occur only after a fault, as in an election or a recovery, so the profile does not have them.
 */
#ifndef HUNT_FAULTS_TRANSITIONS_H
#define HUNT_FAULTS_TRANSITIONS_H

#include "base/map.h"
#include "search/hunt/faults/profile.h"

struct transition {
	struct event_class cls; /* as a node first showed it */
	uint64_t program;
	bool in_profile;
	bool in_startup;         /* its trigger also matches an event in the first run's start-up */
	uint64_t runs, last_run; /* in which it occurred */
	uint64_t sightings;      /* pairs of a run and a node */
	uint64_t own_sightings;  /* those in which it did not merely follow another class */
	uint64_t events;
};

struct transitions {
	struct transition *v;
	size_t n;
	uint64_t runs;
	struct map index_of_id; /* plus one */
	struct map family_sizes;
	struct map startup_words; /* each beginning of the lines and events in the first run's start-up */
	struct map left_out;      /* ids of the first run that found their family full */
};

/* The first call is for the run without faults. It takes only the signals of `feedback`. */
void transitions_add(struct transitions *all, const struct observed *run, unsigned feedback);
/* From 0, if it and the transition before it have only occurred together, to 1. */
double transition_independence(const struct transitions *all, const struct transition *t);
void transitions_clear(struct transitions *all);

#endif
