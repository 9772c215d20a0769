#include "search/retest/rehunt.h"

#include "base/mem.h"
#include "engine/threads/stall.h"
#include "run/config/plan/fault_harm.h"
#include "run/result.h"
#include "store/rundir/bounds.h"

#include <stdlib.h>

/* A run is chosen without the results of the last eighth of the runs before it, so that several jobs have work. */
enum { UNLEARNT_SHARE = 8, UNLEARNT_MAX = 32 };
/* The number of seeds that are tried for the run without faults, which another bug may fail. */
enum { FIRST_SEEDS = 4 };

/* A run that has started, and whose result the search has not yet learnt. */
struct unlearnt {
	struct recipe *recipe;
	bool has_result;
	struct run_result res;
};

struct rehunt {
	struct neighbourhood *around;
	struct hunt_focus focus;
	struct hunt_options o; /* shares the memory of the subject's options, except for the faults */
	struct search *search;
	struct unlearnt ring[UNLEARNT_MAX + 1];
	uint64_t started, learnt;
	int64_t usual_ms;
};

/*
 * Returns the set of things that the retest's hunt varies, such as faults or switches (DIMENSION_*): those that the
 * stored failure needs. Without faults, it adds switches if the run has a stall or needs only its seed, because either
 * may have triggered a race.
 */
static unsigned dimensions_to_hunt(const struct neighbourhood *around)
{
	const bool may_be_race = stall_of(around->stored.cfg.switches, NULL).ns ||
				 !(around->needs & ~(DIMENSION_POLICY | DIMENSION_WORKLOAD));

	if (around->needs & DIMENSION_FAULTS)
		return around->needs;
	return around->needs | (may_be_race ? DIMENSION_SWITCHES : 0);
}

/*
 * Returns the hunt's -max-stall. That is the user's stored bound if it covers the stored stall, and otherwise at least
 * 1.5 times that stall. Shrinking has left the shortest stall that fails, so the hunt needs a margin.
 */
static int64_t longest_stall_ns(const struct candidate *stored, int64_t bound_ns)
{
	const int64_t ns = MIN(stall_of(stored->cfg.switches, stored->plan).ns, 3600 * NS_PER_S);

	if (bound_ns == BOUND_UNKNOWN)
		return MAX(ns + ns / 2, (int64_t)HUNT_MAX_STALL_NS);
	return ns <= bound_ns ? bound_ns : ns + ns / 2;
}

/*
 * Sets *run to the stored run without its faults, switches and whatever else a search has varied. The date, the costs,
 * the CPUs, the file system and -throttle stay, because the user may have chosen them.
 */
static void set_plain_run(const struct candidate *stored, int64_t ops, struct run_options *run)
{
	const unsigned kept = DIMENSION_DATES | DIMENSION_COSTS | DIMENSION_CPUS;
	json_t *switches = json_deep_copy(stored->cfg.switches);
	struct candidate plain = *stored;
	struct plan plan;

	plan_copy(&plan, stored->plan);
	plain.plan = &plan;
	plain.cfg.switches = switches;
	dimensions_reset(DIMENSIONS_ALL & ~kept, &plain);
	ENSURE(!plan.n && !plain.cfg.switches);
	json_decref(switches);
	plan_clear(&plan);
	plain.ops = ops != BOUND_UNKNOWN ? ops : stored->ops < INT64_MAX / 4 ? 4 * stored->ops : 0;
	candidate_configure(&plain, &run->cfg, &run->faults, &run->scenario);
	config_renew_behaviours(&run->cfg);
	dimensions_fix(kept, run);
	INPUT_GIVEN(run, disk) = true;
	INPUT_GIVEN(run, throttle) = run->cfg.throttle = stored->cfg.throttle;
}

/*
 * Chooses the kinds of fault for the retest's hunt if the stored run does not record which ones its search allowed. It
 * enables all kinds up to outages, and all that are no more severe than the stored faults. The find does not show that
 * the program is meant to survive more.
 */
static void assume_faults(const struct candidate *stored, struct fault_config *faults)
{
	const enum harm most = MAX(harm_of_plan(stored->plan), HARM_OUTAGE);

	faults->preset = LEVEL_DEFAULT;
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		faults->kind[kind].off = harm_of_kind(&fault_kinds[kind]) > most;
}

/*
 * Allocates a hunt for a retest, and sets its options. It allows the faults that the original search allowed. The
 * caller narrows those faults and creates the search.
 */
static struct rehunt *prepare(struct neighbourhood *around, uint64_t runs, bool at_sites)
{
	struct rehunt *h = xnew(struct rehunt);
	struct bounds bounds; /* a copy of its own, to narrow */

