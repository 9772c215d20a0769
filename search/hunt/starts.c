#include "search/hunt/starts.h"

#include "base/array.h"
#include "base/duration.h"
#include "base/mem.h"
#include "base/text.h"
#include "run/observed.h"
#include "engine/snapshots/pool.h"
#include "search/hunt/dates/dates.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The constants of the account of start-ups. Costs are in syscalls. */
enum {
	SANDBOX_COST = 400, /* the cost of a run that is no branch, before its first syscall */
	BRANCH_COST = 100,
	BRANCHES_PER_STARTUP = 32, /* a branch costs this fraction of a start-up, for copying processes and files */
	PRICE_FACTOR = 4,          /* the price in multiples of the cost, so new start-ups get a fifth of the hunt */
	FREE_COST = 12000,         /* the budget of the first start-ups, if they are cheap and their end is a guess */
	CHEAP_COST = 4 * SNAPSHOT_GAIN,
	LADDER_PARTS = 12, /* snapshots divide the first run into at most so many parts */
};

static const char entry_id[] = "after-start-up";

/* The options that must be equal for runs to share a start-up. */
struct shape {
	enum sched_policy sched;
	enum preempt_level preempt;
	enum disk_profile disk;
	unsigned cpus;
	unsigned runtime_hooks;
};

/* The start-up that new trials of one job and one shape share at present. */
struct start {
	unsigned job;
	struct shape shape;
	json_t *shared; /* {"seed", "end_ns"}, as in a recipe's option "start"; NULL: there is none yet */
};

struct starts {
	struct hunt_context *h;
	const struct run_options *options;
	bool pays, had_thread_profile;
	struct startup_end first; /* where start-up ended in the run without faults */
	int64_t startup_cost, rest_cost;
	int64_t credit, price;   /* the account, and what a new start-up takes from it */
	uint64_t paid, loadings; /* the own start-ups so far, and those of them with only_loads */
	uint64_t exposed_runs;   /* the runs for which hunt_exposes_startup() was true */
	/* A test runner loads several tests, whose hunts can share its start-ups; see starts_choose(). */
	bool may_share_loading, shares_loading;
	unsigned job;
	struct start of_first_run; /* the first run's start-up, with which every job begins */
	struct start *start;
	size_t n;
	json_t *by_seed; /* the shared start-ups of profiled trials, whose seeds generators may repeat */
	uint64_t runs, shared_runs, own_runs; /* an own run has a start-up that no earlier run had */
};

struct starts *starts_new(struct hunt_context *h, bool shares_loading)
{
	struct starts *st = xnew(struct starts);

	st->h = h;
	st->options = h->options;
	st->may_share_loading = shares_loading;
	st->by_seed = json_object();
	return st;
}

void starts_free(struct starts *st)
{
	for (size_t i = 0; i < st->n; i++)
		json_decref(st->start[i].shared);
	free(st->start);
	json_decref(st->of_first_run.shared);
	json_decref(st->by_seed);
	free(st);
}

void starts_use_job(struct starts *st, unsigned job)
{
	st->job = st->h->has_profile ? job : 0;
}

/*
 * Returns the index in st->start of the shared start-up for the current job of -j and the run's settings, such as its
 * scheduler and CPUs. It adds an entry if there is none. Every file system begins with the first run's start-up, which
 * has no faults and so is the same on each.
 */
static size_t find_or_add_start(struct starts *st, const struct run_config *cfg)
{
	const struct shape shape = {cfg->sched, cfg->preempt, cfg->disk, cfg->cpus, cfg->runtime_hooks};
	struct shape first = st->of_first_run.shape;

	for (size_t i = 0; i < st->n; i++)
		if (st->start[i].job == st->job && !memcmp(&st->start[i].shape, &shape, sizeof shape))
			return i;
	st->start = array_grow(st->start, st->n + 1, sizeof *st->start);
	st->start[st->n] = (struct start){.job = st->job, .shape = shape};
	first.disk = shape.disk;
	if (!memcmp(&first, &shape, sizeof shape))
		st->start[st->n].shared = json_incref(st->of_first_run.shared);
	return st->n++;
}

/* ---- changes to a run ---- */

