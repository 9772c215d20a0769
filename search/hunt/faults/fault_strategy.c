/* The search for bugs that need faults. docs/design/hunt.md gives the reasons for its design. */
#include "search/hunt/strategy.h"

#include "base/mem.h"
#include "search/hunt/faults/draft.h"
#include "search/hunt/faults/fault_scope.h"
#include "search/hunt/faults/pool.h"
#include "search/hunt/weighted.h"
#include "run/result.h"
#include "vclock/clock.h"

#include <stdlib.h>

/* New runs find shallow bugs sooner than extensions do, so the first runs of a hunt only collect feedback. */
enum { FIRST_RUNS = 32 };
/* An event with an expensive way to it is extended so often in a row, because all but the first are branches. */
enum { EXTENSIONS_IN_A_ROW = 4 };
/* Late faults pay only if the workload has so many syscalls. */
enum { LATE_RUN_CALLS = 4 * SNAPSHOT_GAIN };
enum { CHEAP_STARTUP_CALLS = 4 * SNAPSHOT_GAIN };
/* The weight of runs that have only late timers, in a hunt without targets. */
enum { LATE_TIMER_WEIGHT = 30 };

/* The most harm in each of the first runs with faults. */
static const enum harm opening[] = {HARM_MILD, HARM_OUTAGE, HARM_CRASH};

static const double untried_factor = 0.25; /* on the charge for the first run of its sort */
static const double empty_penalty = 2;     /* further charges for a run that says nothing */

struct fault_search {
	struct hunt_context *h;
	int64_t restart_debt; /* the syscalls of restarts, less the others that runs have executed */
	int64_t disk_debt;    /* the syscalls of runs with disk faults, less those of other runs */
	bool limits_disks;    /* to half of the cost, because there are messages to test too */
	int64_t late_ns;      /* as in struct draft */
	enum harm most_harm;  /* of the kinds that have a target */
	unsigned opened;      /* steps of opening[] that are done */
	uint64_t odd;         /* in the profile's run */
	double calls_per_ns;  /* of that run, after its start-up */
	bool has_mild, has_peers, has_generated_load;
	uint64_t runs;
	struct arms arms;
	struct waste waste;
	struct novelty novelty;
	struct pool pool;
	struct rng pool_rng;      /* its own stream, so that feedback changes no run before the first extension */
	struct pool_place place;  /* of the last extension */
	unsigned extensions_left; /* at that place */
	bool has_corpus_runs;
	json_t *unsaved; /* the record of the last run, if it was kept */
	struct fault_scope scope;
};

/* Every machine has late timers, so -faults none allows them. A program without nodes gets stalls instead. */
static bool allows_late_timers(const struct fault_search *fs)
{
	const struct fault_config *options = &fs->h->options->faults;
	const struct fault_setting *set = &options->kind[fault_spec_of("late-timer").kind - fault_kinds];
	const struct observed_summary *run = &fs->h->profile.seen.run;

	return (options->preset != LEVEL_NONE || (options->none_said && fault_config_empty(options))) && !set->off &&
	       !set->on && run->nnodes > 1 && run->last_ns > run->first_ns && fs->h->profile.ntimeouts;
}

/* Skips the steps that would rule out no kind. */
static void open_further(struct fault_search *fs, unsigned step)
{
	fs->opened = step;
	while (fs->opened < ARRAY_LEN(opening) && opening[fs->opened] >= fs->most_harm)
		fs->opened++;
	fs->h->is_opening = fs->opened < ARRAY_LEN(opening);
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct fault_search *fs = xnew(struct fault_search);
	const struct startup_end *startup = &h->profile.seen.run.startup;

	fs->h = h;
	fs->novelty.feedback = h->feedback;
	fs->pool.novelty = &fs->novelty;
	fs->odd = profile_odd_nodes(&h->profile, &h->profile.seen);
	fs->waste = (struct waste){.first_calls = h->calls, .first_ops = first->ops.ok};
	fs->calls_per_ns = (double)(h->calls - MIN(startup->calls, h->calls)) /
			   (double)MAX(h->virtual_ns - startup->time_ns, (int64_t)1);
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const enum harm harm = harm_of_kind(&fault_kinds[kind]);

		if (h->profile.weight[kind] == 0)
			continue;
		fs->most_harm = MAX(fs->most_harm, harm);
		fs->has_mild |= harm <= HARM_MILD && harm != HARM_NONE;
		fs->limits_disks |= fault_kinds[kind].group == FAULT_NETWORK && !first->ops.ok;
	}
	fs->has_peers = draft_has_peers(&h->profile, &h->options->faults);
	fs->has_generated_load = first->workload.clients;
	fs->late_ns = allows_late_timers(fs) ? h->max_stall_ns : 0;
	open_further(fs, 0);
	rng_init(&fs->pool_rng, h->profile.seed, "hunt pool");
	return fs;
}

