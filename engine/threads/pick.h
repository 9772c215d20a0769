/*
 * Chooses the switches of one run from what profiles have shown. `simrun hunt` and `-switch auto` share this. The
 * choices may change between releases, because a stored run has the list of its switches.
 */
#ifndef RUN_THREADS_PICK_H
#define RUN_THREADS_PICK_H

#include "base/rng.h"
#include "engine/threads/knowledge.h"

struct pick {
	struct thread_knowledge *known;
	struct rng *rng;
	unsigned cpus;                   /* of the run */
	bool remembers;                  /* it counts its tries in `known`, and prefers what it has tried least */
	json_t *switches;                /* the list that it adds to */
	const struct sighting *aimed_at; /* set if the switches name the passes of that run */
	unsigned cpus_needed;            /* set if the switches hold so many goroutines at once */
};

/* Adds the switches of one method, chosen at random. */
void pick_switches(struct pick *p);
/* Adds one switch at an instruction, if any is known. It counts passes from `from_ns` on, if that is later. */
void pick_one_switch(struct pick *p, int64_t from_ns);

#endif
