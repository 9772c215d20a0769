#include "search/hunt/values/turns.h"

#include "base/mem.h"
#include "run/line_store.h"
#include "run/vary/values.h"
#include "search/hunt/values/aged.h"
#include "search/values/combinations.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
	ACTIVE_MAX = 4,     /* the most active combinations, besides the usual one */
	RUN_COST = 200,     /* the cost of a run in syscalls, besides those of its guests */
	FIRST_SEEDS = 2,    /* a combination is given up after failing without faults under so many seeds */
	RUNS_PER_VALUE = 6, /* under -runs, an untried value waits for at most so many runs */
	WEIGHT_MAX = 16,
	MIXED = UINT8_MAX,
	BEHAVIOURS_MAX = 1 << 16,
};

static const char failed_record[] = "values";

/* The search of one combination of values, and what it has cost. */
struct turn {
	struct search *search;
	struct values_env env;
	struct corpus corpus;
	bool is_active;
	uint64_t runs;
	uint64_t first_cost;
	uint64_t classes; /* the number of classes of events in its first run */
	uint64_t cost;    /* the cost of its later runs, divided by weight_of() */
	uint64_t level;   /* like `cost`, but set to that of the others when it becomes active */
};

struct turns {
	const struct hunt_options *o;
	const struct avoidance *avoidance;
	struct value_counts *counts;
	struct corpus *corpus, failed; /* in `failed`, release 0.6.0 lists the combinations with finds */
	json_t *wanted;                /* the records of `failed` that have not had their turn */
	struct combinations combinations;
	struct turn turn[COMBINATIONS_MAX];
	struct aged *aged;
	struct combination proposal;
	enum novelty novelty; /* what `proposal` would add */
	enum headway usual;
	uint64_t runs, activations;
	uint64_t cost, activation_cost, others_cost; /* others_cost is that of the later runs with unusual values */
	uint64_t lines, behaviours;
	struct map shown_by; /* the values with which each behaviour was seen; MIXED where they differed */
};

static void load_wanted(void *ctx, const char *kind, json_t *record)
{
	json_array_append(((struct turns *)ctx)->wanted, record);
}

struct turns *turns_new(const struct hunt_options *o, uint64_t seed, struct search *usual, struct corpus *corpus,
			const struct avoidance *avoidance, struct value_counts *counts)
{
	struct turns *all = xnew(struct turns);

	all->o = o;
	all->avoidance = avoidance;
	all->counts = counts;
	all->corpus = corpus;
	all->wanted = json_array();
	all->turn[0].search = usual;
	all->aged = aged_new(o, usual, corpus, avoidance);
	combinations_init(&all->combinations, o->watcher ? NULL : o->run.scenario.vary, seed);
	value_counts_expect(counts, all->combinations.vary);
	counts->has_gains = all->combinations.names;
	if (corpus && all->combinations.names && corpus_open_beside(&all->failed, corpus, failed_record))
		corpus_load(&all->failed, load_wanted, all);
	return all;
}

/* ---- choosing ---- */

static void propose(struct turns *all)
{
	for (; json_array_size(all->wanted); json_array_remove(all->wanted, 0)) {
		all->proposal = combination_of(&all->combinations, json_array_get(all->wanted, 0));
		all->novelty = NOVELTY_VALUE;
		if (combinations_may_take(&all->combinations, &all->proposal))
			return;
	}
	all->novelty = combinations_propose(&all->combinations, &all->proposal);
}

static uint64_t fresh_seed(struct turns *all)
{
	return 1 + rng_below(&all->combinations.rng, SEED_LIMIT);
}

static struct turn *open_proposal(struct turns *all)
{
	struct turn *turn = &all->turn[all->combinations.n];
	json_t *values = combination_values(&all->combinations, &all->proposal);
	char *name = values_text(values);
	const bool has_corpus = all->corpus && corpus_open_beside(&turn->corpus, all->corpus, name);

	combinations_take(&all->combinations, &all->proposal);
	turn->env = values_env_make(&all->o->run.cfg, values);
	turn->search = search_new(all->o, fresh_seed(all), has_corpus ? &turn->corpus : NULL);
	turn->first_cost = all->turn[0].first_cost; /* an estimate, until its own first run has ended */
	search_take_other_values(turn->search, all->turn[0].search);
	search_avoid(turn->search, all->avoidance);
	propose(all);
	free(name);
	json_decref(values);
	return turn;
}

/* The state of the combinations other than the usual one. Each pointer may be NULL. */
struct standing {
	unsigned active;
	struct turn *next, *oldest; /* the active ones with the lowest level, and the highest cost */
	struct turn *rested;        /* the inactive one that has cost least */
};

static struct standing standing_of(struct turns *all)
{
	struct standing s = {0};

	for (unsigned i = 1; i < all->combinations.n; i++) {
		struct turn *turn = &all->turn[i];

		if (all->combinations.is_broken[i] || search_state(turn->search) != SEARCH_READY)
			continue;
		s.active += turn->is_active;
		if (turn->is_active && (!s.next || turn->level < s.next->level))
			s.next = turn;
		if (turn->is_active && (!s.oldest || turn->cost > s.oldest->cost))
			s.oldest = turn;
		if (!turn->is_active && (!s.rested || turn->cost < s.rested->cost))
			s.rested = turn;
	}
	return s;
}

