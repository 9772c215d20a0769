#include "search/explain/lasting.h"

#include "base/mem.h"
#include "judge/giving_up.h"
#include "run/observed.h"
#include "search/explain/runs.h"

#include <string.h>

/*
 * Adds to the plan a pause of every server for this period, so that clients can only wait. Returns false if a server of
 * the original run failed after `from_ns`, which a pause cannot reproduce.
 */
static bool pause_servers(const struct trial *t, int64_t from_ns, int64_t until_ns, struct plan *plan)
{
	struct observed seen;

	observed_view(&t->res.observed, &seen);
	plan->max_down = 0;
	for (size_t i = 1; i < seen.run.nnodes; i++) {
		struct fault_spec pause;

		if (is_workload(&t->cfg, seen.node[i].name))
			continue;
		if (seen.node[i].failed_ns > from_ns)
			return false;
		pause = fault_spec_of("pause");
		fault_spec_put_text(&pause, "node", seen.node[i].name);
		fault_spec_put(&pause, "at", from_ns);
		fault_spec_put(&pause, "for", until_ns - from_ns);
		plan_name(plan, &pause, "pause");
		plan_insert(plan, plan->n, &pause);
	}
	return true;
}

/* Returns whether a further run has the failure too, or a client that has given up. */
static bool recurs(const struct failure *failure, const struct run_result *res)
{
	return res->out_of_retries || (outcome_of(res) == OUTCOME_FAILED && failure_shown_by(failure, res));
}

/*
 * Sets the length of the long outage in `plan`, runs that plan, and returns whether the same failure occurs by
 * `until_ns`.
 */
static bool fails_with_outage(struct triage *tr, struct trial *t, const struct failure *failure, struct plan *plan,
			      int64_t length_ns, int64_t until_ns)
{
	struct fault_spec *fault = &plan_lookup(plan, awaited_outage(&t->res, trial_applied(t))->spec.id)->spec;
	struct run_result res;
	bool fails;

	fault_spec_put(fault, fault_kind_duration(fault->kind), length_ns);
	triage_probe(tr, (struct probe_request){.dir = t->dir, .plan = plan}, &res);
	fails = recurs(failure, &res) && failure_time(&res) <= until_ns;
	run_result_clear(&res);
	return fails;
}

/*
 * Returns whether the client failed only because it timed out during a long outage. It makes two runs.
 *
 * In the first, the outage lasts beyond the failure, and the failure must recur. A failed check may have seen what the
 * other nodes did after their timeouts, such as a second leader, so in that case they are paused too. In the second,
 * the outage has the usual length, and the failure must disappear.
 */
static bool only_timed_out_in_outage(struct triage *tr, struct trial *t, const struct failure *failure)
{
	const struct plan_entry *outage = awaited_outage(&t->res, trial_applied(t));
	const int64_t from_ns = outage ? plan_fired_at(outage) : 0, until_ns = failure_time(&t->res) + USUAL_OUTAGE_NS;
	struct plan away, usual;
	bool has_waited;

	if (!outage)
		return false;
	plan_copy(&away, trial_applied(t));
	plan_copy(&usual, trial_applied(t));
	has_waited = (client_end_of(&t->cfg, &t->res) == END_AT_OUTAGE_ERROR ||
		      pause_servers(t, from_ns + USUAL_OUTAGE_NS, until_ns, &away)) &&
		     fails_with_outage(tr, t, failure, &away, until_ns - from_ns, until_ns) &&
		     !fails_with_outage(tr, t, failure, &usual, USUAL_OUTAGE_NS, INT64_MAX);
	plan_clear(&away);
	plan_clear(&usual);
	return has_waited && !tr->en->tally.signal;
}

/*
 * If a fault has hit every retry, it repeats the run with requests that never arrive. To a client that looks the same
 * as lost replies. But the driver can also see a wrong state without a message, as in a file, so a failure that now
 * disappears was about the effect of those requests. The error may change, as when a server closes a connection on
 * which no request arrives.
 */
bool triage_has_given_up(struct triage *tr, struct trial *t, const struct failure *failure)
{
	const struct plan_entry *lasting = plan_lasting(trial_applied(t), LASTS_RETRIES);
	struct fault_spec *fault;
	struct run_result res;
	struct plan plan;
	bool stays;

	if (!t->dir || giving_up_of(&t->cfg, &t->res) != GIVING_UP_POSSIBLE)
		return false;
	if (only_timed_out_in_outage(tr, t, failure))
		return true;
	if (!lasting || !t->res.out_of_patience || client_end_of(&t->cfg, &t->res) != END_AT_OUTAGE_ERROR)
		return false;
	plan_copy(&plan, trial_applied(t));
	fault = &plan_lookup(&plan, lasting->spec.id)->spec;
	fault_spec_drop(fault, "which");
	if (fault_kind_has(fault->kind, "for"))
		fault_spec_put(fault, "for", t->res.virtual_ns);
	triage_probe(tr, (struct probe_request){.dir = t->dir, .plan = &plan}, &res);
	stays = res.out_of_patience || recurs(failure, &res);
	run_result_clear(&res);
	plan_clear(&plan);
	return stays;
}

