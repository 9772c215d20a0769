#include "search/retest/retest.h"

#include "base/mem.h"
#include "engine/switch_auto.h"
#include "engine/report/recorded_failure.h"
#include "run/host_files/epoch.h"
#include "engine/report/text/status_line.h"
#include "run/result.h"
#include "run/workload/host.h"
#include "run/result/symptom/symptom.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { KEPT_MAX = 5 }; /* run directories of one retest */
enum { PREEMPT_SHARE = 8, SWITCH_SHARE = 3 };

/* Neighbours with consecutive numbers. */
struct batch {
	struct retest *r;
	uint64_t first;
	bool fresh_switches; /* -switch auto chooses them */
};

/* ---- outcomes ---- */

/* What -until-output looked for is the failure of such a run. */
static void treat_match_as_failure(struct run_result *res)
{
	if (res->matched_output && res->cls == CLASS_PASS)
		res->cls = CLASS_OUTPUT;
}

static void copy_result(struct run_result *to, const struct run_result *from)
{
	struct buf packed = {0};

	run_result_clear(to);
	result_pack(&packed, from);
	result_unpack(&packed, to);
	buf_clear(&packed);
}

static bool mattered(const struct plan_entry *stored)
{
	return plan_had_effect(stored) && fault_spec_is_fault(&stored->spec);
}

/* A neighbour in which the recorded run's faults all miss is a control, like the one that was made so. */
static void note_hits(struct retest *r, struct trial *t)
{
	bool any_mattered = false, any_hit = false;

	for (size_t i = 0; i < r->subject.plan.n; i++) {
		const struct plan_entry *stored = &r->subject.plan.v[i];
		const bool hit = plan_had_effect(plan_lookup(trial_applied(t), stored->spec.id));

		r->hits[i] += hit;
		any_mattered |= mattered(stored);
		any_hit |= hit && mattered(stored);
	}
	t->control |= any_mattered && !any_hit;
}

static void note_json(struct retest *r, uint64_t number, const struct trial *out)
{
	json_t *j = result_json(&out->cfg, out->cfg.seed, &out->res);

	json_object_set_new(j, "retest", json_bytes(r->name, strlen(r->name)));
	json_object_set_new(j, "neighbour", json_integer((json_int_t)number));
	json_object_set_new(j, "same_failure", json_boolean(recorded_failure_matches(r->subject.failure, &out->res)));
	json_object_set_new(j, "plan", plan_texts_json(&out->cfg.faults->plan));
	while (json_array_size(r->objects) <= number)
		json_array_append_new(r->objects, json_null());
	json_array_set_new(r->objects, number, j);
}

static void note_in_group(struct retest *r, size_t i, uint64_t number, const struct trial *t)
{
	struct failure pinned, own;

	if (number > r->failures[i].number)
		return;
	r->failures[i].number = number;
	json_decref(r->failures[i].switches);
	r->failures[i].switches = json_deep_copy(t->cfg.switches);
	pinned = recorded_failure_load(r->subject.failure);
	own = failure_of(&t->res, failure_key(&r->groups.v[i].failure));
	r->failures[i].same = failure_same_symptom(&pinned, &own);
	failure_clear(&pinned);
	failure_clear(&own);
	copy_result(&r->failures[i].res, &t->res);
}

static void note_failure(struct retest *r, uint64_t number, const struct trial *t)
{
	const size_t known = r->groups.n;

	groups_add(&r->groups, t->cfg.seed, &t->res);
	r->failures = xrealloc(r->failures, r->groups.n * sizeof *r->failures);
	for (size_t i = 0; i < r->groups.n; i++) {
		if (i >= known)
			r->failures[i] = (struct retest_failure){.number = UINT64_MAX};
		if (i >= known || failure_shown_by(&r->groups.v[i].failure, &t->res))
			note_in_group(r, i, number, t);
	}
}

static void result(void *ctx, struct trial *t)
{
	struct retest *r = ((struct batch *)ctx)->r;
	const uint64_t number = t->run - 1;

	treat_match_as_failure(&t->res);
	pinned_test_check(&r->test, &t->res);
	note_hits(r, t);
	if (number == NEIGHBOUR_STORED)
		copy_result(&r->stored, &t->res);
	if (number == NEIGHBOUR_PROFILE)
		plan_copy(&r->around.profile, trial_applied(t));
	/* Where the wall-clock limit ends a run depends on the host. */
	if (number < NEIGHBOUR_VARIED && !verdict_by_host(&t->res))
		r->around.length_ns = MAX(r->around.length_ns, t->res.virtual_ns);
	if (r->options->json_path)
		note_json(r, number, t);
	if (outcome_is_bad(&t->res))
		note_failure(r, number, t);
}

/* ---- runs ---- */

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	const struct batch *b = ctx;

	neighbour_make(&b->r->around, b->first + n, t);
	t->run = b->first + n + 1;
	t->confirm = true;
	if (b->fresh_switches)
		trial_set_switches(t, switch_auto_choose(&b->r->en, n, t->cfg.cpus));
	return SOURCE_TRIAL;
}

