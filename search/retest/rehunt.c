#include "search/retest/rehunt.h"

#include "base/mem.h"
#include "engine/threads/stall.h"
#include "run/result.h"

#include <stdlib.h>

/* A run is chosen without the results of the last eighth of the runs before it, so that several jobs have work. */
enum { UNLEARNT_SHARE = 8, UNLEARNT_MAX = 32 };
/* Seeds for the run without faults, which another bug may fail. */
enum { FIRST_SEEDS = 4 };

struct unlearnt {
	struct recipe *recipe;
	bool has_result;
	struct run_result res;
};

struct rehunt {
	struct neighbourhood *around;
	struct hunt_focus focus;
	struct hunt_options o; /* shares the memory of the subject's options, but for the faults */
	struct search *search;
	struct unlearnt ring[UNLEARNT_MAX + 1];
	uint64_t started, learnt;
	int64_t usual_ms;
};

/* A stall of a thread may have shown a race. So may a run that has only its seed. */
static unsigned dimensions_to_hunt(const struct neighbourhood *around)
{
	const bool may_be_race = stall_of(around->stored.cfg.switches, NULL).ns ||
				 !(around->needs & ~(DIMENSION_POLICY | DIMENSION_WORKLOAD));

	return around->needs | (may_be_race ? DIMENSION_SWITCHES : 0);
}

/* The date, the costs, the CPUs and the file system stay, because they may be the user's. */
static void set_options(struct rehunt *h, uint64_t runs)
{
	const unsigned kept = DIMENSION_DATES | DIMENSION_COSTS | DIMENSION_CPUS;
	const struct candidate *stored = &h->around->stored;
	const int64_t stall_ns = MIN(stall_of(stored->cfg.switches, stored->plan).ns, 3600 * NS_PER_S);
	struct run_options *run = &h->o.run;
	struct candidate plain = *stored;

	/* Shrinking has left the least stall that fails. */
	h->o = (struct hunt_options){.run = h->around->subject->o,
				     .max_stall_ns = MAX(stall_ns + stall_ns / 2, (int64_t)HUNT_MAX_STALL_NS),
				     .feedback = ~0U,
				     .focus = &h->focus};
	plain.plan = &(struct plan){0};
	plain.cfg.switches = NULL;
	dimensions_reset(DIMENSIONS_ALL & ~kept, &plain);
	candidate_configure(&plain, &run->cfg, &run->faults, &run->scenario);
	focus_faults(&h->focus, &run->faults);
	config_renew_behaviours(&run->cfg);
	dimensions_fix(kept, run);
	INPUT_GIVEN(run, disk) = true;
	run->max_runs = runs;
}

struct rehunt *rehunt_new(struct neighbourhood *around, uint64_t runs)
{
	struct rehunt *h = xnew(struct rehunt);

	h->around = around;
	h->focus = (struct hunt_focus){dimensions_to_hunt(around), around->stored};
	set_options(h, runs);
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
		search_learn(h->search, run->recipe, &run->res, &applied, false);
		plan_clear(&applied);
	}
	if (!h->around->today && (h->around->today = search_profile(h->search)))
		h->usual_ms = MAX(run->res.real_ms, 1);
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
	t->cfg.timeout_s = engine_time_limit_s(&h->o.run, h->usual_ms);
	run->recipe = search_next(h->search, &t->cfg);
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
	h->around->today = NULL;
	search_free(h->search);
	fault_config_clear(&h->o.run.faults);
	free(h);
}