static unsigned weight(void *self)
{
	const struct fault_search *fs = self;

	return fs->h->has_targets ? 0 : fs->late_ns ? LATE_TIMER_WEIGHT : 1;
}

static bool has_something_for(const struct fault_search *fs, enum part part)
{
	if (fs->h->options->faults.preset == LEVEL_MILD && fs->most_harm <= HARM_MILD)
		return part == PART_MILD;
	if (fs->h->is_opening)
		return part == PART_EPISODES;
	switch (part) {
	case PART_MILD:
		return fs->has_mild;
	case PART_PEERS:
		return fs->has_peers;
	case PART_EXTENSION:
		return fs->pool.n && (fs->runs >= FIRST_RUNS || fs->has_corpus_runs);
	default:
		return part < PART_STORAGE;
	}
}

static double appetite(void *self, enum part part)
{
	const struct fault_search *fs = self;

	return fs->h->has_targets && has_something_for(fs, part) ? waste_factor_of_all(&fs->waste) : 0;
}

/* ---- choosing ---- */

/* Makes a fault that was active at the event, or the last one before it, last longer. */
static bool lengthen(struct fault_search *fs, struct recipe *t)
{
	const struct fault_config *options = &fs->h->options->faults;
	const size_t n = t->plan.n;
	struct fault_spec *f = n ? &t->plan.v[n - 1 - rng_below(&fs->h->rng, MIN(n, (size_t)2))].spec : NULL;
	const char *key;
	int64_t ns;

	if (!f || !(f->kind->flags & KIND_DOWN || f->kind->group == FAULT_DISKS) ||
	    options->kind[f->kind - fault_kinds].on || options->plan.n)
		return false;
	key = (f->kind->flags & KIND_STALL) && fault_spec_given(f, "for") < 0 ? "by" : fault_kind_duration(f->kind);
	ns = key ? fault_spec_given(f, key) : -1;
	if (ns <= 0 || ns > fs->h->profile.longest_ns / 2)
		return false;
	ns *= rng_range(&fs->h->rng, 2, 5);
	ns = MIN(ns, fs->h->profile.longest_ns);
	fault_spec_put(f, key, ns);
	if (f->kind->flags & KIND_STALL)
		fault_spec_put(f, "by", MIN(ns, fs->h->profile.longest_stall_ns));
	return true;
}

/* An estimate of the syscalls between the end of start-up and that time. */
static uint64_t calls_until(const struct fault_search *fs, int64_t time_ns)
{
	return (uint64_t)(fs->calls_per_ns *
			  (double)MAX(time_ns - fs->h->profile.seen.run.startup.time_ns, (int64_t)0));
}

static struct kept_event *choose_place(struct fault_search *fs, struct draft *d)
{
	struct kept_event *event;

	d->is_branch = fs->extensions_left && fs->place.event < fs->pool.run[fs->place.run].nevents;
	if (!d->is_branch)
		fs->place = pool_choose(&fs->pool, &fs->h->rng);
	event = &fs->pool.run[fs->place.run].event[fs->place.event];
	event->extended++;
	if (d->is_branch)
		fs->extensions_left--;
	else
		fs->extensions_left = calls_until(fs, event->at.time_ns) >= SNAPSHOT_GAIN ? EXTENSIONS_IN_A_ROW - 1 : 0;
	return event;
}

/* The run is that of its parent up to an event that was new there. */
static void extend(struct fault_search *fs, struct draft *d)
{
	struct rng *r = &fs->h->rng;
	struct trigger event = choose_place(fs, d)->at;
	const struct kept_run *parent = &fs->pool.run[fs->place.run];
	struct recipe *t = d->trial;

	recipe_inherit(t, &parent->trial);
	d->odd = parent->odd;
	if (!event.time_ns)
		event.time_ns = rng_range(r, d->profile->seen.run.first_ns, d->profile->seen.run.last_ns);
	t->shared_ns = event.time_ns;
	for (size_t i = t->plan.n; i--;)
		if (plan_fired_at(&t->plan.v[i]) > event.time_ns)
			plan_remove(&t->plan, i);
	if (percent_chance(r, 20) && lengthen(fs, t) && percent_chance(r, 50))
		return;
	if (percent_chance(r, 30))
		plan_insert_reseed(&t->plan, t->plan.n, "reseed", rng_below(r, 1000000), event.time_ns + 1);
	draft_at_event(d, &event);
}

