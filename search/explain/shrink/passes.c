/* The order of the passes, the passes that only remove or simplify, and the description of the result. */
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"
#include "engine/threads/result.h"
#include "engine/threads/stall.h"
#include "search/explain/shrink/shrink.h"
#include "run/config/plan/fault_harm.h"
#include "run/result/fault_sentence.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- fewer faults ---- */

static struct candidate subset(struct shrinker *s, const struct plan *of, const bool *keep)
{
	struct candidate c = s->best;

	c.plan = xnew(struct plan);
	plan_copy(c.plan, of);
	plan_keep(c.plan, keep);
	return c;
}

static bool try_without_harm(struct shrinker *s, enum harm from)
{
	struct candidate c = shrinker_copy(s);

	harm_remove(c.plan, from);
	if (plan_has_fault(c.plan))
		return shrinker_try(s, &c);
	shrinker_discard(&c);
	return false;
}

/*
 * Removes the most severe faults for as long as milder ones remain and the run still fails. Either of two faults may
 * suffice, and delta debugging would keep whichever it meets first.
 */
static void pass_harmful_faults(struct shrinker *s)
{
	while (try_without_harm(s, harm_of_plan(s->best.plan)))
		;
}

/* Tries to remove, in one run, all faults that had no effect. */
static void pass_idle_faults(struct shrinker *s)
{
	const struct plan *plan = s->best.plan;
	bool *keep = xnewn(bool, plan->n + 1);
	struct candidate c;

	for (size_t i = 0; i < plan->n; i++)
		keep[i] = plan_had_effect(&plan->v[i]);
	c = subset(s, plan, keep);
	shrinker_try(s, &c);
	free(keep);
}

struct removal {
	struct shrinker *s;
	const struct plan *plan; /* at the start of the pass */
};

static bool test_subsets(void *ctx, bool *const *keep, size_t count, bool *happens)
{
	struct removal *r = ctx;
	struct candidate *c = xnewn(struct candidate, count);
	int found;

	for (size_t i = 0; i < count; i++)
		c[i] = subset(r->s, r->plan, keep[i]);
	found = shrinker_first(r->s, c, count);
	for (size_t i = 0; i < count; i++)
		happens[i] = (int)i == found;
	free(c);
	return !shrinker_spent(r->s);
}

/* Removes the faults that the failure does not need, by delta debugging. */
void pass_remove_faults(struct shrinker *s)
{
	struct removal r = {s, s->best.plan};
	struct shrink set = {.n = r.plan->n, .batch = s->o->jobs, .ctx = &r, .test = test_subsets};
	bool *keep = xnewn(bool, set.n + 1);

	memset(keep, true, set.n);
	shrink_set(&set, keep);
	s->fewest_faults |= !shrinker_spent(s);
	free(keep);
}

/* ---- fewer operations ---- */

static bool test_operations(void *ctx, int64_t n, bool *happens)
{
	struct shrinker *s = ctx;
	struct candidate c = s->best;

	c.ops = n;
	*happens = shrinker_try(s, &c);
	return shrinker_may_polish(s);
}

/* Lowers the number of the workload's operations by bisection, unless each step would repeat a fill. */
static void pass_operations(struct shrinker *s)
{
	int64_t most = s->best.ops ? MIN(s->best.ops, s->ops_asked) : s->ops_asked;

	if (!shrinker_is_aged(s))
		shrink_number(&most, test_operations, s);
}

/* ---- a smaller generated workload ---- */

static bool test_clients(void *ctx, int64_t n, bool *happens)
{
	struct shrinker *s = ctx;
	struct candidate c = s->best;

	c.clients = n;
	*happens = shrinker_try(s, &c);
	return shrinker_may_polish(s);
}

static bool test_keys(void *ctx, int64_t n, bool *happens)
{
	struct shrinker *s = ctx;
	struct candidate c = s->best;

	c.keys = n;
	*happens = n >= s->workload.fewest_keys && shrinker_try(s, &c);
	return shrinker_may_polish(s);
}

/*
 * Lowers the numbers of keys and of clients of a generated workload. That changes all operations, so it comes before
 * pass_operations(), while enough operations are left to fail again.
 */
static void pass_keys_and_clients(struct shrinker *s)
{
	int64_t keys = s->best.keys ? MIN(s->best.keys, s->workload.keys) : s->workload.keys;
	int64_t clients = s->best.clients ? MIN(s->best.clients, s->workload.clients) : s->workload.clients;

	if (!shrinker_is_aged(s) && shrink_number(&keys, test_keys, s))
		shrink_number(&clients, test_clients, s);
}