static void begin_at(json_t *options, int64_t time_ns)
{
	if (!json_integer_value(json_object_get(options, "from_ns")))
		json_object_set_new(options, "from_ns", json_integer(time_ns));
}

/*
 * Makes the switches and profiles that the hunt has added begin only at `end_ns`, the end of start-up, so that the run
 * can share its start-up with others. The user's own stay as they are.
 */
static void keep_out_of_startup(const struct starts *st, struct recipe *t, int64_t end_ns, struct run_config *cfg)
{
	cfg->switches = recipe_hold(t, json_deep_copy(cfg->switches));
	for (size_t i = json_array_size(st->options->cfg.switches); i < json_array_size(cfg->switches); i++)
		begin_at(json_array_get(cfg->switches, i), end_ns);
	if (cfg->thread_profile && cfg->thread_profile != st->options->cfg.thread_profile) {
		cfg->thread_profile = recipe_hold(t, json_deep_copy(cfg->thread_profile));
		if (json_integer_value(json_object_get(cfg->thread_profile, "from_ns")) < end_ns)
			json_object_set_new(cfg->thread_profile, "from_ns", json_integer(end_ns));
	}
	if (cfg->store_profile && *cfg->store_profile->node) {
		t->start.stores = *cfg->store_profile;
		t->start.stores.born_ns = MAX(t->start.stores.born_ns, end_ns);
		t->start.stores.from_ns = MAX(t->start.stores.from_ns, end_ns);
		cfg->store_profile = &t->start.stores;
	}
}

static void snapshot_after_startup(const struct starts *st, struct recipe *t, int64_t end_ns)
{
	if (st->first.said)
		t->start.points.after_setup = true;
	else if (st->first.loaded)
		t->start.points.after_loading = true;
	else
		snapshot_points_add(&t->start.points, end_ns);
}

/* Returns the earliest time at which start-up is expected to end under another seed: 90% of its first length. */
static int64_t earliest_end_ns(const struct starts *st)
{
	return MAX(st->first.time_ns / 10 * 9, (int64_t)1);
}

/*
 * Shifts the hunt's timed faults after start-up by `by_ns`. The generators choose times in the run without faults,
 * whose start-up ended at another time than the shared one.
 */
static void move_faults(const struct starts *st, struct recipe *t, int64_t by_ns)
{
	for (size_t i = st->options->faults.plan.n; i < t->plan.n; i++)
		if (fault_spec_given(&t->plan.v[i].spec, "at") >= st->first.time_ns)
			t->plan.v[i].spec.at_ns += by_ns;
}

static void add_reseed(struct recipe *t, int64_t end_ns, struct run_config *cfg)
{
	if (!plan_lookup(&t->plan, entry_id))
		memcpy(plan_insert_reseed(&t->plan, 0, entry_id, t->seed, end_ns)->spec.id, entry_id, sizeof entry_id);
	recipe_configure(t, cfg);
}

/*
 * Makes the run repeat the start-up `shared`, and switch to its own seed afterwards. Returns false if `shared` is NULL
 * or invalid, as one from a corpus may be.
 */
static bool share_startup(struct starts *st, struct recipe *t, json_t *shared, struct run_config *cfg)
{
	const char *text = json_string_value(json_object_get(shared, "seed"));
	const int64_t end_ns = json_integer_value(json_object_get(shared, "end_ns"));
	uint64_t seed;

	if (!text || parse_u64(text, &seed, &(struct err){0}) < 0 || end_ns <= 0 || end_ns > INT64_MAX / 4)
		return false;
	json_object_set(t->options, "start", shared);
	json_object_del(t->options, "costs");
	cfg->call_cost_ns = st->options->cfg.call_cost_ns;
	cfg->disk_cost_ns = st->options->cfg.disk_cost_ns;
	add_reseed(t, end_ns, cfg);
	cfg->seed = seed;
	if (cfg->throttle_from_ns != st->options->cfg.throttle_from_ns)
		cfg->throttle_from_ns = MAX(cfg->throttle_from_ns, end_ns);
	keep_out_of_startup(st, t, end_ns, cfg);
	snapshot_after_startup(st, t, end_ns);
	t->start.shared_calls = st->first.calls;
	st->shared_runs++;
	return true;
}

/* ---- a trial with a seed of its own ---- */