/*
 * Chooses the trial's seed and the time at which its faults begin. Roles are known only under the profile's seed, and
 * only that has snapshots all along the run. A late run leaves a fifth to three fifths of the workload to its faults.
 */
static void choose_beginning(struct fault_search *fs, struct draft *d)
{
	static const struct {
		unsigned cheap, expensive;
	} exact_percent[] = {
		[PART_EPISODES] = {40, 50}, [PART_OUTAGE] = {70, 90}, [PART_MILD] = {20, 30}, [PART_PEERS] = {0, 0}};
	const struct observed_summary *run = &d->profile->seen.run;
	const int64_t length_ns = run->last_ns - run->first_ns;
	const bool has_ladder = calls_until(fs, run->last_ns) >= LATE_RUN_CALLS;
	struct rng *r = &fs->h->rng;

	d->exact = percent_chance(r, has_ladder ? exact_percent[d->part].expensive : exact_percent[d->part].cheap);
	if (!d->exact)
		return;
	d->trial->seed = fs->h->profile.seed;
	d->odd = fs->odd;
	d->is_branch = has_ladder;
	if (has_ladder && !hunt_exposes_startup(fs->h, d->trial) && percent_chance(r, 80))
		d->from_ns = (run->last_ns - rng_range(r, length_ns / 5, length_ns / 5 * 3)) / NS_PER_US * NS_PER_US;
}

/* What a run cannot change at a snapshot varies only with the seed. */
static void choose_machine(struct fault_search *fs, const struct draft *d)
{
	const struct run_options *o = fs->h->options;
	struct rng *r = &fs->h->rng;

	/* posix allows every state that ext4 does, and more. */
	d->trial->disk = d->exact || percent_chance(r, 70) ? fs->h->usual_disk : o->cfg.disk;
	/* Runtimes then start fewer threads, and those spin less. */
	if (!d->exact && fs->h->is_expensive && !INPUT_GIVEN(o, cpus) && percent_chance(r, 50))
		d->trial->cpus = 1;
}

/* A run may have dozens of restarts, which must not take longer than the hunt so far. */
static bool is_thrifty(const struct fault_search *fs, const struct recipe *t)
{
	const struct hunt_context *h = fs->h;

	if (!h->has_long_startup)
		return h->is_expensive && t->number <= THRIFTY_RUNS;
	return h->is_expensive ? h->profiles.run_cost < 2 * THRIFTY_RUNS * fs->h->calls : hunt_favours_faults(h);
}

/* No snapshot can skip the start-up of a restarted node. Where that is expensive, restarts get half of the cost. */
static int restarts_allowed(const struct fault_search *fs, const struct draft *d)
{
	if (!fs->h->has_long_startup || !(fs->h->is_expensive || d->few_restarts))
		return DRAFT_FAULTS_MAX;
	if (fs->restart_debt > 0 && !d->aims_at_startup && draft_can_avoid_restarts(d->profile))
		return 0;
	return d->few_restarts ? 1 : DRAFT_FAULTS_MAX;
}

/* Usually that for which the run is charged. */
static enum part choose_part(struct fault_search *fs, struct draft *d)
{
	const struct system_traits *traits = &fs->h->traits;
	const bool tests_store = d->trial->ticket.part == PART_SERIES && traits->is_store && traits->has_own_files;

	if (fs->limits_disks && fs->disk_debt > 0 && !tests_store)
		draft_spare_disks(d);
	if (d->aims_at_startup)
		return PART_SERIES;
	while (fs->h->is_opening) {
		const enum harm most = opening[fs->opened];

		open_further(fs, fs->opened + 1);
		if (draft_limit_harm(d, most))
			return most == HARM_MILD ? PART_MILD : PART_EPISODES;
	}
	return d->trial->ticket.part;
}