/*
 * Lowers the number of operations of a generated workload again, because a fault that has moved earlier needs fewer
 * operations before it.
 */
static void pass_generated_operations(struct shrinker *s)
{
	if (s->workload.clients)
		pass_operations(s);
}

/* ---- prompt refusals ---- */

/*
 * Tries the run without -throttle, and records whether the failure needs it. Delayed refusals of connections can break
 * a deadline by themselves, and the faults must not get the blame for that.
 */
static void pass_throttle(struct shrinker *s)
{
	struct candidate c = s->best;

	c.cfg.throttle = false;
	s->needs_throttle =
		s->best.cfg.throttle && !s->has_wait_storm && !shrinker_try(s, &c) && !shrinker_is_stopped(s);
}

/* ---- all of them ---- */

/*
 * Names the missing sync of a long plan that a generator chose, if an earlier find may have the same. That takes a few
 * runs, while reducing the plan takes over a hundred.
 */
static void pass_known_sync(struct shrinker *s)
{
	if (!s->guide || !s->guide->knows_syncs || !shrinker_has_chain_of_losses(s))
		return;
	pass_lost_operations(s);
	power_compare_sync(s);
	s->fewest_losses = s->inexact_losses = false; /* the reduced plan will have other losses */
}

/* Examines the order of threads if the run needs no fault, so that only this can name its cause. */
static void pass_order_as_cause(struct shrinker *s)
{
	if (!shrinker_needs_fault(s))
		pass_order(s);
}

static void pass_order_beside_faults(struct shrinker *s)
{
	if (shrinker_needs_fault(s))
		pass_order(s);
}

struct shrink_pass {
	void (*run)(struct shrinker *s);
	enum shrink_stage stage;
	unsigned late_runs; /* as for shrinker_allow() */
	bool edits_faults;  /* the pass is skipped if a fault is a stall, which only pass_stall() may change */
};

/*
 * The passes in their order. Those that help most come first, for the sake of small budgets. A repeated pass costs
 * nothing if nothing has changed, because no candidate runs twice. Polishing precedes the causes, because those quote
 * the times and the operations of the final run.
 */
static const struct shrink_pass passes[] = {
	{pass_late_faults, STAGE_NAME, 1, false},
	{pass_last_restart, STAGE_REDUCE, 0, false},
	{pass_known_sync, STAGE_NAME, 0, false},
	{pass_short_plan, STAGE_REDUCE, 0, false},
	{pass_schedule_before_switches, STAGE_REDUCE, 0, false},
	{pass_switches, STAGE_REDUCE, 0, false},
	{pass_harmful_faults, STAGE_REDUCE, 0, false},
	{pass_one_fault, STAGE_REDUCE, 0, false},
	{pass_idle_faults, STAGE_REDUCE, 0, false},
	{pass_chain, STAGE_REDUCE, 0, false},
	{pass_remove_faults, STAGE_REDUCE, 0, false},
	{pass_failed_calls, STAGE_NAME, 10, false},
	{pass_one_occurrence, STAGE_REDUCE, 0, true},
	{pass_lasting, STAGE_REDUCE, 0, true},
	{pass_remove_faults, STAGE_REDUCE, 0, false},
	{pass_one_message, STAGE_REDUCE, 0, true},
	{pass_one_power_loss, STAGE_REDUCE, 0, false},
	{pass_fixed_rounds, STAGE_NAME, 4, false},
	{pass_delays, STAGE_SIMPLIFY, 0, true},
	{pass_merge, STAGE_SIMPLIFY, 0, true},
	{pass_plainer_faults, STAGE_SIMPLIFY, 0, true},
	{pass_failed_calls, STAGE_REDUCE, 0, false},
	{pass_age, STAGE_NAME, 1, false},
	{pass_halve_doses, STAGE_POLISH, 0, false},
	{pass_keys_and_clients, STAGE_POLISH, 0, false},
	{pass_operations, STAGE_POLISH, 0, false},
	{pass_remove_faults, STAGE_REDUCE, 0, false},
	{pass_fewer_settings, STAGE_SIMPLIFY, 0, true},
	{pass_schedule, STAGE_REDUCE, 0, false},
	{pass_stall, STAGE_NAME, 10, false},
	{pass_earlier, STAGE_SIMPLIFY, 0, true},
	{pass_shorter, STAGE_SIMPLIFY, 0, true},
	{pass_generated_operations, STAGE_POLISH, 0, false},
	{pass_remove_faults, STAGE_REDUCE, 0, false},
	{pass_values, STAGE_REDUCE, 0, false},
	{pass_throttle, STAGE_PROVE, 1, false},
	{pass_disk, STAGE_PROVE, 1, false},
	{pass_machine, STAGE_PROVE, 0, false},
	{pass_order_as_cause, STAGE_NAME, 12, false},
	{pass_order_beside_faults, STAGE_REDUCE, 0, false},
	{pass_lost_operations, STAGE_NAME, 14, false},
	{pass_before_sync, STAGE_NAME, 3, false},
	{pass_disk_without_losses, STAGE_PROVE, 1, false},
	{pass_race_cause, STAGE_NAME, 2, false},
	{pass_random_cause, STAGE_NAME, 0, false},
	{pass_decision_cause, STAGE_NAME, 0, false},
};

