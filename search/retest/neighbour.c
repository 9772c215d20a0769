#include "search/retest/neighbour.h"

#include "base/mem.h"
#include "base/rng.h"
#include "run/config/switch_spec.h"
#include "engine/snapshots/pool.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>

struct change {
	const struct neighbourhood *around;
	struct rng rng;
	struct plan *plan;
};

static bool one_in(struct change *c, uint64_t n)
{
	return !rng_below(&c->rng, n);
}

/* Up to `most` in either direction, as likely small as large. */
static int64_t offset(struct change *c, int64_t most)
{
	int64_t by = draw_magnitude(&c->rng, 10 * NS_PER_US, MAX(most, NS_PER_MS));

	return one_in(c, 2) ? by : -by;
}

/* The time of a fault that may be moved; -1 if it has none. */
static int64_t movable_time(const struct fault_spec *f)
{
	return f->kind->flags & (KIND_AT_START | KIND_FOR_RUN) ? -1 : fault_spec_given(f, fault_spec_time_key(f));
}

/* The time of the first fault that has one; -1 if none has. */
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

/* All faults move together, which keeps a sequence intact: by a little, or to anywhere in the run. */
static int64_t common_shift(struct change *c)
{
	int64_t first = first_time(c->plan), length = c->around->length_ns, by;

	if (first < 0)
		return 0;
	if (one_in(c, 2))
		return rng_range(&c->rng, 0, length) - first;
	by = offset(c, length);
	return first + by < 0 ? -by : by;
}

/* From 0.75 to 2 times the stored time. */
static void scale_time(struct change *c, struct fault_spec *fault, const char *key, int64_t ns)
{
	if (ns > 0 && ns < VCLOCK_NEVER / 2)
		fault_spec_put(fault, key, MAX(ns / 100, 1) * rng_range(&c->rng, 75, 200));
}

/* Shrinking leaves a window that barely covers one moment. Elsewhere in the run, only a much longer one hits anything.
 */
static void change_duration(struct change *c, struct fault_spec *fault)
{
	const char *key = fault_kind_duration(fault->kind);
	int64_t ns = fault_spec_duration(fault), most = c->around->length_ns / 4;

	if (!key || one_in(c, 4))
		return;
	if (ns >= most / 2 || one_in(c, 3))
		scale_time(c, fault, key, ns);
	else
		fault_spec_put(fault, key,
			       one_in(c, 2) ? rng_range(&c->rng, ns, most) : draw_magnitude(&c->rng, MAX(ns, 1), most));
}

/* A number close to the stored one, or any occurrence that today's code has. */
static void change_count(struct change *c, struct fault_spec *fault, const char *key, int64_t seen)
{
	int64_t n = fault_spec_given(fault, key);

	if (n < 1 || n > INT64_MAX / 4)
		return;
	n = one_in(c, 2) ? rng_range(&c->rng, MAX(n - 3, 1), n + 3) : rng_range(&c->rng, 1, MAX(seen, 2 * n));
	fault_spec_put(fault, key, n);
}

static void change_fault(struct change *c, struct fault_spec *fault, int64_t shift, bool apart)
{
	const struct plan_entry *profiled = plan_lookup(&c->around->profile, fault->id);
	int64_t at = movable_time(fault);

	if (at >= 0) {
		at += shift + (apart ? offset(c, c->around->length_ns / 10) : 0);
		fault_spec_put(fault, fault_spec_time_key(fault), at < 0 ? -at : at);
	}
	/* Without when=, a trigger fires at its first occurrence. */
	if (profiled && profiled->outcome.has_seen && !fault->has_when && !(fault->kind->flags & KIND_CALL))
		fault_spec_put(fault, "when", 1);
	if (!one_in(c, 3))
		change_count(c, fault, "when", profiled ? (int64_t)profiled->outcome.seen : 0);
	change_count(c, fault, "syscall", 0);
	change_duration(c, fault);
	if (one_in(c, 2))
		scale_time(c, fault, "lag", fault_spec_given(fault, "lag"));
	if (fault_kind_has(fault->kind, "state") && one_in(c, 2))
		fault_spec_drop(fault, "state|lose"); /* another state of the disk */
}

