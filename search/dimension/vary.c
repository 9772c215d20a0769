#include "search/dimension/vary.h"

#include "base/mem.h"
#include "engine/threads/stall.h"
#include "run/config/plan/setup_time.h"
#include "run/config/switch_spec.h"
#include "vclock/clock.h"

/* The probabilities of the random changes below, each as "one in N". */
enum {
	MOVE_ANYWHERE_ONE_IN = 2,    /* the faults move to anywhere in the run, and not just a little */
	MOVE_APART_ONE_IN = 3,       /* the faults also move relative to each other */
	KEEP_DURATION_ONE_IN = 4,    /* a fault keeps its duration */
	OUTLAST_TIMEOUT_ONE_IN = 2,  /* a changed duration exceeds one of the program's timeouts */
	SCALE_DURATION_ONE_IN = 3,   /* otherwise, a short duration is only scaled */
	UNIFORM_DURATION_ONE_IN = 2, /* otherwise, it is uniformly distributed, and not by order of magnitude */
	KEEP_COUNT_ONE_IN = 3,       /* a fault or a switch keeps the occurrence that triggers it */
	NEAR_COUNT_ONE_IN = 2,       /* a changed occurrence stays close to the stored one */
	SCALE_LAG_ONE_IN = 2,        /* a fault's lag after its trigger is scaled */
	DROP_STATE_ONE_IN = 2,       /* a fault loses its stored disk state */
	LONGER_HOLD_ONE_IN = 2,      /* a switch suspends its thread for longer */
	MOVE_SWITCH_ONE_IN = 2,      /* a switch that has a start time gets another */
	AUTO_POLICY_ONE_IN = 2,      /* the seed chooses the scheduling policy */
	MORE_OPS_ONE_IN = 2,         /* the workload gets more operations */
	ALL_CLIENTS_ONE_IN = 2,      /* it then also gets all its clients and keys back */
};

static bool one_in(const struct variation *v, uint64_t n)
{
	return !rng_below(v->rng, n);
}

/*
 * Returns a random time offset of up to `most`, or 1 ms if that is more, in either direction. Every order of magnitude
 * is equally likely.
 */
static int64_t offset(const struct variation *v, int64_t most)
{
	int64_t by = draw_magnitude(v->rng, 10 * NS_PER_US, MAX(most, NS_PER_MS));

	return one_in(v, 2) ? by : -by;
}

/* Returns the time of a fault, or -1 if the fault has no time that may be moved. */
static int64_t movable_time(const struct fault_spec *f)
{
	return f->kind->flags & (KIND_AT_START | KIND_FOR_RUN) ? -1 : fault_given_time(f);
}

/* Returns the earliest time of a movable fault in the plan, or -1 if there is none. */
static int64_t first_time(const struct plan *plan)
{
	int64_t first = -1;

	plan_each(entry, plan) {
		const int64_t at = movable_time(&entry->spec);

		if (at >= 0 && (first < 0 || at < first))
			first = at;
	}
	return first;
}

/*
 * Returns a random offset by which all faults move together, which keeps their sequence intact. It moves them either a
 * little or to anywhere in the run.
 */
static int64_t common_shift(const struct variation *v, const struct plan *plan)
{
	int64_t first = first_time(plan), length = v->length_ns, by;

	if (first < 0)
		return 0;
	if (one_in(v, MOVE_ANYWHERE_ONE_IN))
		return rng_range(v->rng, 0, length) - first;
	by = offset(v, length);
	return first + by < 0 ? -by : by;
}

/* Sets the fault's parameter `key` to a random 0.75 to 2 times `ns`, unless `ns` is zero or infinite. */
static void scale_time(const struct variation *v, struct fault_spec *fault, const char *key, int64_t ns)
{
	if (ns > 0 && ns < VCLOCK_NEVER / 2)
		fault_spec_put(fault, key, MAX(ns / 100, 1) * rng_range(v->rng, 75, 200));
}

/* Returns 1.1 to 3 times one of the program's timeouts. */
static int64_t beyond_timeout_ns(const struct variation *v)
{
	const int64_t timeout_ns = v->timeouts[rng_below(v->rng, v->ntimeouts)];

	return timeout_ns / 10 * rng_range(v->rng, 11, 30);
}

/*
 * Randomly changes how long a fault lasts, mostly making it longer. Shrinking leaves a duration that barely covers one
 * event, so elsewhere in the run only a much longer fault has an effect.
 */
