#include "search/hunt/values/aged.h"

#include "base/duration.h"
#include "base/env.h"
#include "base/mem.h"
#include "run/result.h"
#include "search/hunt/values/probe.h"
#include "search/values/combinations.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

/*
 * The probe waits for a number of runs without a new find. That number grows with the kinds of faults that the hunt
 * can inject, within these bounds. The least is also enough if the runs have cost QUIET_COST syscalls.
 */
enum { QUIET_RUNS_PER_KIND = 14, FEWEST_QUIET_RUNS = 28, MOST_QUIET_RUNS = 200, QUIET_COST = 1000000 };

enum {
	USUAL_SHARES = 2, /* the other runs cost at least so many times as much as the aged ones */
	USING_RUNS = 4,   /* under -runs, so many must be left for the probe to be of use */
	/* Syscalls do not show the cost of large values. These estimate it, in syscalls. */
	LARGE_LOAD_COST = 3000,
	LARGE_WRITE_COST = 60, /* of each write of the fill, in a run that makes them */
	LARGE_STATE_COST = 15, /* the same in a branch, which restores and reads the files */
	FILL_GROWTH = 100,     /* a run with a fill may take so many times as long as a usual one */
};

/* The steps, in their order. The second is made only if the first has failed after its idle time. */
enum step { STEP_IDLE_PROBE, STEP_PLAIN_PROBE, STEP_SEARCH, STEPS };

struct aged {
	const struct hunt_options *o;
	const struct search *usual;
	const struct avoidance *avoidance;
	struct corpus *usual_corpus, corpus;
	struct {
		struct search *search; /* NULL until the step begins */
		struct values_env env;
	} step[STEPS];
	enum step now;
	bool is_over;   /* the probe has shown that there is nothing to search */
	bool met_limit; /* a limit of resources has ended the step's run without faults */

	struct workload_record load; /* of the usual run without faults */
	bool may_probe;
	size_t finds;
	uint64_t quiet_runs, quiet_cost; /* since the last new find */

	struct store_age age;
	struct strvec untested;
	const char *note;           /* the first entry of `untested` that a failed run has caused; or NULL */
	uint64_t all_runs, runs;    /* that have started: of the hunt, and of the aged search */
	uint64_t others_cost, cost; /* of the finished runs of the other searches, and of the aged one */
};

struct aged *aged_new(const struct hunt_options *o, const struct search *usual, struct corpus *corpus,
		      const struct avoidance *avoidance)
{
	struct aged *a = xnew(struct aged);

	*a = (struct aged){.o = o, .usual = usual, .avoidance = avoidance, .usual_corpus = corpus};
	return a;
}

static bool has_own_client(const struct aged *a)
{
	return !a->load.clients;
}

static json_t *duration_json(int64_t ns)
{
	char text[32];

	duration_print(ns, text, sizeof text);
	return json_string(text);
}

/* Returns a new object with the variables of the step's runs. */
static json_t *variables_of(const struct aged *a, enum step step)
{
	const int64_t writes = step == STEP_SEARCH ? a->age.writes : probe_writes(&a->load);
	json_t *age = step == STEP_IDLE_PROBE                ? json_string(AGE_WHILE_CHEAP_TEXT)
		      : step == STEP_SEARCH && a->age.age_ns ? duration_json(a->age.age_ns)
							     : NULL;

	return json_pack("{s:o, s:o*}", FILL_VARIABLE, json_sprintf("%" PRId64, writes), AGE_VARIABLE, age);
}

/* ---- choosing ---- */

static uint64_t count_fault_kinds(const struct aged *a)
{
	uint64_t kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		kinds += search_profile(a->usual)->weight[kind] > 0;
	return kinds;
}

static bool is_probe_due(const struct aged *a)
{
	if (!a->may_probe || (a->o->run.max_runs && a->all_runs + USING_RUNS > a->o->run.max_runs))
		return false;
	if (a->quiet_runs >= MOST_QUIET_RUNS)
		return true;
	/* Most tests with their own client ignore the variable, so they get no early probe. */
	return !has_own_client(a) && a->quiet_runs >= FEWEST_QUIET_RUNS &&
	       (a->quiet_runs >= QUIET_RUNS_PER_KIND * count_fault_kinds(a) || a->quiet_cost >= QUIET_COST);
}

/* Creates the search of the present step. It has the usual run's seed, so the two differ only by the age. */
static void begin_step(struct aged *a)
{
	json_t *variables = variables_of(a, a->now);
	char *name = values_text(variables);
	const bool has_corpus =
		a->now == STEP_SEARCH && a->usual_corpus && corpus_open_beside(&a->corpus, a->usual_corpus, name);

	a->step[a->now].env = values_env_make(&a->o->run.cfg, variables);
	a->step[a->now].search = search_new(a->o, search_profile(a->usual)->seed, has_corpus ? &a->corpus : NULL);
	search_avoid(a->step[a->now].search, a->avoidance);
	free(name);
	json_decref(variables);
}

