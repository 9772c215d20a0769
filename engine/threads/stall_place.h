/* Chooses where a stall can make a test miss a timeout, from the waits and file operations of one observed run. */
#ifndef ENGINE_THREADS_STALL_PLACE_H
#define ENGINE_THREADS_STALL_PLACE_H

#include "base/rng.h"
#include "engine/threads/stall.h"
#include "run/observed.h"
#include "run/run.h"

/* A sample of the times at which syscalls of one sort began, after start-up. */
struct stall_moments {
	int64_t ns[OBSERVED_WAIT_SAMPLES];
	unsigned n;
};

/* The timed waits of the run that have about the same length. */
struct stall_timeout {
	int64_t ns;
	struct stall_moments waits;
};

struct stall_places {
	int64_t startup_ns, virtual_ns, syscall_ns;
	int64_t slices; /* the number of time slices after start-up, estimated by the syscalls */
	struct stall_timeout timeouts[OBSERVED_TIMEOUTS];
	unsigned ntimeouts;
	struct stall_moments syncs, writes; /* of files */
};

/* Identifies a time slice: the one with the number `pass`, counted from the time `from_ns`. */
struct stall_slice {
	int64_t from_ns, pass;
};

/*
 * Initializes *p, the times at which a stall may be placed, with the start-up time, syncs and writes of a run that had
 * run_config.observe. stall_places_add_timeouts() adds the timeouts afterwards.
 */
void stall_places_init(struct stall_places *p, const struct run_config *cfg, const struct run_result *res);
/*
 * Adds to *p the timeouts with which the run has waited, if their length is in (least_ns, most_ns]. The longest come
 * first.
 */
void stall_places_add_timeouts(struct stall_places *p, const struct observed_summary *run, int64_t least_ns,
			       int64_t most_ns);
/*
 * Returns a random time slice near one of the waits with this timeout. With `first_try` it is the slice at the start of
 * a wait, which is the most likely to fail.
 */
struct stall_slice stall_place_near(const struct stall_places *p, struct rng *rng, const struct stall_timeout *timeout,
				    bool first_try);
/* Returns a time just before a random sync or write, for stall_add_fault(). The run must have had a sync or a write. */
int64_t stall_place_on_disk(const struct stall_places *p, struct rng *rng);
/* Returns a new JSON switch that stalls the slice's thread, or with STALL_PROCESS its whole process, for `ns`. */
json_t *stall_switch(struct stall_slice slice, enum stall_kind kind, int64_t ns);

#endif