static bool has_fault_in_startup(const struct starts *st, const struct recipe *t)
{
	plan_each(entry, &t->plan)
		if (entry->spec.kind->flags & KIND_AT_START || entry->spec.at_ns < st->first.time_ns)
			return true;
	return false;
}

/*
 * Returns whether the run must execute start-up itself: it has a fault there, or takes the hunt's first thread profile,
 * which counts the arrivals in the whole run.
 */
static bool tests_startup(const struct starts *st, const struct recipe *t, const struct run_config *cfg)
{
	return has_fault_in_startup(st, t) || (cfg->thread_profile && !st->had_thread_profile && !st->shares_loading);
}

/*
 * Marks the run's start-up to be stored in st->start[index] after the run, for later runs to share, and asks for a
 * snapshot at its end. The run keeps its own seed.
 */
static void offer_startup(const struct starts *st, struct recipe *t, size_t index, struct run_config *cfg)
{
	/* The time of setup-complete is too uncertain to keep switches before it out, so such a run is not shared. */
	if (st->first.said && json_array_size(cfg->switches) > json_array_size(st->options->cfg.switches))
		return;
	t->start.founds = index + 1;
	if (!st->first.said)
		keep_out_of_startup(st, t, earliest_end_ns(st), cfg);
	snapshot_after_startup(st, t, earliest_end_ns(st));
}

/*
 * Chooses the trial's seed, and whether it executes a start-up of its own or shares an earlier run's. The tests of one
 * file are hunted with one seed, so they get the same series of start-ups. Those have no switches, so one snapshot of
 * each serves all tests. Only every fourth start-up is special to one test.
 */
void starts_choose(struct starts *st, struct recipe *t)
{
	t->seed = 1 + rng_below(&st->h->rng, SEED_LIMIT);
	t->start.is_own = !st->pays || st->credit >= st->price;
	t->start.number = st->pays ? st->paid + 1 : 0;
	t->start.only_loads = t->start.is_own && st->shares_loading && t->start.number % 4;
	if (t->start.only_loads)
		t->seed = 1 + mix_word(st->h->profile.seed, ++st->loadings) % SEED_LIMIT;
}

/*
 * Subtracts the price of a new start-up from st->credit, which runs earn and which limits the time that a hunt spends
 * on start-ups. A run may need a start-up that the hunt cannot afford, but such debts do not add up.
 */
static void pay_for_startup(struct starts *st, const struct recipe *t)
{
	st->credit = MAX(st->credit, (int64_t)0) - st->price;
	st->paid += t->start.is_own;
	st->exposed_runs += hunt_exposes_startup(st->h, t);
}

/*
 * Makes a trial with a new seed either share an earlier run's start-up, or execute its own, which later runs then
 * mostly share. Only runs with equal settings (struct shape) can share one. If the hunt keeps faults out of start-up,
 * the shared one is never replaced, because a fault counts syscalls from the beginning of the run, and only the first
 * run's counts are known. Every third new start-up is not shared, so that it can have switches.
 */
static void place_new_trial(struct starts *st, struct recipe *t, struct run_config *cfg)
{
	size_t index = find_or_add_start(st, cfg);
	json_t *shared;

	if (!t->start.is_own && !st->start[index].shared && st->startup_cost > CHEAP_COST &&
	    (st->h->has_targets || st->shares_loading)) {
		t->cpus = cfg->cpus = st->options->cfg.cpus;
		index = find_or_add_start(st, cfg);
	}
	shared = st->start[index].shared;
	if (!t->start.is_own && shared && !tests_startup(st, t, cfg)) {
		move_faults(st, t, json_integer_value(json_object_get(shared, "end_ns")) - st->first.time_ns);
		share_startup(st, t, shared, cfg);
		return;
	}
	pay_for_startup(st, t);
	if (tests_startup(st, t, cfg) || json_object_get(t->options, "costs") || hunt_exposes_startup(st->h, t))
		return;
	if (!shared || (st->paid % 3 && !st->shares_loading))
		offer_startup(st, t, index, cfg);
}

/* ---- a trial that repeats the beginning of another ---- */

static bool is_worth_a_snapshot(const struct starts *st, int64_t length_ns)
{
	return (double)length_ns / (double)st->h->virtual_ns * (double)st->h->calls >= SNAPSHOT_GAIN;
}