static void progress(void *ctx)
{
	const struct retest *r = ((struct batch *)ctx)->r;
	const struct tally *tally = &r->en.tally;

	status_line_show(status_line_left(tally->elapsed_ms, r->en.o->for_s * 1000, tally->done, r->options->max_runs),
			 "%" PRIu64 " of %" PRIu64 " runs  %" PRIu64 " failed", tally->done, r->options->max_runs,
			 tally_bad(tally));
}

static bool is_over(const struct retest *r)
{
	const struct tally *tally = &r->en.tally;

	return tally->worst == STATUS_HARNESS || tally->found || tally->enough || tally->time_over;
}

static void run_neighbours(struct retest *r, uint64_t first, uint64_t n, bool fresh_switches)
{
	if (!n || is_over(r))
		return;
	if (fresh_switches)
		switch_auto_profile(&r->en);
	engine_run(&r->en, &(struct source){.ctx = &(struct batch){r, first, fresh_switches},
					    .count = n,
					    .next = next,
					    .result = result,
					    .progress = progress,
					    .keeps_snapshots = true,
					    .until_fail = r->options->until_fail,
					    .for_ms = r->options->for_s * 1000});
}

static enum source_answer next_observed(void *ctx, uint64_t n, struct trial *t)
{
	neighbour_without_stall(&((struct batch *)ctx)->r->around, t);
	t->cfg.observe = true;
	return SOURCE_TRIAL;
}

static void learn_places(void *ctx, struct trial *t)
{
	const struct batch *b = ctx;

	if (!verdict_by_host(&t->res) && neighbour_learn_places(&b->r->around, t))
		b->r->around.first_with_new_stall = b->first;
}

/* The stall of a thread may have shown a race, which new switches find where no timed wait is near. */
static void search_with_stalls(struct retest *r, uint64_t first, uint64_t n)
{
	const uint64_t switched = json_array_size(r->subject.o.cfg.switches) ? n / SWITCH_SHARE : 0;

	run_neighbours(r, first, switched, true);
	first += switched;
	n -= switched;
	if (n && !is_over(r))
		engine_run(&r->en, &(struct source){.ctx = &(struct batch){.r = r, .first = first},
						    .count = 1,
						    .next = next_observed,
						    .result = learn_places,
						    .aside = true});
	run_neighbours(r, first, n, false);
}

/* The stored switches may have replaced those of -preempt, which reaches code that no profile shows. */
static void search_with_switches(struct retest *r, uint64_t first, uint64_t n)
{
	const uint64_t preempted = r->subject.o.cfg.preempt == PREEMPT_OFF ? n / PREEMPT_SHARE : 0;

	r->around.first_with_preempt = first + n - preempted;
	run_neighbours(r, first, n - preempted, true);
	run_neighbours(r, first + n - preempted, preempted, false);
}

static int configure(struct retest *r)
{
	struct run_options *o = &r->subject.o;

	o->jobs = r->options->jobs;
	o->check = r->options->check;
	o->strict = r->options->strict;
	o->max_failures = r->options->max_failures;
	run_options_override(o, r->options);
	r->around = (struct neighbourhood){.subject = &r->subject, .seed = r->seed, .length_ns = NS_PER_MS};
	r->hits = xnewn(uint64_t, r->subject.plan.n + 1);
	r->objects = json_array();
	if (engine_open(&r->en, o, REPORT_NONE) < 0)
		return -1;
	/* A date that simrun chose follows rebuilt files, as in a new run. */
	o->cfg.epoch_follows =
		o->cfg.epoch_s >= EPOCH_EARLIEST_DEFAULT && o->cfg.epoch_s == epoch_after(o->cfg.epoch_s - 1);
	if (o->cfg.epoch_follows)
		o->cfg.epoch_s = epoch_estimate(&o->cfg, o->cfg.hidden, NULL);
	o->cfg.mirror = NULL;                           /* today's files are under test */
	if (o->cfg.builtin_tool == TOOL_CHECKS_ALL - 1) /* it differs only in the wrong passes of its workloads */
		o->cfg.builtin_tool = TOOL_CHECKS_ALL;
	return 0;
}

/* ---- run directories ---- */

/* The first neighbour of a group, run once more. */
struct keeping {
	struct retest *r;
	size_t group;
	const char *from; /* the directory in which the user is */
};

static enum source_answer next_kept(void *ctx, uint64_t n, struct trial *t)
{
	const struct keeping *k = ctx;
	const struct retest_failure *f = &k->r->failures[k->group];

	neighbour_make(&k->r->around, f->number, t);
	trial_set_switches(t, json_incref(f->switches));
	t->cfg.snapshot_points = NULL;
	return SOURCE_TRIAL;
}

