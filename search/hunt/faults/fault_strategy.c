/* The search for bugs that need faults. docs/design/hunt.md gives the reasons for its design. */
#include "search/hunt/strategy.h"

#include "base/mem.h"
#include "search/hunt/faults/draft.h"
#include "search/hunt/faults/fault_scope.h"
#include "search/hunt/faults/pool.h"
#include "search/hunt/faults/tour.h"
#include "search/hunt/faults/variety.h"
#include "search/hunt/weighted.h"
#include "run/result.h"

#include <stdlib.h>

enum { AIMING_RUNS = 32 }; /* until then, each run with an exposed start-up aims at it */
enum { PLAIN_RUNS = 24 };  /* until then, a store gets only the faults that find shallow bugs soonest */
enum { CHEAP_STARTUP_CALLS = 4 * SNAPSHOT_GAIN };

enum { NAMED_FROM = 2, NAMED_PERIOD = 4, ERRORS_FROM = 8, RARE_ERRORS_PERIOD = 12 }; /* in runs */
enum { LATE_TIMERS_WEIGHT = 30 };

static const double empty_penalty = 2; /* further charges for a run that says nothing */

struct fault_search {
	struct hunt_context *h;
	bool limits_disks;   /* to half of the cost, because there are messages to test too */
	int64_t late_ns;     /* as in struct draft */
	enum harm most_harm; /* of the kinds that have a target */
	struct tour tour;
	kind_set named; /* the kinds with runs of their own: those that -faults names, or else disk errors */
	uint64_t named_runs, named_from, named_period;
	uint64_t runs_with[FAULT_KINDS_MAX];
	bool has_mild, has_generated_load;
	bool had_harsh_failure;
	struct map tries;
	struct waste waste;
	struct variety variety;
	struct pool pool;
	bool has_corpus_runs;
	json_t *unsaved; /* the record of the last run, if it was kept */
	struct fault_scope scope;
};

/* Every machine has late timers, so -faults none allows them. A program without nodes gets stalls instead. */
static bool allows_late_timers(const struct fault_search *fs)
{
	const struct fault_config *options = &fs->h->options->faults;
	const struct fault_setting *set = &options->kind[kind_named("late-timer")];
	const struct observed_summary *run = &fs->h->profile.seen.run;

	return (options->preset != LEVEL_NONE || (options->none_said && fault_config_empty(options))) && !set->off &&
	       !set->on && run->nnodes > 1 && run->last_ns > run->first_ns && fs->h->profile.ntimeouts;
}

static const struct profile *workload_profile(const struct hunt_context *h)
{
	return h->spares_startup ? &h->after_startup : &h->profile;
}

static struct tour choose_tour(const struct hunt_context *h)
{
	if (h->focus || h->options->faults.preset == LEVEL_MILD)
		return (struct tour){0};
	if (h->traits.has_dependency)
		return tour_of_dependency(workload_profile(h));
	if (h->traits.is_store || h->traits.is_cluster)
		return tour_of(workload_profile(h));
	if (h->traits.has_own_files || h->traits.embeds_store) /* it may sync too little */
		return tour_of_one_loss(workload_profile(h));
	return (struct tour){0};
}

/* A hunt's only kind is in every run anyway, and the messages of a dependency have the largest share. */
static kind_set named_kinds(const struct hunt_context *h)
{
	const unsigned served = KIND_FOR_RUN | KIND_AT_START | (h->traits.has_dependency ? KIND_MESSAGE : 0);
	kind_set named = 0, usable = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		if (workload_profile(h)->weight[kind] > 0)
			usable |= kind_bit(kind);
		if (h->options->faults.kind[kind].on && !(fault_kinds[kind].flags & served))
			named |= kind_bit(kind);
	}
	return h->focus || kind_set_count(usable) < 2 ? 0 : named & usable;
}

/* Disk errors follow the first power losses. Most bugs of clusters and applications need other faults. */
static void choose_named(struct fault_search *fs)
{
	const struct hunt_context *h = fs->h;
	const bool is_single_store = h->traits.is_store && !h->traits.is_cluster && !system_is_application(&h->traits);

	fs->named = named_kinds(h);
	fs->named_from = NAMED_FROM;
	fs->named_period = NAMED_PERIOD;
	if (fs->named || h->focus || !h->options->faults.by_default)
		return;
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (fault_kind_fails_disk(&fault_kinds[kind]) && workload_profile(h)->weight[kind] > 0)
			fs->named |= kind_bit(kind);
	if (!is_single_store)
		fs->named_from = fs->named_period = RARE_ERRORS_PERIOD;
	else if (!h->has_other_values)
		fs->named_from = ERRORS_FROM;
}

