/* The generator for thread bugs: it profiles some runs, and chooses switches and CPU counts for the others. */
#include "search/hunt/generator.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "engine/threads/knowledge.h"
#include "engine/threads/pick.h"
#include "engine/threads/result.h"
#include "run/result.h"

#include <inttypes.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>

/* The probabilities, in percent, of the following choices. */
enum {
	SAME_SEED_PERCENT = 50,     /* an aimed run repeats the seed under which its site was seen */
	GO_OTHER_CPUS_PERCENT = 90, /* a Go program without targets gets another number of CPUs */
	OTHER_CPUS_PERCENT = 10,    /* any other program does */
	LATE_PROFILE_PERCENT = 80,  /* a profile begins later, if the first one ran out of budget */
	TIMED_SWITCH_PERCENT = 70,  /* a switch beside faults waits for a random time */
	IN_RECOVERY_PERCENT = 60,   /* it waits for a node's restart instead, if the run has one */
};

enum {
	PROFILE_COST = 1000,   /* the cost of reading and patching the files for a profile, in guest stops */
	SWITCHES_WEIGHT = 100, /* the weight of a run with aimed switches, against preempt_weight() */
	EARLY_RUNS = 16,       /* so many of the runs that the generator leads can be WORK_EARLY */
	FRUITFUL_RUNS = 64,    /* replaces EARLY_RUNS once one of those runs has failed */
};

struct thread_search {
	struct hunt_context *h;
	struct thread_knowledge known;

	/* Costs are counted in stops of the guests, so that they do not depend on the host. */
	uint64_t profile_cost, last_profile_cost;
	unsigned profiles_running, stale_profiles;
	int64_t exhausted_ns; /* when the first profile's budget ended; 0: it saw the whole run */
	bool was_cut_short;   /* the hunt's budget, and not the usual limit, ended the first profile */

	bool has_failed; /* a run that this generator has led has failed */
	uint64_t runs;   /* the runs that this generator has led */
	uint64_t runs_with_switches, runs_with_preempt, runs_with_other_cpus;
};

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct thread_search *ts = xnew(struct thread_search);

	ts->h = h;
	return ts;
}

static void destroy(void *self)
{
	struct thread_search *ts = self;

	knowledge_clear(&ts->known);
	free(ts);
}

static void release(void *self, struct recipe *t)
{
	((struct thread_search *)self)->profiles_running -= t->thread_profile != NULL;
}

/* ---- switches and preemption ---- */

/*
 * Gives the recipe its own copy of its list of switches, and returns the state with which pick_switches() and
 * pick_one_switch() append to that list.
 */
static struct pick pick_for(struct thread_search *ts, struct recipe *t)
{
	json_t *inherited = json_object_get(t->options, "switches");
	json_t *list = json_is_array(inherited) ? json_copy(inherited) : json_array();

	json_object_set_new(t->options, "switches", list);
	return (struct pick){
		.known = &ts->known, .rng = &ts->h->rng, .cpus = t->cpus, .remembers = true, .switches = list};
}

static bool may_vary_cpus(const struct thread_search *ts)
{
	return !(ts->h->given & DIMENSION_CPUS);
}

/*
 * Adds thread switches to a run whose main generator this is. If they are aimed at a location from a thread profile,
 * half of the runs repeat the seed under which that location was seen.
 */
static void add_switches(struct thread_search *ts, struct recipe *t)
{
	struct pick p = pick_for(ts, t);

	pick_switches(&p);
	if (p.aimed_at && percent_chance(p.rng, SAME_SEED_PERCENT)) {
		recipe_repeat(t, p.aimed_at->seed, 0);
		t->cpus = p.aimed_at->cpus;
	}
	/* Each number of CPUs needs a start-up of its own, so the need is rounded up to 8 or 32. */
	if (p.cpus_needed > t->cpus && may_vary_cpus(ts))
		t->cpus = p.cpus_needed <= 8 ? 8 : 32;
}

/*
 * Returns the weight of a run with -preempt, against SWITCHES_WEIGHT. -preempt reaches what a profile does not see,
 * above all generated code. It is slower, so the first runs go without it unless the profiles are known to miss code.
 */