static void name_kept(void *ctx, struct trial *t)
{
	const struct keeping *k = ctx;
	struct retest *r = k->r;
	char *name = xstrdup(r->name);

	treat_match_as_failure(&t->res);
	if (failure_shown_by(&r->groups.v[k->group].failure, &t->res))
		t->dir = xasprintf(RUNDIR_PARENT "/%s.retest-%" PRIu64, basename(name), r->failures[k->group].number);
	else
		reporter_message(&r->en.reporter,
				 "the run did not fail in the same way again; use -check to find the difference");
	free(name);
}

static void note_kept(void *ctx, struct trial *t)
{
	const struct keeping *k = ctx;
	struct retest_failure *f = &k->r->failures[k->group];
	char *cwd = getcwd(NULL, 0);

	if (t->dir) {
		f->dir =
			cwd && k->from && strcmp(cwd, k->from) != 0 ? xasprintf("%s/%s", cwd, t->dir) : xstrdup(t->dir);
		json_object_set_new(json_array_get(k->r->objects, f->number), "run_folder",
				    json_bytes(f->dir, strlen(f->dir)));
	}
	free(cwd);
}

static void keep_run(struct retest *r, size_t group, const char *from)
{
	engine_run(&r->en, &(struct source){.ctx = &(struct keeping){r, group, from},
					    .count = 1,
					    .next = next_kept,
					    .result = name_kept,
					    .release = note_kept,
					    .aside = true,
					    .stores = true});
}

const struct retest_failure *retest_first_failure(const struct retest *r)
{
	const struct retest_failure *first = NULL;

	for (const struct retest_failure *f = r->failures; f && f < r->failures + r->groups.n; f++)
		if (!first || (f->same != first->same ? f->same : f->number < first->number))
			first = f;
	return first;
}

static void keep_runs(struct retest *r, const char *from)
{
	for (size_t i = 0; i < r->groups.n && !r->en.tally.signal; i++) {
		size_t earlier = 0;
		for (size_t k = 0; k < r->groups.n; k++)
			earlier += r->failures[k].number < r->failures[i].number;
		if (r->groups.v[i].failure.cls != CLASS_HARNESS && (r->failures[i].same || earlier < KEPT_MAX))
			keep_run(r, i, from);
	}
}

bool retest_misses(const struct retest *r, size_t i)
{
	enum { RARE = 10 }; /* in fewer than one of so many runs */

	return mattered(&r->subject.plan.v[i]) && r->hits[i] * RARE < r->en.tally.done;
}

static void run_all(struct retest *r, const char *from)
{
	const uint64_t runs = r->options->max_runs, first = MIN(runs, (uint64_t)NEIGHBOUR_VARIED);
	const bool has_stall = stall_of(r->subject.o.cfg.switches, &r->subject.plan).ns > 0;
	/* A change of the code can move a failure away from the stored switches or stall. */
	const uint64_t fresh = has_stall || json_array_size(r->subject.o.cfg.switches) ? (runs - first) / 2 : 0;

	run_neighbours(r, NEIGHBOUR_STORED, first, false);
	run_neighbours(r, first, runs - first - fresh, false);
	if (has_stall)
		search_with_stalls(r, runs - fresh, fresh);
	else
		search_with_switches(r, runs - fresh, fresh);
	keep_runs(r, from);
	for (size_t i = 0; i < r->subject.plan.n; i++)
		if (retest_misses(r, i))
			gap_add(&r->en.tally.gaps, GAP_IDLE_PIN, r->subject.plan.v[i].spec.id);
	tally_doubts(&r->en.tally, &r->doubt);
	if (r->en.tally.signal)
		tally_worsen(&r->en.tally, STATUS_UNKNOWN);
}

void retest_run(struct retest *r)
{
	const int64_t started_ms = sweep_now_ms();
	char *from = getcwd(NULL, 0);

	r->status = subject_enter(&r->subject, r->name, &r->e);
	if (r->status == STATUS_PASS)
		r->status = pinned_test_prepare(&r->test, &r->subject, r->name, &r->e);
	if (r->status == STATUS_PASS) {
		if (configure(r) == 0 && pinned_test_verify(&r->test, &r->en, &r->e))
			run_all(r, from);
		if (engine_take_error(&r->en, &r->e))
			tally_worsen(&r->en.tally, STATUS_HARNESS);
		r->status = engine_close(&r->en);
	}
	r->elapsed_ms = sweep_now_ms() - started_ms;
	free(from);
}

void retest_clear(struct retest *r)
{
	for (size_t i = 0; i < r->groups.n; i++) {
		run_result_clear(&r->failures[i].res);
		free(r->failures[i].dir);
		json_decref(r->failures[i].switches);
	}
	free(r->failures);
	free(r->hits);
	buf_clear(&r->doubt);
	groups_clear(&r->groups);
	run_result_clear(&r->stored);
	plan_clear(&r->around.profile);
	json_decref(r->objects);
	pinned_test_clear(&r->test);
	subject_clear(&r->subject);
}
