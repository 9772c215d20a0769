#include "search/triage/lasting.h"

#include "run/result/symptom/formats.h"
#include "search/triage/runs.h"

#include <string.h>

/* The supervisor has seen only the end of the run, so it cannot speak for an earlier test or for the history. */
static bool looks_like_giving_up(const struct trial *t)
{
	struct failures all;
	bool has_one_symptom;

	if (!t->res.out_of_patience || *t->res.violation.summary)
		return false;
	all = failures_of(&t->res);
	has_one_symptom = all.n == 1 && !failure_is_of_system(all.v) && !formats_is_defect(all.v->symptom);
	failures_clear(&all);
	return has_one_symptom;
}

bool triage_may_have_given_up(const struct triage *tr, const struct trial *t)
{
	return !plan_lasting(&tr->o->run.faults.plan, LASTS_RETRIES) && looks_like_giving_up(t);
}

bool triage_has_plainly_given_up(struct trial *t)
{
	const struct plan_entry *lasting = plan_lasting(trial_applied(t), LASTS_RETRIES);

	return lasting && fault_spec_given(&lasting->spec, "which") <= 0 && looks_like_giving_up(t);
}

/*
 * The driver can also learn of a wrong state without a message, as from a file. To a client, a request that never
 * arrives looks like one whose reply does not. So a failure that goes away when the requests have no effect is about
 * that effect. The error may change, as when a server closes a connection on which no request arrives.
 */
bool triage_has_given_up(struct triage *tr, struct trial *t, const struct failure *failure)
{
	const struct plan_entry *lasting = plan_lasting(trial_applied(t), LASTS_RETRIES);
	struct fault_spec *fault;
	struct run_result res;
	struct plan plan;
	bool stays;

	if (!lasting || !t->dir || !triage_may_have_given_up(tr, t))
		return false;
	if (triage_has_plainly_given_up(t))
		return true;
	plan_copy(&plan, trial_applied(t));
	fault = &plan_lookup(&plan, lasting->spec.id)->spec;
	fault_spec_drop(fault, "which");
	if (fault_kind_has(fault->kind, "for"))
		fault_spec_put(fault, "for", t->res.virtual_ns);
	triage_probe(tr, (struct probe_request){.dir = t->dir, .plan = &plan}, &res);
	stays = outcome_of(&res) == OUTCOME_FAILED && (res.out_of_patience || failure_shown_by(failure, &res));
	run_result_clear(&res);
	plan_clear(&plan);
	return stays;
}

static bool is_driver(const char *node)
{
	return node && !strcmp(node, "driver");
}

void triage_note_options(const struct triage *tr, struct find *find)
{
	const struct plan *plan = &find->record.plan;
	struct find_lines *notes = &find->record.notes;

	if (tr->o->run.faults.plan.n)
		return;
	if (plan_lasting(plan, LASTS_BEYOND_QUIET))
		find_say(
			notes,
			"no timeout ended the wait on the silent connection in time; -faults lasts=retries leaves this fault out");
	else if (find->gave_up)
		find_say(notes,
			 "a correct client may give up; to test what follows, catch the error and call simrun quiet");
	else if (plan_lasting(plan, LASTS_RETRIES))
		find_say(notes, "if the program need not survive that its retries run out, add -faults lasts=once");
	if (!tr->has_other_clients || plan_count_faults(plan, INT64_MAX) != 1 ||
	    !is_driver(*find->record.failure.node ? find->record.failure.node : "driver"))
		return;
	plan_each(entry, plan)
		if ((entry->spec.kind->flags & KIND_MESSAGE) && plan_had_effect(entry) &&
		    (is_driver(entry->spec.on) || is_driver(entry->spec.peer)))
			find_say(
				notes,
				"the fault hit the test's own request; if that is only a check, add -faults exempt=driver");
}