/* The named kind that the fewest runs have had, and of those the mildest. -1 if none is named. */
static int rarest_named(const struct fault_search *fs)
{
	int rarest = -1;

	for (kind_set left = fs->named; left; left &= left - 1) {
		const int kind = (int)kind_set_nth(left, 0);

		if (rarest < 0 || fs->runs_with[kind] < fs->runs_with[rarest] ||
		    (fs->runs_with[kind] == fs->runs_with[rarest] &&
		     harm_of_kind(&fault_kinds[kind]) < harm_of_kind(&fault_kinds[rarest])))
			rarest = kind;
	}
	return rarest;
}

/* The named kinds get one run in each period, until half of all runs have had each of them. */
static bool named_is_due(const struct fault_search *fs)
{
	const uint64_t runs = fs->h->budget.runs;

	return fs->named && 2 * fs->runs_with[rarest_named(fs)] < runs &&
	       runs >= fs->named_from + fs->named_period * fs->named_runs;
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct fault_search *fs = xnew(struct fault_search);

	fs->h = h;
	fs->pool.h = h;
	fs->waste = (struct waste){.first_calls = h->calls, .first_ops = first->ops.ok};
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const enum harm harm = harm_of_kind(&fault_kinds[kind]);

		if (h->profile.weight[kind] == 0)
			continue;
		fs->most_harm = MAX(fs->most_harm, harm);
		fs->has_mild |= harm <= HARM_MILD && harm != HARM_NONE;
		fs->limits_disks |= fault_kinds[kind].group == FAULT_NETWORK && !first->ops.ok;
	}
	fs->has_generated_load = first->workload.clients;
	fs->late_ns = allows_late_timers(fs) ? h->max_stall_ns : 0;
	choose_named(fs);
	fs->tour = choose_tour(h);
	fs->variety = variety_of(h, first);
	return fs;
}

/* The later steps of a store or a cluster seldom find what its first steps and its chains have missed. */
static enum work work_of_tour(const struct fault_search *fs)
{
	const struct system_traits *traits = &fs->h->traits;

	if (fs->h->has_other_values) /* or a combination would get little else */
		return WORK_STALE;
	if (fs->tour.first)
		return traits->is_cluster ? WORK_NEW : WORK_PROMISING;
	return fs->tour.later && system_is_application(traits) ? WORK_NEW : WORK_STALE;
}

static void offer(void *self, enum work work[PARTS])
{
	const struct fault_search *fs = self;

	if (!fs->h->has_targets) {
		work[PART_SCHEDULES] = fs->late_ns || !fs->h->focus ? WORK_NEW : WORK_NONE;
		return;
	}
	if (fs->h->options->faults.preset == LEVEL_MILD && fs->most_harm <= HARM_MILD) {
		work[PART_MILD] = WORK_NEW;
	} else {
		work[PART_CHAINS] = work[PART_EPISODES] = WORK_NEW;
		work[PART_TOUR] = work_of_tour(fs);
		/* More harsh runs would mostly repeat such a failure. It is open whether mild faults cause it too. */
		if (fs->has_mild)
			work[PART_MILD] = fs->had_harsh_failure ? WORK_PROMISING : WORK_NEW;
		if (fs->pool.n && (budget_may_extend(&fs->h->budget) || fs->has_corpus_runs))
			work[PART_EXTENSION] = WORK_NEW;
	}
	if (named_is_due(fs))
		work[PART_TOUR] = WORK_PROMISING;
}

static unsigned weight(void *self)
{
	return ((const struct fault_search *)self)->late_ns ? LATE_TIMERS_WEIGHT : 1;
}

/* ---- choosing ---- */

/* The run is that of its parent up to an event that was new there. */
static void extend(struct fault_search *fs, struct draft *d)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const struct kept_event *event = pool_take(&fs->pool, d->rng);
	struct recipe *t = d->trial;

	ENSURE(recipe_from_json(t, event->trial));
	t->shared_ns = event->time_ns ? event->time_ns : rng_range(d->rng, run->first_ns, run->last_ns);
	for (size_t i = t->plan.n; i--;)
		if (plan_fired_at(&t->plan.v[i]) > t->shared_ns)
			plan_remove(&t->plan, i);
	/* A generator would repeat the faults that the kept run has from it, so it ends at the event. */
	plan_each(given, &d->options->plan)
		if (!plan_lookup(&t->plan, given->spec.id) && !(given->spec.kind->flags & KIND_GENERATOR))
			plan_append_copy(&t->plan, given);
	draft_at_event(d, t->shared_ns, event->node);
}

