#include "search/shrink/sync_trials.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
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

struct neighbour_results try_neighbours(struct shrinker *s, const json_t *remedy)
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

bool neighbours_pass(const struct neighbour_results *r)
{
	return !r->fails_alike && !r->failed_otherwise && 2 * r->passed > r->wanted;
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
