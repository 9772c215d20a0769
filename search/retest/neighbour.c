#include "search/retest/neighbour.h"

#include "base/mem.h"
#include "engine/snapshots/pool.h"
#include "run/config/plan/setup_time.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { SEED_MAX = 999999999 };

/* What the close and the distant neighbours change, in turn. */
enum { SEED = 1, MOVE = 2, RESEED = 4, NAMES = 8, SYNC = 16, TURNS = 8 };
static const unsigned turns[2][TURNS] = {
	{MOVE, SEED | MOVE, SEED, MOVE, SEED | MOVE, RESEED, SEED | MOVE, MOVE | RESEED},
	{NAMES, MOVE, NAMES | SYNC, SEED | MOVE, NAMES | SYNC | MOVE, NAMES | SYNC | SEED, MOVE,
	 NAMES | SYNC | SEED | MOVE},
};

static bool has_fixed_time(const struct fault_spec *fault)
{
	return fault->at_ns != VCLOCK_NEVER || fault_counts_from_setup(fault);
}

/* Replaces the pattern of each ACTION:PATTERN@N of lose=. */
static void lose_in_any_file(struct fault_spec *fault, const char *losses)
{
	struct buf any = {0};

	for (const char *colon; (colon = strchr(losses, ':')); losses = colon + strcspn(colon, "@+"))
		buf_addf(&any, "%.*s:*", (int)(colon - losses), losses);
	buf_adds(&any, losses);
	fault_spec_put_text(fault, "lose", any.data);
	buf_clear(&any);
}

/*
 * A file may have been renamed. And an operation is pending only until its sync, which a fixed time misses after the
 * smallest edit. The path of a fault that acts on syscalls is its target, and stays.
 */
static void loosen(const struct neighbourhood *around, unsigned what, struct fault_spec *fault)
{
	const struct plan_entry *profiled = plan_lookup(&around->profile, fault->id);
	const char *losses = fault_kind_has(fault->kind, "lose") ? fault_spec_text(fault, "lose") : NULL;

	if ((what & NAMES) && fault->calls && profiled && !profiled->outcome.seen && !(fault->kind->flags & KIND_CALL))
		fault_spec_drop(fault, "path");
	if ((what & SYNC) && losses && has_fixed_time(fault))
		fault_spec_put_text(fault, "moment", "before-sync");
	if ((what & NAMES) && losses)
		lose_in_any_file(fault, losses);
}

static void vary(const struct neighbourhood *around, uint64_t number, bool is_distant, struct candidate *c)
{
	const unsigned what = turns[is_distant][(number - NEIGHBOUR_VARIED) % TURNS];
	unsigned moved = DIMENSION_FAULTS | DIMENSION_SWITCHES | DIMENSION_STALLS;
	struct rng rng;
	struct variation v = {.rng = &rng,
			      .is_near = true,
			      .length_ns = around->length_ns,
			      .calls = around->calls,
			      .occurrences = &around->profile};
	char stream[48];
	uint64_t seed;

	snprintf(stream, sizeof stream, "%sneighbour %" PRIu64, is_distant ? "distant " : "", number);
	rng_init(&rng, around->seed, stream);
	seed = 1 + rng_below(&rng, SEED_MAX);
	if (is_distant)
		moved |= around->needs & ~DIMENSION_WORKLOAD;
	if (is_distant && around->today) {
		v.timeouts = around->today->timeouts;
		v.ntimeouts = around->today->ntimeouts;
	}
	if (what & MOVE)
		dimensions_vary(moved, &v, c);
	dimensions_vary(DIMENSION_WORKLOAD, &v, c);
	bounds_apply(&around->bounds, &around->stored, c);
	plan_each(entry, c->plan)
		loosen(around, what, &entry->spec);
	if (plan_check(c->plan, &(struct err){0}) < 0) { /* a value is beyond what its setting allows */
		plan_clear(c->plan);
		plan_copy(c->plan, around->stored.plan);
	}
	if (what & RESEED) /* the run is the stored one up to some time, and random from there */
		plan_insert_reseed(c->plan, c->plan->n, "retest", seed, rng_range(&rng, 0, around->length_ns));
	if (what & SEED || (plan_same_faults(around->stored.plan, c->plan) && !c->cfg.switches)) {
		c->cfg.seed = seed;
		dimensions_vary(DIMENSION_POLICY, &v, c);
	}
}

/* Keeps only the faults that count occurrences, and lets them count for ever. */
static void disarm(struct candidate *c)
{
	if (!c->plan->n)
		c->cfg.seed++; /* or it would be the stored run again */
	for (size_t i = c->plan->n; i--;) {
		struct fault_spec *fault = &c->plan->v[i].spec;
		const bool counts = !has_fixed_time(fault) && fault->trigger.type != TRIGGER_SYSCALL;

		fault_spec_put(fault, "when", INT32_MAX);
		if (!counts || fault_spec_check(fault, &(struct err){0}) < 0)
			plan_remove(c->plan, i);
	}
}

/* Snapshots are spread evenly over the part of the run that other neighbours have too. */
static void choose_snapshots(const struct neighbourhood *around, struct trial *n)
{
	enum { PARTS = 8 };
	const struct subject *s = around->subject;
	int64_t shared = around->length_ns;

	if (n->cfg.seed != s->seed || n->cfg.sched != s->o.cfg.sched || n->scenario.ops != s->o.scenario.ops)
		return;
	n->cfg.snapshot_points = &n->points;
	for (size_t i = 0; i < n->plan.n; i++) {
		const struct fault_spec *fault = &n->plan.v[i].spec;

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
	for (int64_t i = 1; i < PARTS && around->length_ns / PARTS * i <= shared; i++)
		snapshot_points_add(&n->points, around->length_ns / PARTS * i);
}

void neighbour_make(const struct neighbourhood *around, uint64_t number, bool is_distant, struct trial *out)
{
	struct candidate c = around->stored;

	ENSURE(!is_distant || number >= NEIGHBOUR_VARIED);
	plan_copy(&out->plan, c.plan);
	c.plan = &out->plan;
	c.cfg.switches = out->switches = json_deep_copy(c.cfg.switches);
	out->control = number == NEIGHBOUR_PROFILE && c.plan->n;
	if (number == NEIGHBOUR_PROFILE)
		disarm(&c);
	else if (number >= NEIGHBOUR_VARIED)
		vary(around, number, is_distant, &c);
	out->scenario = around->subject->o.scenario;
	candidate_configure(&c, &out->cfg, &out->faults, &out->scenario);
	if (is_distant)
		config_renew_behaviours(&out->cfg);
	if (number >= NEIGHBOUR_VARIED)
		choose_snapshots(around, out);
}
