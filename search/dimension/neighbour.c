#include "search/dimension/neighbour.h"

#include "base/mem.h"
#include "engine/snapshots/pool.h"
#include "run/config/plan/setup_time.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { SEED_MAX = 999999999 };
/* In one of this many runs, follow_loss() leaves a fault its named syscall. */
enum { KEEP_SYSCALL_ONE_IN = 2 };
/* Of the neighbours with another seed, one in this many always has that seed from the beginning, to vary start-up. */
enum { OWN_STARTUP_ONE_IN = 4 };

/*
 * The changes that neighbours make. SEED picks another seed, MOVE varies the faults and switches, RESEED changes the
 * seed during the run, NAMES ignores file names, and SYNC makes timed power losses wait for a sync. The close
 * neighbours cycle through the first row of `turns`, and the distant ones through the second.
 */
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

static bool loses_at_fixed_time(const struct fault_spec *fault)
{
	return fault_kind_has(fault->kind, "lose") && fault_spec_text(fault, "lose") && has_fixed_time(fault);
}

bool neighbours_wait_for_sync(const struct neighbourhood *around)
{
	plan_each(entry, around->stored.plan)
		if (loses_at_fixed_time(&entry->spec))
			return true;
	return false;
}

void neighbours_share_startup(struct neighbourhood *around, struct startup_end end, const struct plan *applied)
{
	enum { LONG_CALLS = 2000, LONG_PARTS = 3 }; /* a long start-up has so many syscalls, and a third of the run's */
	bool has_fault = false;

	if (!(end.said || end.served) || end.calls < LONG_CALLS || end.calls * LONG_PARTS < around->calls)
		return;
	/* Only faults show where a failure begins. One that needs a switch or just a seed may begin in start-up. */
	plan_each(entry, applied) {
		if (fault_spec_is_fault(&entry->spec) && plan_fired_at(entry) < end.time_ns)
			return;
		has_fault |= fault_spec_is_fault(&entry->spec);
	}
	if (has_fault && !json_array_size(around->stored.cfg.switches))
		around->startup = end;
}

/* Sets the fault's lose= to `losses`, with the pattern of each ACTION:PATTERN@N replaced by "*". */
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
 * Makes a stored fault less specific, so that it still hits after the program has been edited. With the flag NAMES in
 * `what`, it drops file names, because a file may have been renamed; but a fault that fails syscalls keeps its path,
 * which is its target. With SYNC, it makes a timed power loss fire before a sync, because an operation is unsynced only
 * briefly.
 */
static void loosen_for_edits(const struct neighbourhood *around, unsigned what, struct fault_spec *fault)
{
	const struct plan_entry *profiled = plan_lookup(&around->profile, fault->id);
	const struct fault_spec *stored = &plan_lookup(around->stored.plan, fault->id)->spec;
	const char *losses;

	if ((what & NAMES) && fault->calls && profiled && !profiled->outcome.seen && !(fault->kind->flags & KIND_CALL))
		fault_spec_drop(fault, "path");
	if ((what & SYNC) && loses_at_fixed_time(stored)) {
		fault_spec_put_text(fault, "moment", "before-sync");
		fault_spec_put_text(fault, "lose", fault_spec_text(stored, "lose")); /* a move may have dropped it */
	}
	losses = fault_kind_has(fault->kind, "lose") ? fault_spec_text(fault, "lose") : NULL;
	if ((what & NAMES) && losses)
		lose_in_any_file(fault, losses);
}

/*
 * Returns the last timed power loss that has ended when `later` is due, or NULL, and stores the time between the two in
 * *gap_ns. If `later` has since=, any timed loss qualifies, because its syscall may have come just after the last one.
 */
static const struct fault_spec *loss_before(const struct plan *stored, const struct fault_spec *later, int64_t *gap_ns)
{
	const struct fault_spec *last = NULL;

	plan_each(entry, stored) {
		const struct fault_spec *loss = &entry->spec;
		const int64_t apart_ns = fault_given_time(later) - fault_given_time(loss);
		const bool has_ended = fault_counts_from_setup(loss) == fault_counts_from_setup(later) &&
				       apart_ns > 0 && apart_ns >= fault_spec_duration(loss);

		if (loses_at_fixed_time(loss) && (has_ended || later->trigger.since_ns) &&
		    (!last || fault_given_time(loss) > fault_given_time(last))) {
			last = loss;
			*gap_ns = has_ended ? apart_ns - fault_spec_duration(loss) : 0;
		}
	}
	return last;
}

