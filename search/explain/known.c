#include "search/explain/known.h"

#include "base/mem.h"
#include "run/observed.h"
#include "search/explain/finds/find_sites.h"
#include "search/explain/runs.h"

/* Repeats the run with another plan, and returns whether the symptom stays. `disks` is as in struct probe_request. */
static enum recurrence repeat_with(const struct suspect *s, const struct plan *plan, const struct buf *disks)
{
	enum recurrence recurrence = SYMPTOM_GOES;
	struct run_result res;

	triage_probe(s->tr, (struct probe_request){.dir = s->t->dir, .plan = plan, .disks = disks}, &res);
	if (outcome_of(&res) == OUTCOME_ERROR)
		recurrence = SYMPTOM_UNCLEAR;
	else if (outcome_of(&res) == OUTCOME_FAILED && failure_shown_by(s->failure, &res))
		recurrence = SYMPTOM_STAYS;
	run_result_clear(&res);
	return recurrence;
}

enum recurrence triage_repeat_without(const struct suspect *s, unsigned ingredients, enum harm from)
{
	enum recurrence recurrence;
	struct plan plan;

	plan_copy(&plan, trial_applied(s->t));
	ingredients_remove(&plan, ingredients);
	if (from != HARM_NONE)
		harm_remove(&plan, from);
	recurrence = repeat_with(s, &plan, NULL);
	plan_clear(&plan);
	return recurrence;
}

/*
 * Returns whether the symptom disappears without the faults and lost operations on messages or files that the pin does
 * not name. If lose= cannot reproduce the original failure, a pass with fewer losses proves nothing, and is ignored.
 */
static bool needs_other_site(const struct suspect *s, const struct plan *pinned)
{
	const struct buf *disks = &s->t->res.disks;
	struct plan plan;
	bool needs;

	plan_copy(&plan, trial_applied(s->t));
	needs = sites_remove_others(pinned, &plan) && repeat_with(s, &plan, NULL) != SYMPTOM_STAYS;
	if (!needs && sites_lose_only_pinned_files(pinned, &plan, disks))
		needs = repeat_with(s, &plan, NULL) != SYMPTOM_STAYS &&
			repeat_with(s, trial_applied(s->t), disks) != SYMPTOM_GOES;
	plan_clear(&plan);
	return needs;
}

/*
 * Returns whether the run needs only faults at messages that also match the pin's data=. It reads the messages in a
 * further run, because a hunt names a message by its first words, while a user's data= may name any part of it.
 */
static bool has_pinned_message(const struct suspect *s, const struct find *known)
{
	const struct plan *applied = trial_applied(s->t);
	struct run_result res;
	struct observed seen;
	struct plan named;
	bool has = false;

	plan_each(entry, &known->record.plan)
		has |= entry->spec.trigger.type == TRIGGER_DATA;
	if (!has)
		return false;
	triage_probe(s->tr, (struct probe_request){.dir = s->t->dir, .plan = applied, .observe = true}, &res);
	observed_view(&res.observed, &seen);
	plan_copy(&named, &known->record.plan);
	sites_add_same_messages(&named, applied, &seen.messages);
	has = named.n > known->record.plan.n && !needs_other_site(s, &named);
	plan_clear(&named);
	run_result_clear(&res);
	return has;
}

/*
 * Returns whether the program still sends the message or uses the file of the pinned fault. It tries the pinned node
 * and then any node, and remembers a success in known->site_seen.
 */
static bool site_occurs(const struct suspect *s, struct find *known, const struct plan_entry *pinned)
{
	static const char *const dropped[] = {"when|since", "on|peer|node"};
	struct plan plan;

	plan_copy_scope(&plan, trial_applied(s->t));
	plan_append_copy(&plan, pinned);
	for (size_t i = 0; i < ARRAY_LEN(dropped) && !known->site_seen; i++) {
		struct run_result res;
		struct plan applied;

		fault_spec_drop(&plan.v[0].spec, dropped[i]);
		triage_probe(s->tr, (struct probe_request){.dir = s->t->dir, .plan = &plan}, &res);
		plan_from_result(&applied, &res.plan);
		plan_each(entry, &applied)
			known->site_seen |= entry->outcome.fired || entry->outcome.seen;
		plan_clear(&applied);
		run_result_clear(&res);
	}
	plan_clear(&plan);
	return known->site_seen;
}

/*
 * Returns whether the symptom disappears if the crash moves from before its syscall to after it, or the reverse. The
 * crash is then at the start or the end of the period in which a crash shows the bug.
 */
static bool is_at_edge(const struct suspect *s, const struct plan *of, const struct plan_entry *crash)
{
	struct fault_spec *moved;
	struct plan plan;
	bool goes;

	plan_copy(&plan, of);
	moved = &plan.v[crash - of->v].spec;
	moved->has_order = true;
	moved->after = !moved->after;
	goes = repeat_with(s, &plan, NULL) == SYMPTOM_GOES;
	plan_clear(&plan);
	return goes;
}

/*
 * Returns whether the failure is another bug than the pinned one. That is so if the pin's message or file no longer
 * occurs, or if both crashes are at the start, or both at the end, of the period in which a crash shows their bug, but
 * on different files. Such a period may span several files, but only one syscall begins it, and only one ends it.
 */
static bool is_other_bug(const struct suspect *s, struct find *known)
{
	const struct plan *applied = trial_applied(s->t);
	const struct plan_entry *pinned = sites_missed(&known->record.plan, applied);
	const struct plan_entry *crash = pinned ? sites_other_crash_point(pinned, applied) : NULL;

	return (pinned && !site_occurs(s, known, pinned)) ||
	       (crash && is_at_edge(s, applied, crash) && is_at_edge(s, &known->record.plan, pinned));
}

bool triage_accepts(const struct suspect *s, struct find *known)
{
	const unsigned needed = find_needed_faults(known);
	const unsigned foreign = ingredients_beyond(known->ingredients, ingredients_of_run(s->t));
	const bool other_site = needs_other_site(s, &known->record.plan) && !has_pinned_message(s, known);

	/* One of several faults may only set the timing of the others, which shrinking can show. */
	if ((other_site && plan_count_faults(trial_applied(s->t), INT64_MAX) == 1) || is_other_bug(s, known)) {
		map_increment(&known->refused, s->t->index + 1);
		return false;
	}
	if (other_site || (foreign && triage_repeat_without(s, foreign, HARM_NONE) != SYMPTOM_STAYS))
		return false;
	return !needed || triage_repeat_without(s, foreign | needed, HARM_NONE) == SYMPTOM_GOES;
}
