#include "search/hunt/values/aged.h"

#include "base/duration.h"
#include "base/env.h"
#include "base/mem.h"
#include "run/result.h"
#include "search/hunt/faults/draft.h"
#include "search/hunt/values/dose_cost.h"
#include "search/hunt/values/dose_verdict.h"
#include "search/hunt/values/probe.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The first dose of each sort, and the least one that halving may reach. */
enum { FIRST_SIZE = 1000000, LEAST_SIZE = 60000, FIRST_CONNECTIONS = 1100, LEAST_CONNECTIONS = 200 };

enum {
	FIRST_STEP_RUN = 13, /* the runs before this one are left to the faults that find shallow bugs */
	USING_RUNS = 4,      /* under -runs, so many must be left for the probe to be of use */
	FILL_GROWTH = 100,   /* a run with doses may take so many times as long as a usual one */
	STEPS_MAX = 32,      /* more than all kinds of step with all their halvings */
};

/*
 * The steps get runs with faults after QUIET_RUNS without a new find. A probe that -runs has no early room for waits
 * longer, the more kinds of fault the hunt can inject, unless the quiet runs have cost QUIET_US.
 */
enum { QUIET_RUNS = 28, QUIET_RUNS_PER_KIND = 14, MOST_QUIET_RUNS = 200, QUIET_US = 25000000 };

/*
 * The kinds of step, in the order in which they begin. The plain probe is made only if the other has failed after its
 * idle time. One aged search cannot serve for both size and time, because its fill ends before a threshold, and a timer
 * often has no work until after that.
 */
enum step_kind {
	STEP_LARGE_VALUES,
	STEP_CONNECTIONS,
	STEP_IDLE_PROBE,
	STEP_PLAIN_PROBE,
	STEP_SIZE_SEARCH,
	STEP_TIME_SEARCH,
};

struct aged_step {
	enum step_kind kind;
	struct store_age age;
	int64_t size, connections;
	bool follows_outage; /* an earlier probe's store has stopped working, and this one helps to find out why */

	bool is_open;          /* it may get runs */
	struct search *search; /* NULL until the step begins */
	struct values_env env;
	struct corpus corpus;
	uint64_t runs;    /* that have started */
	uint64_t cost_us; /* of its finished runs with faults */
	unsigned growth;  /* its first run took so many times the wall-clock time of the usual one */
};

struct aged {
	const struct hunt_options *o;
	const struct search *usual;
	const struct avoidance *avoidance;
	struct corpus *usual_corpus;
	struct aged_step step[STEPS_MAX]; /* a step that was refused stays here, because its trial outlives it */
	size_t nsteps;
	bool has_stopped;    /* the last first run has failed its final phase, although no node has ended early */
	bool met_limit;      /* a limit of resources has ended the probe */
	bool is_fill_halved; /* the store has refused a write of the probe, so a longer load could meet that too */

	struct workload_record load; /* of the usual run without faults */
	int64_t usual_ms;            /* the wall-clock time of that run; at least 1 */
	struct dose_account account;
	size_t finds;
	uint64_t quiet_runs, quiet_us; /* since the last new find */
	uint64_t all_runs;             /* of the hunt, that have started */

	struct strvec tested, untested;
	struct buf notes; /* those entries of `untested` that even a short summary shows */
};

struct aged *aged_new(const struct hunt_options *o, const struct search *usual, struct corpus *corpus,
		      const struct avoidance *avoidance)
{
	struct aged *a = xnew(struct aged);

	*a = (struct aged){.o = o, .usual = usual, .avoidance = avoidance, .usual_corpus = corpus};
	a->account.o = &o->run;
	return a;
}

static bool has_own_client(const struct aged *a)
{
	return !a->load.clients;
}

static bool is_probe(const struct aged_step *step)
{
	return step->kind == STEP_IDLE_PROBE || step->kind == STEP_PLAIN_PROBE;
}

static json_t *number_json(int64_t number)
{
	return number ? json_sprintf("%" PRId64, number) : nullptr;
}