/* Records whether a limit has stopped the pass that has just ended. */
static void note_limit(struct shrinker *s)
{
	if (!shrinker_spent(s))
		return;
	s->met_limit = true;
	s->was_late |= shrinker_out_of_time(s);
}

static void run_pass(struct shrinker *s, struct shrink_pass pass)
{
	const uint64_t charged = s->charged;

	if (!s->has_joined && !shrinker_is_stopped(s) && s->guide)
		s->has_joined = s->guide->has_joined(s->guide->ctx, &s->signal);
	shrinker_allow(s, pass.stage, pass.late_runs);
	if ((pass.stage == STAGE_POLISH ? shrinker_may_polish(s) : !shrinker_spent(s)) &&
	    !(pass.edits_faults && shrinker_stall(s).fault))
		pass.run(s);
	note_limit(s);
	if (pass.stage < STAGE_NAME)
		s->reducing += s->charged - charged;
}

static void run_passes(struct shrinker *s)
{
	enum { VALUES_RUNS = 8, CLOCK_RUNS = 24, POWER_RUNS = 10 };

	/* First test what would slow down or mislead the others: age, values, Go's random choices and the clock. */
	run_pass(s, (struct shrink_pass){pass_age, STAGE_NAME, 1, false});
	run_pass(s, (struct shrink_pass){pass_values, STAGE_NAME, VALUES_RUNS, false});
	if (pass_draw_cause(s)) {
		run_pass(s, (struct shrink_pass){pass_machine, STAGE_PROVE, 0, false});
		return;
	}
	note_limit(s);
	if (s->only_draws)
		return;
	/* These runs decide whether the failure counts at all. */
	shrinker_allow(s, STAGE_NAME, CLOCK_RUNS);
	pass_clock(s);
	/* Other schedules move a tick to another event, so the failure would look like a race. */
	if (s->causes.n && !s->best.plan->n && !json_array_size(s->best.cfg.switches))
		return;
	for (size_t i = 0; i < ARRAY_LEN(passes); i++)
		run_pass(s, passes[i]);
	/*
	 * Add the remaining causes. pass_power_cause() runs even without a budget, and then says what it could not
	 * prove.
	 */
	shrinker_allow(s, STAGE_NAME, POWER_RUNS);
	pass_power_cause(s);
	note_limit(s);
	if (shrinker_needs_stall(s) && !s->order.explained)
		stall_add_cause(shrinker_stall(s), NULL, s->shortest_stall, &s->causes);
	pass_machine_cause(s);
	shrinker_allow(s, STAGE_NAME, 1);
	pass_failed_calls_cause(s);
}

enum cause_news shrinker_compare(struct shrinker *s, bool is_final)
{
	struct find_record named = {.shrunk = true, .cut_short = !s->fewest_faults};
	enum cause_news news;
	json_t *causes;

	if (!s->guide || s->has_joined || shrinker_is_stopped(s))
		return CAUSE_IS_NEW;
	causes = causes_json(&s->causes);
	causes_from_json(&named.causes, causes);
	json_decref(causes);
	values_add_cause(s, &named.causes);
	failure_assign(&named.failure, &s->failure);
	plan_copy(&named.plan, s->best.plan);
	news = s->guide->compare(s->guide->ctx, &named, is_final);
	s->has_joined = news == CAUSE_HAS_FIND;
	return news;
}

/*
 * Moves a failure that loses no file changes to the default file system. That comes last, because the snapshots have
 * the recorded one. xfs and btrfs need a try, since they also differ in how a disk fills and in some errors. For posix,
 * the final run is check enough.
 */
static void drop_needless_disk(struct shrinker *s)
{
	struct candidate c;

	if (s->best.cfg.disk == DISK_EXT4 || shrinker_needs_disk(s))
		return;
	if (s->best.cfg.disk == DISK_POSIX) {
		s->best.cfg.disk = DISK_EXT4;
		return;
	}
	shrinker_allow(s, STAGE_PROVE, 1);
	if (shrinker_spent(s))
		return;
	c = shrinker_copy(s);
	c.cfg.disk = DISK_EXT4;
	shrinker_try(s, &c);
}

