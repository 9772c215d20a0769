#include "search/explain/causes/sync_trials.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "binary/code/stack.h"
#include "engine/threads/result.h"
#include "run/config/source_range.h"
#include "run/config/switch_spec.h"
#include "run/result.h"
#include "search/dimension/neighbour.h"
#include "vclock/clock.h"
#include "workload/workload.h"

#include <string.h>

enum {
	NEIGHBOURS_MIN = 8,        /* one of each sort that neighbour.c makes */
	NEIGHBOURS_MAX = 40,       /* about as many as a retest makes by default */
	NEIGHBOURS_CALLS = 100000, /* between those limits, the neighbours may make this many syscalls in all */
	RETEST_SEED = 1,           /* the default of simrun retest */
};

static enum probe_result result_of(const struct shrinker *s, const struct run_result *res, bool is_shortened)
{
	if (outcome_of(res) != OUTCOME_UNDECIDED)
		return res->cls == CLASS_PASS ? PASSES : shrinker_is_alike(s, res) ? FAILS_ALIKE : FAILS_OTHERWISE;
	return is_shortened && !strcmp(res->group, WORKLOAD_TOO_FEW_GROUP) ? RECOVERS : NOT_RUN;
}

/* Runs and releases the candidate, and returns how it ended. The caller clears *res. */
static enum probe_result run_candidate(struct shrinker *s, const struct candidate *c, struct run_result *res)
{
	const bool is_shortened = c->ops;

	return shrinker_probe(s, c, res) ? result_of(s, res, is_shortened) : NOT_RUN;
}

/* Does the same without using the budget, which is meant for making the run smaller. */
static enum probe_result run_beyond_budget(struct shrinker *s, const struct candidate *c, struct run_result *res)
{
	const uint64_t charged = s->charged;
	enum probe_result outcome;

	s->ignores_budget = true;
	outcome = run_candidate(s, c, res);
	s->ignores_budget = false;
	s->charged = charged;
	return outcome;
}

enum probe_result probe_candidate(struct shrinker *s, const struct candidate *c, json_t **losses)
{
	struct run_result res;
	const enum probe_result outcome = run_candidate(s, c, &res);

	if (losses)
		*losses = losses_parse(&res.disks);
	run_result_clear(&res);
	return outcome;
}

/* ---- a sync after the restart ---- */

/* Returns the plan's first crash of the operation's node between the operation and its loss, or NULL. */
static struct plan_entry *crash_after(const struct plan *plan, const json_t *op)
{
	struct plan_entry *first = NULL;

	plan_each(entry, plan) {
		const int64_t fired_ns = plan_fired_at(entry);

		if (fault_kind_has(entry->spec.kind, "downtime") && !fault_kind_has(entry->spec.kind, "lose") &&
		    !strcmp(plan_target(entry) ?: "", json_text_at(op, "node")) &&
		    (fired_ns >= json_number_at(op, "at_ns") || entry->outcome.applied > 1) && fired_ns >= 0 &&
		    fired_ns <= json_number_at(op, "lost_ns") && (!first || fired_ns < plan_fired_at(first)))
			first = entry;
	}
	return first;
}

bool fails_without_recovery(struct shrinker *s, const json_t *op, const json_t *remedy)
{
	struct candidate c = shrinker_copy(s);
	struct plan_entry *crash = crash_after(c.plan, op);
	struct run_result res;
	bool fails;

	if (!crash) {
		shrinker_discard(&c);
		return false;
	}
	shrinker_change_kind(s, crash, fault_spec_of("power").kind);
	fault_spec_put_text(&crash->spec, "lose", json_text_at(op, "class"));
	shrinker_add_remedy(s, remedy, &c);
	fails = run_beyond_budget(s, &c, &res) == FAILS_ALIKE;
	run_result_clear(&res);
	return fails;
}

/* ---- neighbours ---- */

/* Runs one neighbour, and returns how it ended. The first two also measure what the others are derived from. */
static enum probe_result run_neighbour(struct shrinker *s, struct neighbourhood *around, uint64_t number)
{
	struct candidate c = around->stored;
	struct run_result res;
	enum probe_result outcome;