static unsigned preempt_weight(const struct thread_search *ts)
{
	enum { WARM_UP = 20 };

	if (!ARCH_X86_CODE || !ts->known.arrivals[SWITCH_AT_START] || ts->h->options->cfg.preempt != PREEMPT_OFF)
		return 0;
	if (ts->known.generated)
		return 150;
	if (ts->h->has_hooks)
		return ts->runs_with_switches < WARM_UP ? 0 : 5;
	return ts->exhausted_ns ? 30 : ts->runs_with_switches < WARM_UP ? 0 : 5;
}

/* ---- choosing ---- */

/*
 * Gives some runs another number of CPUs, and most runs of a Go program that has no target for faults. Go runs as many
 * goroutines at once as it sees CPUs, and a held goroutine keeps its CPU.
 */
static void vary_cpus(struct thread_search *ts, struct recipe *t)
{
	struct candidate c = {.cfg.cpus = t->cpus};

	if (may_vary_cpus(ts) &&
	    percent_chance(&ts->h->rng,
			   ts->known.goroutines && !ts->h->has_targets ? GO_OTHER_CPUS_PERCENT : OTHER_CPUS_PERCENT))
		dimensions_vary(DIMENSION_CPUS, &(struct variation){.rng = &ts->h->rng}, &c);
	t->cpus = c.cfg.cpus;
}

/*
 * Returns whether the run should take a thread profile. Profiles get a fixed share of the hunt's cost, and less once
 * they show nothing new. The hunt's first run takes none, because a profile patches code. Every second profile waits
 * for a run with a restart, because no other reaches the code of a recovery.
 */
static bool profile_is_due(const struct thread_search *ts, const struct recipe *t)
{
	const struct hunt_context *h = ts->h;
	const uint64_t stops = ts->profile_cost + ts->profiles_running * ts->last_profile_cost;

	if (!ts->known.profiles)
		return !ts->profiles_running && t->lead == &thread_generator;
	if ((t->repeats && t->lead != &thread_generator) ||
	    (ts->known.profiles % 2 && !t->recovery_ns && h->profile.weight[kind_named("crash")] > 0))
		return false;
	return stops * (h->has_targets ? 50 : ts->stale_profiles < 3 ? 4 : 25) < h->budget.run_cost;
}

/* Makes the run take a thread profile, if the budget grants one. */
static void add_profile(struct thread_search *ts, struct recipe *t)
{
	json_t *options;

	t->granted = budget_grant_profile(&ts->h->budget, t->number, PROFILE_COST + PROFILE_TRAPS_MAX);
	if (!t->granted)
		return;
	options = t->thread_profile = recipe_hold(t, json_object());
	if (t->granted < PROFILE_COST + PROFILE_TRAPS_MAX)
		json_object_set_new(options, "max_traps", json_integer((json_int_t)t->granted - PROFILE_COST));
	if (ts->h->aim)
		json_object_set_new(options, "skips_node", json_true());
	ts->profiles_running++;
	/* Only a deep profile sees what the system's libraries do in shared mappings. */
	if (ARCH_X86_CODE && ts->known.profiles % 4 == (ts->known.shared_mappings ? 1 : 3))
		json_object_set_new(options, "deep", json_true());
	/* A large program uses up the budget while it starts, so most of its later profiles begin at a random time. */
	if (ts->exhausted_ns && percent_chance(&ts->h->rng, LATE_PROFILE_PERCENT))
		json_object_set_new(options, "from_ns",
				    json_integer(rng_range(&ts->h->rng, ts->exhausted_ns / 2,
							   MAX(ts->h->virtual_ns, ts->exhausted_ns))));
}

/*
 * Returns whether a node that is no dependency sends from several threads, in a test without a checked history. Such a
 * node is probably a client whose threads share a connection or a pool.
 */
static bool has_threaded_client(const struct hunt_context *h)
{
	const struct observed *seen = &h->profile.seen;

	for (size_t i = 0; i < seen->run.nnodes && !h->has_history; i++)
		if (seen->node[i].has_sending_threads && !seen->node[i].is_dependency)
			return true;
	return false;
}