/* Returns the doses of the step as an object of variables. The caller owns it. */
static json_t *variables_of(const struct aged_step *step)
{
	char age[32] = AGE_WHILE_CHEAP_TEXT;

	if (step->kind != STEP_IDLE_PROBE)
		duration_print(step->age.age_ns, age, sizeof age);
	return json_pack("{s:o*, s:s*, s:o*, s:o*}", FILL_VARIABLE, number_json(step->age.writes), AGE_VARIABLE,
			 step->kind == STEP_IDLE_PROBE || step->age.age_ns ? age : nullptr, SIZE_VARIABLE,
			 number_json(step->size), CONNECTIONS_VARIABLE, number_json(step->connections));
}

/* Returns the doses of the step as text. The caller frees it. */
static char *doses_text(const struct aged_step *step)
{
	json_t *variables = variables_of(step);
	char *text = values_text(variables);

	json_decref(variables);
	return text;
}

static uint64_t estimate_us(const struct aged *a, const struct aged_step *step)
{
	/* The final phase reads all of a log or a queue again, but only a sample of kv. */
	const int64_t bytes = probe_bytes(&a->load, step->size, step->age.writes) * (a->load.has_large_fill ? 1 : 2);

	return dose_estimate_us(&a->account, step->age.writes, bytes, step->connections);
}

/* Puts the last entry of `untested` into the short summary too. */
static void note_last_untested(struct aged *a)
{
	buf_addf(&a->notes, "%s%s", a->notes.len ? "; " : "", a->untested.v[a->untested.n - 1]);
}

/* ---- opening steps ---- */

/* Adds a step with the kind and the doses of *like. */
static void open_step(struct aged *a, const struct aged_step *like)
{
	ENSURE(a->nsteps < STEPS_MAX);
	a->step[a->nsteps++] = (struct aged_step){.kind = like->kind,
						  .age = like->age,
						  .size = like->size,
						  .connections = like->connections,
						  .follows_outage = like->follows_outage,
						  .is_open = true};
}

/* Returns whether the user has set this variable, which the hunt then leaves as it is. */
static bool is_given(const struct aged *a, const char *name)
{
	return env_get((char *const *)a->o->run.cfg.env, name);
}

/* Returns whether the test has a store that a hunt can age. */
static bool can_age(const struct aged *a)
{
	const struct observed *seen = &search_profile(a->usual)->seen;
	bool has_files = false;

	for (size_t i = 0; i < seen->run.nnodes; i++)
		has_files |= seen->node[i].changes_files;
	return has_files && !is_given(a, FILL_VARIABLE) && !is_given(a, AGE_VARIABLE) &&
	       (has_own_client(a) || a->load.has_free_fill);
}

/* Opens a probe with values of this size. It has a long fill only if the hunt's time has room for that. */
static void open_probe(struct aged *a, int64_t size)
{
	struct aged_step probe = {.kind = has_own_client(a) ? STEP_PLAIN_PROBE : STEP_IDLE_PROBE, .size = size};

	probe.age.writes = probe_writes(&a->load, size, true);
	if (!dose_fits_time(&a->account, estimate_us(a, &probe)))
		probe.age.writes = probe_writes(&a->load, size, false);
	open_step(a, &probe);
}

/* Opens the steps that need to know the largest value that the store accepts. `size` is 0 if it accepts none. */
static void open_after_size(struct aged *a, int64_t size)
{
	if (can_age(a))
		open_probe(a, size);
	if (!a->load.largest_size || is_given(a, CONNECTIONS_VARIABLE) || (!size && is_given(a, SIZE_VARIABLE)))
		return;
	if (a->load.has_own_sockets) {
		open_step(a, &(struct aged_step){
				     .kind = STEP_CONNECTIONS, .size = size, .connections = FIRST_CONNECTIONS});
		return;
	}
	strvec_add(&a->untested, "idle connections (only the built-in clients open them)");
	note_last_untested(a);
}

/* Opens the first step, if the test has a store and says when its set-up ends. */
static void open_first(struct aged *a)
{
	if (a->o->watcher || a->o->focus || !search_has_targets(a->usual) ||
	    !search_profile(a->usual)->seen.run.startup.said)
		return;
	/* Large values would multiply the bytes of a fill that the user has chosen. */
	if (a->load.largest_size && !is_given(a, SIZE_VARIABLE) && a->load.fill.stage == FILL_NONE)
		open_step(a, &(struct aged_step){.kind = STEP_LARGE_VALUES,
						 .size = MIN(a->load.largest_size, (int64_t)FIRST_SIZE)});
	else
		open_after_size(a, a->load.sizes.size);
}