int shrinker_search(struct shrinker *s, const struct rundir_record *rec)
{
	if (shrinker_baseline(s, rec) == 0)
		run_passes(s);
	if (s->e.msg[0])
		return -1;
	if (!s->has_untried_remedy)
		shrinker_compare(s, true); /* that can save the stored run, which begins from nothing */
	values_add_cause(s, &s->causes);
	drop_needless_disk(s);
	shrinker_use_best(s);
	s->o->cfg.causes = shrinker_hold(s, causes_json(&s->causes));
	return 0;
}

static void describe_load(const struct shrinker *s, struct find_lines *out)
{
	plan_each(entry, s->best.plan) {
		struct buf text = {0};

		if (entry->spec.kind != fault_spec_of("other-load").kind)
			continue;
		fault_sentence(s->best.plan, entry, NULL, &text);
		find_say(out, "%s", text.data);
		buf_clear(&text);
	}
}

/*
 * Returns whether the plan's only entry is a stall that delays one named event. The stall's cause then describes it, so
 * it is not listed as a fault.
 */
static bool has_only_late_event(const struct shrinker *s)
{
	return stall_names_event(shrinker_stall(s)) && s->best.plan->n == 1;
}

/* Adds the lines that admit an unknown cause, or random choices of Go that simrun could not check. */
static void describe_unknown(const struct shrinker *s, struct find_lines *out)
{
	const bool varies = !order_is_irrelevant(s) || s->passing.is_known;
	const bool is_vague = s->order.lacks_line && !s->order.has_decision && !s->causes.v[s->causes.n - 1].disturbs;
	const bool has_cause = s->causes.n > is_vague;

	if (varies && !has_cause && !shrinker_needs_fault(s))
		find_say(out, "the cause is unknown%s%s", s->passing.switches ? "; it passes with short delays" : "",
			 s->closes_twice ? "; suspect the closed descriptor first" : "");
	if (varies && s->draws >= DRAWS_UNCHECKED)
		find_say_as(out, ROLE_NOTE,
			    "simrun %s the random choices of Go's maps and selects here, and any delay changes them",
			    s->draws == DRAWS_UNCONTROLLED ? "cannot control" : "has not checked all");
}

void shrinker_describe(const struct shrinker *s, const json_t *events, struct find_lines *out)
{
	if (shrinker_needs_fault(s) && !has_only_late_event(s)) /* a reseed alone is no fault */
		find_say_needed(out, s->best.plan, s->fewest_faults, events);
	find_say_causes(out, &s->causes);
	if (!s->order.explained && !s->order.has_decision && !shrinker_needs_stall(s))
		find_say_switches(out, s->best.cfg.switches, s->threads);
	describe_unknown(s, out);
	describe_load(s, out);
	age_describe(s, out);
	if (s->best.clients)
		find_say_as(out, ROLE_SCOPE, "needs %" PRId64 " of %" PRId64 " clients", s->best.clients,
			    s->workload.clients);
	if (s->best.keys)
		find_say_as(out, ROLE_SCOPE, "needs %" PRId64 " of %" PRId64 " keys", s->best.keys, s->workload.keys);
	if (s->needs_posix)
		find_say_as(
			out, ROLE_SCOPE,
			"only on a file system that guarantees no more than POSIX, not on ext4; to ignore such finds, omit -disk posix");
	if (plan_keeps_failed_pages(s->best.plan))
		find_say_as(out, ROLE_SCOPE,
			    "the pages of the failed sync stay in the cache, so a recovery still sees them; "
			    "without -faults +fsync-error, a hunt drops them at a restart");
	if (s->best.cfg.throttle && s->has_wait_storm)
		find_say_as(
			out, ROLE_SCOPE,
			"has -throttle on, which lengthens a loop's short sleeps or empty polls; not tried without it");
	if (s->needs_throttle)
		find_say_as(out, ROLE_SCOPE,
			    "needs -throttle on: does not fail in the same way if retries and polls are not delayed");
	if (s->machine && shrinker_needs_fault(s)) {
		struct buf options = {0};

		dimensions_describe(s->machine, &s->best, &options);
		find_say_as(out, ROLE_SCOPE, "with these faults it also needs %s", options.len ? options.data : "");
		buf_clear(&options);
	}
	if (!s->order.has_decision && (s->draws == DRAWS_IRRELEVANT || order_is_irrelevant(s)))
		order_describe(s, out);
}
