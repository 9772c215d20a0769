/* The failures of a retest, by symptom, and their run directories. */
#include "search/retest/retest.h"

#include "base/array.h"
#include "base/mem.h"
#include "run/result.h"
#include "search/explain/finds/signature.h"
#include "store/pin/recorded_failure.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void retest_treat_match_as_failure(struct run_result *res)
{
	if (res->matched_output && res->cls == CLASS_PASS)
		res->cls = CLASS_OUTPUT;
}

/* Returns a copy of the candidate that owns its plan, its switches and its thread profile. */
static struct candidate copy_run(struct candidate run, const struct plan *plan)
{
	run.plan = xnew(struct plan);
	plan_copy(run.plan, plan);
	json_incref(run.cfg.switches);
	json_incref(run.cfg.thread_profile);
	return run;
}

static void clear_run(struct candidate *run)
{
	if (run->plan)
		plan_clear(run->plan);
	free(run->plan);
	json_decref(run->cfg.switches);
	json_decref(run->cfg.thread_profile);
}

static void clear_failure(struct retest_failure *f)
{
	clear_run(&f->run);
	run_result_clear(&f->res);
	find_lines_clear(&f->cause);
	buf_clear(&f->runs);
	strvec_clear(&f->also);
	free(f->dir);
}

/*
 * Returns whether `a` is reported before `b`: failures that count come first and accepted ones last, then the stored
 * symptom, then the earlier run. This order does not depend on -j.
 */
static bool precedes(const struct retest_failure *a, const struct retest_failure *b)
{
	if (a->counts != b->counts)
		return a->counts;
	if (a->is_accepted != b->is_accepted)
		return b->is_accepted;
	return a->same != b->same ? a->same : a->number < b->number;
}

bool retest_matches_stored(const struct retest *r, const struct failure *failure, struct cause *cause)
{
	struct failure then = recorded_failure_load(r->subject.failure);
	const struct signature stored = {.failure = &then,
					 .other_keys = json_object_get(r->subject.failure, RECORDED_OTHER_TESTS),
					 .causes = &r->subject.rec.causes,
					 .switches = r->around.stored.cfg.switches};
	bool same = cause && signature_shares_cause(stored, (struct signature){.causes = &(struct causes){cause, 1}});

	/* An edit may have added a log line or renamed the test. That is no proof, but may fail a retest. */
	same |= failure && (signature_has_symptom(stored, failure) || failure_has_last_line_of(&then, failure) ||
			    failure_is_regrouped(&then, failure));
	failure_clear(&then);
	return same;
}

bool retest_has_stored_symptom(const struct retest *r, const struct run_result *res)
{
	struct failures all = failures_of(res);
	bool has = false;

	for (size_t i = 0; outcome_is_bad(res) && i < all.n; i++)
		has |= retest_matches_stored(r, &all.v[i], NULL);
	failures_clear(&all);
	return has;
}

/*
 * Makes the trial the run that the report shows for the symptom `group`, if precedes() ranks it before the present one.
 * Once the comparison of the present run's cause has begun, a run does not replace it merely for being earlier.
 */
static void offer_as_representative(struct retest *r, size_t group, struct retest_failure f, const struct trial *t)
{
	struct failure own = failure_of(&t->res, failure_key(&r->groups.v[group].failure));

	f.same = retest_matches_stored(r, &own, NULL);
	failure_clear(&own);
	if (!precedes(&f, &r->failures[group]))
		return;
	if (r->failures[group].is_compared && !f.counts && f.is_accepted == r->failures[group].is_accepted)
		return;
	f.run = copy_run(candidate_of(&t->cfg, NULL), &t->cfg.faults->plan);
	result_copy(&f.res, &t->res);
	buf_add(&f.runs, r->failures[group].runs.data, r->failures[group].runs.len);
	clear_failure(&r->failures[group]);
	r->failures[group] = f;
}

void retest_add_failure(struct retest *r, const struct trial *t, bool counts)
{
	const struct retest_failure f = {.counts = counts, .is_accepted = t->known, .number = t->run - 1};
	const size_t known = r->groups.n;

	groups_add(&r->groups, t->cfg.seed, &t->res);
	r->failures = xrealloc(r->failures, r->groups.n * sizeof *r->failures);
	for (size_t i = 0; i < r->groups.n; i++) {
		if (i >= known)
			r->failures[i] = (struct retest_failure){.number = UINT64_MAX, .is_accepted = true};
		if (i < known && !failure_shown_by(&r->groups.v[i].failure, &t->res))
			continue;
		buf_add(&r->failures[i].runs, &f.number, sizeof f.number);
		offer_as_representative(r, i, f, t);
		if (!counts && outcome_of(&t->res) == OUTCOME_FAILED)
			ARRAY_APPEND(r->listed, r->nlisted, (struct retest_listed){t->run - 1, i, t->known});
	}
}

/* Returns whether the symptom `other` counts as a part of the symptom `group`, because the same runs show both. */
static bool accompanies(const struct retest *r, size_t other, size_t group)
{
	const struct retest_failure *f = &r->failures[group], *g = &r->failures[other];

	return f->counts && g->counts && retest_rank(r, f) < retest_rank(r, g) && f->runs.len == g->runs.len &&
	       !memcmp(f->runs.data, g->runs.data, f->runs.len) &&
	       failure_can_accompany(&r->groups.v[group].failure, &r->groups.v[other].failure);
}

