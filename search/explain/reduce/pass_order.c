/*
 * Finds out whether a failure depends on thread order. If it does, the random decisions of the scheduler and of
 * -preempt are replaced by the few switches that matter, on top of a schedule that passes without them.
 */
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"
#include "engine/threads/pick.h"
#include "engine/threads/result.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
	/* The number of random schedules that must fail too, before a failure counts as independent of thread order. */
	SCHEDULES = 8,
	SCHEDULES_WITH_FAULTS = 4, /* fewer, because such runs cost more, and the faults need the budget */
	SCHEDULES_WITHOUT_FAULTS = 8,
	SCHEDULES_WITH_DOUBLE_CLOSE = 32, /* in their place, because a double close is evidence of a race */
	SHIFTING_FAULTS_MAX = 2,          /* a failure that needs more faults is not taken for a mere race */
	SINGLES = 5,                      /* the most preemptions that are each tried alone */
	PICKS = 16,
	PASSES = 256, /* how many executions of a preempted instruction are held */
};

/* A hold that lets the other threads run until they block, because computation takes no virtual time. */
#define LONG_HOLD_NS INT64_C(1000000)
#define LAST_MOMENTS_NS INT64_C(10000000)

static bool is_plain(const struct candidate *c)
{
	return c->cfg.sched == SCHED_POLICY_FIFO && c->cfg.preempt == PREEMPT_OFF;
}

/* ---- a plainer schedule ---- */

/*
 * Returns whether trying other schedules would only add detail to the description. That is so when a search shrinks a
 * failure that needs faults, but no stall, switch or random preemption.
 */
static bool order_is_only_polish(const struct shrinker *s)
{
	return s->guide && shrinker_needs_fault(s) && !shrinker_needs_stall(s) &&
	       !json_array_size(s->best.cfg.switches) && s->best.cfg.preempt == PREEMPT_OFF;
}

/* Tries the best run with -preempt off, and then with -sched fifo. */
static void try_plainer(struct shrinker *s)
{
	struct candidate c = s->best;

	if (shrinker_spent(s))
		return;
	c.cfg.preempt = PREEMPT_OFF;
	shrinker_try(s, &c);
	if (shrinker_spent(s))
		return;
	c = s->best;
	c.cfg.sched = SCHED_POLICY_FIFO;
	c.cfg.sched_seed = 0;
	shrinker_try(s, &c);
	s->order.plainer_tried = !shrinker_is_stopped(s);
}

/*
 * Tries the smallest failing run without random preemption, and then with -sched fifo. It skips that for a search's
 * find that faults alone cause, because a run with another policy cannot use the search's snapshots, and neither could
 * any run after it.
 */
void pass_schedule(struct shrinker *s)
{
	if (!order_is_only_polish(s))
		try_plainer(s);
}

/*
 * Tries -sched fifo and -preempt off while the run still has all its switches. Under a random schedule, the switch that
 * triggers a race can look needless, because luck does its work, and many short holds would later have to replace that
 * luck.
 */
void pass_schedule_before_switches(struct shrinker *s)
{
	struct candidate c = s->best;

	if (threads_first_hold_ns(s->threads) < 0 || shrinker_needs_fault(s))
		return;
	c.cfg.preempt = PREEMPT_OFF;
	c.cfg.sched = SCHED_POLICY_FIFO;
	c.cfg.sched_seed = 0;
	shrinker_try(s, &c);
}

/* ---- other schedules ---- */

static unsigned schedules_wanted(const struct shrinker *s)
{
	return shrinker_needs_fault(s) ? SCHEDULES_WITH_FAULTS : SCHEDULES;
}

static struct candidate with_schedule(struct shrinker *s, enum sched_policy policy, uint64_t seed)
{
	struct candidate c = shrinker_copy(s);
	struct fault_spec *reseed;

	if (!s->order.is_late) {
		c.cfg.sched = policy;
		c.cfg.sched_seed = seed;
		return c;
	}
	reseed = &plan_insert_reseed(c.plan, c.plan->n, "schedule", seed, s->startup.time_ns)->spec;
	fault_spec_put_text(reseed, "sched", sched_policy_name(policy));
	fault_spec_put_text(reseed, "streams", "schedule");
	return c;
}

/* Returns whether the run fails in the same way with this schedule. */
static bool probe_schedule(struct shrinker *s, enum sched_policy policy, uint64_t seed)
{
	const struct candidate c = with_schedule(s, policy, seed);
	struct run_result res;
	const bool ran = shrinker_probe(s, &c, &res), alike = ran && shrinker_is_alike(s, &res);

	run_result_clear(&res);
	if (ran && !alike)
		s->order.other = (struct other_schedule){true, policy, seed};
	return alike;
}