/*
 * Returns how pressing a run with thread switches is. The generator adds to another's run only if it knows a location
 * for a switch, or a thread profile is due. As the lead it always has work, which is stale if the profiles have shown
 * no location.
 *
 * A profile costs as much as 15 to 30 runs with faults, so the early runs are WORK_EARLY only once a profile has been
 * paid for, or if a client has threads. Beside a dependency, whose messages would take nearly all early runs, the first
 * runs of such a client are WORK_URGENT.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct thread_search *ts = self;
	const struct hunt_context *h = ts->h;

	/* Hooks change a run from its start, and holds would add to a stall. */
	if (t->lead && ((t->repeats && h->has_hooks) || recipe_stall_ns(t) || t->lead == &jit_generator))
		return WORK_NONE;
	if (t->lead)
		return ts->known.nsites || profile_is_due(ts, t) ? WORK_NEW : WORK_NONE;
	if (h->shows_no_sharing)
		return WORK_STALE;
	if (ts->runs >= (ts->has_failed ? FRUITFUL_RUNS : EARLY_RUNS))
		return WORK_NEW;
	if (has_threaded_client(h))
		return h->profile.dependencies && ts->runs < EARLY_RUNS / 2 ? WORK_URGENT : WORK_EARLY;
	return ts->known.nsites ? WORK_EARLY : WORK_NEW;
}

/*
 * Adds one or two switches to a run that another generator leads, often from a node's restart on. They are few because
 * each patches an instruction.
 */
static void add_few_switches(struct thread_search *ts, struct recipe *t)
{
	struct pick p = pick_for(ts, t);

	for (int64_t n = rng_range(p.rng, 1, 2); n > 0; n--) {
		const int64_t any_ns = percent_chance(p.rng, TIMED_SWITCH_PERCENT)
					       ? rng_range(p.rng, t->from_ns, MAX(ts->h->virtual_ns, t->from_ns))
					       : 0;
		const int64_t from_ns =
			t->recovery_ns && percent_chance(p.rng, IN_RECOVERY_PERCENT) ? t->recovery_ns : any_ns;

		pick_one_switch(&p, MAX(from_ns, t->from_ns));
	}
}

static bool add(void *self, struct recipe *t)
{
	struct thread_search *ts = self;
	double total = 0;

	if (t->lead != &thread_generator) {
		if (profile_is_due(ts, t))
			add_profile(ts, t);
		add_few_switches(ts, t);
		return t->thread_profile || ts->known.nsites;
	}
	ts->runs++;
	vary_cpus(ts, t);
	weighted_offer(&ts->h->rng, &total, SWITCHES_WEIGHT);
	if (weighted_offer(&ts->h->rng, &total, preempt_weight(ts))) {
		json_object_set_new(t->options, "preempt", json_string(preempt_name(PREEMPT_DEFAULT)));
		return true;
	}
	add_switches(ts, t);
	if (profile_is_due(ts, t))
		add_profile(ts, t);
	return true;
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	struct thread_search *ts = self;
	const json_t *own = json_object_get(t->options, "switches");
	const char *level = json_string_value(json_object_get(t->options, "preempt"));

	if (t->thread_profile)
		cfg->thread_profile = t->thread_profile;
	if (level)
		preempt_parse(level, &cfg->preempt);
	/* Hooks slow a program down, so runs that only have faults go without. */
	if (ts->h->has_hooks && !INPUT_GIVEN(ts->h->options, runtime_hooks) &&
	    (t->thread_profile || json_array_size(own)))
		cfg->runtime_hooks = true;
}

/* ---- learning ---- */