static void change_faults(struct change *c)
{
	int64_t shift = common_shift(c);
	bool apart = one_in(c, 3);

	plan_each(entry, c->plan)
		change_fault(c, &entry->spec, shift, apart);
}

/* A thread switch is made at another pass of its location, and may hold the thread for longer. */
static void change_switch(struct change *c, json_t *one)
{
	struct switch_spec spec;
	int64_t pass;

	if (switch_spec_read(one, &spec, &(struct err){0}) < 0)
		return;
	pass = one_in(c, 2) ? rng_range(&c->rng, MAX(spec.pass - 3, 1), spec.pass + 3)
			    : rng_range(&c->rng, 1, 2 * spec.pass);
	if (!one_in(c, 3) && pass - spec.pass + spec.last_pass <= SWITCH_PASS_MAX) {
		json_object_set_new(one, "pass", json_integer(pass));
		json_object_set_new(one, "last_pass", json_integer(pass - spec.pass + spec.last_pass));
	}
	if (one_in(c, 2) && spec.hold_ns < 3600 * NS_PER_S)
		json_object_set_new(one, "hold_ns", json_integer(spec.hold_ns * rng_range(&c->rng, 2, 4)));
	if (spec.from_ns && one_in(c, 2))
		json_object_set_new(one, "from_ns", json_integer(rng_range(&c->rng, 0, c->around->length_ns)));
}

static void vary(struct change *c, uint64_t number, struct trial *n)
{
	enum { SEED = 1, FAULTS = 2, RESEED = 4 };
	static const unsigned turns[] = {FAULTS,        SEED | FAULTS, SEED,          FAULTS,
					 SEED | FAULTS, RESEED,        SEED | FAULTS, FAULTS | RESEED};
	unsigned what = turns[(number - NEIGHBOUR_VARIED) % ARRAY_LEN(turns)];
	uint64_t seed = 1 + rng_below(&c->rng, 999999999);

	if (what & FAULTS)
		change_faults(c);
	for (size_t i = 0; what & FAULTS && i < json_array_size(n->switches); i++)
		change_switch(c, json_array_get(n->switches, i));
	if (what & RESEED) /* the run is the stored one up to some time, and random from there */
		plan_insert_reseed(c->plan, c->plan->n, "retest", seed, rng_range(&c->rng, 0, c->around->length_ns));
	if (what & SEED || (plan_same_faults(&c->around->subject->plan, c->plan) && !n->switches)) {
		n->cfg.seed = seed;
		if (one_in(c, 2)) /* shrink prefers fifo, under which the seed does not change the order of threads */
			n->cfg.sched = SCHED_POLICY_AUTO;
	}
	if (one_in(c, 2)) { /* a bug that has moved may need more of the workload than shrink left */
		n->scenario.ops = n->scenario.ops > INT64_MAX / 4 ? 0 : n->scenario.ops * rng_range(&c->rng, 2, 4);
		if (what & SEED)
			n->scenario.max_clients = n->scenario.max_keys = 0;
	}
}

/* Keeps only the faults that count occurrences, and lets them count for ever. */
static void disarm(struct change *c, struct trial *n)
{
	if (!c->plan->n)
		n->cfg.seed++; /* or it would be the stored run again */
	for (size_t i = c->plan->n; i--;) {
		struct fault_spec *fault = &c->plan->v[i].spec;

		if (fault->at_ns != VCLOCK_NEVER || fault->trigger.type == TRIGGER_SYSCALL)
			plan_remove(c->plan, i);
		else
			fault_spec_put(fault, "when", INT32_MAX);
	}
}

/* Snapshots are spread evenly over the part of the run that other neighbours have too. */
static void choose_snapshots(const struct change *c, struct trial *n)
{
	enum { PARTS = 8 };
	const struct subject *s = c->around->subject;
	int64_t shared = c->around->length_ns;

	if (n->cfg.seed != s->seed || n->cfg.sched != s->o.cfg.sched || n->scenario.ops != s->o.scenario.ops)
		return;
	n->cfg.snapshot_points = &n->points;
	for (size_t i = 0; i < c->plan->n; i++) {
		const struct fault_spec *fault = &c->plan->v[i].spec;

		if (i < s->plan.n && fault_spec_equal(fault, &s->plan.v[i].spec))
			continue;
		n->points.before_faults |= fault_spec_is_fault(fault);
		shared = MIN(shared, fault->at_ns);
	}
	for (size_t i = 0; i < json_array_size(n->switches); i++) {
		const json_t *own = json_array_get(n->switches, i);

		if (!json_equal(own, json_array_get(s->o.cfg.switches, i)))
			shared = MIN(shared, (int64_t)json_integer_value(json_object_get(own, "from_ns")));
	}
	n->points.min_syscalls = SNAPSHOT_GAIN_MIN;
	for (int64_t i = 1; i < PARTS && c->around->length_ns / PARTS * i <= shared; i++)
		snapshot_points_add(&n->points, c->around->length_ns / PARTS * i);
}

