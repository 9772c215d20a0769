#include "search/triage/lasting.h"

#include "base/mem.h"
#include "run/observed.h"
#include "run/result/symptom/formats.h"
#include "run/result/symptom/outage.h"
#include "search/hunt/faults/profile.h"
#include "search/hunt/recipe.h"
#include "search/triage/runs.h"
#include "vclock/clock.h"

#include <string.h>

/* A client fails this soon after the error that it got. */
static const int64_t reaction_ns = 2 * NS_PER_S;

/*
 * Whether the driver has failed by itself, in one way. The supervisor has seen only the end of the run, so it cannot
 * speak for an earlier test or for the history. `is_outage` gets whether its error is that of an outage.
 */
static bool is_drivers_failure(const struct run_result *res, bool *is_outage)
{
	struct failures all;
	bool has_one_symptom;

	if ((res->cls != CLASS_EXIT && res->cls != CLASS_ASSERT) || *res->violation.summary)
		return false;
	all = failures_of(res);
	has_one_symptom = all.n == 1 && !failure_is_of_system(all.v) && !formats_is_defect(all.v->symptom) &&
			  !json_object_get(all.v->symptom, "ended_ns");
	*is_outage = outage_is_error(all.v->text);
	failures_clear(&all);
	return has_one_symptom;
}

static bool looks_like_giving_up(const struct trial *t)
{
	return t->res.out_of_patience && is_drivers_failure(&t->res, &(bool){0});
}

static bool has_id(const struct plan_entry *entry, const char *prefix)
{
	return !strncmp(entry->spec.id, prefix, strlen(prefix)) && entry->spec.id[strlen(prefix)] == '-' &&
	       plan_had_effect(entry);
}

/* TCP can take as long again as a fault has lasted to get through. */
static bool ends_with_injected_error(const struct run_result *res, const struct plan *applied)
{
	const bool met_fault = res->gave_up == GAVE_UP_UNANSWERED || res->gave_up == GAVE_UP_AT_ERROR;
	bool is_outage = false;

	plan_each(entry, applied) {
		const int64_t length_ns = MIN(fault_spec_duration(&entry->spec), LONGEST_OUTAGE_NS);

		if ((has_id(entry, CLIENT_LINK_ID) || has_id(entry, DENSE_ID)) &&
		    entry->spec.kind->group == FAULT_NETWORK && plan_fired_at(entry) >= 0 &&
		    !fault_lasts(&entry->spec) && is_drivers_failure(res, &is_outage) &&
		    (met_fault ||
		     (is_outage && failure_time(res) <= plan_fired_at(entry) + 2 * length_ns + reaction_ns)))
			return true;
	}
	return false;
}

/* The long outage that the driver has waited for, if no quiet period or recovery has ended it since; or NULL. */
static const struct plan_entry *awaited_outage(const struct run_result *res, const struct plan *applied)
{
	struct observed seen;

	observed_view(&res->observed, &seen);
	plan_each(entry, applied)
		if (has_id(entry, LONG_OUTAGE_ID) && plan_fired_at(entry) >= 0 && is_drivers_failure(res, &(bool){0}) &&
		    failure_time(res) > plan_fired_at(entry) + USUAL_OUTAGE_NS &&
		    failure_time(res) < observed_fault_end(&seen.run, plan_fired_at(entry)))
			return entry;
	return NULL;
}

bool triage_may_have_given_up(const struct triage *tr, const struct trial *t)
{
	const struct plan *given = &tr->o->run.faults.plan;
	struct plan applied;
	bool may;

	plan_each(entry, given) /* the user's own faults excuse nothing, also if they are from a hunt's plan */
		if (has_id(entry, CLIENT_LINK_ID) || has_id(entry, DENSE_ID) || has_id(entry, LONG_OUTAGE_ID))
			return false;
	plan_from_result(&applied, &t->res.plan); /* the engine may yet replace the result, so no trial_applied() */
	may = (!plan_lasting(given, LASTS_RETRIES) && looks_like_giving_up(t)) ||
	      ends_with_injected_error(&t->res, &applied) || awaited_outage(&t->res, &applied);
	plan_clear(&applied);
	return may;
}

bool triage_has_plainly_given_up(struct trial *t)
{
	const struct plan_entry *lasting = plan_lasting(trial_applied(t), LASTS_RETRIES);
	const struct plan_entry *outage = awaited_outage(&t->res, trial_applied(t));

	return (lasting && fault_spec_given(&lasting->spec, "which") <= 0 && looks_like_giving_up(t)) ||
	       ends_with_injected_error(&t->res, trial_applied(t)) ||
	       (outage && failure_time(&t->res) - plan_fired_at(outage) <= fault_spec_duration(&outage->spec));
}

/* The driver's deadline may have come just after the outage. Then it fails as well if the node has not come back yet.
 */
static bool fails_without_return(struct triage *tr, struct trial *t, const struct failure *failure)
{
	const struct plan_entry *outage = awaited_outage(&t->res, trial_applied(t));
	const int64_t until_ns = failure_time(&t->res) + USUAL_OUTAGE_NS;
	struct fault_spec *fault;
	struct run_result res;
	struct plan plan;
	bool fails;

	plan_copy(&plan, trial_applied(t));
	fault = &plan_lookup(&plan, outage->spec.id)->spec;
	fault_spec_put(fault, fault_kind_duration(fault->kind), until_ns - plan_fired_at(outage));
	triage_probe(tr, (struct probe_request){.dir = t->dir, .plan = &plan}, &res);
	fails = outcome_of(&res) == OUTCOME_FAILED && failure_shown_by(failure, &res) && failure_time(&res) <= until_ns;
	run_result_clear(&res);
	plan_clear(&plan);
	return fails;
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

	if (!t->dir || !triage_may_have_given_up(tr, t))
		return false;
	if (triage_has_plainly_given_up(t) ||
	    (awaited_outage(&t->res, trial_applied(t)) && fails_without_return(tr, t, failure)))
		return true;
	if (!lasting || !looks_like_giving_up(t))
		return false;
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
