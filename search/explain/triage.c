/*
 * Failed runs are grouped by symptom, and each symptom of a run must go to a find. A run fits a find if it can have
 * failed for that find's cause: for example, it has one of the find's families of faults, and ran without the find's
 * remedy. If a find of the symptom fits, and no remedy or pin needs a test, triage_add() assigns the run at once.
 * Otherwise it queues the run for examine_symptom(), which takes the first of these steps that succeeds:
 * 1. Shrink the run if it could improve on the finds of its symptom. It could if it fails with milder faults, if it is
 *    likely while they are not, or if a find still has a long chain of faults and the run has far fewer.
 * 2. Give it to a pin of -known that accepts the faults that it needs.
 * 3. Give it to a find whose shrunk run has this symptom too, or whose remedy removes the failure, or that needs only a
 *    restart if the run also fails without lost operations.
 * 4. If enough runs of the symptom have been shrunk in vain, give it to one of that symptom's finds unshrunk. Do so too
 *    if time is up, unless the run cannot have their causes. This step never chooses a known or tolerated find.
 * 5. Shrink it. It then joins a find with the same cause, or becomes a new one. The shrink ends early if the cause
 *    that it names already has a find.
 */
#include "search/explain/triage.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/remove_tree.h"
#include "judge/giving_up.h"
#include "run/config/plan/message_log.h"
#include "run/observed.h"
#include "run/result.h"
#include "run/result/cost.h"
#include "search/clock/clock.h"
#include "search/hunt/dates/dates.h"
#include "search/hunt/recipe.h"
#include "search/explain/disk_options.h"
#include "search/explain/finds/find_values.h"
#include "search/explain/fit.h"
#include "search/explain/joining.h"
#include "search/explain/known.h"
#include "search/explain/lasting.h"
#include "search/explain/likely/likelihood.h"
#include "search/explain/likely/triage_likely.h"
#include "search/explain/runs.h"
#include "search/explain/same_run.h"
#include "search/explain/finds/signature.h"
#include "store/pack/folder.h"
#include "symptom/anomalies.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

/*
 * Returns the failure that defines a group. Any further run may move the groups and invalidate the pointer, but a copy
 * of the struct stays valid.
 */
static const struct failure *failure_of_group(const struct triage *tr, size_t group)
{
	return &tr->finds.groups.v[group].failure;
}

/* ---- the outcome ---- */

/* Adds the group to each pin that has its symptom. */
static void match_pins(struct triage *tr, const struct trial *t, size_t group)
{
	struct failure own = failure_of(&t->res, failure_key(failure_of_group(tr, group)));

	for (size_t i = 0; i < tr->finds.n && tr->finds.v[i]->pin; i++)
		if (verdict_status(t->res.cls) == STATUS_FAIL && signature_has_symptom(signature(tr->finds.v[i]), &own))
			find_add_group(tr->finds.v[i], group);
	failure_clear(&own);
}

static json_t *acceptance_json(const struct find *find)
{
	if (find->pin)
		return json_pack("{s:o}", "known", json_bytes(find->pin, strlen(find->pin)));
	if (clock_blames_expiry(&find->record.causes))
		return json_pack("{s:b}", "tolerated_expiry", true);
	return json_pack("{s:I}", "tolerated_stall_ns", (json_int_t)find->stall_ns);
}

/*
 * Assigns the run's symptom `group` to the find: it counts the run, updates what later runs do to avoid the find, and
 * marks whether the trial is known. A trial is known only if all its symptoms belong to known or tolerated finds. Its
 * reproduce command is that of a find that fails the hunt, if it has one.
 */
static void attribute(struct triage *tr, struct trial *t, struct find *find, size_t group)
{
	if (!find->count && find->pin) {
		failure_assign(&find->record.failure, failure_of_group(tr, group));
		find->index = t->index;
	}
	if (!find->record.dir && t->dir)
		find_set_dir(find, t->dir);
	if (find->examined_run != t->run) {
		find->unexplained_runs += find->last_run != t->run && triage_rules_out(t, find);
		find_count(find, t->run);
	}
	if (t->kept)
		find->examined_run = t->run;
	/* An unnamed stop does not give the find its group, because a clear failure may have the same last words. */
	if (!find_has_group(find, group))
		find_add_also(find, failure_of_group(tr, group)->text);
	if (avoidance_is_empty(&find->avoidance))
		find->avoided_after = tr->started;
	find_learn(find, trial_applied(t));
	avoidance_merge(&tr->avoidance, &find->avoidance);
	if (!find_is_accepted(find) || t->known) {
		buf_reset(&t->command);
		buf_add(&t->command, find->record.command.data, find->record.command.len);
	}
	find->is_unclear &= outcome_unclear(&t->res) != NULL;
	t->known &= find_is_accepted(find);
	json_decref(t->members);
	t->members = t->known ? acceptance_json(find) : NULL;
}