/*
 * Returns whether the hunt can afford to begin or resume the search of one more combination of -vary's values, which
 * takes a start-up in each job. Once all pairs of values are tried, the share of such start-ups shrinks each time, so
 * that a long hunt also goes deep in each combination.
 */
static bool affords_activation(const struct turns *all)
{
	const uint64_t factor = all->novelty == NOVELTY_VALUE  ? 3
				: all->novelty == NOVELTY_PAIR ? 6
							       : 6 + all->activations;

	if (all->novelty == NOVELTY_VALUE && all->o->run.max_runs && all->runs > RUNS_PER_VALUE * all->activations)
		return true;
	return factor * all->activation_cost <= all->cost;
}

/*
 * Returns whether to resume the search of an earlier combination of -vary's values, instead of beginning a new one.
 * Every third choice may do so, because the first combinations have the most unusual values, and were the first to be
 * suspended.
 */
static bool is_return_due(const struct turns *all, const struct standing *s)
{
	if (!all->novelty)
		return true;
	return all->novelty != NOVELTY_VALUE && s->rested && s->oldest && s->rested->cost < s->oldest->cost &&
	       all->activations % 3 == 0;
}

/*
 * Returns the combination of -vary's values that gets the next run. It begins or resumes the search of a further
 * combination if the hunt can afford the start-ups.
 */
static struct turn *choose(struct turns *all)
{
	const struct standing s = standing_of(all);
	struct turn *turn;

	if (json_array_size(search_stored_failures(all->turn[0].search)->waiting))
		return all->turn;
	if ((!all->novelty && !s.rested) || !affords_activation(all))
		return s.next && all->others_cost < MIN(s.active, 2U) * all->turn[0].cost ? s.next : all->turn;
	if (s.oldest && s.active >= ACTIVE_MAX)
		s.oldest->is_active = false;
	turn = is_return_due(all, &s) ? s.rested : open_proposal(all);
	turn->is_active = true;
	turn->level = s.next ? s.next->level : 0;
	all->activations++;
	all->activation_cost += turn->first_cost * all->o->run.jobs;
	all->cost += turn->first_cost * all->o->run.jobs;
	return turn;
}

struct search *turns_next(struct turns *all, size_t finds, struct run_config *cfg)
{
	struct search *aged = aged_next(all->aged, finds, cfg);
	struct turn *turn;

	if (aged)
		return aged;
	turn = choose(all);
	ENSURE(search_state(turn->search) == SEARCH_READY);
	all->runs++;
	turn->runs++;
	if (turn != all->turn)
		values_env_use(&turn->env, cfg);
	return turn->search;
}

void turns_configure(struct turns *all, struct trial *t)
{
	if (aged_search_of(all->aged, t))
		aged_configure(all->aged, t);
}

/* ---- results ---- */

static unsigned index_of(const struct turns *all, const struct trial *t)
{
	unsigned i = all->combinations.n - 1;

	while (i && t->cfg.env != (const char *const *)all->turn[i].env.env.v)
		i--;
	return i;
}

struct search *turns_search_of(struct turns *all, const struct trial *t)
{
	return aged_search_of(all->aged, t) ?: all->turn[index_of(all, t)].search;
}

void turns_check_setup(struct turns *all, struct trial *t)
{
	if (aged_search_of(all->aged, t))
		aged_check_setup(all->aged, t);
	else if (t->control ? index_of(all, t) : ((const struct recipe *)t->user)->values.env.n)
		combination_check_setup(&t->res, all->usual);
}

static uint64_t count_classes(const struct run_result *res)
{
	struct observed seen;
	uint64_t n = 0;

	observed_view(&res->observed, &seen);
	for (size_t i = 0; i < seen.run.nclasses; i++)
		n += seen.cls[i].kind < EVENT_CHILD;
	return n;
}

/*
 * Returns the weight by which a combination of -vary's values gets its share of the runs. It is greater if the system
 * has more classes of events under these values than usual, as from compactions.
 */
static uint64_t weight_of(const struct turns *all, const struct turn *turn)
{
	return MIN(1 + turn->classes - MIN(turn->classes, all->turn[0].classes), (uint64_t)WEIGHT_MAX);
}

static void begin(struct turns *all, const struct run_result *first)
{
	all->usual = headway_of(first);
	all->turn[0].first_cost = RUN_COST + first->calls;
	all->cost = all->turn[0].first_cost * all->o->run.jobs;
	if (all->corpus) /* so that the next hunt tries other combinations */
		rng_init(&all->combinations.rng, fresh_seed(all) + all->corpus->loaded, "combinations");
	propose(all);
}

