#include "search/retest/retest.h"

#include "base/mem.h"
#include "base/tmpdir.h"
#include "judge/giving_up.h"
#include "report/text/status_line.h"
#include "report/text/unusual_output.h"
#include "run/behaviour.h"
#include "run/host_files/epoch.h"
#include "run/result.h"
#include "search/retest/rehunt.h"
#include "search/explain/budget.h"
#include "search/explain/finds/own_syncs.h"
#include "store/migrate/retest.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- outcomes ---- */

static bool has_fired_kind(const struct plan *applied, const struct fault_kind *kind)
{
	plan_each(entry, applied)
		if (entry->spec.kind == kind && plan_fired_at(entry) >= 0)
			return true;
	return false;
}

/*
 * Counts which stored faults fired in this run. If none of those that mattered did, it marks the run as a control,
 * which is no evidence for a pass. A fault need not have an effect, because a fix often makes the program immune to it.
 */
static void note_hits(struct retest *r, struct trial *t, enum retest_sort sort)
{
	bool any_mattered = false, any_hit = false;

	for (size_t i = 0; i < r->subject.plan.n; i++) {
		const struct plan_entry *stored = &r->subject.plan.v[i];
		const bool hit = sort == SORT_HUNTED
					 ? has_fired_kind(trial_applied(t), stored->spec.kind)
					 : plan_fired_at(plan_lookup(trial_applied(t), stored->spec.id)) >= 0;

		r->hits[i] += hit && sort == SORT_CLOSE;
		any_mattered |= plan_mattered(stored);
		any_hit |= hit && plan_mattered(stored);
	}
	t->control |= any_mattered && !any_hit;
}

/*
 * Records which stored power losses have had a lose= that names a written file. It removes the run's own gaps about
 * that, because the variations and the hunt choose other losses.
 */
static void note_losses(struct retest *r, struct trial *t, enum retest_sort sort)
{
	plan_each(stored, &r->subject.plan) {
		const char *id = stored->spec.id;
		const struct plan_entry *own = sort == SORT_HUNTED ? NULL : plan_lookup(trial_applied(t), id);

		if (plan_fired_at(own) < 0 || !fault_kind_has(own->spec.kind, "lose") || t->res.cls != CLASS_PASS ||
		    !fault_kind_has(stored->spec.kind, "lose") || !fault_spec_text(&stored->spec, "lose") ||
		    strcmp(fault_spec_text(&own->spec, "lose") ?: "", fault_spec_text(&stored->spec, "lose")) != 0)
			continue;
		gap_add(gaps_contain(&t->res.gaps, GAP_UNMATCHED_LOSS, id) ? &r->en.tally.gaps
									   : &r->en.tally.refuted_gaps,
			GAP_UNMATCHED_LOSS, id);
	}
	gaps_remove(&t->res.gaps, GAP_UNMATCHED_LOSS, NULL);
}

static void note_json(struct retest *r, const struct trial *t, enum retest_sort sort, bool same, bool listed)
{
	static const char *const names[SORTS] = {"close", "distant", "hunt"};
	json_t *j = result_json(&t->cfg, t->cfg.seed, &t->res);

	json_object_set_new(j, "retest", json_bytes(r->name, strlen(r->name)));
	json_object_set_new(j, "neighbour", json_integer((json_int_t)t->run - 1));
	json_object_set_new(j, "chosen_as", json_string(names[sort]));
	json_object_set_new(j, "same_failure", json_boolean(same));
	json_object_set_new(j, "only_listed", json_boolean(listed));
	json_object_set_new(j, "plan", plan_texts_json(&t->cfg.faults->plan));
	while (json_array_size(r->objects) < t->run)
		json_array_append_new(r->objects, json_null());
	json_array_set_new(r->objects, t->run - 1, j);
}

