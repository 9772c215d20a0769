/* Where a stall can make a test miss a timeout, as one observed run shows it. Hunts choose from these. */
#ifndef ENGINE_THREADS_STALL_PLACE_H
#define ENGINE_THREADS_STALL_PLACE_H

#include "base/rng.h"
#include "engine/threads/stall.h"
#include "run/observed.h"
#include "run/run.h"

/* When some syscalls of the run began, after start-up. */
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
	int64_t slices; /* after start-up, estimated by the syscalls */
	struct stall_timeout timeouts[OBSERVED_TIMEOUTS];
	unsigned ntimeouts;
	struct stall_moments syncs, writes; /* of files */
};

/* A time slice: the one with this number after a time. */
struct stall_slice {
	int64_t from_ns, pass;
};

/* The run must have had run_config.observe. The result has no timeouts yet. */
void stall_places_init(struct stall_places *p, const struct run_config *cfg, const struct run_result *res);
/* Adds the timeouts in (least_ns, most_ns], the longest first. */
void stall_places_add_timeouts(struct stall_places *p, const struct observed_summary *run, int64_t least_ns,
			       int64_t most_ns);
/* A slice around one of these waits. `first_try` asks for the likeliest one. */
struct stall_slice stall_place_near(const struct stall_places *p, struct rng *rng, const struct stall_timeout *timeout,
				    bool first_try);
/* A time for stall_add_fault(). There must be a sync or a write. */
int64_t stall_place_on_disk(const struct stall_places *p, struct rng *rng);
/* A new switch that stalls the thread or the process of the slice. */
json_t *stall_switch(struct stall_slice slice, enum stall_kind kind, int64_t ns);

#endif