static void change_duration(const struct variation *v, struct fault_spec *fault)
{
	const char *key = fault_kind_duration(fault->kind);
	int64_t ns = fault_spec_duration(fault), most = v->length_ns / 4;

	if (!key || one_in(v, KEEP_DURATION_ONE_IN))
		return;
	if (v->ntimeouts && one_in(v, OUTLAST_TIMEOUT_ONE_IN))
		fault_spec_put(fault, key, beyond_timeout_ns(v));
	else if (ns >= most / 2 || one_in(v, SCALE_DURATION_ONE_IN))
		scale_time(v, fault, key, ns);
	else
		fault_spec_put(fault, key,
			       one_in(v, UNIFORM_DURATION_ONE_IN) ? rng_range(v->rng, ns, most)
								  : draw_magnitude(v->rng, MAX(ns, 1), most));
}

/*
 * Sets the fault's count `key` to a random number, either close to its stored value or from a wider range that covers
 * the `seen` occurrences in the current code.
 */
static void change_count(const struct variation *v, struct fault_spec *fault, const char *key, int64_t seen)
{
	int64_t n = fault_spec_given(fault, key);

	if (n < 1 || n > INT64_MAX / 4)
		return;
	n = one_in(v, NEAR_COUNT_ONE_IN) ? rng_range(v->rng, MAX(n - 3, 1), n + 3)
					 : rng_range(v->rng, 1, MAX(seen, 2 * n));
	fault_spec_put(fault, key, n);
}

/*
 * Randomly changes a fault's time, trigger, duration and disk state. The time moves by `shift`, and with `apart` by a
 * further offset of its own.
 */
static void change_fault(const struct variation *v, struct fault_spec *fault, int64_t shift, bool apart)
{
	const struct plan_entry *profiled = plan_lookup(v->occurrences, fault->id);
	const bool lag_is_time = fault_counts_from_setup(fault);
	int64_t at = movable_time(fault);

	if (at >= 0) {
		at += shift + (apart ? offset(v, v->length_ns / 10) : 0);
		fault_spec_put(fault, lag_is_time ? "lag" : fault_spec_time_key(fault), at < 0 ? -at : at);
	}
	/* Without when=, a trigger fires at its first occurrence. */
	if (profiled && profiled->outcome.has_seen && !fault->has_when && !(fault->kind->flags & KIND_CALL))
		fault_spec_put(fault, "when", 1);
	if (!one_in(v, KEEP_COUNT_ONE_IN))
		change_count(v, fault, "when", profiled ? (int64_t)profiled->outcome.seen : 0);
	change_count(v, fault, "syscall", 0);
	change_duration(v, fault);
	if (one_in(v, SCALE_LAG_ONE_IN) && !lag_is_time)
		scale_time(v, fault, "lag", fault_spec_given(fault, "lag"));
	if (fault_kind_has(fault->kind, "state") && one_in(v, DROP_STATE_ONE_IN))
		fault_spec_drop(fault, "state|lose"); /* the run then chooses another state of the disk */
}

static void change_faults(const struct variation *v, struct plan *plan, bool stalls)
{
	int64_t shift = common_shift(v, plan);
	bool apart = one_in(v, MOVE_APART_ONE_IN);

	plan_each(entry, plan)
		if (stall_is_fault(&entry->spec) == stalls)
			change_fault(v, &entry->spec, shift, apart);
}

/*
 * Randomly changes a context switch: the arrival at its location that triggers it, how long it suspends the thread, and
 * the time from which it applies.
 */
static void change_switch(const struct variation *v, json_t *one)
{
	struct switch_spec spec;
	int64_t pass;

	if (switch_spec_read(one, &spec, &(struct err){0}) < 0)
		return;
	pass = one_in(v, NEAR_COUNT_ONE_IN) ? rng_range(v->rng, MAX(spec.pass - 3, 1), spec.pass + 3)
					    : rng_range(v->rng, 1, 2 * spec.pass);
	if (!one_in(v, KEEP_COUNT_ONE_IN) && pass - spec.pass + spec.last_pass <= SWITCH_PASS_MAX) {
		json_object_set_new(one, "pass", json_integer(pass));
		json_object_set_new(one, "last_pass", json_integer(pass - spec.pass + spec.last_pass));
	}
	if (one_in(v, LONGER_HOLD_ONE_IN) && spec.hold_ns < 3600 * NS_PER_S)
		json_object_set_new(one, "hold_ns", json_integer(spec.hold_ns * rng_range(v->rng, 2, 4)));
	if (spec.from_ns && one_in(v, MOVE_SWITCH_ONE_IN))
		json_object_set_new(one, "from_ns", json_integer(rng_range(v->rng, 0, v->length_ns)));
}