static void learn_first_run(struct turns *all, unsigned index, const struct run_result *res)
{
	struct turn *turn = &all->turn[index];
	const uint64_t cost = RUN_COST + res->calls, correction = (cost - turn->first_cost) * all->o->run.jobs;

	all->activation_cost += correction; /* the correction may be negative, modulo 2^64 */
	all->cost += correction;
	turn->first_cost = cost;
	if (res->cls == CLASS_PASS)
		return;
	if (res->cls != CLASS_TIMEOUT && turn->runs < FIRST_SEEDS) {
		search_retry(turn->search, fresh_seed(all));
		return;
	}
	combinations_reject(&all->combinations, index);
	propose(all);
}

/* Returns how many of the run's behaviours no run has shown before. */
static size_t note_behaviours(struct turns *all, const struct combination *c, const struct run_result *res)
{
	const size_t before = all->shown_by.len;
	struct observed seen;

	observed_view(&res->observed, &seen);
	for (size_t k = 0; k < seen.run.nclasses; k++) {
		struct combination *common = map_get(&all->shown_by, seen.cls[k].id);

		if (!seen.cls[k].occurred || (!common && all->shown_by.len == BEHAVIOURS_MAX))
			continue;
		if (!common) {
			map_put(&all->shown_by, seen.cls[k].id, common = xnew(struct combination));
			*common = *c;
		}
		for (unsigned i = 0; i < all->combinations.names; i++)
			common->pick[i] = common->pick[i] == c->pick[i] ? c->pick[i] : MIXED;
	}
	return all->shown_by.len - before;
}

/*
 * Adds the source lines that this run was the first to reach to the summary's count for each of its unusual values of
 * -vary. A line is marked only once in a hunt, so later runs that reach it are not known.
 */
static void note_lines(struct turns *all, const struct trial *t)
{
	const uint64_t lines = line_store_count_reached();
	json_t *values = values_unusual(&t->cfg) ?: values_of(&t->cfg);

	if (t->res.cls != CLASS_SETUP)
		value_counts_add(all->counts, values, VALUE_LINES, lines - MIN(all->lines, lines));
	all->lines = lines;
	json_decref(values);
}

static size_t learn_combination(struct turns *all, struct trial *t)
{
	const unsigned index = index_of(all, t);
	const uint64_t cost = RUN_COST + recipe_own_calls(t->user, &t->res);
	struct turn *turn = &all->turn[index];
	size_t found = search_learn(turn->search, t->user, &t->res, trial_applied(t)), unseen;

	if (!all->combinations.names)
		return found;
	if (t->control)
		turn->classes = count_classes(&t->res);
	if (!t->control) {
		turn->cost += cost / weight_of(all, turn);
		turn->level += cost / weight_of(all, turn);
		all->cost += cost;
		all->others_cost += index ? cost : 0;
	} else if (index) {
		learn_first_run(all, index, &t->res);
	} else if (t->res.cls == CLASS_PASS) {
		begin(all, &t->res);
	}
	note_lines(all, t);
	unseen = t->res.cls == CLASS_SETUP ? 0 : note_behaviours(all, &all->combinations.taken[index], &t->res);
	found = MIN(found, unseen);
	all->behaviours += found;
	return found;
}

size_t turns_learn(struct turns *all, struct trial *t)
{
	size_t found;

	if (aged_search_of(all->aged, t))
		return aged_learn(all->aged, t);
	found = learn_combination(all, t);
	aged_count_other(all->aged, t);
	return found;
}

uint64_t turns_behaviours(const struct turns *all)
{
	return all->combinations.names ? all->behaviours : search_behaviours(all->turn[0].search);
}

/* ---- the end ---- */

void turns_conclude(struct turns *all, struct hunt_scope *scope)
{
	const unsigned others = all->combinations.n - 1;

	map_each(&all->shown_by, i) {
		json_t *values = combination_values(&all->combinations, all->shown_by.vals[i]);

		value_counts_add(all->counts, values, VALUE_BEHAVIOURS, 1);
		json_decref(values);
	}
	for (unsigned i = 1; all->corpus && i <= others; i++)
		corpus_add_counts(all->corpus, &all->turn[i].corpus);
	if (others)
		strvec_addf(&scope->tested,
			    "%u other combination%s of values, in %" PRIu64 " of %" PRIu64
			    " runs; the rest of these lists is about the usual values",
			    others, others == 1 ? "" : "s", all->runs - all->turn[0].runs, all->runs);
	aged_conclude(all->aged, scope);
	if (all->novelty)
		strvec_add(&scope->untested,
			   all->novelty >= NOVELTY_PAIR ? "some pairs of values" : "some combinations of values");
}

void turns_free(struct turns *all)
{
	for (unsigned i = 1; i < all->combinations.n; i++) {
		search_free(all->turn[i].search);
		values_env_clear(&all->turn[i].env);
		corpus_close(&all->turn[i].corpus);
	}
	map_each(&all->shown_by, i)
		free(all->shown_by.vals[i]);
	map_clear(&all->shown_by);
	aged_free(all->aged);
	combinations_clear(&all->combinations);
	corpus_close(&all->failed);
	json_decref(all->wanted);
	free(all);
}