/* Records what the stored run or the run without faults has shown. The other neighbours are derived from that. */
static void note_first_runs(struct retest *r, struct trial *t)
{
	struct observed stored;
	struct plan applied;

	if (t->run - 1 == NEIGHBOUR_STORED)
		result_copy(&r->stored, &t->res);
	else
		plan_copy(&r->around.profile, trial_applied(t));
	if (t->run - 1 == NEIGHBOUR_PROFILE && t->res.cls == CLASS_PASS)
		r->usual_output = usual_output_of(t->cfg.output_fd);
	if (!verdict_by_host(&t->res)) { /* where the wall-clock limit ends a run depends on the host */
		r->around.length_ns = MAX(r->around.length_ns, t->res.virtual_ns);
		r->around.calls = MAX(r->around.calls, t->res.calls);
	}
	if (r->runs[SORT_CLOSE].done < NEIGHBOUR_VARIED - 1 || verdict_by_host(&r->stored))
		return;
	observed_view(&r->stored.observed, &stored);
	plan_from_result(&applied, &r->stored.plan);
	neighbours_share_startup(&r->around, stored.run.startup, &applied);
	plan_clear(&applied);
}

/*
 * Returns whether the neighbour has dropped the lose= of a stored power loss. It then loses other operations, and can
 * reach other bugs, as a hunt does.
 */
static bool has_other_losses(const struct retest *r, const struct trial *t)
{
	plan_each(stored, &r->subject.plan) {
		const struct plan_entry *own = plan_lookup(&t->plan, stored->spec.id);

		if (own && fault_kind_has(own->spec.kind, "lose") && fault_spec_text(&stored->spec, "lose") &&
		    !fault_spec_text(&own->spec, "lose"))
			return r->subject.failure != NULL;
	}
	return false;
}

/*
 * Returns whether the result is a bad one that a retest may mention in its report without failing. That is never so for
 * nondeterminism and errors of simrun.
 */
static bool is_only_listed(const struct run_result *res)
{
	return outcome_is_bad(res) && res->cls != CLASS_HARNESS && verdict_status(res->cls) != STATUS_UNREPEATABLE;
}

static bool knows(void *ctx, const struct run_result *res)
{
	const struct retest *r = ctx;

	return r->known && finds_know(r->known, res);
}

static void result(void *ctx, struct trial *t)
{
	struct retest *r = ctx;
	const uint64_t number = t->run - 1;
	const enum retest_sort sort = (enum retest_sort)r->sorts.data[number];
	bool is_real, known, same, listed;

	if (sort == SORT_HUNTED)
		rehunt_result(t);
	retest_treat_match_as_failure(&t->res);
	pinned_test_check(&r->test, &t->res);
	/* As in a hunt, a burst of ticks that no healthy machine has excuses a failure, unless the stored run had it.
	 */
	is_real = sort == SORT_CLOSE || clock_has_healthy_ticks(&t->cfg, &t->res.ticks);
	/* Decide whether the run has the stored failure, or another one that is only listed. */
	same = is_real && retest_has_stored_symptom(r, &t->res);
	t->res.is_retested = same;
	if (!same &&
	    giving_up_of(&t->cfg, &t->res) != GIVING_UP_NO) /* only a hunt makes the runs that could confirm it */
		giving_up_apply(&t->res);
	known = knows(r, &t->res);
	listed = (sort != SORT_CLOSE || has_other_losses(r, t) || known) && !same && !t->res.matched_output &&
		 is_only_listed(&t->res);
	t->known = listed && outcome_of(&t->res) == OUTCOME_FAILED && (known || !is_real);
	if (listed && !t->known)
		t->unclear = "a run has another failure than the stored one";
	/* Update the counts and the records. */
	note_hits(r, t, sort);
	note_losses(r, t, sort);
	if (number < NEIGHBOUR_VARIED)
		note_first_runs(r, t);
	r->runs[sort].done++;
	if ((same || t->res.matched_output) && (!r->runs[sort].same++ || number < r->runs[sort].first_same))
		r->runs[sort].first_same = number;
	if (r->options->json_path)
		note_json(r, t, sort, same, listed);
	if (outcome_is_bad(&t->res))
		retest_add_failure(r, t, !listed);
	if (sort == SORT_CLOSE)
		tally_add(&r->close, t);
}