struct search *aged_next(struct aged *a, size_t finds, struct run_config *cfg)
{
	a->all_runs++;
	if (finds > a->finds)
		a->quiet_runs = a->quiet_cost = 0;
	a->finds = finds;
	if (a->is_over)
		return NULL;
	if (!a->step[a->now].search) {
		const bool has_probed = a->step[STEP_IDLE_PROBE].search || a->step[STEP_PLAIN_PROBE].search;

		if (!has_probed && !is_probe_due(a))
			return NULL;
		begin_step(a);
	}
	if (search_state(a->step[a->now].search) != SEARCH_READY || USUAL_SHARES * a->cost > a->others_cost)
		return NULL;
	a->runs += a->now == STEP_SEARCH;
	values_env_use(&a->step[a->now].env, cfg);
	return a->step[a->now].search;
}

/* Returns the step of a trial, or STEPS if it belongs to another search. */
static enum step step_of(const struct aged *a, const struct trial *t)
{
	enum step step = STEP_IDLE_PROBE;

	while (step < STEPS && !(a->step[step].search && t->cfg.env == (const char *const *)a->step[step].env.env.v))
		step++;
	return step;
}

struct search *aged_search_of(const struct aged *a, const struct trial *t)
{
	return step_of(a, t) == STEPS ? NULL : a->step[step_of(a, t)].search;
}

void aged_configure(const struct aged *a, struct trial *t)
{
	if (t->control)
		t->growth = FILL_GROWTH;
	if (step_of(a, t) != STEP_SEARCH) /* no run continues from a probe */
		t->cfg.snapshot_points = NULL;
}

/* ---- results ---- */

static bool has_idled(const struct aged *a, const struct trial *t)
{
	return step_of(a, t) == STEP_IDLE_PROBE || (step_of(a, t) == STEP_SEARCH && a->age.age_ns);
}

/* Returns whether the wait status is the one with which timeout(1) reports its deadline. */
static bool is_deadline(int status)
{
	return WIFEXITED(status) && WEXITSTATUS(status) == STATUS_TIMEOUT;
}

/* Returns whether a node has exited with an error, even if the run then failed for the lack of that node. */
static bool has_node_exited(const struct run_result *res)
{
	if (*res->stayed_down)
		return !is_deadline(res->stayed_down_status);
	return res->cls == CLASS_EXIT && strcmp(res->node, "driver") != 0 && !is_deadline(res->exit_status);
}

/*
 * Returns whether a failed run without faults shows a bug of the system. It does not if the store has refused the
 * fill, if the run has met a limit or a deadline, or if keys may have expired while it idled.
 */
static bool shows_bug(const struct aged *a, const struct trial *t)
{
	const struct run_result *res = &t->res;

	if (res->cls == CLASS_LIMIT || res->cls == CLASS_TIMEOUT)
		return false;
	if (res->cls == CLASS_CRASH || res->cls == CLASS_ASSERT || has_defect_symptom(res) || has_node_exited(res))
		return true;
	if (res->violation.finds_its_key)
		return true;
	if (has_own_client(a))
		return *res->violation.summary ||
		       (res->cls == CLASS_EXIT && res->setup != SETUP_OPEN && !is_deadline(res->exit_status));
	return !has_idled(a, t) && (*res->violation.summary || !strcmp(res->group, WORKLOAD_LOST_WRITE_GROUP));
}

void aged_check_setup(struct aged *a, struct trial *t)
{
	if (t->control)
		a->met_limit = t->res.cls == CLASS_LIMIT;
	if (t->control && t->res.cls != CLASS_PASS && !shows_bug(a, t))
		t->res.cls = CLASS_SETUP;
}

/* Puts the last entry of `untested` into the short summary too, because its failed run may hide a bug. */
static void note_last_untested(struct aged *a)
{
	a->note = a->note ?: a->untested.v[a->untested.n - 1];
}

static void give_up(struct aged *a, const char *why)
{
	strvec_addf(&a->untested, "an aged store (%s)", why);
	a->is_over = true;
}

static void give_up_after_run(struct aged *a, const struct trial *t)
{
	json_t *variables = variables_of(a, a->now);
	char *text = values_text(variables), *why = xasprintf("with %s, %s", text, t->res.message);

	give_up(a, why);
	if (t->res.cls == CLASS_SETUP)
		note_last_untested(a);
	free(why);
	free(text);
	json_decref(variables);
}

static void give_up_for_sameness(struct aged *a, const struct fill_progress *fill)
{
	struct buf why = {0};
	char length[32];

	duration_print(fill->length_ns / NS_PER_S * NS_PER_S, length, sizeof length);
	if (has_own_client(a))
		buf_adds(&why, "the set-up ignores " FILL_VARIABLE ", or its writes cause no new file operation");
	else
		buf_addf(&why, "%" PRId64 " writes and an age of %s caused no new file operation", fill->writes,
			 length);
	give_up(a, why.data);
	buf_clear(&why);
}