/*
 * Asks for snapshots after start-up, from which later runs can continue. If the run repeats an earlier one up to
 * t->shared_ns, it asks for one just before that time. Otherwise it asks for them before the run's faults and, under
 * the first run's seed, at even intervals.
 */
static void snapshot_later_states(const struct starts *st, struct recipe *t)
{
	const int64_t parts = MIN(st->rest_cost / SNAPSHOT_GAIN, (int64_t)LADDER_PARTS);

	if (t->shared_ns) {
		if (is_worth_a_snapshot(st, t->shared_ns - st->first.time_ns))
			snapshot_points_add(&t->start.points, t->shared_ns - 2 * st->options->cfg.call_cost_ns);
		return;
	}
	t->start.points.before_faults = true;
	for (int64_t i = 1; t->seed == st->h->profile.seed && i < parts; i++) {
		const int64_t rung_ns = st->first.time_ns + (st->h->virtual_ns - st->first.time_ns) / parts * i;

		if (!t->first_fault_ns || rung_ns <= t->first_fault_ns)
			snapshot_points_add(&t->start.points, rung_ns);
	}
}

/* Gives a trial the start-up of the run that it repeats, and asks for the snapshots that others can use. */
static void place_repeating_trial(struct starts *st, struct recipe *t, const char *seed, struct run_config *cfg)
{
	json_t *shared = json_object_get(t->options, "start");

	if (!share_startup(st, t, shared ? shared : json_object_get(st->by_seed, seed), cfg) &&
	    (st->pays || st->startup_cost >= SNAPSHOT_GAIN)) {
		snapshot_after_startup(st, t, t->seed == st->h->profile.seed ? st->first.time_ns : earliest_end_ns(st));
		if (t->seed == st->h->profile.seed && !tests_startup(st, t, cfg))
			t->start.shared_calls = st->first.calls;
		if (t->start.shared_calls && st->h->spares_startup)
			keep_out_of_startup(st, t, st->first.time_ns, cfg);
	}
	snapshot_later_states(st, t);
}

/*
 * Returns whether the run takes a profile from its very beginning. Such a run can neither continue from a snapshot, nor
 * leave one that others could use.
 */
static bool profiles_startup(const struct run_config *cfg)
{
	return (cfg->thread_profile && !json_integer_value(json_object_get(cfg->thread_profile, "from_ns"))) ||
	       (cfg->store_profile && !cfg->store_profile->born_ns);
}

/* Asks for a snapshot wherever the first run's start-up may end, because nothing is known about the program yet. */
static void snapshot_first_run(const struct starts *st, struct snapshot_points *points)
{
	const bool has_setup = st->options->scenario.faults_after_setup;

	points->after_loading = st->may_share_loading;
	if (st->may_share_loading && !has_setup)
		return;
	points->after_setup = true;
	points->after_startup = !has_setup;
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (profile_kind_weight(&st->options->faults, kind) != 0)
			points->for_disk_faults |= (fault_kinds[kind].flags & KIND_DISK) != 0;
}

void starts_configure(struct starts *st, struct recipe *t, struct run_config *cfg)
{
	char seed[24];

	if (recipe_has_date(t)) { /* no other run could use the snapshots of a run at another date */
		st->runs++;
		return;
	}
	snprintf(seed, sizeof seed, "%" PRIu64, t->seed);
	if (t->start.only_loads)
		pay_for_startup(st, t);
	if (!st->h->has_profile || t->start.only_loads)
		t->start.founds = find_or_add_start(st, cfg) + 1;
	else if (t->repeats)
		place_repeating_trial(st, t, seed, cfg);
	else if (st->pays)
		place_new_trial(st, t, cfg);
	t->start.points.after_loading |= t->start.only_loads;
	t->start.points.for_disk_faults = st->h->has_disk_faults;
	if (!st->h->has_profile)
		snapshot_first_run(st, &t->start.points);
	if (!st->h->has_profile || (!profiles_startup(cfg) && (t->repeats || t->start.founds || cfg->seed != t->seed)))
		cfg->snapshot_points = &t->start.points;
	if (cfg->seed != t->seed && (cfg->thread_profile || cfg->store_profile))
		json_object_set(st->by_seed, seed, json_object_get(t->options, "start"));
	st->own_runs += cfg->seed == t->seed && !t->repeats;
	st->runs++;
	st->had_thread_profile |= cfg->thread_profile != NULL;
	cfg->observe |= st->pays; /* shows the end of start-up; runs that share snapshots must agree on this */
}