static bool is_in(const struct triage *tr, const struct trial *t, size_t group)
{
	return failure_shown_by(failure_of_group(tr, group), &t->res);
}

bool triage_add(struct triage *tr, struct trial *t, const char *dir)
{
	struct groups *groups = &tr->finds.groups;
	const size_t before = groups->n;
	bool has_new_find = false, needs_dir = false;

	/* Group the run by its symptoms, and see whether each of those has an obvious find. */
	groups_add(groups, t->run, &t->res);
	tr->samples = xrealloc(tr->samples, groups->n * sizeof *tr->samples);
	memset(tr->samples + before, 0, (groups->n - before) * sizeof *tr->samples);
	for (size_t g = 0; g < groups->n; g++) {
		const struct find *find;

		if (!is_in(tr, t, g))
			continue;
		match_pins(tr, t, g);
		find = triage_find_without_runs(tr, t, g);
		t->kept |= !find;
		needs_dir |= !find || !find->record.dir;
		has_new_find |= !find && !finds_of_group(&tr->finds, g) && !queue_has_announced(tr, g) &&
				!triage_may_tolerate(tr, t);
	}
	if (needs_dir)
		t->dir = xstrdup(dir);
	/* A new symptom is reported at once. Otherwise the verdict and the directory depend on what comes out. */
	t->postponed = t->kept && !has_new_find;
	t->known = !has_new_find;
	if (has_new_find)
		folder_replay_command(&t->command, dir);
	/* Assign the run now, or queue it for triage_examine(). */
	for (size_t g = 0; !t->kept && g < groups->n; g++)
		if (is_in(tr, t, g))
			attribute(tr, t, triage_same_unnamed_stop(tr, t, g) ?: triage_obvious_find(tr, t, g), g);
	if (t->kept)
		queue_add(tr, t);
	return groups->n > before;
}

/* ---- decisions that need further runs ---- */

/*
 * Counts a check of the find's cause, and sets the earliest run for the next one. Checks of a frequent find become
 * rarer, to leave time for the search.
 */
static void count_cause_probe(const struct exam *x, struct find *find)
{
	enum { FREE_PROBES = 3, RUNS_PER_PROBE = 4 };

	if (++find->cause_probes > FREE_PROBES)
		find->next_probed_run = x->t->run + (uint64_t)RUNS_PER_PROBE * find->cause_probes;
}

/* Returns a find that needs only a restart, if the run still fails when its power losses take nothing. */
static struct find *find_by_restart(const struct exam *x, size_t group)
{
	const struct failure failure = *failure_of_group(x->tr, group);
	const struct suspect suspect = {x->tr, x->t, &failure};
	const struct finds *f = &x->tr->finds;

	for (size_t i = 0; x->t->dir && i < f->n; i++) {
		struct find *find = f->v[i];

		if (find_has_group(find, group) && !find->avoidance.remedy && triage_fits(x->t, find) &&
		    triage_checks_cause(x->tr, x->t, find))
			return triage_repeat_without(&suspect, INGREDIENT_LOST_OPERATION, HARM_NONE) == SYMPTOM_STAYS
				       ? find
				       : NULL;
	}
	return NULL;
}

/*
 * Returns the first pin of -known that further runs show to be this failure (triage_accepts()), or NULL. It skips the
 * pins with a remedy or a place, because only that remedy or shrinking can show their cause.
 */
static struct find *find_accepting_pin(const struct exam *x, size_t group)
{
	const struct failure failure = *failure_of_group(x->tr, group);
	const struct suspect suspect = {x->tr, x->t, &failure};
	const struct finds *f = &x->tr->finds;

	for (size_t i = 0; x->t->dir && i < f->n && f->v[i]->pin; i++) {
		struct find *find = f->v[i];

		if (find_has_group(find, group) && !find->avoidance.remedy && !signature_is_located(signature(find)) &&
		    triage_fits(x->t, find) && triage_accepts(&suspect, find))
			return find;
	}
	return NULL;
}