/*
 * Roles and the times of lines are sure only under the profile's seed, and only that has snapshots all along the run.
 * What a run cannot change at a snapshot varies only with the seed.
 */
static void choose_machine(const struct hunt_context *h, struct draft *d)
{
	static const unsigned exact_percent[PARTS] = {[PART_EPISODES] = 40, [PART_MILD] = 20};

	/* A run that was not charged has that seed already. */
	d->exact = d->trial->seed == h->profile.seed || percent_chance(d->rng, exact_percent[d->part]);
	if (d->exact)
		d->trial->seed = h->profile.seed;
	else if (percent_chance(d->rng, 30)) /* the others have posix, which allows every state that ext4 does */
		d->trial->disk = h->options->cfg.disk;
	/* Runtimes then start fewer threads, and those spin less. */
	if (!d->exact && h->is_expensive && !(h->given & DIMENSION_CPUS) && percent_chance(d->rng, 50))
		d->trial->cpus = 1;
}

static int restarts_allowed(const struct fault_search *fs, const struct draft *d)
{
	const bool can_do_without = !d->aims_at_startup && draft_can_avoid_restarts(d->profile);

	return MIN(budget_restarts(&fs->h->budget, d->few_restarts, can_do_without), (int)DRAFT_FAULTS_MAX);
}

/* A retest rules out power losses unless its find has one. That must not give it a harsher fault than the find's. */
static bool keeps_a_node_up(const struct hunt_context *h)
{
	unsigned crashes = 0;

	if (h->focus)
		plan_each(entry, h->focus->find.plan)
			crashes += entry->spec.kind == &fault_kinds[kind_named("crash")];
	return h->options->faults.plan.max_down || (h->focus && crashes < 2);
}

/* Only a store's own restarts are never held back for the sake of messages. */
static void limit_disks(const struct fault_search *fs, struct draft *d)
{
	const struct system_traits *traits = &fs->h->traits;
	const bool tests_store = d->part == PART_CHAINS && traits->is_store && traits->has_own_files;

	if (fs->limits_disks && !budget_affords_disk_faults(&fs->h->budget) && !tests_store)
		draft_spare_disks(d);
}

static void add_named_kind(struct fault_search *fs, struct draft *d)
{
	const int kind = rarest_named(fs);

	ENSURE(kind >= 0);
	fs->named_runs++;
	fs->runs_with[kind]++; /* also if it has no effect, or the other kinds would get no run */
	d->has_named_kind = true;
	draft_add_kind(d, (unsigned)kind);
}

static void choose(void *self, struct recipe *t)
{
	struct fault_search *fs = self;
	struct rng *r = &fs->h->rng;
	struct draft *d = t->state = xnew(struct draft);

	if (t->ticket.part == PART_TOUR)
		t->start.is_spared = fs->h->spares_startup;
	*d = (struct draft){.profile = t->start.is_spared ? &fs->h->after_startup : &fs->h->profile,
			    .options = &fs->h->options->faults,
			    .waste = &fs->waste,
			    .tries = &fs->tries,
			    .rng = r,
			    .trial = t,
			    .is_cluster = fs->h->traits.is_cluster,
			    .is_store = fs->h->traits.is_store && !system_is_application(&fs->h->traits),
			    .few_restarts = budget_is_thrifty(&fs->h->budget, t->number, fs->h->calls),
			    .has_generated_load = fs->has_generated_load,
			    .keeps_a_node_up = keeps_a_node_up(fs->h),
			    .late_ns = fs->late_ns};
	if (!fs->h->has_targets) {
		draft_add_late_timers(d);
		variety_add(&fs->variety, d);
		return;
	}
	d->affords_startup = fs->late_ns && fs->h->profile.seen.run.startup.calls < CHEAP_STARTUP_CALLS;
	/* The few runs that pay for a start-up should test it. */
	d->aims_at_startup = hunt_exposes_startup(fs->h, t) && (t->number <= AIMING_RUNS || percent_chance(r, 30));
	d->varies_conditions = d->is_store && !d->is_cluster && d->has_generated_load && !fs->h->focus &&
			       (fs->h->has_other_values || t->number > PLAIN_RUNS);
	d->restarts_left = restarts_allowed(fs, d);
	d->part = d->aims_at_startup ? PART_CHAINS : t->ticket.part;
	if (d->part != PART_TOUR)
		limit_disks(fs, d);
	if (d->part == PART_EXTENSION) {
		extend(fs, d);
		return;
	}
	choose_machine(fs->h, d);
	if (d->part == PART_TOUR && named_is_due(fs))
		add_named_kind(fs, d);
	else if (d->part == PART_TOUR && (fs->tour.first || fs->tour.later))
		tour_add_step(&fs->tour, d);
	else
		draft_from_scratch(d);
	variety_add(&fs->variety, d);
	/* A storm of retries can be most of a run, but a quarter of the runs keep it for the bugs that need one. */
	if ((fs->h->is_expensive || fs->waste.costly_runs) && percent_chance(r, 75))
		json_object_set_new(t->options, "throttle_from_ns", json_integer(t->first_fault_ns));
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct fault_search *fs = self;
	const int64_t throttle_from_ns = json_integer_value(json_object_get(t->options, "throttle_from_ns"));

	if (throttle_from_ns > 0 && !INPUT_GIVEN(fs->h->options, throttle) &&
	    !INPUT_GIVEN(fs->h->options, throttle_from_ns)) {
		cfg->throttle = true;
		cfg->throttle_from_ns = throttle_from_ns;
	}
}