static bool is_driver(const char *node)
{
	return node && !strcmp(node, "driver");
}

/*
 * If the test has failed after the recovery from a long outage, adds a hint with the -faults range that leaves such
 * outages out. simrun cannot tell a slow back-off from a server that never recovers.
 */
static void note_slow_recovery(struct trial *t, struct find *find)
{
	plan_each(entry, trial_applied(t)) {
		const struct plan_entry *shrunk = plan_lookup(&find->record.plan, entry->spec.id);

		if (shrunk && fault_spec_duration(&shrunk->spec) > USUAL_OUTAGE_NS && client_end_of(&t->cfg, &t->res) &&
		    fails_after_recovery(&t->res, entry))
			find_say_as(&find->record.notes, ROLE_HINT,
				    "the test still failed over 10 s after a long outage; "
				    "if a back-off may take that long, add -faults +%s:%s=1s..10s",
				    entry->spec.kind->name, fault_kind_duration(entry->spec.kind));
	}
}

/* Adds the hints for a find that needs a dependency's power loss, or a long outage for which simrun quiet has waited.
 */
static void note_dependency_faults(struct trial *t, struct find *find)
{
	plan_each(entry, &find->record.plan) {
		const struct fault_spec *f = &entry->spec;
		const struct plan_entry *first = plan_lookup(trial_applied(t), f->id);
		const struct fault_trigger *reply = f->trigger.request || !first ? &f->trigger : &first->spec.trigger;

		if (f->may_exhaust_client == EXHAUSTS_BY_LOSS && fault_kind_has(f->kind, "policy") && reply->request)
			find_say_as(&find->record.notes, ROLE_HINT,
				    "the dependency %s had acknowledged \"%s\", and then lost what it had not synced; "
				    "if your service may lose such writes, add -faults -power",
				    plan_target(entry), reply->request);
		if (f->delays_quiet && f->restarts_when_quiet && fault_spec_duration(f) > USUAL_OUTAGE_NS &&
		    !(first && fails_after_recovery(&t->res, first)))
			find_say_as(
				&find->record.notes, ROLE_HINT,
				"if the service need not survive so long an outage, add -faults +%s:downtime=1s..10s",
				f->kind->name);
	}
}

void triage_note_options(const struct triage *tr, struct trial *t, struct find *find)
{
	const struct plan *plan = &find->record.plan;
	const struct plan_entry *lasting = plan_lasting(plan, LASTS_BEYOND_QUIET);
	struct find_lines *notes = &find->record.notes;

	if (tr->o->run.faults.plan.n)
		return;
	note_slow_recovery(t, find);
	note_dependency_faults(t, find);
	if (lasting && !strcmp(lasting->spec.kind->name, "slow-link"))
		find_say_as(
			notes, ROLE_HINT,
			"the link stayed narrow through the final check; -faults lasts=retries leaves this fault out");
	else if (lasting)
		find_say_as(
			notes, ROLE_HINT,
			"no timeout ended the wait on the silent connection in time; -faults lasts=retries leaves this fault out");
	else if (plan_lasting(plan, LASTS_RETRIES))
		find_say_as(notes, ROLE_HINT,
			    "if the program need not survive that its retries run out, add -faults lasts=once");
	plan_each(entry, plan)
		if (entry->spec.may_exhaust_client == EXHAUSTS_AT_LINK &&
		    !failure_is_of_system(&find->record.failure)) {
			find_say_as(notes, ROLE_HINT,
				    "if the test's own links need not survive faults, add -faults exempt=driver");
			return;
		}
	if (!tr->has_other_clients || plan_count_faults(plan, INT64_MAX) != 1 ||
	    !is_driver(*find->record.failure.node ? find->record.failure.node : "driver"))
		return;
	plan_each(entry, plan)
		if ((entry->spec.kind->flags & KIND_MESSAGE) && plan_had_effect(entry) &&
		    (is_driver(entry->spec.on) || is_driver(entry->spec.peer)))
			find_say_as(
				notes, ROLE_HINT,
				"the fault hit the test's own request; if that is only a check, add -faults exempt=driver");
}
