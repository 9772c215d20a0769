#include "search/hunt/search.h"

#include "base/mem.h"
#include "search/hunt/costs.h"
#include "search/hunt/faults/fault_strategy.h"
#include "search/hunt/jit.h"
#include "search/hunt/messages/message_strategy.h"
#include "search/hunt/stalls.h"
#include "search/hunt/starts.h"
#include "search/hunt/storage/storage_strategy.h"
#include "search/hunt/threads.h"
#include "search/hunt/ticks.h"
#include "run/config/plan/fault_harm.h"
#include "run/result.h"

#include <stdlib.h>
#include <string.h>

enum { SEED_LIMIT = 1000000000, BASELINE_TRIES = 3, PLAIN_RUN_EVERY = 5 };

/* The order matters: jit_strategy and stall_strategy add to the switches that thread_strategy has set. */
static const struct strategy *const strategies[] = {&fault_strategy, &thread_strategy, &jit_strategy,
						    &cost_strategy,  &stall_strategy,  &message_strategy,
						    &tick_strategy,  &storage_strategy};
_Static_assert(ARRAY_LEN(strategies) <= STRATEGIES_MAX, "recipe.state is too short");

static const char failure_record[] = "failure";

struct search {
	struct hunt_context context;
	void *self[ARRAY_LEN(strategies)];
	struct budget budget;
	struct starts *starts;
	struct corpus *corpus;
	json_t *failures;                  /* trials of the corpus that failed, and have not been tried again yet */
	const struct avoidance *avoidance; /* may be NULL */
	uint64_t seed, trials, behaviours;
	uint64_t next_seed; /* if has_next_seed */
	bool has_next_seed;
	enum search_state state;
	bool has_profile;
};

struct search *search_new(const struct hunt_options *o, uint64_t seed, struct corpus *corpus)
{
	struct search *s = xnew(struct search);

	s->context =
		(struct hunt_context){.options = &o->run, .feedback = o->feedback, .max_stall_ns = o->max_stall_ns};
	if (o->feedback && !(o->feedback & FEEDBACK_OBSERVED)) /* it names only signals that no longer exist */
		s->context.feedback = FEEDBACK_OBSERVED;
	s->context.profiles.series_s = o->series_s;
	s->context.skips_long_stalls = o->skips_long_stalls;
	rng_init(&s->context.rng, seed, "hunt");
	s->seed = s->next_seed = seed;
	s->has_next_seed = true;
	s->starts = starts_new(&s->context, o->shares_loading);
	s->corpus = corpus;
	s->failures = json_array();
	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++)
		s->self[i] = strategies[i]->create(&s->context, i);
	return s;
}

enum search_state search_state(const struct search *s)
{
	return s->state;
}

void search_avoid(struct search *s, const struct avoidance *avoidance)
{
	s->avoidance = avoidance;
}

void search_retry(struct search *s, uint64_t seed)
{
	ENSURE(!s->has_profile);
	s->state = SEARCH_READY;
	s->next_seed = seed;
	s->has_next_seed = true;
}

/*
 * Avoiding a cause may hide another, so some runs avoid nothing. A fixed recipe must equal the first run. The remedy is
 * part of the recipe, so that a failure in the corpus is tried again as it was found.
 */
static void avoid(struct search *s, struct recipe *t)
{
	json_object_del(t->options, "remedy");
	t->avoids = s->avoidance && t->number % PLAIN_RUN_EVERY;
	if (!t->avoids)
		return;
	avoidance_prune(s->avoidance, &t->plan, &s->context.options->faults.plan);
	if (s->avoidance->remedy)
		json_object_set_new(t->options, "remedy", json_deep_copy(s->avoidance->remedy));
}

static unsigned weight_of(const struct search *s, unsigned i)
{
	return strategies[i]->weight ? strategies[i]->weight(s->self[i]) : 0;
}