/*
 * Makes a fault that came after a timed power loss start relative to that loss's end. The loss now waits for a sync and
 * ends at another time, and a fault that interrupted its recovery must still do so.
 *
 * A fault has only one trigger, so one of the node's next writes replaces a named syscall. Some runs keep the syscall,
 * which the bug may need. The recovery may be shorter than the stored one, so the wait for a write begins earlier.
 */
static void follow_loss(const struct plan *stored, struct rng *rng, struct fault_spec *fault)
{
	const struct fault_spec *own = &plan_lookup(stored, fault->id)->spec;
	int64_t gap_ns = 0;
	const struct fault_spec *loss = loss_before(stored, own, &gap_ns);

	if ((own->trigger.since_ns && !rng_below(rng, KEEP_SYSCALL_ONE_IN)) || !loss ||
	    !fault_kind_has(fault->kind, "moment"))
		return;
	if (fault_spec_by_call(fault)) {
		fault_spec_drop(fault, "call|path|peer|on|when");
		fault->has_order = fault->after = false;
		fault_spec_put_text(fault, "moment", fault_kind_has(fault->kind, "lose") ? "at-change" : "at-write");
	}
	fault->at_ns = VCLOCK_NEVER;
	fault_trigger_clear(&fault->trigger);
	ENSURE(fault_trigger_set(&fault->trigger, "end-of", loss->id, &(struct err){0}) == 0);
	fault_spec_put(fault, "lag", fault_spec_given(fault, "moment") > 0 ? rng_range(rng, 0, gap_ns) : gap_ns);
}

/*
 * Returns flags, such as MOVE and SEED, that say how the neighbour with this number differs from the stored run. The
 * neighbours cycle through a fixed list of such sets. After the first cycle, a set without a random change also gets
 * SEED, or it would give the same run again.
 */
static unsigned changes_of(uint64_t number, bool is_distant)
{
	const uint64_t nth = number - NEIGHBOUR_VARIED;
	const unsigned what = turns[is_distant][nth % TURNS];

	return nth < TURNS || (what & (MOVE | RESEED)) ? what : what | SEED;
}

/*
 * Makes the candidate, which has got another seed and perhaps another policy, begin with the stored ones and change to
 * its own at the end of start-up. The plan's later reseeds get the new seed too, or they would undo the change.
 */
static void reseed_after_startup(const struct neighbourhood *around, struct candidate *c)
{
	const int64_t end_ns = around->startup.time_ns;
	struct fault_spec *reseed = &plan_insert_reseed(c->plan, c->plan->n, "retest", c->cfg.seed, end_ns)->spec;

	if (c->cfg.sched == SCHED_POLICY_AUTO)
		fault_spec_put(reseed, "sched", sched_policy_for(c->cfg.sched, c->cfg.seed));
	plan_each(entry, c->plan)
		if (entry->spec.kind == reseed->kind && entry->spec.at_ns >= end_ns)
			fault_spec_put(&entry->spec, "seed", (int64_t)c->cfg.seed);
	c->cfg.seed = around->stored.cfg.seed;
	c->cfg.sched = around->stored.cfg.sched;
}