static void change_switches(const struct variation *v, json_t *switches, bool stalls)
{
	for (size_t i = 0; i < json_array_size(switches); i++)
		if ((stall_ns_of(json_array_get(switches, i)) > 0) == stalls)
			change_switch(v, json_array_get(switches, i));
}

void vary_faults(const struct variation *v, struct candidate *c)
{
	change_faults(v, c->plan, false);
}

void vary_switches(const struct variation *v, struct candidate *c)
{
	change_switches(v, c->cfg.switches, false);
}

void vary_stalls(const struct variation *v, struct candidate *c)
{
	if (stall_of(NULL, c->plan).ns)
		change_faults(v, c->plan, true);
	change_switches(v, c->cfg.switches, true);
}

/*
 * Chooses the run's tick mode. With v->is_near it only removes the limits on which ticks occur, so that the seed
 * chooses among all events that can have a tick.
 */
void vary_ticks(const struct variation *v, struct candidate *c)
{
	if (v->is_near)
		c->cfg.first_tick = c->cfg.last_tick = 0;
	else
		c->cfg.ticks = clock_ticks_of(v->clock, v->number);
}

void vary_date(const struct variation *v, struct candidate *c)
{
	if (v->is_near)
		clock_shift_start(v->rng, v->length_ns, &c->cfg);
	else
		clock_vary_date(v->clock, v->number, &c->cfg);
}

/*
 * Chooses random syscall and disk latencies. They are limited so that they add little to the run's duration, on which a
 * test's own deadlines may rely.
 */
void vary_costs(const struct variation *v, struct candidate *c)
{
	enum { DISK_MIN_NS = 20000, ADDED_SHARE = 8, ADDED_MIN_NS = 20000000 };
	enum { CALLS_PER_SYNC = 16 }; /* an estimate: syncs are not counted */
	const int64_t added_ns = 1 + MAX(v->length_ns / ADDED_SHARE, (int64_t)ADDED_MIN_NS) / (int64_t)(v->calls + 1);
	const int64_t disk_max_ns = MIN(added_ns * CALLS_PER_SYNC, (int64_t)HEALTHY_DISK_MAX_NS);

	dimensions_reset(DIMENSION_COSTS, c);
	c->cfg.call_cost_ns = draw_magnitude(v->rng, HEALTHY_SYSCALL_MIN_NS,
					     MIN(c->cfg.call_cost_ns + added_ns, (int64_t)HEALTHY_SYSCALL_MAX_NS));
	if (disk_max_ns >= DISK_MIN_NS)
		c->cfg.disk_cost_ns = draw_magnitude(v->rng, DISK_MIN_NS, disk_max_ns);
}

void vary_cpus(const struct variation *v, struct candidate *c)
{
	static const unsigned counts[] = {1, 2, 3, 4, 4, 4, 8, 8};

	c->cfg.cpus = counts[rng_below(v->rng, ARRAY_LEN(counts))];
}

/*
 * Randomly lets the seed choose the scheduling policy. Shrinking prefers fifo, under which another seed would not
 * change the order of threads.
 */
void vary_policy(const struct variation *v, struct candidate *c)
{
	if (one_in(v, AUTO_POLICY_ONE_IN))
		c->cfg.sched = SCHED_POLICY_AUTO;
}

/*
 * Reverses or shuffles the tests. The second run is the first in reverse, so that each test has then run after every
 * other. With v->is_near it changes nothing, because a find names its tests and their order.
 */
void vary_order(const struct variation *v, struct candidate *c)
{
	enum { IN_ORDER_EVERY = 4 };
	struct test_order *order = &c->order;

	if (v->is_near || order->n < 2)
		return;
	if (v->number == 1 && v->can_order) {
		for (size_t i = 0; i < order->n / 2; i++) {
			const struct listed_test *first = order->tests[i];

			order->tests[i] = order->tests[order->n - 1 - i];
			order->tests[order->n - 1 - i] = first;
		}
	} else if (v->number % IN_ORDER_EVERY && v->can_shuffle) {
		order->shuffle = (uint32_t)c->cfg.seed;
	}
}

/* Randomly enlarges the workload, because a bug that has moved may need more of it than shrinking has left. */
void vary_workload(const struct variation *v, struct candidate *c)
{
	if (!one_in(v, MORE_OPS_ONE_IN))
		return;
	c->ops = c->ops > INT64_MAX / 4 ? 0 : c->ops * rng_range(v->rng, 2, 4);
	if (one_in(v, ALL_CLIENTS_ONE_IN))
		c->clients = c->keys = 0;
}