/*
 * Returns whether the find should not fail the command, because it needs a date at which something has expired, or a
 * stall beyond -max-stall. Shrinking may have ended before it tried a stall as short as -max-stall, so one more run
 * tries that, and lowers the find's stall if it fails. Only a shrink can show an expiry, so with -shrink 0 such a
 * failure does fail the command.
 */
static bool tolerate(const struct exam *x, struct find *find)
{
	const int64_t limit_ns = x->tr->o->max_stall_ns;
	struct run_result res;
	bool fails;

	if (find_symptom_is_cause(find)) /* all later runs with the symptom join this find, also without a stall */
		return false;
	if (recipe_has_date(x->t->user))
		return clock_blames_expiry(&find->record.causes);
	if (!triage_may_tolerate(x->tr, x->t) || find->stall_ns <= limit_ns)
		return false;
	if (!limit_ns || !x->t->dir)
		return true;
	triage_probe(x->tr, (struct probe_request){.dir = find->record.dir, .stall_ns = limit_ns}, &res);
	fails = verdict_status(res.cls) == STATUS_FAIL;
	run_result_clear(&res);
	if (fails) {
		find->stall_ns = limit_ns;
		find_say_as(&find->record.notes, ROLE_SCOPE, "also fails with a stall as short as -max-stall");
	}
	/* If a signal prevented that run, the reported failure is not tolerated. */
	return !fails && !(x->tr->en->tally.signal && triage_is_reported(x->tr, find));
}

/* Returns whether a pin, a long stall or a date might excuse the failure. */
static bool may_be_accepted(const struct exam *x, size_t group)
{
	const struct find *earlier = finds_of_group(&x->tr->finds, group);

	return (earlier && earlier->pin) || recipe_stall_ns(x->t->user) > x->tr->o->max_stall_ns ||
	       recipe_has_date(x->t->user);
}

/* If pins have the find's symptom but none has its kinds of anomaly, adds a note that says so. */
static void note_other_anomaly(const struct triage *tr, struct find *find)
{
	const struct find *pin = finds_pin_of_other_anomaly(&tr->finds, &find->record.failure);
	struct buf own = {}, pinned = {};

	if (!pin)
		return;
	anomalies_describe(&find->record.failure, &own);
	anomalies_describe(&pin->pinned, &pinned);
	if (pinned.len)
		find_say_as(&find->record.notes, ROLE_NOTE,
			    "%s is for other anomalies (%s); if this one (%s) is known too, pin it", pin->pin,
			    pinned.data, own.data);
	else
		find_say_as(&find->record.notes, ROLE_NOTE,
			    "%s names no anomaly, so it accepts no invalid history; pin the bug again", pin->pin);
	buf_clear(&own);
	buf_clear(&pinned);
}

/*
 * Shrinks the run for one symptom, and returns the earlier find that it joins, or else a new find. `position` is the
 * number of symptoms that are still to be examined. Each find needs a directory, and the last one gets the run's own if
 * that is free.
 */
static struct find *find_by_shrinking(struct exam *x, size_t group, size_t position)
{
	struct triage *tr = x->tr;
	/* The group's failure comes from its first run, in which another assertion of the test may have failed. */
	struct failure own = failure_of(&x->t->res, failure_key(failure_of_group(tr, group)));
	struct find *fresh = find_new(&own, x->t, x->t->dir ? x->t->dir : "the run directory");
	const bool has_new_cause = triage_has_new_cause(tr, x->t, group);
	struct find *alike;