/* ---- choosing ---- */

static uint64_t count_fault_kinds(const struct aged *a)
{
	uint64_t kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		kinds += search_profile(a->usual)->weight[kind] > 0;
	return kinds;
}

/*
 * Returns whether a probe of this cost may begin. It must fit into its share of -for. If it does not fit into its share
 * of -runs, it waits until the hunt has had no new find for a while. A test with its own client always waits.
 */
static bool is_probe_due(const struct aged *a, uint64_t cost_us)
{
	const uint64_t wanted_runs = MIN(QUIET_RUNS_PER_KIND * count_fault_kinds(a), (uint64_t)MOST_QUIET_RUNS);

	if (a->o->run.max_runs && a->all_runs + USING_RUNS > a->o->run.max_runs)
		return false;
	if (has_own_client(a)) /* most such tests ignore the variable, and the cost of the others is unknown */
		return a->quiet_runs >= MOST_QUIET_RUNS;
	return dose_fits_time(&a->account, cost_us) &&
	       (dose_fits_runs(&a->account, cost_us) ||
		(a->quiet_runs >= QUIET_RUNS && (a->quiet_runs >= wanted_runs || a->quiet_us >= QUIET_US)));
}

/* Returns whether the steps may have another run with faults, or the first run of an aged search. */
static bool is_search_due(const struct aged *a, uint64_t cost_us)
{
	uint64_t searched_us = 0;

	for (size_t i = 0; i < a->nsteps; i++)
		searched_us += a->step[i].cost_us;
	return a->quiet_runs >= QUIET_RUNS && (DOSE_PARTS - 1) * searched_us <= a->account.usual_us &&
	       dose_fits_time(&a->account, cost_us);
}

/*
 * Returns whether the step's next run is one that its search schedules for large values: the restart before the final
 * reads (search/hunt/faults/restarts.c), and then perhaps the narrow link (search/hunt/faults/load.c).
 */
static bool is_scheduled_run_next(const struct aged *a, const struct aged_step *step)
{
	const bool has_link = may_keep_link_narrow(search_profile(a->usual), &a->load, &a->o->run);

	return step->kind == STEP_LARGE_VALUES && step->runs <= (has_link ? 2 : 1);
}

static bool is_due(const struct aged *a, const struct aged_step *step)
{
	const uint64_t cost_us = step->search ? 0 : estimate_us(a, step);

	if (!step->is_open || a->all_runs < FIRST_STEP_RUN)
		return false;
	if (step->search)
		return search_state(step->search) == SEARCH_READY &&
		       (is_scheduled_run_next(a, step) || is_search_due(a, cost_us));
	if (step->kind == STEP_LARGE_VALUES) /* it costs only a few usual runs */
		return true;
	if (step->kind == STEP_CONNECTIONS)
		return dose_fits_time(&a->account, cost_us);
	if (step->follows_outage)
		return true;
	return is_probe(step) ? is_probe_due(a, cost_us) : is_search_due(a, cost_us);
}

/* Returns whether the first run of a step is under way, so that the account does not have its cost yet. */
static bool awaits_first_run(const struct aged *a)
{
	for (size_t i = 0; i < a->nsteps; i++)
		if (a->step[i].is_open && a->step[i].search && search_state(a->step[i].search) == SEARCH_WAITS)
			return true;
	return false;
}

/*
 * Returns the step that gets the next run, or NULL. Those that have not begun go first, and then the one that has cost
 * the least. An aged store has more to show than large values or connections alone, so those count their cost more.
 */
static struct aged_step *choose_step(struct aged *a)
{
	constexpr uint64_t unaged_factor = 3;
	struct aged_step *best = nullptr;
	uint64_t best_rank = UINT64_MAX;

	for (struct aged_step *step = a->step; step < a->step + a->nsteps; step++) {
		const uint64_t cost = step->cost_us * (step->age.writes ? 1 : unaged_factor);
		const uint64_t rank = step->search ? STEP_TIME_SEARCH + 1 + cost : step->kind;

		if (rank < best_rank && is_due(a, step) && (step->search || !awaits_first_run(a))) {
			best = step;
			best_rank = rank;
		}
	}
	return best;
}

