/*
 * Chooses the switches of one run from what profiles have shown. `simrun hunt` and `-switch auto` share this. The
 * choices may change between releases, because a stored run has the list of its switches.
 */
#ifndef ENGINE_THREADS_PICK_H
#define ENGINE_THREADS_PICK_H

#include "base/rng.h"
#include "engine/threads/knowledge.h"

/* The input and output of one choice of switches. */
struct pick {
	struct thread_knowledge *known;
	struct rng *rng;
	unsigned cpus;                   /* of the run */
	bool remembers;                  /* count the tries in `known`, and prefer what has been tried least */
	json_t *switches;                /* the JSON list to which the switches are added */
	const struct sighting *aimed_at; /* output: the switches name passes of this run; or NULL */
	unsigned cpus_needed;            /* output: the switches hold this many goroutines at once; or 0 */
};

/* Adds the switches for one run to p->switches. The method that places them is chosen at random. */
void pick_switches(struct pick *p);
/*
 * Adds one switch at a random known switch point to p->switches, or none if none is known. The switch counts arrivals
 * from `from_ns` on, if that is later than the start of the profile that found the switch point.
 */
void pick_one_switch(struct pick *p, int64_t from_ns);

#endif