/*
 * Repeats the smallest failing run with random schedules, and counts in s->order.alike those that fail in the same way.
 * It stops at the first that does not show the failure.
 */
static void try_other_schedules(struct shrinker *s)
{
	for (unsigned *alike = &s->order.alike; *alike < schedules_wanted(s); ++*alike)
		if (!probe_schedule(s, sched_policy_in_turn(*alike), *alike + 1))
			return;
}

/*
 * Returns whether other schedules may begin where start-up ends, and so continue from its snapshot. That requires that
 * no fault fires earlier.
 */
static bool may_skip_startup(const struct shrinker *s)
{
	plan_each(entry, s->best.plan)
		if (plan_mattered(entry) && plan_fired_at(entry) < s->startup.time_ns)
			return false;
	return s->startup.time_ns > 0;
}

/*
 * Repeats the smallest failing run with other thread schedules, which take over only after the programs' start-up.
 * Returns false if one of them does not show the failure.
 */
static bool try_late_schedules(struct shrinker *s)
{
	s->order.is_late = true;
	if (is_plain(&s->best) || probe_schedule(s, SCHED_POLICY_FIFO, 1))
		try_other_schedules(s);
	return !s->order.other.found;
}

/* ---- switches in place of random decisions ---- */

json_t *shrinker_profile(struct shrinker *s, const struct candidate *schedule, json_t *options, bool *alike)
{
	struct candidate c = shrinker_copy(s);
	struct run_result res;
	json_t *threads;

	c.cfg.sched = schedule->cfg.sched;
	c.cfg.sched_seed = schedule->cfg.sched_seed;
	c.cfg.preempt = schedule->cfg.preempt;
	c.cfg.thread_profile = shrinker_hold(s, options);
	*alike = shrinker_probe(s, &c, &res) && shrinker_is_alike(s, &res);
	threads = threads_result(&res);
	run_result_clear(&res);
	return threads ? shrinker_hold(s, threads) : NULL;
}

/*
 * Tries `base` with each element of `sets`, which is a list of further switches, and returns whether one fails. It
 * releases `sets`.
 */
static bool try_sets(struct shrinker *s, const struct candidate *base, json_t *sets)
{
	const size_t n = json_array_size(sets);
	struct candidate *c = xnewn(struct candidate, n + 1);
	bool found;

	for (size_t i = 0; i < n; i++) {
		const json_t *set = json_array_get(sets, i);

		c[i] = *base;
		c[i].cfg.switches = shrinker_hold(s, base->cfg.switches ? json_copy(base->cfg.switches) : json_array());
		for (size_t k = 0; k < json_array_size(set) && json_array_size(c[i].cfg.switches) < SWITCHES_MAX; k++) {
			json_object_set_new(json_array_get(set, k), "quiet", json_true());
			json_array_append(c[i].cfg.switches, json_array_get(set, k));
		}
	}
	found = shrinker_first(s, c, n) >= 0;
	free(c);
	json_decref(sets);
	return found;
}

static json_t *with_long_hold(const json_t *delay, const json_t *timed)
{
	json_t *j = json_deep_copy(delay);
	const json_int_t hold_ns = json_integer_value(json_object_get(timed, "hold_ns"));

	json_object_set_new(j, "hold_ns", json_integer((hold_ns / LONG_HOLD_NS + 1) * LONG_HOLD_NS));
	return j;
}

/*
 * Returns sets of switches that imitate the random preemptions: the first few alone, and then all together. -preempt
 * does not count the executions of an instruction, so each switch holds the first PASSES of them.
 */
static json_t *sets_for_preemptions(const json_t *preemptions)
{
	json_t *sets = json_array(), *all = json_array();

	for (size_t i = 0; i < json_array_size(preemptions); i++) {
		const json_t *p = json_array_get(preemptions, i), *place = json_object_get(p, "place");
		json_t *one = place ? with_long_hold(place, p) : NULL;

		if (!one)
			continue;
		json_object_set_new(one, "last_pass", json_integer(PASSES));
		if (json_array_size(sets) < SINGLES)
			json_array_append_new(sets, json_pack("[O]", one));
		json_array_append_new(all, one);
	}
	if (json_array_size(all) > 1)
		json_array_append(sets, all);
	json_decref(all);
	return sets;
}

/* Profiles `base`, and returns PICKS sets of switches, chosen as a hunt would choose them. */
static json_t *sets_by_picker(struct shrinker *s, const struct candidate *base, json_t *options)
{
	bool alike;
	const json_t *profile = json_object_get(shrinker_profile(s, base, options, &alike), "profile");
	struct thread_knowledge known = {0};
	json_t *sets = json_array();
	struct rng rng;

	if (!profile)
		return sets;
	rng_init(&rng, s->best.cfg.seed, "shrink switches");
	knowledge_add(&known, profile, (struct sighting){s->best.cfg.seed, s->best.cfg.cpus});
	for (unsigned i = 0; i < PICKS; i++) {
		struct pick p = {&known, &rng, s->best.cfg.cpus, .remembers = true, .switches = json_array()};

		pick_switches(&p);
		json_array_append_new(sets, p.switches);
	}
	knowledge_clear(&known);
	return sets;
}