/* Creates the search of the step. It has the usual run's seed, so the two differ only by the doses. */
static void begin_step(struct aged *a, struct aged_step *step)
{
	json_t *variables = variables_of(step);
	char *name = values_text(variables);
	const bool has_corpus =
		!is_probe(step) && a->usual_corpus && corpus_open_beside(&step->corpus, a->usual_corpus, name);

	step->env = values_env_make(&a->o->run.cfg, variables);
	step->search = search_new(a->o, search_profile(a->usual)->seed, has_corpus ? &step->corpus : NULL);
	search_avoid(step->search, a->avoidance);
	free(name);
	json_decref(variables);
}

struct search *aged_next(struct aged *a, size_t finds, struct run_config *cfg)
{
	struct aged_step *step;

	a->all_runs++;
	if (finds > a->finds)
		a->quiet_runs = a->quiet_us = 0;
	a->finds = finds;
	step = choose_step(a);
	if (!step)
		return NULL;
	if (!step->search)
		begin_step(a, step);
	step->runs++;
	values_env_use(&step->env, cfg);
	return step->search;
}

/* Returns the index of a trial's step, or a->nsteps if it belongs to another search. */
static size_t step_of(const struct aged *a, const struct trial *t)
{
	size_t i = 0;

	while (i < a->nsteps && !(a->step[i].search && t->cfg.env == (const char *const *)a->step[i].env.env.v))
		i++;
	return i;
}

struct search *aged_search_of(const struct aged *a, const struct trial *t)
{
	return step_of(a, t) == a->nsteps ? NULL : a->step[step_of(a, t)].search;
}

void aged_configure(const struct aged *a, struct trial *t)
{
	const struct aged_step *step = &a->step[step_of(a, t)];

	t->growth = t->control ? FILL_GROWTH : MAX(t->growth, 1U) * step->growth;
	if (is_probe(step)) /* no run continues from a probe */
		t->cfg.snapshot_points = NULL;
}

/* ---- results ---- */

void aged_check_setup(struct aged *a, struct trial *t)
{
	const struct aged_step *step = &a->step[step_of(a, t)];

	if (!t->control)
		return;
	a->met_limit = t->res.cls == CLASS_LIMIT;
	a->has_stopped = dose_has_stopped_working(search_profile(a->usual), &t->res);
	if (a->has_stopped && step->follows_outage && step->kind == STEP_IDLE_PROBE)
		return;
	if (t->res.cls != CLASS_PASS && !dose_shows_bug(search_profile(a->usual), &t->res))
		t->res.cls = CLASS_SETUP;
}

static void add_untested_after_run(struct aged *a, const struct aged_step *step, const struct run_result *res)
{
	char *text = doses_text(step);

	strvec_addf(&a->untested, "an aged store (with %s, %s)", text, res->message);
	if (res->cls == CLASS_SETUP) /* its failed run may hide a bug */
		note_last_untested(a);
	free(text);
}

/* Returns whether the first run of a step shows that the store or the test cannot take as much as that step adds. */
static bool is_refused(const struct aged_step *step, const struct run_result *res)
{
	const struct size_record *sizes = &res->workload.sizes;

	return res->cls == CLASS_SETUP ||
	       (res->cls == CLASS_PASS && (step->connections ? sizes->refuses_connections : sizes->refuses_size));
}

/* Returns the step with the first dose of this kind if the store has refused that, and otherwise NULL. */
static const struct aged_step *first_refused(const struct aged *a, const struct aged_step *step)
{
	for (const struct aged_step *other = a->step; other < step; other++)
		if (other->kind == step->kind)
			return other;
	return nullptr;
}