static void choose(void *self, struct recipe *t)
{
	struct fault_search *fs = self;
	const struct run_options *o = fs->h->options;
	struct rng *r = &fs->h->rng;
	struct draft plain = {.profile = &fs->h->profile,
			      .options = &o->faults,
			      .arms = &fs->arms,
			      .rng = r,
			      .trial = t,
			      .late_ns = fs->late_ns};
	struct draft *d;

	if (!fs->h->has_targets) {
		draft_add_late_timers(&plain);
		return;
	}
	d = t->state = xnew(struct draft);
	*d = plain;
	if (t->start.is_spared)
		d->profile = &fs->h->after_startup;
	d->has_generated_load = fs->has_generated_load;
	d->waste = &fs->waste;
	d->affords_startup =
		fs->late_ns && !d->few_restarts && fs->h->profile.seen.run.startup.calls < CHEAP_STARTUP_CALLS;
	d->few_restarts = is_thrifty(fs, t);
	/* The few runs that pay for a start-up should test it. */
	d->aims_at_startup = hunt_exposes_startup(fs->h, t) && (t->number <= FIRST_RUNS || percent_chance(r, 30));
	d->restarts_left = restarts_allowed(fs, d);
	d->part = choose_part(fs, d);
	if (d->part == PART_EXTENSION) {
		extend(fs, d);
		return;
	}
	choose_beginning(fs, d);
	choose_machine(fs, d);
	draft_from_scratch(d);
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

/* A run that failed or said nothing makes its faults rarer, so that the search moves on to other bugs. */
static void credit(struct fault_search *fs, const struct draft *d, const struct plan *applied, bool passed)
{
	for (const struct added_fault *f = d->added; f < d->added + d->nadded; f++) {
		const struct plan_entry *entry = plan_lookup(applied, f->id);

		arms_add(&fs->arms, f->arm[0], passed ? 0 : 1.0 / d->nadded, 0);
		if (plan_fired_at(entry) >= 0)
			arms_add(&fs->arms, f->arm[2], 1, plan_had_effect(entry));
	}
}

static void add_debts(struct fault_search *fs, const struct recipe *t, const struct run_result *res)
{
	const int64_t calls = (int64_t)recipe_own_calls(t, res);
	const uint64_t restarts =
		waste_of_restarts(res, t->applied, fs->h->calls, fs->h->profile.seen.run.startup.calls);
	bool has_disk_fault = false;

	plan_each(entry, t->applied)
		has_disk_fault |= entry->spec.kind->group == FAULT_DISKS && plan_fired_at(entry) >= 0;
	fs->disk_debt += has_disk_fault ? calls : -calls;
	fs->restart_debt += 2 * (int64_t)restarts - calls;
}

/* A run pays for the syscalls that no snapshot could skip. Its first fault decides that, not the snapshots. */
static double cost(void *self, const struct recipe *t, const struct run_result *res)
{
	struct fault_search *fs = self;
	const struct draft *d = t->state;
	const uint64_t rest = recipe_own_calls(t, res);
	const double empty = d ? waste_add(&fs->waste, res, t->applied) : 0;
	int64_t shared_ns = d && d->is_branch ? res->virtual_ns : 0;

	if (!d || d->aims_at_startup) /* starts.c limits those that test start-up */
		return d ? 0 : (double)rest;
	for (const struct added_fault *f = d->added; f < d->added + d->nadded; f++) {
		const int64_t fired_ns = plan_fired_at(plan_lookup(t->applied, f->id));

		shared_ns = fired_ns < 0 ? shared_ns : MIN(shared_ns, fired_ns);
	}
	shared_ns = MIN(shared_ns, MAX(t->shared_ns, t->first_fault_ns));
	return (double)(rest - MIN(calls_until(fs, shared_ns), rest / 8 * 7)) * (d->untried ? untried_factor : 1) *
	       (1 + empty * empty_penalty);
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct fault_search *fs = self;
	const bool first = !fs->runs, passed = res->cls == CLASS_PASS;
	const struct draft *d = t->chosen_by == &fault_strategy ? t->state : NULL;
	struct discoveries discoveries = {0};
	struct observed run;

	fault_scope_add(&fs->scope, t, res, t->applied);
	if (!first)
		fault_scope_add_given(&fs->scope, &fs->h->options->faults.plan, t->applied);
	observed_view(&res->observed, &run);
	if (passed)
		novelty_find(&fs->novelty, &fs->h->profile, &run, t->shared_ns, &discoveries);
	if (d)
		credit(fs, d, t->applied, passed);
	if (d || t->ticket.part == PART_STORAGE)
		add_debts(fs, t, res);
	if (discoveries.n && !first && fs->h->has_targets) {
		json_decref(fs->unsaved);
		fs->unsaved = pool_keep(&fs->pool, &fs->h->profile, t, t->applied, &run, &discoveries, &fs->pool_rng);
	}
	fs->runs++;
	free(discoveries.v);
	return discoveries.n;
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
	return pool_load(&fs->pool, &fs->h->profile, record, &fs->novelty);
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct fault_search *fs = self;

	fault_scope_describe(&fs->scope, &fs->h->profile, fs->h->options, scope);
}

static void destroy(void *self)
{
	struct fault_search *fs = self;

	json_decref(fs->unsaved);
	fault_scope_clear(&fs->scope);
	pool_clear(&fs->pool);
	novelty_clear(&fs->novelty);
	arms_clear(&fs->arms);
	free(fs);
}

const struct strategy fault_strategy = {
	.name = "faults",
	.create = create,
	.appetite = appetite,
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