	failure_clear(&own);
	/* Shrink the run, unless that is not allowed or not needed. */
	find_add_group(fresh, group);
	triage_note_setup(tr, fresh, x->t->res.setup);
	fresh->stall_ns = recipe_stall_ns(x->t->user);
	x->joined = NULL;
	if (x->may_shrink && x->t->dir && !tr->en->tally.signal && !triage_leaves_unshrunk(tr, fresh)) {
		char *to =
			position || x->dir_in_use ? xasprintf("%s.%zu", x->t->dir, position + 1) : xstrdup(x->t->dir);

		tr->samples[group] += !x->seeks_simpler && !has_new_cause;
		/* A run that is shrunk although its symptom has a find is meant to differ from that. */
		x->compared_finds = finds_of_group(&tr->finds, group) ? SIZE_MAX : tr->finds.n;
		triage_shrink(x, fresh, to);
		free(to);
	}
	if (x->joined) {
		tr->samples[group] += has_new_cause;
		find_free(fresh);
		return x->joined;
	}
	if (x->may_shrink && tr->en->tally.signal && !fresh->record.shrunk)
		find_say_as(&fresh->record.notes, ROLE_NOTE,
			    "the hunt was interrupted before it explained this; run simrun shrink to find the cause");
	/* Decide whether the new find is tolerated, and add its hints and its rating. */
	fresh->harm = MIN(fresh->harm, harm_of_plan(trial_applied(x->t)));
	find_suggest_dependency(fresh, &tr->stock);
	fresh->tolerated = tolerate(x, fresh);
	triage_note_options(tr, x->t, fresh);
	triage_note_disk_options(tr, fresh);
	note_other_anomaly(tr, fresh);
	if (!fresh->tolerated && (!fresh->record.shrunk || clock_blames_date(&fresh->record.causes)))
		recipe_describe_date(x->t->user, &fresh->record.notes);
	triage_rate(tr, fresh);
	fresh->avoided_after = tr->started;
	/* Append the new find, or merge it into an earlier one with the same cause. */
	alike = finds_alike(&tr->finds, fresh, &x->t->cfg);
	if (!alike || triage_find_is_likelier(tr, fresh, alike))
		return finds_append(&tr->finds, fresh);
	tr->samples[group] += has_new_cause; /* such a shrink counts only if it was in vain */
	if (fresh->record.shrunk && !(triage_would_replace(x, alike, fresh) && find_take_if_simpler(alike, fresh)) &&
	    strcmp(fresh->record.dir, x->t->dir) != 0)
		remove_tree_at(AT_FDCWD, fresh->record.dir);
	join_finds(tr, alike, fresh);
	return alike;
}

/*
 * Returns a find with the run's symptom that is neither known nor tolerated, preferably one whose cause the run can
 * have. This is the fallback when no remedy helps. Returns NULL if there is none, or if the run should be shrunk
 * instead.
 */
static struct find *find_by_default(const struct exam *x, size_t group)
{
	const struct finds *f = &x->tr->finds;
	struct find *chosen = NULL;

	if (x->may_shrink && (triage_wants_sample(x->tr, x->t, group) || triage_was_overtaken(x->tr, x->t, group)))
		return NULL;
	for (size_t i = 0; i < f->n; i++) {
		struct find *find = f->v[i];

		if (find_has_group(find, group) && !find_is_accepted(find) &&
		    (!chosen || (!triage_fits(x->t, chosen) && triage_fits(x->t, find))))
			chosen = find;
	}
	return chosen;
}

/*
 * Returns whether the symptom occurs with milder faults than any of its finds needs. It may repeat the run without its
 * most severe faults.
 */
static bool has_milder_cause(const struct exam *x, size_t group)
{
	const struct failure failure = *failure_of_group(x->tr, group);
	const struct suspect suspect = {x->tr, x->t, &failure};
	struct find *find = x->may_shrink && x->t->dir ? triage_hiding_find(x->tr, x->t, group) : NULL;

	if (!find)
		return triage_harsher_find(&x->tr->finds, group, harm_of_plan(trial_applied(x->t))) != NULL;
	find->milder_probes++;
	return triage_repeat_without(&suspect, 0, find->harm) == SYMPTOM_STAYS;
}

/*
 * Assigns the run's symptom `group` to an existing or a new find. To decide which, it may repeat the run with the
 * remedies of earlier finds, or shrink it; the top of this file lists the steps.
 */