	c.plan = xnew(struct plan);
	plan_copy(c.plan, around->stored.plan);
	if (c.cfg.switches)
		c.cfg.switches = shrinker_hold(s, json_deep_copy(c.cfg.switches));
	neighbour_vary(around, number, false, &c);
	outcome = run_beyond_budget(s, &c, &res);
	if (number == NEIGHBOUR_PROFILE)
		plan_from_result(&around->profile, &res.plan);
	if (number < NEIGHBOUR_VARIED && !verdict_by_host(&res)) {
		around->length_ns = MAX(around->length_ns, res.virtual_ns);
		around->calls = MAX(around->calls, res.calls);
	}
	run_result_clear(&res);
	return outcome;
}

/* Runs the close neighbours with the remedy, but no more than `most` besides the two that measure the run. */
static struct neighbour_results try_some_neighbours(struct shrinker *s, const json_t *remedy, unsigned most)
{
	struct neighbourhood around = {.options = s->o, .stored = s->best, .seed = RETEST_SEED, .length_ns = NS_PER_MS};
	struct neighbour_results r = {.wanted = NEIGHBOURS_MIN};

	shrinker_add_remedy(s, remedy, &around.stored);
	if (bounds_parse(&around.bounds, s->o->bounds, &s->e) == 0) {
		for (uint64_t number = 0; number < NEIGHBOUR_VARIED && !r.fails_alike; number++)
			r.fails_alike = run_neighbour(s, &around, number) == FAILS_ALIKE;
		r.wanted = (unsigned)MAX(MIN(NEIGHBOURS_CALLS / (around.calls + 1), (uint64_t)NEIGHBOURS_MAX),
					 (uint64_t)NEIGHBOURS_MIN);
	}
	r.wanted = MIN(r.wanted, most);
	neighbours_share_startup(&around, s->startup, s->best.plan);
	for (unsigned i = 0; i < r.wanted && !r.fails_alike && !s->e.msg[0]; i++) {
		const enum probe_result outcome = run_neighbour(s, &around, NEIGHBOUR_VARIED + i);

		r.passed += outcome == PASSES || outcome == RECOVERS;
		r.failed_otherwise += outcome == FAILS_OTHERWISE;
		r.fails_alike = outcome == FAILS_ALIKE;
	}
	if (shrinker_is_stopped(s)) /* some were not tried */
		r.passed = 0;
	plan_clear(&around.profile);
	fault_config_clear(&around.bounds.faults);
	return r;
}

struct neighbour_results try_neighbours(struct shrinker *s, const json_t *remedy)
{
	const bool affords_more = !s->guide || s->guide->may_polish(s->guide->ctx);

	return try_some_neighbours(s, remedy, affords_more ? NEIGHBOURS_MAX : NEIGHBOURS_MIN);
}

/* ---- a lock ---- */

constexpr int EARLIER_LINES = 3;

/*
 * Returns a new switch that parks the thread of `hold` for as long, but at the start of the time slice in which it was
 * preempted. `threads` is the profile that has the hold.
 */
static json_t *delay_at_slice(const struct shrinker *s, const json_t *hold, const json_t *threads)
{
	const int64_t held_ns = threads_switch_first_ns(threads, (size_t)json_number_at(hold, "switch"));
	/* Clock reads within the slice take a little time. The thread's previous slice began a whole syscall earlier.
	 */
	const int64_t from_ns = held_ns - MIN(MAX(s->best.cfg.call_cost_ns - 1, (int64_t)0), held_ns);

	return json_pack("{s:s,s:I,s:I,s:I,s:b}", "at", switch_at_name(SWITCH_AT_STEP), "thread",
			 (json_int_t)json_number_at(hold, "thread"), "from_ns", (json_int_t)from_ns, "hold_ns",
			 (json_int_t)json_number_at(hold, "hold_ns"), "quiet", true);
}