static void copy_subject(const struct subject *s, struct trial *out)
{
	out->cfg.seed = s->seed;
	out->scenario = s->o.scenario;
	out->cfg.scenario = &out->scenario;
	plan_copy(&out->plan, &s->plan);
	trial_set_switches(out, json_deep_copy(s->o.cfg.switches));
}

static struct stall remove_stall(struct trial *n)
{
	const struct stall stall = stall_of(n->switches, &n->plan);

	ENSURE(stall.ns);
	if (stall.kind == STALL_DISK)
		plan_remove(&n->plan, stall.index);
	else
		json_array_remove(n->switches, stall.index);
	return stall;
}

void neighbour_without_stall(const struct neighbourhood *around, struct trial *out)
{
	copy_subject(around->subject, out);
	remove_stall(out);
	trial_use_plan(out);
}

bool neighbour_learn_places(struct neighbourhood *around, const struct trial *observed)
{
	struct stall_places *places = &around->places;
	struct observed seen;

	observed_view(&observed->res.observed, &seen);
	stall_places_init(places, &observed->cfg, &observed->res);
	stall_places_add_timeouts(places, &seen.run, 0, VCLOCK_NEVER / 2);
	if (stall_of(around->subject->o.cfg.switches, &around->subject->plan).kind == STALL_DISK)
		return places->syncs.n || places->writes.n;
	return places->ntimeouts;
}

/* The places hold only for the stored seed. Shrinking has left the least stall that fails, so this one is longer. */
static void move_stall(struct change *c, uint64_t turn, struct trial *n)
{
	const struct stall_places *places = &c->around->places;
	const struct stall stall = remove_stall(n);
	const int64_t ns = stall.ns + (stall.ns < 3600 * NS_PER_S ? stall.ns / 2 : 0);
	struct stall_slice slice;

	if (stall.kind == STALL_DISK) {
		stall_add_fault(c->plan, stall_place_on_disk(places, &c->rng), ns);
		return;
	}
	slice = stall_place_near(places, &c->rng, &places->timeouts[turn % places->ntimeouts],
				 turn < places->ntimeouts);
	json_array_insert_new(n->switches, stall.index, stall_switch(slice, stall.kind, ns));
}

void neighbour_make(const struct neighbourhood *around, uint64_t number, struct trial *out)
{
	const struct subject *s = around->subject;
	struct change c = {.around = around, .plan = &out->plan};
	char stream[48];

	copy_subject(s, out);
	out->control = number == NEIGHBOUR_PROFILE && s->plan.n;
	snprintf(stream, sizeof stream, "neighbour %" PRIu64, number);
	rng_init(&c.rng, around->seed, stream);
	if (number == NEIGHBOUR_PROFILE)
		disarm(&c, out);
	else if (around->first_with_new_stall && number >= around->first_with_new_stall)
		move_stall(&c, number - around->first_with_new_stall, out);
	else if (number >= NEIGHBOUR_VARIED)
		vary(&c, number, out);
	if (around->first_with_preempt && number >= around->first_with_preempt) {
		out->cfg.preempt = PREEMPT_DEFAULT;
		out->cfg.seed = 1 + rng_below(&c.rng, 999999999);
		trial_set_switches(out, NULL);
	}
	if (plan_check(c.plan, &(struct err){0}) < 0) { /* a value is beyond what its setting allows */
		plan_clear(c.plan);
		plan_copy(c.plan, &s->plan);
		out->cfg.seed = 1 + rng_below(&c.rng, 999999999);
	}
	if (number >= NEIGHBOUR_VARIED)
		choose_snapshots(&c, out);
	trial_use_plan(out);
}