/* ---- learning ---- */

static void count_faults(struct fault_search *fs, const struct recipe *t, const struct run_result *res)
{
	const uint64_t restarts =
		waste_of_restarts(res, t->applied, fs->h->calls, fs->h->profile.seen.run.startup.calls);
	bool has_disk_fault = false;

	plan_each(entry, t->applied)
		has_disk_fault |= entry->spec.kind->group == FAULT_DISKS && plan_fired_at(entry) >= 0;
	budget_count_faults(&fs->h->budget, recipe_own_calls(t, res), restarts, has_disk_fault);
}

static double cost(void *self, const struct recipe *t, const struct run_result *res)
{
	struct fault_search *fs = self;
	const struct draft *d = t->state;
	const double empty = variety_is_fast(&t->plan) ? 0 : waste_add(&fs->waste, res, t->applied);

	if (d->aims_at_startup) /* budget_charge_exposure() has charged it */
		return 0;
	return (double)recipe_own_calls(t, res) * (1 + empty * empty_penalty);
}

static void count_kinds(struct fault_search *fs, const struct plan *applied)
{
	kind_set kinds = 0;

	plan_each(entry, applied)
		if (plan_fired_at(entry) >= 0)
			kinds |= kind_bit((unsigned)(entry->spec.kind - fault_kinds));
	for (; kinds; kinds &= kinds - 1)
		fs->runs_with[kind_set_nth(kinds, 0)]++;
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct fault_search *fs = self;
	struct observed run;

	fault_scope_add(&fs->scope, t, res, t->applied);
	variety_learn(&fs->variety, t, res);
	if (fs->h->budget.runs)
		fault_scope_add_given(&fs->scope, &fs->h->options->faults.plan, t->applied);
	if (t->chosen_by == &fault_strategy || t->chosen_by == &storage_strategy)
		count_faults(fs, t, res);
	if (t->chosen_by != &fault_strategy || !((const struct draft *)t->state)->has_named_kind)
		count_kinds(fs, t->applied);
	fs->had_harsh_failure |= verdict_status(res->cls) == STATUS_FAIL && harm_of_plan(t->applied) > HARM_MILD;
	observed_view(&res->observed, &run);
	return res->cls == CLASS_PASS ? pool_learn(&fs->pool, t, &run, &fs->unsaved) : 0;
}

static json_t *save(void *self)
{
	struct fault_search *fs = self;
	json_t *record = fs->unsaved;

	fs->unsaved = NULL;
	return record;
}

static size_t load(void *self, const json_t *record)
{
	struct fault_search *fs = self;

	fs->has_corpus_runs |= json_object_get(record, "trial") != NULL;
	return pool_load(&fs->pool, record);
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct fault_search *fs = self;

	fault_scope_describe(&fs->scope, &fs->h->profile, fs->h->options, scope);
	variety_describe(&fs->variety, scope);
}

static void destroy(void *self)
{
	struct fault_search *fs = self;

	json_decref(fs->unsaved);
	fault_scope_clear(&fs->scope);
	pool_clear(&fs->pool);
	map_clear(&fs->tries);
	free(fs);
}

const struct strategy fault_strategy = {
	.name = "faults",
	.dimension = DIMENSION_FAULTS,
	.create = create,
	.work = offer,
	.weight = weight,
	.choose = choose,
	.configure = configure,
	.learn = learn,
	.cost = cost,
	.save = save,
	.load = load,
	.describe = describe,
	.destroy = destroy,
};