/* Returns a new switch with the same passes and hold as `original`, but at the frame's line. */
static json_t *switch_at_line(const json_t *original, const struct stack_frame *frame)
{
	static const char *const kept[] = {"node", "thread", "from_ns", "pass", "last_pass", "hold_ns"};
	json_t *moved = json_pack("{s:s,s:s,s:i,s:b}", "at", switch_at_name(SWITCH_AT_CODE), "source", frame->source,
				  "line", frame->line, "quiet", true);

	for (size_t i = 0; i < ARRAY_LEN(kept); i++)
		if (json_object_get(original, kept[i]))
			json_object_set(moved, kept[i], json_object_get(original, kept[i]));
	return moved;
}

/*
 * If `hold` is at a line of Python or Java, repeats its switch at the lines just before those of the remedy. It takes
 * several, because a line may have no code. A delay at the start of the time slice does not serve there, because the
 * runtime's hooks begin a slice at the line itself.
 */
static void delay_at_earlier_lines(json_t *switches, const json_t *remedy, const json_t *hold)
{
	const json_t *original = json_array_get(switches, (size_t)json_number_at(hold, "switch"));
	struct stack stack = {};
	struct stack_frame frame = {};

	stack_from_json(&stack, json_object_get(hold, "stack"));
	if (stack_first_own(&stack) && !strcmp(json_text_at(hold, "at"), switch_at_name(SWITCH_AT_CODE)))
		frame = *stack_first_own(&stack);
	for (int added = 0; frame.managed && frame.source && added < EARLIER_LINES && --frame.line > 0;) {
		if (source_ranges_contain(json_object_get(remedy, "no_switch"), &frame))
			continue;
		json_array_append_new(switches, switch_at_line(original, &frame));
		added++;
	}
	stack_clear(&stack);
}

/*
 * Returns whether the best run still fails with the remedy if the thread of `hold` is delayed before it reaches the
 * locked lines, which no lock prevents. The remedy cancels a delay that falls within those lines.
 */
static bool fails_if_late(struct shrinker *s, const json_t *remedy, const json_t *hold, const json_t *threads)
{
	struct candidate c = shrinker_copy(s);
	struct run_result res;
	bool fails;

	c.cfg.switches = shrinker_hold(s, json_copy(c.cfg.switches));
	json_array_append_new(c.cfg.switches, delay_at_slice(s, hold, threads));
	delay_at_earlier_lines(c.cfg.switches, remedy, hold);
	shrinker_add_remedy(s, remedy, &c);
	fails = run_beyond_budget(s, &c, &res) == FAILS_ALIKE;
	run_result_clear(&res);
	return fails;
}

struct neighbour_results try_lock(struct shrinker *s, const struct cause *cause, const json_t *threads)
{
	/* The remedy cancels most switches of a neighbour too, so further neighbours would show little. */
	constexpr unsigned LOCK_NEIGHBOURS = 3;
	constexpr size_t LATE_THREADS_MAX = 3;
	const json_t *holds = json_object_get(cause->details, "holds");
	const bool has_room = json_array_size(s->best.cfg.switches) + 1 + EARLIER_LINES <= SWITCHES_MAX;
	struct neighbour_results r = {};

	for (size_t i = 0; has_room && i < MIN(json_array_size(holds), LATE_THREADS_MAX) && !r.fails_alike; i++)
		r.fails_alike = r.was_late = fails_if_late(s, cause->remedy, json_array_get(holds, i), threads);
	if (!r.fails_alike)
		r = try_some_neighbours(s, cause->remedy, LOCK_NEIGHBOURS);
	return r;
}

/* ---- the verdict ---- */

bool neighbours_pass(const struct neighbour_results *r)
{
	return r->passed_before || (!r->fails_alike && !r->failed_otherwise && 2 * r->passed > r->wanted);
}

void neighbours_say_doubt(struct cause *cause, const struct neighbour_results *r, const char *syncs)
{
	ENSURE(!neighbours_pass(r));
	if (r->fails_alike)
		cause_say_as(cause, PART_FIX,
			     "not enough: the run passes when simrun adds %s, but a similar run still fails", syncs);
	else
		cause_say_as(cause, PART_FIX, "partly verified: the run passes when simrun adds %s, but %s", syncs,
			     r->failed_otherwise ? "a similar run fails in another way"
						 : "too few similar runs got a verdict");
}