/* ---- runs ---- */

/*
 * Returns whether the retest's run with this number is a close variation of the stored run, a distant one, or a run of
 * the hunt. The three alternate, so that -for and -until-fail cut none of them off. From 4 runs on, the hunt has half.
 */
static enum retest_sort sort_in_turn(const struct retest *r, uint64_t number)
{
	enum { DISTANT_ONE_IN = 8, DISTANT_ONE_IN_WITH_SYNC = 4 };
	const unsigned distant_period =
		neighbours_wait_for_sync(&r->around) ? DISTANT_ONE_IN_WITH_SYNC : DISTANT_ONE_IN;

	if (!r->hunt || number < NEIGHBOUR_VARIED)
		return SORT_CLOSE;
	if (number % 2 == 0 || number == NEIGHBOUR_VARIED + 1)
		return SORT_HUNTED;
	return number % distant_period == 1 ? SORT_DISTANT : SORT_CLOSE;
}

/*
 * Sets up *t as the next run of the hunt that tries other faults at the stored message or file, in place of the
 * neighbour with this number. Returns SOURCE_END if the neighbour is to run after all: for the first few numbers, once
 * in every eight, and whenever that hunt has no work.
 */
static enum source_answer next_at_sites(struct retest *r, uint64_t number, struct trial *t)
{
	enum { FIRST = 5, PERIOD = 8, LEFT_TO_NEIGHBOURS = 3 };
	enum source_answer answer;

	if (!r->at_sites || number < FIRST || number % PERIOD == LEFT_TO_NEIGHBOURS)
		return SOURCE_END;
	answer = rehunt_next(r->at_sites, t);
	if (answer == SOURCE_TRIAL)
		r->runs_for_sites = number + 1;
	return answer;
}

static enum source_answer next(void *ctx, uint64_t number, struct trial *t)
{
	struct retest *r = ctx;
	enum retest_sort sort = sort_in_turn(r, number);

	if (number >= NEIGHBOUR_VARIED && r->runs[SORT_CLOSE].done < NEIGHBOUR_VARIED)
		return SOURCE_WAIT;
	if (r->en.tally.worst == STATUS_HARNESS)
		return SOURCE_END;
	if (sort == SORT_HUNTED) {
		const enum source_answer answer = rehunt_next(r->hunt, t);

		if (answer == SOURCE_WAIT)
			return answer;
		sort = answer == SOURCE_END ? SORT_DISTANT : sort;
	} else if (sort == SORT_CLOSE) {
		const enum source_answer answer = next_at_sites(r, number, t);

		if (answer == SOURCE_WAIT)
			return answer;
		sort = answer == SOURCE_END ? sort : SORT_HUNTED;
	}
	if (sort == SORT_CLOSE)
		neighbour_make(&r->around, r->runs[sort].started, false, t);
	else if (sort == SORT_DISTANT)
		neighbour_make(&r->around, NEIGHBOUR_VARIED + r->runs[sort].started, true, t);
	r->runs[sort].started++;
	ENSURE(r->sorts.len == number);
	buf_addc(&r->sorts, (char)sort);
	t->run = number + 1;
	t->confirm = true;
	t->cfg.brief_stacks = false;                  /* the report shows these runs, and not their repetitions */
	t->cfg.observe |= number == NEIGHBOUR_STORED; /* shows where start-up ends */
	if (number == NEIGHBOUR_PROFILE)              /* a failure's timeline leaves out what this run prints too */
		t->cfg.output_fd = unnamed_file(&(struct err){});
	return SOURCE_TRIAL;
}