/* Handles the first run with large values: it halves them after a refusal, and otherwise opens the next steps. */
static void learn_large_values(struct aged *a, struct aged_step *step, const struct run_result *res)
{
	const bool is_accepted = res->cls == CLASS_PASS && !is_refused(step, res) && res->workload.sizes.size;

	step->is_open = is_accepted;
	if (is_refused(step, res) && step->size / 2 >= LEAST_SIZE) {
		open_step(a, &(struct aged_step){.kind = STEP_LARGE_VALUES, .size = step->size / 2});
		return;
	}
	if (is_refused(step, res)) {
		strvec_addf(&a->untested, "large values (even %" PRId64 " kB were refused: %s)", step->size / 1000,
			    *res->workload.sizes.refusal ? res->workload.sizes.refusal : res->message);
		note_last_untested(a);
	} else if (res->cls == CLASS_PASS && !is_accepted) {
		strvec_add(&a->untested, "large values (the client does not pass the member \"payload\" on)");
		note_last_untested(a);
	} else if (is_accepted && first_refused(a, step)) {
		strvec_addf(&a->untested, "larger values (the store accepted %" PRId64 " kB, and refused twice that)",
			    step->size / 1000);
		note_last_untested(a);
	}
	if (is_accepted)
		dose_learn_bytes(&a->account, res);
	open_after_size(a, is_accepted ? step->size : 0);
}

/* Handles the first run with idle connections, and halves their number after a refusal. */
static void learn_connections(struct aged *a, struct aged_step *step, const struct run_result *res)
{
	struct aged_step half = *step;

	/* A server that has stopped accepting would do so again, and may spin meanwhile. */
	do
		half.connections /= 2;
	while (half.connections > res->workload.sizes.connections);
	step->is_open = res->cls == CLASS_PASS && !is_refused(step, res);
	if (is_refused(step, res) && half.connections >= LEAST_CONNECTIONS) {
		open_step(a, &half);
	} else if (is_refused(step, res)) {
		strvec_addf(&a->untested, "idle connections (%" PRId64 " were refused: %s)", step->connections,
			    *res->workload.sizes.refusal ? res->workload.sizes.refusal : res->message);
		note_last_untested(a);
	} else if (step->is_open && first_refused(a, step)) {
		strvec_addf(&a->untested, "more idle connections (the store accepted %" PRId64 ", and refused more)",
			    step->connections);
		note_last_untested(a);
	}
}

/*
 * Returns whether the store has refused the probe. It then opens one with half the values' size, or with half of the
 * writes that the store has accepted. The fill is halved only once, and no aged search follows that.
 */
static bool halve_refused_probe(struct aged *a, const struct aged_step *step, const struct run_result *res)
{
	const struct fill_progress *fill = &res->workload.fill;
	struct aged_step half = *step;

	if (res->cls != CLASS_PASS && res->cls != CLASS_SETUP)
		return fill->stage == FILL_REFUSED;
	if (res->workload.sizes.refuses_size && step->size / 2 >= LEAST_SIZE && !is_given(a, SIZE_VARIABLE)) {
		open_probe(a, step->size / 2);
		return true;
	}
	if (fill->stage != FILL_REFUSED)
		return false;
	strvec_addf(&a->untested,
		    "an aged store (write %" PRId64 " of the fill has failed, after the store accepted %" PRId64 " kB)",
		    fill->writes, fill->accepted_bytes / 1000);
	note_last_untested(a);
	half.age.writes = fill->writes / 2;
	if (!a->is_fill_halved && half.age.writes)
		open_step(a, &half);
	a->is_fill_halved = true;
	return true;
}

static void add_untested_for_sameness(struct aged *a, const struct fill_progress *fill)
{
	char length[32];

	duration_print(fill->length_ns / NS_PER_S * NS_PER_S, length, sizeof length);
	if (has_own_client(a))
		strvec_add(&a->untested, "an aged store (the set-up ignores " FILL_VARIABLE
					 ", or its writes cause no new file operation)");
	else
		strvec_addf(&a->untested,
			    "faults in an aged store (%" PRId64
			    " writes and an age of %s caused no new file operation)",
			    fill->writes, length);
}