	ENSURE(bounds_parse(&bounds, around->options->bounds, &(struct err){0}) == 0);
	h->around = around;
	h->focus = (struct hunt_focus){dimensions_to_hunt(around), around->stored, at_sites};
	h->o = (struct hunt_options){.run = *around->options,
				     .max_stall_ns = longest_stall_ns(&around->stored, bounds.max_stall_ns),
				     .feedback = ~0U,
				     .focus = &h->focus};
	set_plain_run(&around->stored, bounds.ops, &h->o.run);
	h->o.run.max_runs = runs;
	h->o.run.faults = bounds.faults;
	return h;
}

struct rehunt *rehunt_new(struct neighbourhood *around, uint64_t runs)
{
	struct rehunt *h = prepare(around, runs, false);

	focus_faults(&h->focus, &h->o.run.faults);
	h->search = search_new(&h->o, around->seed, NULL);
	return h;
}

struct rehunt *rehunt_at_sites(struct neighbourhood *around, uint64_t runs)
{
	struct rehunt *h = prepare(around, runs, true);

	if (!around->bounds.has_faults)
		assume_faults(&around->stored, &h->o.run.faults);
	if (!focus_other_faults(&h->focus, &h->o.run.faults)) {
		fault_config_clear(&h->o.run.faults);
		free(h);
		return NULL;
	}
	h->search = search_new(&h->o, around->seed, NULL);
	return h;
}

static struct unlearnt *slot(struct rehunt *h, uint64_t run)
{
	return &h->ring[run % ARRAY_LEN(h->ring)];
}

static void learn_oldest(struct rehunt *h)
{
	struct unlearnt *run = slot(h, h->learnt++);
	struct plan applied;

	if (run->has_result) {
		plan_from_result(&applied, &run->res.plan);
		search_learn(h->search, run->recipe, &run->res, &applied);
		plan_clear(&applied);
	}
	if (!h->usual_ms && search_profile(h->search)) {
		h->usual_ms = MAX(run->res.real_ms, 1);
		if (!h->focus.at_sites) {
			h->around->timeouts = search_profile(h->search)->timeouts;
			h->around->ntimeouts = search_profile(h->search)->ntimeouts;
		}
	}
	if (search_state(h->search) == SEARCH_BASELINE && h->learnt < FIRST_SEEDS && !verdict_by_host(&run->res))
		search_retry(h->search, h->around->seed + h->learnt);
	search_release(h->search, run->recipe);
	run_result_clear(&run->res);
	*run = (struct unlearnt){0};
}

static bool may_choose(const struct rehunt *h)
{
	return search_state(h->search) == SEARCH_READY && search_has_work(h->search) &&
	       h->started - h->learnt <= MIN(h->started / UNLEARNT_SHARE, (uint64_t)UNLEARNT_MAX);
}

enum source_answer rehunt_next(struct rehunt *h, struct trial *t)
{
	struct unlearnt *run;

	while (!may_choose(h)) {
		if (h->learnt == h->started)
			return SOURCE_END;
		if (!slot(h, h->learnt)->has_result)
			return SOURCE_WAIT;
		learn_oldest(h);
	}
	t->user = run = slot(h, h->started++);
	ENSURE(!run->recipe);
	dimensions_copy(DIMENSIONS_ALL, &t->cfg, &h->o.run.cfg);
	config_renew_behaviours(&t->cfg);
	run->recipe = search_next(h->search, &t->cfg);
	t->cfg.timeout_s = engine_time_limit_s(&h->o.run, h->usual_ms * MAX(run->recipe->growth, 1u));
	t->control = search_state(h->search) == SEARCH_WAITS;
	return SOURCE_TRIAL;
}

void rehunt_result(struct trial *t)
{
	struct unlearnt *run = t->user;

	result_copy(&run->res, &t->res);
	run->has_result = true;
}

bool rehunt_lacks_profile(const struct rehunt *h)
{
	return search_state(h->search) == SEARCH_BASELINE;
}

void rehunt_end(struct rehunt *h, struct strvec *tested)
{
	struct hunt_scope scope = {.tested = *tested};

	while (h->learnt < h->started)
		learn_oldest(h);
	search_describe(h->search, &scope);
	*tested = scope.tested;
	strvec_clear(&scope.untested);
	strvec_clear(&scope.opaque);
	h->around->timeouts = NULL;
	h->around->ntimeouts = 0;
	search_free(h->search);
	fault_config_clear(&h->o.run.faults);
	free(h);
}