/* Changes the candidate, a copy of the stored run, into the neighbour with this number. */
static void vary(const struct neighbourhood *around, uint64_t number, bool is_distant, struct candidate *c)
{
	const unsigned what = changes_of(number, is_distant);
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
	if (is_distant) {
		v.timeouts = around->timeouts;
		v.ntimeouts = around->ntimeouts;
	}
	/* Move the faults and switches, vary the workload, and keep both within the user's bounds. */
	if (what & MOVE)
		dimensions_vary(moved, &v, c);
	dimensions_vary(DIMENSION_WORKLOAD, &v, c);
	bounds_apply(&around->bounds, &around->stored, c);
	plan_each(entry, c->plan) {
		loosen_for_edits(around, what, &entry->spec);
		if (what & SYNC)
			follow_loss(around->stored.plan, &rng, &entry->spec);
	}
	if (plan_check(c->plan, &(struct err){0}) < 0) { /* a value is beyond what its setting allows */
		plan_clear(c->plan);
		plan_copy(c->plan, around->stored.plan);
	}
	/* Change the random choices. A run whose plan is unchanged always gets another seed. */
	if (what & RESEED) /* the run is the stored one up to some time, and random from there */
		plan_insert_reseed(c->plan, c->plan->n, "retest", seed, rng_range(&rng, 0, around->length_ns));
	if (what & SEED || (plan_same_faults(around->stored.plan, c->plan) && !c->cfg.switches)) {
		c->cfg.seed = seed;
		dimensions_vary(DIMENSION_POLICY, &v, c);
		if (around->startup.time_ns && rng_below(&rng, OWN_STARTUP_ONE_IN))
			reseed_after_startup(around, c);
	}
}

/*
 * Changes the candidate into a run in which no fault fires, and which only measures how often each trigger occurs. It
 * keeps the faults whose triggers count occurrences, and gives them a count that is never reached.
 */
static void make_profile_run(struct candidate *c)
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

/*
 * Sets the times at which the neighbour takes snapshots. They are spread evenly over the part of the run that it shares
 * with the stored run, and so with other neighbours. One more is at the end of a shared start-up.
 */
static void choose_snapshots(const struct neighbourhood *around, struct trial *n)
{
	enum { PARTS = 8 };
	const struct candidate *stored = &around->stored;
	int64_t shared = around->length_ns;

	if (n->cfg.seed != stored->cfg.seed || n->cfg.sched != stored->cfg.sched ||
	    n->scenario.ops != around->options->scenario.ops)
		return;
	n->cfg.snapshot_points = &n->points;
	for (size_t i = 0; i < n->plan.n; i++) {
		const struct fault_spec *fault = &n->plan.v[i].spec;

		if (i < stored->plan->n && fault_spec_equal(fault, &stored->plan->v[i].spec))
			continue;
		n->points.before_faults |= fault_spec_is_fault(fault);
		shared = MIN(shared, fault->at_ns);
	}
	for (size_t i = 0; i < json_array_size(n->switches); i++) {
		const json_t *own = json_array_get(n->switches, i);

		if (!json_equal(own, json_array_get(stored->cfg.switches, i)))
			shared = MIN(shared, (int64_t)json_integer_value(json_object_get(own, "from_ns")));
	}
	n->points.min_syscalls = SNAPSHOT_GAIN_MIN;
	if (around->startup.time_ns <= shared) {
		n->points.after_setup = around->startup.said;
		snapshot_points_add(&n->points, around->startup.said ? 0 : around->startup.time_ns);
	}
	for (int64_t i = 1; i < PARTS && around->length_ns / PARTS * i <= shared; i++)
		snapshot_points_add(&n->points, around->length_ns / PARTS * i);
}

void neighbour_vary(const struct neighbourhood *around, uint64_t number, bool is_distant, struct candidate *c)
{
	ENSURE(!is_distant || number >= NEIGHBOUR_VARIED);
	if (number == NEIGHBOUR_PROFILE)
		make_profile_run(c);
	else if (number >= NEIGHBOUR_VARIED)
		vary(around, number, is_distant, c);
}

void neighbour_make(const struct neighbourhood *around, uint64_t number, bool is_distant, struct trial *out)
{
	struct candidate c = around->stored;

	plan_copy(&out->plan, c.plan);
	c.plan = &out->plan;
	c.cfg.switches = out->switches = json_deep_copy(c.cfg.switches);
	out->control = number == NEIGHBOUR_PROFILE && c.plan->n;
	neighbour_vary(around, number, is_distant, &c);
	out->scenario = around->options->scenario;
	candidate_configure(&c, &out->cfg, &out->faults, &out->scenario);
	if (is_distant)
		config_renew_behaviours(&out->cfg);
	if (number >= NEIGHBOUR_VARIED)
		choose_snapshots(around, out);
}