/* Opens the aged searches for the new file operations of a probe. Returns false if it has shown none. */
static bool open_searches(struct aged *a, const struct aged_step *step, const struct run_result *res)
{
	const struct observed *usual = &search_profile(a->usual)->seen;
	struct aged_step size = {.kind = STEP_SIZE_SEARCH, .size = step->size};
	struct aged_step time = {.kind = STEP_TIME_SEARCH, .size = step->size};
	struct observed probe;

	observed_view(&res->observed, &probe);
	size.age = has_own_client(a) ? probe_age_of_client(usual, &probe, step->age.writes)
				     : probe_age_of_workload(usual, &probe, FILL_WRITES, step->size);
	if (step->kind == STEP_IDLE_PROBE)
		time.age = probe_age_of_workload(usual, &probe, FILL_IDLES, step->size);
	if (size.age.writes)
		open_step(a, &size);
	if (time.age.writes)
		open_step(a, &time);
	return size.age.writes || time.age.writes;
}

/* Opens the next steps. A probe that a deadline has ended still shows the operations up to then. */
static void learn_probe(struct aged *a, struct aged_step *step, const struct run_result *res)
{
	const struct fill_progress *fill = &res->workload.fill;
	struct aged_step plain = *step;

	step->is_open = false;
	if (halve_refused_probe(a, step, res))
		return;
	if (res->cls == CLASS_SETUP && step->kind == STEP_IDLE_PROBE && !step->follows_outage &&
	    fill->stage >= FILL_IDLES) {
		plain.kind = STEP_PLAIN_PROBE;
		plain.follows_outage = a->has_stopped;
		open_step(a, &plain);
		return;
	}
	/* The store has taken the same fill and load, so no quota explains its errors. Their repetition is a find. */
	if (res->cls == CLASS_PASS && step->kind == STEP_PLAIN_PROBE && step->follows_outage) {
		plain.kind = STEP_IDLE_PROBE;
		open_step(a, &plain);
		return;
	}
	if (a->met_limit) { /* a longer or faster load could meet the limit too */
		add_untested_after_run(a, step, res);
		return;
	}
	if (res->cls == CLASS_PASS && !has_own_client(a))
		strvec_addf(&a->tested, "a fill of %" PRId64 " writes with %" PRId64 " MB", fill->writes,
			    fill->accepted_bytes / 1000000);
	if (res->cls == CLASS_PASS && step->kind == STEP_PLAIN_PROBE && !has_own_client(a)) {
		strvec_addf(&a->untested,
			    "idle time, after which the test fails (-env " FILL_VARIABLE "=%" PRId64
			    " -env " AGE_VARIABLE "=" AGE_WHILE_CHEAP_TEXT " shows that)",
			    step->age.writes);
		note_last_untested(a);
	}
	if (a->is_fill_halved || open_searches(a, step, res))
		return;
	if (res->cls == CLASS_PASS)
		add_untested_for_sameness(a, fill);
	else
		add_untested_after_run(a, step, res);
}

size_t aged_learn(struct aged *a, struct trial *t)
{
	const size_t index = step_of(a, t);
	struct aged_step *step = &a->step[index];

	ENSURE(index < a->nsteps);
	a->account.dosed_us += dose_cost_us(&t->res);
	if (t->control)
		step->growth = (unsigned)(1 + t->res.real_ms / a->usual_ms);
	if (is_probe(step)) {
		learn_probe(a, step, &t->res);
		return 0;
	}
	if (!t->control) {
		step->cost_us += dose_cost_us(&t->res);
	} else if (step->kind == STEP_LARGE_VALUES) {
		learn_large_values(a, step, &t->res);
	} else if (step->kind == STEP_CONNECTIONS) {
		learn_connections(a, step, &t->res);
	} else if (t->res.cls != CLASS_PASS) {
		add_untested_after_run(a, step, &t->res);
		step->is_open = false;
	}
	return search_learn(step->search, t->user, &t->res, trial_applied(t));
}

void aged_count_other(struct aged *a, const struct trial *t)
{
	const struct profile *profile = search_profile(a->usual);

	if (!profile)
		return;
	dose_count_usual(&a->account, &t->res, profile->seen.run.startup.calls);
	a->quiet_runs++;
	a->quiet_us += dose_cost_us(&t->res);
	if (a->account.usual_runs == 1) { /* this run has given the usual search its profile */
		a->load = t->res.workload;
		a->usual_ms = MAX(t->res.real_ms, (int64_t)1);
		open_first(a);
		if (a->load.sizes.refuses_connections) {
			strvec_addf(&a->untested, "idle connections (%s)", a->load.sizes.refusal);
			note_last_untested(a);
		}
	}
}

