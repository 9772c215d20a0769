#include "engine/threads/stall_place.h"

#include "base/mem.h"
#include "run/config/fault_value.h"
#include "run/config/switch_spec.h"

/* Of WAYS choices in stall_place_near(), those below each bound take a slice at that position in the wait. */
enum { WAYS_JUST_AFTER_START = 3, WAYS_AFTER_START = 5, WAYS_BEFORE_START = 8, WAYS = 10 };
/* A stall of the disk begins at a sync this often, and otherwise at a write. */
enum { SYNC_PERCENT = 75 };

static struct stall_moments after_startup(const struct stall_places *p, const int64_t samples[OBSERVED_WAIT_SAMPLES])
{
	struct stall_moments kept = {0};

	for (unsigned i = 0; i < OBSERVED_WAIT_SAMPLES; i++)
		if (samples[i] >= MAX(p->startup_ns, (int64_t)1))
			kept.ns[kept.n++] = samples[i];
	return kept;
}

void stall_places_init(struct stall_places *p, const struct run_config *cfg, const struct run_result *res)
{
	struct observed seen;

	observed_view(&res->observed, &seen);
	*p = (struct stall_places){.startup_ns = seen.run.startup.time_ns,
				   .virtual_ns = res->virtual_ns,
				   .syscall_ns = cfg->call_cost_ns,
				   .slices = MAX((int64_t)(res->calls - seen.run.startup.calls), (int64_t)2)};
	p->syncs = after_startup(p, seen.run.sync_ns);
	p->writes = after_startup(p, seen.run.write_ns);
}

void stall_places_add_timeouts(struct stall_places *p, const struct observed_summary *run, int64_t least_ns,
			       int64_t most_ns)
{
	for (unsigned range = OBSERVED_TIMEOUTS; range--;) {
		const struct stall_timeout timeout = {run->timeout_ns[range], after_startup(p, run->wait_ns[range])};

		if (timeout.waits.n && timeout.ns > MAX(least_ns, STALL_LEAST_NS) && timeout.ns <= most_ns)
			p->timeouts[p->ntimeouts++] = timeout;
	}
}

static int64_t choose_moment(struct rng *rng, const struct stall_moments *of)
{
	return of->ns[rng_below(rng, of->n)];
}

/*
 * Returns a random time slice after the start of one of the waits with this timeout, before that start, or anywhere
 * within the wait. The slices after the start do the work that it waits for, and those before it may have computed a
 * deadline.
 */
struct stall_slice stall_place_near(const struct stall_places *p, struct rng *rng, const struct stall_timeout *timeout,
				    bool first_try)
{
	const int64_t begin_ns = choose_moment(rng, &timeout->waits);
	const int64_t end_ns = MAX(MIN(begin_ns + timeout->ns, p->virtual_ns), begin_ns);
	const uint64_t way = rng_below(rng, WAYS);
	int64_t anywhere_ns;

	if (first_try)
		return (struct stall_slice){begin_ns, 1};
	if (way < WAYS_AFTER_START)
		return (struct stall_slice){
			begin_ns,
			draw_magnitude(rng, 1, MIN(p->slices, (int64_t)(way < WAYS_JUST_AFTER_START ? 4 : 128)))};
	if (way < WAYS_BEFORE_START) {
		const int64_t lead_ns = draw_magnitude(rng, 1, MIN(p->slices, (int64_t)64)) * p->syscall_ns;

		return (struct stall_slice){MAX(begin_ns - lead_ns, p->startup_ns), 1};
	}
	anywhere_ns = rng_range(rng, begin_ns, end_ns);
	return (struct stall_slice){anywhere_ns, draw_magnitude(rng, 1, 4)};
}

int64_t stall_place_on_disk(const struct stall_places *p, struct rng *rng)
{
	const bool syncs = p->syncs.n && (!p->writes.n || rng_below(rng, 100) < SYNC_PERCENT);
	const int64_t lead_ns = 2 * p->syscall_ns; /* the fault begins between two syscalls */
	const int64_t at_ns = choose_moment(rng, syncs ? &p->syncs : &p->writes) - lead_ns;

	return MAX(at_ns, (int64_t)0);
}

json_t *stall_switch(struct stall_slice slice, enum stall_kind kind, int64_t ns)
{
	json_t *spec = json_pack("{s:s,s:I,s:I,s:I,s:b,s:b}", "at", switch_at_name(SWITCH_AT_STEP), "from_ns",
				 (json_int_t)slice.from_ns, "pass", (json_int_t)slice.pass, "hold_ns", (json_int_t)ns,
				 "stall", true, "quiet", true);

	if (kind == STALL_PROCESS)
		json_object_set_new(spec, "whole_process", json_true());
	return spec;
}