static void examine_symptom(struct exam *x, size_t group, size_t position)
{
	const struct failure failure = *failure_of_group(x->tr, group);
	struct find *find = x->may_shrink && x->t->dir ? triage_find_with_longer_chain(x->tr, x->t, group) : NULL;

	/* Find out whether the failure might be accepted, because the runs that decide that have no deadline. */
	x->group = group;
	x->decides = true;
	if (triage_has_given_up(x->tr, x->t, &failure)) {
		x->t->cfg.giving_up = GIVING_UP_CONFIRMED; /* a replay then needs no further runs */
		x->t->known = false;
		giving_up_apply(&x->t->res);
		return;
	}
	if (triage_same_unnamed_stop(x->tr, x->t, group)) {
		attribute(x->tr, x->t, triage_same_unnamed_stop(x->tr, x->t, group), group);
		return;
	}
	x->decides = may_be_accepted(x, group);
	/* Step 1: shrink the run if it could improve on the existing finds. */
	x->seeks_simpler = find != NULL;
	if (find)
		find->simpler_tries++;
	find = find || triage_run_is_likelier(x->tr, x->t, group) || has_milder_cause(x, group)
		       ? find_by_shrinking(x, group, position)
		       : triage_obvious_find(x->tr, x->t, group);
	if (!find)
		/* Step 2: a pin accepts it. */
		find = find_accepting_pin(x, group);
	if (!find)
		/* Step 3: it has the shrunk run, the remedy or the restart of a find. */
		find = triage_join_same_run(x->tr, x->t, group);
	if (!find)
		find = join_by_remedy(x, 0);
	if (!find)
		find = find_by_restart(x, group);
	if (!find)
		/* Steps 4 and 5: it joins a find unshrunk, or is shrunk. */
		find = find_by_default(x, group);
	if (!find)
		find = find_by_shrinking(x, group, position);
	if (find->count && triage_checks_cause(x->tr, x->t, find))
		count_cause_probe(x, find);
	attribute(x->tr, x->t, find, group);
	x->dir_in_use |= x->t->dir && find->record.dir && !strcmp(find->record.dir, x->t->dir);
}

void triage_examine(struct exam *x)
{
	struct triage *tr = x->tr;
	struct trial *t = x->t;

	x->may_shrink = (!tr->search_ended || tr->passing.is_known) && triage_may_shrink(tr, t);
	x->dir_in_use = t->res.matched_output || triage_first_shows_reported(tr, t);
	for (size_t i = 0; i < x->ngroups; i++)
		examine_symptom(x, x->groups[i], x->ngroups - 1 - i);
	if (t->postponed && t->dir && !x->dir_in_use && !tr->o->run.keep) {
		remove_tree_at(AT_FDCWD, t->dir);
		free(t->dir);
		t->dir = NULL;
	}
}

/* ---- the whole ---- */

int triage_open(struct triage *tr, struct err *e)
{
	if (tr->o->run.for_s && !tr->o->watcher) /* a watcher's -for is only a slice of its time */
		tr->deadline_ms = sweep_now_ms() + budget_deadline_ms(tr->o->run.for_s * 1000);
	if (tr->o->known && finds_read_known(&tr->finds, tr->o->known, tr->o->run.cfg.test, e) < 0)
		return err_wrap(e, "-known");
	for (size_t i = 0; i < tr->finds.n; i++) {
		/* A search that does not shrink every failure can recognise a pinned race only by its stored lines. */
		if (tr->o->shrink_runs && !(tr->o->likely && tr->o->likely->report))
			find_forget_race_remedy(tr->finds.v[i]);
		/* A pin that needs other values is avoided only once a run has matched it. */
		if (!find_values_lack(&tr->finds.v[i]->record.causes, &tr->o->run.cfg, true))
			avoidance_merge(&tr->avoidance, &tr->finds.v[i]->avoidance);
	}
	return 0;
}

/*
 * Records what triage needs from the run without faults. If the run's history is checked, no server counts as a stock
 * dependency, wherever it is installed.
 */
void triage_take_profile(struct triage *tr, const struct run_result *res)
{
	struct observed seen;

	tr->declares_setup = res->setup != SETUP_OPEN;
	observed_view(&res->observed, &seen);
	for (const struct sent_message *m = NULL; (m = message_log_next(&seen.messages, m));)
		tr->has_other_clients |= m->place.from && m->place.to;
	for (size_t i = 1; !res->ops.ok && i < seen.run.nnodes; i++)
		if (seen.node[i].is_stock && !seen.node[i].is_dependency)
			strvec_add(&tr->stock, seen.node[i].name);
}

void triage_count_run(struct triage *tr, const struct trial *t)
{
	if (t->res.cls == CLASS_PASS) {
		tr->passed.runs++;
		tr->passed.cost_us += run_cost_us(&t->res);
	}
	for (size_t i = 0; i < tr->finds.n; i++)
		tr->finds.v[i]->avoided_runs += triage_has_avoided(t, tr->finds.v[i]);
}

void triage_clear(struct triage *tr)
{
	finds_clear(&tr->finds);
	avoidance_clear(&tr->avoidance);
	strvec_clear(&tr->stock);
	json_decref(tr->passing.switches);
	free(tr->samples);
	ENSURE(!tr->nexams);
	free(tr->exams);
}