/* Takes the run from the budget, and returns the index of its strategy. */
static unsigned assign(struct search *s, struct recipe *t)
{
	double appetite[PARTS] = {0};
	unsigned owner[PARTS] = {0}, chosen = 0;
	uint64_t total = 0, at;

	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++) {
		total += weight_of(s, i);
		for (enum part part = 0; strategies[i]->appetite && part < PART_THREADS; part++) {
			const double own = strategies[i]->appetite(s->self[i], part);

			ENSURE(own == 0 || appetite[part] == 0);
			appetite[part] += own;
			owner[part] = own > 0 ? i : owner[part];
		}
	}
	appetite[PART_THREADS] = s->context.is_opening ? 0 : (double)total / TARGETS_THREAD_WEIGHT;
	t->ticket = budget_take(&s->budget, appetite);
	if (t->ticket.part != PART_THREADS)
		return owner[t->ticket.part];
	for (at = rng_below(&s->context.rng, total); at >= weight_of(s, chosen); chosen++)
		at -= weight_of(s, chosen);
	return chosen;
}

static void choose(struct search *s, struct recipe *t)
{
	const unsigned chosen = assign(s, t);

	t->chosen_by = strategies[chosen];
	if (!t->chosen_by->is_exact)
		starts_prepare(s->starts, t);
	t->chosen_by->choose(s->self[chosen], t);
	for (unsigned i = 0; i < ARRAY_LEN(strategies) && !t->chosen_by->is_exact; i++)
		if (i != chosen && strategies[i]->amend)
			strategies[i]->amend(s->self[i], t);
	avoid(s, t);
}

/* Returns whether a strategy has taken the run out of turn. The failures of the corpus go first. */
static bool offer(struct search *s, struct recipe *t)
{
	if (!s->has_profile || json_array_size(s->failures))
		return false;
	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++) {
		if (!strategies[i]->claims || !strategies[i]->claims(s->self[i], t->number))
			continue;
		t->chosen_by = strategies[i];
		t->chosen_by->choose(s->self[i], t);
		avoid(s, t);
		return true;
	}
	if (!starts_claims(s->starts, t))
		return false;
	avoid(s, t);
	return true;
}

static bool take_failure(struct search *s, struct recipe *t)
{
	while (json_array_size(s->failures)) {
		const bool valid = recipe_from_json(t, json_array_get(s->failures, 0));

		json_array_remove(s->failures, 0);
		if (valid)
			return true;
	}
	return false;
}

/* Returns whether the run keeps the new seed that it gets here. */
static bool fill(struct search *s, struct recipe *t)
{
	const uint64_t seed = s->has_next_seed ? s->next_seed : 1 + rng_below(&s->context.rng, SEED_LIMIT);

	s->has_next_seed = false;
	t->seed = seed;
	if (!s->has_profile)
		s->state = SEARCH_WAITS;
	else if (take_failure(s, t))
		return false;
	else
		choose(s, t);
	return t->seed == seed;
}

struct recipe *search_next(struct search *s, struct run_config *cfg)
{
	struct recipe *t = xnew(struct recipe);
	bool own_seed;

	ENSURE(s->state == SEARCH_READY);
	recipe_init(t, cfg, 0);
	t->number = ++s->trials;
	own_seed = !offer(s, t) && fill(s, t);
	recipe_configure(t, cfg);
	if (json_object_get(t->options, "remedy")) /* an invalid one from a corpus changes nothing */
		t->remedy_lists = remedy_apply(json_object_get(t->options, "remedy"), cfg, &(struct err){0});
	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++)
		if (strategies[i]->configure)
			strategies[i]->configure(s->self[i], t, cfg);
	starts_configure(s->starts, t, own_seed, cfg);
	return t;
}

static void load_record(void *ctx, const char *kind, json_t *record)
{
	struct search *s = ctx;

	if (!strcmp(kind, failure_record))
		json_array_append(s->failures, record);
	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++)
		if (!strcmp(kind, strategies[i]->name) && strategies[i]->load)
			s->behaviours += strategies[i]->load(s->self[i], record);
}