/*
 * Tries `base` with switches that a hunt would choose, and returns whether one set fails. In a long run it tries the
 * last moments first, because after a long sleep or timeout, the threads that woke last are the likeliest to have
 * raced.
 */
static bool try_picks(struct shrinker *s, const struct candidate *base)
{
	const json_int_t late_ns = s->virtual_ns - LAST_MOMENTS_NS;

	return (late_ns > 10 * LAST_MOMENTS_NS &&
		try_sets(s, base, sets_by_picker(s, base, json_pack("{s:I}", "from_ns", late_ns)))) ||
	       try_sets(s, base, sets_by_picker(s, base, json_object()));
}

/*
 * Looks for switches with which the schedule of `base`, which passes as it is, fails too. Returns whether it found
 * some; that run is then the best.
 */
static bool reproduce_with_switches(struct shrinker *s, const struct candidate *base)
{
	bool alike, found = false;

	if (s->best.cfg.preempt != base->cfg.preempt) {
		const json_t *delays = shrinker_profile(s, &s->best, json_pack("{s:s}", "purpose", "delays"), &alike);

		found = alike && try_sets(s, base, sets_for_preemptions(json_object_get(delays, "preemptions")));
	}
	found = found || (!shrinker_needs_fault(s) && try_picks(s, base));
	if (found)
		pass_switches(s);
	return found;
}

static void replace_random_decisions(struct shrinker *s)
{
	struct candidate base = s->best;

	base.cfg.preempt = PREEMPT_OFF;
	if (s->best.cfg.preempt != PREEMPT_OFF && !reproduce_with_switches(s, &base))
		return;
	try_plainer(s);
	base = s->best;
	base.cfg.sched = SCHED_POLICY_FIFO;
	base.cfg.sched_seed = 0;
	if (!is_plain(&s->best))
		reproduce_with_switches(s, &base);
}

/*
 * Returns whether the run has several faults, and one is aimed at a single message by its time. Any delay makes such a
 * fault miss.
 */
static bool is_fragile(const struct shrinker *s)
{
	plan_each(entry, s->best.plan)
		if (entry->spec.trigger.since_ns && entry->spec.peer)
			return plan_count_faults(s->best.plan, INT64_MAX) > 1;
	return false;
}

/*
 * Returns whether to replace the best run's random schedule by switches. That is not tried if any delay would make a
 * fault miss its message. Nor is it tried with lost disk operations: a switch there mostly changes what is unsynced,
 * and would be blamed for a missing sync.
 */
static bool seeks_switches(const struct shrinker *s)
{
	return !is_plain(&s->best) && !json_array_size(s->losses) && !is_fragile(s);
}

/* Returns whether the faults are so few and simple that their only effect may be on the schedule. */
static bool faults_may_only_shift(const struct shrinker *s)
{
	return shrinker_needs_fault(s) && !shrinker_needs_stall(s) && !s->loses_power &&
	       plan_count_faults(s->best.plan, INT64_MAX) <= SHIFTING_FAULTS_MAX;
}

/* Spends one run, even on a tight budget, to see whether a failure needs a thread order besides its faults. */
static void try_one_schedule(struct shrinker *s)
{
	const bool was_plain = is_plain(&s->best);

	s->order.is_late = may_skip_startup(s);
	probe_schedule(s, was_plain ? sched_policy_in_turn(0) : SCHED_POLICY_FIFO, 1);
	s->order.plainer_tried = !was_plain && s->order.other.found;
}

static void examine_order(struct shrinker *s)
{
	struct candidate base;

	/* Another schedule would give the delay to another time slice. */
	if (shrinker_needs_stall(s) || shrinker_has_waits(s))
		return;
	/* If the faults are the cause, first try cheap schedules, which begin after start-up. */
	if (order_is_only_polish(s) && !shrinker_may_polish(s)) {
		if (faults_may_only_shift(s))
			try_one_schedule(s);
		return;
	}
	if (order_is_only_polish(s) && may_skip_startup(s)) {
		if (try_late_schedules(s) || !shrinker_may_polish(s) || json_array_size(s->losses))
			return;
		s->order = (struct thread_order){0};
	}
	try_plainer(s);
	if (seeks_switches(s))
		replace_random_decisions(s);
	/* If the run fails with the plainest schedule, look for one that passes, and for switches that break it. */
	if (!is_plain(&s->best) || json_array_size(s->best.cfg.switches))
		return;
	try_other_schedules(s);
	/* With faults, another schedule more often changes what they hit than the order of two threads. */
	if (!s->order.other.found || shrinker_needs_fault(s))
		return;
	base = s->best;
	base.cfg.sched = s->order.other.sched;
	base.cfg.sched_seed = s->order.other.seed;
	reproduce_with_switches(s, &base);
}