/* Adds a thread profile to what is known, and counts its cost. Returns the number of new facts. */
static size_t learn_profile(struct thread_search *ts, const struct recipe *t, const json_t *profile)
{
	const size_t news = knowledge_add(&ts->known, profile, (struct sighting){t->seed, t->cpus});

	ts->last_profile_cost = PROFILE_COST + (uint64_t)json_integer_value(json_object_get(profile, "traps"));
	ts->profile_cost += ts->last_profile_cost;
	ts->h->shows_no_sharing = ts->known.profiles && !ts->known.nsites && !ts->known.generated;
	ts->stale_profiles = news ? 0 : ts->stale_profiles + 1;
	if (ts->known.profiles == 1)
		ts->exhausted_ns = json_integer_value(json_object_get(profile, "exhausted_ns"));
	return news;
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct thread_search *ts = self;
	json_t *result = t->thread_profile ? threads_result(res) : NULL;
	size_t news;

	ts->has_failed |= t->lead == &thread_generator && verdict_status(res->cls) == STATUS_FAIL;
	ts->runs_with_switches += json_array_size(json_object_get(t->options, "switches")) > 0;
	ts->runs_with_preempt += json_object_get(t->options, "preempt") != NULL;
	ts->runs_with_other_cpus += t->cpus != ts->h->options->cfg.cpus;
	if (!result)
		return 0;
	news = learn_profile(ts, t, json_object_get(result, "profile"));
	t->used = ts->last_profile_cost;
	ts->was_cut_short |=
		ts->known.profiles == 1 && ts->exhausted_ns && json_object_get(t->thread_profile, "max_traps");
	json_decref(result);
	malloc_trim(0); /* later runs are forks of this process, and their snapshots would keep the freed pages */
	return news;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct thread_search *ts = self;
	size_t shared = 0, tried = 0;

	for (size_t i = 0; i < ts->known.nsites; i++) {
		const bool conflicts = ts->known.sites[i]->cls == SITE_OWN_CONFLICT;
		shared += conflicts;
		tried += conflicts && ts->known.sites[i]->used;
	}
	scope->explored.row[EXPLORED_SWITCHES] = (struct explored_count){tried, shared};
	scope->switch_runs = ts->runs_with_switches;
	if (!ARCH_X86_CODE)
		strvec_add(&scope->untested,
			   "switches in native code, -preempt and watchpoints: not supported on " ARCH_NAME);
	if (!ARCH_X86_CODE && ts->runs_with_switches && !ts->known.nsites)
		strvec_addf(&scope->tested, "thread switches at syscalls in %" PRIu64 " run%s", ts->runs_with_switches,
			    ts->runs_with_switches == 1 ? "" : "s");
	else if (ts->runs_with_switches && !shared)
		strvec_addf(&scope->tested, "thread switches in %" PRIu64 " run%s; no conflicting accesses were seen",
			    ts->runs_with_switches, ts->runs_with_switches == 1 ? "" : "s");
	else if (ts->runs_with_switches)
		strvec_addf(&scope->tested,
			    "thread switches in %" PRIu64
			    " run%s, aimed at %zu of the %zu instructions with conflicting accesses",
			    ts->runs_with_switches, ts->runs_with_switches == 1 ? "" : "s", tried, shared);
	if (ts->runs_with_preempt)
		strvec_addf(&scope->tested, "-preempt default in %" PRIu64 " run%s", ts->runs_with_preempt,
			    ts->runs_with_preempt == 1 ? "" : "s");
	if (ts->runs_with_other_cpus)
		strvec_addf(&scope->tested, "other numbers of CPUs in %" PRIu64 " run%s", ts->runs_with_other_cpus,
			    ts->runs_with_other_cpus == 1 ? "" : "s");
	if (ts->h->has_hooks && INPUT_GIVEN(ts->h->options, runtime_hooks) && !ts->h->options->cfg.runtime_hooks)
		strvec_add(&scope->untested, "switches in Python and Java code: -runtime-hooks is off");
	else if (ts->h->has_jvm && ts->runs_with_switches)
		strvec_add(&scope->untested, "aimed switches in the native libraries of Java processes");
	if (!ts->known.profiles)
		strvec_add(&scope->untested, "aimed thread switches: the hunt was too short for a thread profile");
	else if (ts->was_cut_short)
		strvec_add(
			&scope->untested,
			"switches in later code: the hunt was too short for a whole thread profile; raise -runs or -for");
	else if (ts->exhausted_ns && ts->runs_with_switches)
		strvec_add(&scope->untested,
			   "switches in code that no thread profile reached: the program exceeds a profile's budget");
}

const struct hunt_generator thread_generator = {
	.name = "threads",
	.dimension = DIMENSION_SWITCHES,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.learn = learn,
	.release = release,
	.describe = describe,
	.destroy = destroy,
};