static void load_shared_record(void *ctx, const char *kind, json_t *record)
{
	if (strcmp(kind, failure_record) != 0)
		load_record(ctx, kind, record);
}

void search_refresh(struct search *s)
{
	if (s->corpus && s->has_profile)
		corpus_load(s->corpus, load_shared_record, s);
}

static void save_records(struct search *s)
{
	for (unsigned i = 0; s->corpus && i < ARRAY_LEN(strategies); i++)
		for (json_t *record; strategies[i]->save && (record = strategies[i]->save(s->self[i]));)
			corpus_add(s->corpus, strategies[i]->name, record);
}

/* The run without faults has ended. One that says nothing is repeated with another seed. */
static bool accept_profile(struct search *s, const struct run_result *res)
{
	if (res->cls == CLASS_PASS)
		s->state = SEARCH_READY;
	else
		s->state = verdict_status(res->cls) == STATUS_UNKNOWN && s->trials < BASELINE_TRIES ? SEARCH_READY
												    : SEARCH_BASELINE;
	return res->cls == CLASS_PASS;
}

static void settle(struct search *s, const struct recipe *t, const struct run_result *res, bool is_new)
{
	struct budget_outcome outcome = {.calls = (double)(res->calls - MIN(t->start.shared_calls, res->calls)),
					 .is_new = is_new,
					 .failed = verdict_status(res->cls) == STATUS_FAIL,
					 .had_harsh_faults = harm_of_plan(t->applied) > HARM_MILD};

	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++)
		if (strategies[i] == t->chosen_by && strategies[i]->cost)
			outcome.calls = strategies[i]->cost(s->self[i], t, res);
	budget_settle(&s->budget, t->ticket, outcome);
}

size_t search_learn(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied,
		    bool first_of_group)
{
	size_t found = 0;

	ENSURE(t->number && t->number <= s->trials);
	t->applied = applied;
	if (!s->has_profile && !accept_profile(s, res))
		return 0;
	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++)
		if (strategies[i]->learn)
			found += strategies[i]->learn(s->self[i], t, res);
	starts_learn(s->starts, t, res);
	if (s->has_profile)
		settle(s, t, res, found > 0);
	else
		budget_divide(&s->budget, &s->context.traits);
	profile_budget_add_run(&s->context.profiles, res->calls - MIN(t->start.shared_calls, res->calls));
	s->behaviours += found;
	/* The corpus changes the random stream, or this hunt would repeat the runs of the last one. */
	if (!s->has_profile && s->corpus)
		rng_init(&s->context.rng, s->seed ^ corpus_load(s->corpus, load_record, s), "hunt");
	s->has_profile = true;
	if (s->corpus && first_of_group)
		corpus_add(s->corpus, failure_record, recipe_json(t));
	save_records(s);
	return found;
}

void search_release(struct search *s, struct recipe *t)
{
	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++)
		if (strategies[i]->release)
			strategies[i]->release(s->self[i], t);
	recipe_clear(t);
	free(t);
}

uint64_t search_behaviours(const struct search *s)
{
	return s->behaviours;
}

bool search_has_targets(const struct search *s)
{
	return s->context.has_targets;
}

bool search_shares_startup(const struct search *s)
{
	return starts_are_shared(s->starts);
}

void search_describe(const struct search *s, struct hunt_scope *scope)
{
	for (unsigned i = 0; s->has_profile && i < ARRAY_LEN(strategies); i++)
		if (strategies[i]->describe)
			strategies[i]->describe(s->self[i], scope);
	starts_describe(s->starts, scope);
}

void search_free(struct search *s)
{
	for (unsigned i = 0; i < ARRAY_LEN(strategies); i++)
		strategies[i]->destroy(s->self[i]);
	starts_free(s->starts);
	json_decref(s->failures);
	free(s);
}