/* ---- the end ---- */

static void describe_search(const struct aged *a, const struct aged_step *step, struct hunt_scope *scope)
{
	const char *plural = step->runs == 1 ? "" : "s";
	char *text = doses_text(step);

	if (step->kind == STEP_LARGE_VALUES)
		strvec_addf(&scope->tested, "%s of up to %" PRId64 " kB in %" PRIu64 " run%s",
			    a->load.has_large_fill ? "values" : "payloads", step->size / 1000, step->runs, plural);
	else if (step->kind == STEP_CONNECTIONS)
		strvec_addf(&scope->tested, "%" PRId64 " idle connections in %" PRIu64 " run%s", step->connections,
			    step->runs, plural);
	else
		strvec_addf(&scope->tested,
			    "an aged store (%s) in %" PRIu64 " run%s, with %u new kind%s of file operation, such as %s",
			    text, step->runs, plural, step->age.classes, step->age.classes == 1 ? "" : "s",
			    step->age.last);
	free(text);
	scope->aged_runs += step->age.writes ? step->runs : 0;
}

/* Says that the hunt has ended before the step could begin. If only its cost was in the way, it says what has room. */
static void describe_postponed(struct aged *a, const struct aged_step *step)
{
	const int64_t megabytes = probe_bytes(&a->load, step->size, step->age.writes) / 1000000;
	const uint64_t cost_us = estimate_us(a, step);
	struct buf text = {};
	char needed[32];

	if (step->kind == STEP_LARGE_VALUES)
		buf_adds(&text, can_age(a) ? "large values, idle connections and a fill"
					   : "large values and idle connections");
	else if (step->kind == STEP_CONNECTIONS)
		buf_addf(&text, "%" PRId64 " idle connections", step->connections);
	else if (!is_probe(step))
		buf_addf(&text, "faults in a store that is aged until its %s", step->age.last);
	else if (megabytes)
		buf_addf(&text, "a fill of %" PRId64 " MB", megabytes);
	else
		buf_addf(&text, "a fill of %" PRId64 " writes", step->age.writes);
	duration_print(dose_needed_s(&a->account, cost_us) * NS_PER_S, needed, sizeof needed);
	if (step->kind == STEP_LARGE_VALUES ||
	    (dose_fits_time(&a->account, cost_us) && (!is_probe(step) || dose_fits_runs(&a->account, cost_us))))
		strvec_addf(&a->untested, "%s (the hunt was too short)", text.data);
	else
		strvec_addf(&a->untested, "%s (it would take over a fifth of this hunt; -for %s%s has room)", text.data,
			    needed, a->o->run.max_runs ? " without -runs" : "");
	if (!is_probe(step) || !a->is_fill_halved) /* that refusal has its own note */
		note_last_untested(a);
	buf_clear(&text);
}

void aged_conclude(struct aged *a, struct hunt_scope *scope)
{
	for (struct aged_step *step = a->step; step < a->step + a->nsteps; step++) {
		if (step->is_open && !step->runs && !has_own_client(a))
			describe_postponed(a, step);
		if (step->is_open && !is_probe(step) && step->runs && search_profile(step->search))
			describe_search(a, step, scope);
		if (step->runs && !is_probe(step) && a->usual_corpus)
			corpus_add_counts(a->usual_corpus, &step->corpus);
	}
	for (size_t i = 0; i < a->tested.n; i++)
		strvec_add(&scope->tested, a->tested.v[i]);
	for (size_t i = 0; i < a->untested.n; i++)
		strvec_add(&scope->untested, a->untested.v[i]);
	if (a->notes.len && scope->note)
		buf_addf(&a->notes, "; %s", scope->note);
	scope->note = a->notes.data ?: scope->note;
}

void aged_free(struct aged *a)
{
	for (struct aged_step *step = a->step; step < a->step + a->nsteps; step++) {
		if (step->search)
			search_free(step->search);
		values_env_clear(&step->env);
		corpus_close(&step->corpus);
	}
	strvec_clear(&a->tested);
	strvec_clear(&a->untested);
	buf_clear(&a->notes);
	free(a);
}