/* Returns whether the failure is known to need a thread order, so that its faults may only shift the schedule. */
static bool may_be_mere_race(const struct shrinker *s)
{
	if (!faults_may_only_shift(s))
		return false;
	return s->order.other.found || json_array_size(s->best.cfg.switches) ||
	       (s->order.plainer_tried && !is_plain(&s->best));
}

/* Tries other schedules without the faults. Returns whether one fails in the same way; it is then the best run. */
static bool try_without_faults(struct shrinker *s)
{
	const unsigned n = s->closes_twice ? SCHEDULES_WITH_DOUBLE_CLOSE : SCHEDULES_WITHOUT_FAULTS;
	struct candidate c[SCHEDULES_WITH_DOUBLE_CLOSE];
	bool *keep = xnewn(bool, s->best.plan->n);

	for (size_t i = 0; i < s->best.plan->n; i++)
		keep[i] = !fault_spec_is_fault(&s->best.plan->v[i].spec);
	for (unsigned i = 0; i < n; i++) {
		c[i] = shrinker_copy(s);
		plan_keep(c[i].plan, keep);
		c[i].cfg.sched = sched_policy_in_turn(i);
		c[i].cfg.sched_seed = i + 1;
	}
	free(keep);
	return shrinker_first(s, c, n) >= 0;
}

void pass_order(struct shrinker *s)
{
	examine_order(s);
	if (!may_be_mere_race(s) || !try_without_faults(s))
		return;

	/* What the earlier passes have found out was about the run with faults. */
	s->order = (struct thread_order){0};
	s->needs_throttle = false;
	s->machine = 0;
	pass_switches(s);
	examine_order(s);
}

bool order_is_irrelevant(const struct shrinker *s)
{
	return is_plain(&s->best) && !json_array_size(s->best.cfg.switches) && !s->order.other.found &&
	       s->order.alike == schedules_wanted(s);
}

void order_describe(const struct shrinker *s, struct find_lines *out)
{
	const struct thread_order *order = &s->order;
	const char *plainer = s->best.cfg.preempt != PREEMPT_OFF ? "-preempt off" : "-sched fifo";

	if (json_array_size(s->best.cfg.switches) || shrinker_needs_stall(s)) {
		if (s->best.cfg.preempt != PREEMPT_OFF && order->plainer_tried)
			find_say_as(out, ROLE_SCOPE, "also needs the random preemptions of -preempt");
	} else if ((s->machine & DIMENSION_CPUS) && order->alike == schedules_wanted(s)) {
		/* The number of CPUs decides which threads exist and run, so the order of threads may well matter. */
		find_say_as(out, ROLE_SCOPE,
			    "with this number of CPUs it also fails with -sched fifo and %u random schedules",
			    order->alike);
	} else if (order->is_late && order->alike == schedules_wanted(s)) {
		find_say_as(
			out, ROLE_SCOPE,
			"independent of thread order: also fails with -sched fifo and %u random schedules after start-up",
			order->alike);
	} else if (is_fragile(s) && (order->other.found || !is_plain(&s->best))) {
		find_say_as(
			out, ROLE_SCOPE,
			"sensitive to timing: a fault or a lost write may matter only because it moves later events");
	} else if (order->is_late) {
		if (order->other.found)
			find_say_as(out, ROLE_SCOPE,
				    "depends on thread order: does not fail with a %s schedule after start-up",
				    sched_policy_name(order->other.sched));
	} else if (!is_plain(&s->best)) {
		if (order->plainer_tried)
			find_say_as(out, ROLE_SCOPE, "depends on thread order: does not fail with %s", plainer);
	} else if (order->other.found) {
		find_say_as(
			out, ROLE_SCOPE,
			"depends on thread order: fails with -sched fifo, but not with -sched %s -sched-seed %" PRIu64,
			sched_policy_name(order->other.sched), order->other.seed);
	} else if (order_is_irrelevant(s)) {
		find_say_as(out, ROLE_SCOPE,
			    "independent of thread order: also fails with -sched fifo and %u random schedules",
			    order->alike);
	} else if (order->plainer_tried || !order_is_only_polish(s)) {
		find_say_as(out, ROLE_SCOPE,
			    "also fails with -sched fifo; too few random schedules were tried to say more");
	}
	if (s->closes_twice && may_be_mere_race(s))
		find_say_as(
			out, ROLE_SCOPE,
			"a fault may matter only because it changes the thread order, so suspect the closed descriptor first");
}