static void progress(void *ctx)
{
	const struct retest *r = ctx;
	const struct tally *tally = &r->en.tally;

	status_line_show(
		status_line_left(tally->elapsed_ms, r->options->for_s * 1000, tally->done, r->options->max_runs),
		"%" PRIu64 " of %" PRIu64 " runs  %" PRIu64 " failed", tally->done, r->options->max_runs,
		tally_bad(tally));
}

/*
 * Changes the subject's seed and lengthens its PATH, to imitate an edit for pin -check. Programs are then looked for in
 * one more directory, and their stacks begin elsewhere.
 */
static void lose_stored_timing(struct subject *s)
{
	const char *path = env_get(s->o.env.v, "PATH");
	char *longer = xasprintf("PATH=/nonexistent/another/machine/bin:%s", path ? path : "/usr/bin:/bin");

	env_put(&s->o.env, longer);
	env_put(&s->o.env_added, longer);
	s->o.cfg.env = (const char *const *)s->o.env.v;
	s->seed++;
	free(longer);
}

static int configure(struct retest *r)
{
	struct run_options *o = &r->subject.o;
	struct neighbourhood *around = &r->around;

	o->jobs = r->options->jobs;
	o->check = r->options->check;
	o->accepted_gaps = r->options->accepted_gaps;
	r->close.ignores_gaps = true; /* the engine's tally has them */
	o->max_failures = r->options->max_failures;
	migrate_for_retest(&o->cfg, o->bounds);
	/* The stored run may have been cleared of a leak or a spin, but today's code has not. */
	o->cfg.leftover_check = LEFTOVER_WATCH;
	run_options_override(o, r->options);
	own_syncs_keep(&r->subject.rec.causes, &r->subject.plan);
	if (r->drops_no_switch)
		o->cfg.no_switch = NULL;
	r->avoiding = remedy_apply(r->avoided, &o->cfg, &r->e);
	ENSURE(r->avoiding); /* shrinking has just run with these remedies */
	if (r->checks_pin)
		lose_stored_timing(&r->subject);
	*around = (struct neighbourhood){.options = o, .seed = r->seed, .length_ns = NS_PER_MS};
	around->stored = candidate_of(&o->cfg, &r->subject.plan);
	around->stored.cfg.seed = r->subject.seed;
	around->needs = dimensions_needed(&around->stored, &r->subject.rec.causes);
	r->hits = xnewn(uint64_t, r->subject.plan.n + 1);
	r->objects = json_array();
	if (engine_open(&r->en, o, REPORT_NONE) < 0)
		return -1;
	if (bounds_parse(&around->bounds, o->bounds, &r->en.e) < 0)
		return err_wrap(&r->en.e, "%s", r->name);
	/* A default date follows rebuilt files, as in a new run. */
	o->cfg.epoch_follows = !(around->needs & DIMENSION_DATES) && o->cfg.epoch_s >= EPOCH_EARLIEST_DEFAULT &&
			       o->cfg.epoch_s == epoch_after(o->cfg.epoch_s - 1);
	if (o->cfg.epoch_follows)
		around->stored.cfg.epoch_s = o->cfg.epoch_s = epoch_estimate(&o->cfg, o->cfg.hidden, NULL);
	o->cfg.mirror = NULL; /* today's files are under test */
	return 0;
}

bool retest_misses(const struct retest *r, size_t i)
{
	enum { RARE = 10 }; /* in fewer than one of so many runs */

	return plan_mattered(&r->subject.plan.v[i]) && r->hits[i] * RARE < r->runs[SORT_CLOSE].done;
}

/*
 * Records what the retest has left untested, and makes a pass inconclusive if it lacks evidence. The close variations
 * of the stored run need evidence of their own, because the hunt's passes do not make up for stored faults that leave
 * every run without a verdict.
 */