/* ---- results ---- */

void starts_take_profile(struct starts *st)
{
	const struct startup_end end = st->first = st->h->profile.seen.run.startup;
	const bool is_known = end.said || end.served;

	st->startup_cost = SANDBOX_COST + (int64_t)end.calls;
	st->rest_cost = BRANCH_COST + (int64_t)(st->h->calls - MIN(end.calls, st->h->calls));
	/* Syscalls do not show what a start-up computes, so one with a known end counts as half of the run. */
	if (is_known && !st->h->has_long_startup)
		st->startup_cost = st->rest_cost + RUN_START_CALLS;
	st->pays = is_known || st->startup_cost * 2 >= st->rest_cost;
	st->shares_loading = st->may_share_loading && end.loaded && st->pays;
	/*
	 * A program without threads or timers gets cheaper start-ups: its runs differ only by random numbers, most of
	 * which it takes as it loads.
	 */
	st->price = st->startup_cost * (end.has_work ? PRICE_FACTOR : 1);
	st->credit = !end.has_work ? 2 * st->price : st->h->aim ? 0 : st->price / 4;
	if (!is_known && !st->h->aim) /* a flaky test needs no free start-ups, since noise varies its branches */
		st->credit = MAX(st->credit, (FREE_COST / st->startup_cost - 2) * st->price);
}

void starts_learn(struct starts *st, const struct recipe *t, const struct run_result *res)
{
	struct observed run;
	struct startup_end end;
	struct start *s;

	observed_view(&res->observed, &run);
	end = run.run.startup;
	if (t->lead && st->credit < 2 * st->price)
		st->credit += RUN_START_CALLS + st->startup_cost / BRANCHES_PER_STARTUP +
			      MIN((int64_t)(res->calls - MIN(st->first.calls, res->calls)), st->price);
	if (!t->start.founds || !end.time_ns || end.said != st->first.said || res->cls == CLASS_SETUP)
		return;
	if (end.loaded != st->first.loaded || (t->start.only_loads && res->cls != CLASS_PASS))
		return;
	/* The run's own faults and switches may have delayed what looks like the end. */
	if (!end.said && !end.loaded)
		end.time_ns = MIN(end.time_ns, st->first.time_ns);
	s = &st->start[t->start.founds - 1];
	json_decref(s->shared);
	s->shared =
		json_pack("{s:o, s:I}", "seed", json_sprintf("%" PRIu64, t->seed), "end_ns", (json_int_t)end.time_ns);
	if (!st->of_first_run.shared)
		st->of_first_run = (struct start){.shape = s->shape, .shared = json_incref(s->shared)};
}

bool starts_are_shared(const struct starts *st)
{
	return st->pays && (!st->h->has_targets || st->first.said || st->h->spares_startup);
}

void starts_describe(const struct starts *st, struct hunt_scope *scope)
{
	char end[32], except[48] = "";

	if (st->h->options->cfg.verbose && (st->shared_runs || (st->h->spares_startup && st->own_runs < st->runs)))
		strvec_addf(&scope->tested,
			    "start-up (the first %" PRIu64 " of %" PRIu64 " syscalls) under new seeds in %" PRIu64
			    " of %" PRIu64 " runs; the others repeat an earlier one",
			    st->first.calls, st->h->calls, st->own_runs, st->runs);
	if (!st->h->spares_startup)
		return;
	duration_print(st->first.time_ns / NS_PER_MS * NS_PER_MS, end, sizeof end);
	if (st->exposed_runs)
		snprintf(except, sizeof except, ", except in %" PRIu64 " run%s", st->exposed_runs,
			 st->exposed_runs == 1 ? "" : "s");
	strvec_addf(&scope->untested, "faults during start-up%s; it ends at %s, with %s", except, end,
		    st->first.said ? "setup-complete" : "a client's request (simrun setup-complete sets another end)");
}