void retest_join_same_runs(struct retest *r)
{
	for (size_t other = r->groups.n; other--;)
		for (size_t group = 0; group < r->groups.n; group++) {
			if (!accompanies(r, other, group))
				continue;
			strvec_add(&r->failures[group].also, r->groups.v[other].what);
			for (size_t i = 0; i < r->failures[other].also.n; i++)
				strvec_add(&r->failures[group].also, r->failures[other].also.v[i]);
			clear_failure(&r->failures[other]);
			memmove(&r->failures[other], &r->failures[other + 1],
				(r->groups.n - other - 1) * sizeof *r->failures);
			groups_remove(&r->groups, other);
			r->nlisted = 0; /* its indexes are stale, and it is not needed once a failure counts */
			break;
		}
}

void retest_count_listed(struct retest *r, size_t group)
{
	ENSURE(!retest_first_failure(r));
	r->failures[group].counts = r->failures[group].res.is_retested = true;
	for (size_t i = 0; i < r->nlisted; i++)
		if (r->listed[i].group == group) {
			json_object_set_new(json_array_get(r->objects, r->listed[i].number), "only_listed",
					    json_false());
			r->en.tally.known -= r->listed[i].is_accepted;
			r->en.tally.unclear -= !r->listed[i].is_accepted;
		}
	unnoticed_remove_accepted(&r->en.reporter.excused, &r->groups.v[group].failure);
	tally_worsen(&r->en.tally, STATUS_FAIL);
}

size_t retest_rank(const struct retest *r, const struct retest_failure *f)
{
	size_t rank = 0;

	for (const struct retest_failure *other = r->failures; other < r->failures + r->groups.n; other++)
		rank += precedes(other, f) || (other < f && !precedes(f, other));
	return rank;
}

const struct retest_failure *retest_first_failure(const struct retest *r)
{
	for (size_t i = 0; i < r->groups.n; i++)
		if (r->failures[i].counts && !retest_rank(r, &r->failures[i]))
			return &r->failures[i];
	return NULL;
}

void retest_clear_failures(struct retest *r)
{
	for (size_t i = 0; i < r->groups.n; i++)
		clear_failure(&r->failures[i]);
	free(r->failures);
	free(r->listed);
	groups_clear(&r->groups);
}

/* ---- run directories ---- */

/* The repetition of a failure's run. It has its own copy of the run, because later results may replace the failure's.
 */
struct keeping {
	struct retest *r;
	size_t group;
	uint64_t number;
	struct candidate run;
};

static enum source_answer next_kept(void *ctx, uint64_t n, struct trial *t)
{
	const struct keeping *k = ctx;

	t->scenario = k->r->subject.o.scenario;
	candidate_configure(&k->run, &t->cfg, &t->faults, &t->scenario);
	if (k->r->sorts.data[k->number] != SORT_CLOSE)
		config_renew_behaviours(&t->cfg);
	return SOURCE_TRIAL;
}

static void name_kept(void *ctx, struct trial *t)
{
	const struct keeping *k = ctx;
	struct retest *r = k->r;
	char *name;

	if (r->failures[k->group].number != k->number)
		return;
	name = xstrdup(r->name);
	retest_treat_match_as_failure(&t->res);
	if (failure_shown_by(&r->groups.v[k->group].failure, &t->res))
		t->dir = xasprintf(RUNDIR_PARENT "/%s.retest-%" PRIu64, basename(name), k->number);
	else
		reporter_message(&r->en.reporter,
				 "the run did not fail in the same way again; use -check to find the difference");
	free(name);
}

/* Records the path of a kept run directory in its failure. */
static void note_kept(void *ctx, struct trial *t)
{
	const struct keeping *k = ctx;
	const char *from = k->r->from;
	char *cwd = getcwd(NULL, 0);

	if (t->dir)
		k->r->failures[k->group].dir =
			cwd && from && strcmp(cwd, from) != 0 ? xasprintf("%s/%s", cwd, t->dir) : xstrdup(t->dir);
	free(cwd);
}

void retest_keep_failure(struct retest *r, size_t group)
{
	const struct retest_failure *f = &r->failures[group];
	struct keeping k = {r, group, f->number, copy_run(f->run, f->run.plan)};

	engine_run(&r->en, &(struct source){.ctx = &k,
					    .count = 1,
					    .next = next_kept,
					    .result = name_kept,
					    .release = note_kept,
					    .aside = true,
					    .stores = true});
	clear_run(&k.run);
}

void retest_keep_failures(struct retest *r)
{
	for (size_t i = 0; i < r->groups.n; i++) {
		const struct retest_failure *f = &r->failures[i];

		if (!f->is_compared && f->res.cls != CLASS_HARNESS && retest_rank(r, f) < RETEST_KEPT_MAX &&
		    (f->counts || !verdict_by_host(&f->res)))
			retest_keep_failure(r, i);
		/* Readers of -json take "run_folder" for a failure of the command. */
		if (f->dir)
			json_object_set_new(json_array_get(r->objects, f->number),
					    f->counts ? "run_folder" : "listed_folder",
					    json_bytes(f->dir, strlen(f->dir)));
	}
}