static void conclude(struct retest *r)
{
	struct tally *tally = &r->en.tally;

	for (size_t i = 0; i < r->subject.plan.n; i++)
		if (retest_misses(r, i))
			gap_add(&tally->gaps, GAP_IDLE_PIN, r->subject.plan.v[i].spec.id);
	if (r->lacks_profile)
		gap_add(&tally->gaps, GAP_NO_HUNT, "");
	if (r->changed_options.len)
		gap_add(&tally->gaps, GAP_COMPOSE_OPTION, r->changed_options.data);
	if (r->lacks_cause)
		gap_add(&tally->gaps, GAP_UNCOMPARED_CAUSE, "");
	if (!gaps_have(&tally->shared_gaps, GAP_IDLE_ACTION)) /* the hunt's runs need not have the stored action */
		gaps_add_all(&tally->gaps, &r->stored.gaps, GAP_BIT(GAP_IDLE_ACTION));
	if (command_judge(&r->close, &r->doubt) == STATUS_UNKNOWN && r->doubt.len)
		tally_doubt(tally, "%s", r->doubt.data);
	buf_reset(&r->doubt);
	command_judge(tally, &r->doubt);
	tally_gaps(tally, &r->gaps);
	r->accepted_gaps = tally_accepted_gaps(tally);
	if (tally->signal)
		tally_worsen(tally, STATUS_UNKNOWN);
}

static void run_all(struct retest *r)
{
	if (r->subject.failure || r->subject.o.cfg.until_output) {
		r->hunt = rehunt_new(&r->around, (r->options->max_runs + 1) / 2);
		r->at_sites = rehunt_at_sites(&r->around, (r->options->max_runs + 3) / 4);
	}
	if (r->options->for_s)
		r->deadline_ms = sweep_now_ms() + budget_deadline_ms(r->options->for_s * 1000);
	engine_run(&r->en, &(struct source){.ctx = r,
					    .count = r->options->max_runs,
					    .next = next,
					    .result = result,
					    .progress = progress,
					    .side_job = retest_choose_comparison,
					    .knows = knows,
					    .until_fail = r->options->until_fail,
					    .for_ms = r->options->for_s * 1000});
	if (r->hunt) {
		r->lacks_profile = rehunt_lacks_profile(r->hunt);
		rehunt_end(r->hunt, &r->tested);
		r->hunt = NULL;
	}
	if (r->at_sites)
		rehunt_end(r->at_sites, &r->tested);
	r->at_sites = NULL;
	retest_count_same_cause(r);
	retest_join_same_runs(r);
	if (!r->checks_pin)
		retest_keep_failures(r);
	retest_find_known_cause(r);
	conclude(r);
}

void retest_run(struct retest *r)
{
	const int64_t started_ms = sweep_now_ms();

	r->from = getcwd(NULL, 0);
	r->status = subject_enter(&r->subject, r->name, &r->e);
	if (r->status == STATUS_PASS) {
		subject_override_env(&r->subject, r->options);
		r->status = retest_update_services(r);
	}
	if (r->status == STATUS_PASS)
		r->status = pinned_test_prepare(&r->test, &r->subject, r->name, &r->e);
	if (r->status == STATUS_PASS) {
		if (configure(r) == 0 && pinned_test_verify(&r->test, &r->en, &r->e))
			run_all(r);
		if (engine_take_error(&r->en, &r->e))
			tally_worsen(&r->en.tally, STATUS_HARNESS);
		r->status = engine_close(&r->en);
	}
	r->elapsed_ms = sweep_now_ms() - started_ms;
}

void retest_clear(struct retest *r)
{
	retest_clear_failures(r);
	free(r->from);
	free(r->hits);
	buf_clear(&r->doubt);
	buf_clear(&r->gaps);
	buf_clear(&r->sorts);
	buf_clear(&r->changed_options);
	strvec_clear(&r->tested);
	tally_clear(&r->close);
	run_result_clear(&r->stored);
	plan_clear(&r->around.profile);
	fault_config_clear(&r->around.bounds.faults);
	json_decref(r->objects);
	json_decref(r->usual_output);
	json_decref(r->avoiding);
	json_decref(r->met_remedy);
	pinned_test_clear(&r->test);
	subject_clear(&r->subject);
}