/* Chooses the next step. A probe that a deadline has ended still shows the operations up to then. */
static void learn_probe(struct aged *a, const struct trial *t)
{
	const struct observed *usual = &search_profile(a->usual)->seen;
	const struct fill_progress *fill = &t->res.workload.fill;
	struct observed probe;

	if (fill->stage == FILL_REFUSED) { /* a longer or faster load could meet the refusal too */
		char *why = xasprintf("write %" PRId64 " of the fill has failed", fill->writes);

		give_up(a, why);
		note_last_untested(a);
		free(why);
		return;
	}
	if (t->res.cls == CLASS_SETUP && a->now == STEP_IDLE_PROBE && fill->stage >= FILL_IDLES) {
		a->now = STEP_PLAIN_PROBE;
		return;
	}
	if (a->met_limit) { /* a longer or faster load could meet the limit too */
		give_up_after_run(a, t);
		return;
	}
	if (t->res.cls == CLASS_PASS && a->now == STEP_PLAIN_PROBE && !has_own_client(a)) {
		strvec_addf(&a->untested,
			    "idle time, after which the test fails, as it does if keys expire (-env " FILL_VARIABLE
			    "=%" PRId64 " -env " AGE_VARIABLE "=" AGE_WHILE_CHEAP_TEXT " shows that)",
			    probe_writes(&a->load));
		note_last_untested(a);
	}
	observed_view(&t->res.observed, &probe);
	a->age = has_own_client(a) ? probe_age_of_client(usual, &probe, probe_writes(&a->load))
				   : probe_age_of_workload(usual, &probe);
	if (a->age.writes)
		a->now = STEP_SEARCH;
	else if (t->res.cls == CLASS_PASS)
		give_up_for_sameness(a, fill);
	else
		give_up_after_run(a, t);
}

/* Returns the cost of an aged run, in syscalls. A history also costs about a syscall for each operation. */
static uint64_t cost_of(const struct aged *a, const struct trial *t)
{
	const struct recipe *recipe = t->user;
	const uint64_t per_write = !a->load.has_large_fill      ? 1
				   : recipe->start.shared_calls ? LARGE_STATE_COST
								: LARGE_WRITE_COST;

	return RUN_START_CALLS + recipe_own_calls(recipe, &t->res) + (a->load.has_large_fill ? LARGE_LOAD_COST : 0) +
	       per_write * (uint64_t)a->age.writes;
}

size_t aged_learn(struct aged *a, struct trial *t)
{
	ENSURE(step_of(a, t) == a->now);
	if (a->now != STEP_SEARCH) {
		learn_probe(a, t);
		return 0;
	}
	a->cost += cost_of(a, t);
	if (t->control && t->res.cls != CLASS_PASS)
		give_up_after_run(a, t);
	return search_learn(a->step[STEP_SEARCH].search, t->user, &t->res, trial_applied(t));
}

/* Returns whether the test has a store that a hunt can age. The user's own fill or age stays as it is. */
static bool can_age(const struct aged *a)
{
	const struct observed *seen = &search_profile(a->usual)->seen;
	char *const *env = (char *const *)a->o->run.cfg.env;
	bool has_files = false;

	if (a->o->watcher || a->o->focus || env_get(env, FILL_VARIABLE) || env_get(env, AGE_VARIABLE))
		return false;
	for (size_t i = 0; i < seen->run.nnodes; i++)
		has_files |= seen->node[i].changes_files;
	return has_files && search_has_targets(a->usual) && seen->run.startup.said &&
	       (has_own_client(a) || a->load.has_free_fill);
}

void aged_count_other(struct aged *a, const struct trial *t)
{
	const uint64_t cost = RUN_START_CALLS + recipe_own_calls(t->user, &t->res);

	if (!search_profile(a->usual))
		return;
	if (!a->others_cost) { /* this run has given the usual search its profile */
		a->load = t->res.workload;
		a->may_probe = can_age(a);
		a->now = has_own_client(a) ? STEP_PLAIN_PROBE : STEP_IDLE_PROBE;
	}
	a->others_cost += cost;
	a->quiet_runs++;
	a->quiet_cost += cost;
}

/* ---- the end ---- */

void aged_conclude(struct aged *a, struct hunt_scope *scope)
{
	for (size_t i = 0; i < a->untested.n; i++)
		strvec_add(&scope->untested, a->untested.v[i]);
	scope->note = scope->note ?: a->note;
	if (a->runs && !a->is_over) {
		json_t *variables = variables_of(a, STEP_SEARCH);
		char *text = values_text(variables);

		strvec_addf(&scope->tested,
			    "an aged store (%s) in %" PRIu64 " runs, with %u new kind%s of file operation, such as %s",
			    text, a->runs, a->age.classes, a->age.classes == 1 ? "" : "s", a->age.last);
		free(text);
		json_decref(variables);
	}
	if (a->runs && a->usual_corpus)
		corpus_add_counts(a->usual_corpus, &a->corpus);
}

void aged_free(struct aged *a)
{
	for (enum step step = STEP_IDLE_PROBE; step < STEPS; step++) {
		if (a->step[step].search)
			search_free(a->step[step].search);
		values_env_clear(&a->step[step].env);
	}
	corpus_close(&a->corpus);
	strvec_clear(&a->untested);
	free(a);
}
