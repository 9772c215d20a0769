#include "search/triage/lasting.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/observed.h"
#include "run/result/symptom/formats.h"
#include "search/hunt/faults/profile.h"
#include "search/triage/runs.h"
#include "vclock/clock.h"

#include <string.h>

/* A client is assumed to fail within this time after it gets an error. */
static const int64_t reaction_ns = 2 * NS_PER_S;
/* After an outage, a correct server serves again within this time. */
static const int64_t recovery_ns = 10 * NS_PER_S;

static bool is_workload(const struct trial *t, const char *node)
{
	const struct program *program = scenario_find(t->cfg.scenario, node);

	return program && program->role == ROLE_WORKLOAD;
}

/*
 * How a run has failed: not through a client alone, at a check of the driver or a workload, or at an error that an
 * outage causes.
 */
enum client_end { END_NOT_BY_CLIENT, END_AT_CHECK, END_AT_OUTAGE_ERROR };

/*
 * Returns how the driver or a workload has failed, if that is the run's only failure. A violation in the history or the
 * failure of an earlier test gives END_NOT_BY_CLIENT, because the supervisor's evidence covers only the end of the run.
 */
static enum client_end client_end_of(const struct trial *t, const struct run_result *res)
{
	enum client_end end = END_NOT_BY_CLIENT;
	struct failures all;

	if ((res->cls != CLASS_EXIT && res->cls != CLASS_ASSERT) || *res->violation.summary)
		return end;
	all = failures_of(res);
	if (all.n == 1 && (!failure_is_of_system(all.v) || is_workload(t, all.v->node)) &&
	    !formats_is_defect(all.v->symptom) && !json_object_get(all.v->symptom, "ended_ns"))
		end = json_flag_at(all.v->symptom, "outage_error") ? END_AT_OUTAGE_ERROR : END_AT_CHECK;
	failures_clear(&all);
	return end;
}

static bool looks_like_giving_up(const struct trial *t)
{
	return t->res.out_of_patience && client_end_of(t, &t->res) == END_AT_OUTAGE_ERROR;
}

/* Returns whether the fault had an effect, and the run failed before the next quiet period or recovery. */
static bool precedes_failure(const struct plan_entry *entry, const struct run_result *res)
{
	struct observed seen;

	observed_view(&res->observed, &seen);
	return plan_fired_at(entry) >= 0 && plan_had_effect(entry) &&
	       failure_time(res) < observed_fault_end(&seen.run, plan_fired_at(entry));
}

/*
 * Returns the latest time at which a client can still fail because of the fault. After the fault has ended, TCP's
 * back-off can take as long again as the fault lasted.
 */
static int64_t last_effect_ns(const struct plan_entry *entry)
{
	return plan_fired_at(entry) + 2 * MIN(fault_spec_duration(&entry->spec), LONGEST_OUTAGE_NS) + reaction_ns;
}

/*
 * Returns whether a client failed with an error that is typical of an outage, and that a dense run or a fault of its
 * own link explains.
 */
static bool ends_with_injected_error(const struct trial *t, const struct plan *applied)
{
	const bool met_fault = t->res.gave_up == GAVE_UP_UNANSWERED || t->res.gave_up == GAVE_UP_AT_ERROR;

	if (client_end_of(t, &t->res) != END_AT_OUTAGE_ERROR)
		return false;
	plan_each(entry, applied)
		if (entry->spec.may_exhaust_client && entry->spec.may_exhaust_client != EXHAUSTS_BY_LENGTH &&
		    !fault_lasts(&entry->spec) && precedes_failure(entry, &t->res) &&
		    (met_fault || failure_time(&t->res) <= last_effect_ns(entry)))
			return true;
	return false;
}

/* Returns the time from which the servers must serve again. Lost packets first have to be retransmitted. */
static int64_t recovered_ns(const struct plan_entry *outage, const struct observed_summary *run)
{
	const int64_t end_ns = vclock_add(plan_fired_at(outage), fault_spec_duration(&outage->spec));
	const bool loses_packets = !(outage->spec.kind->flags & KIND_WHOLE_NODE);

	return vclock_add(MAX(end_ns, loses_packets ? run->retransmit_ns : 0), recovery_ns);
}

/*
 * Returns whether the test has failed after the servers have had time to recover from the outage. A client does not
 * count if its last TCP request fell into the outage or that time, because it has only waited or slept since.
 */
static bool fails_after_recovery(const struct trial *t, const struct plan_entry *outage)
{
	int64_t request_ns = 0, due_ns;
	struct observed seen;

	observed_view(&t->res.observed, &seen);
	due_ns = recovered_ns(outage, &seen.run);
	for (size_t i = 0; i < seen.run.nnodes; i++)
		if (!i || is_workload(t, seen.node[i].name))
			request_ns = MAX(request_ns, seen.node[i].last_request_ns);
	return failure_time(&t->res) > due_ns &&
	       (!request_ns || request_ns > due_ns || request_ns < plan_fired_at(outage) - USUAL_OUTAGE_NS);
}

/* Returns the long outage during which, or soon after which, a client has failed, or NULL. */
static const struct plan_entry *awaited_outage(const struct trial *t, const struct plan *applied)
{
	plan_each(entry, applied)
		if (entry->spec.may_exhaust_client == EXHAUSTS_BY_LENGTH && client_end_of(t, &t->res) &&
		    precedes_failure(entry, &t->res) &&
		    failure_time(&t->res) > plan_fired_at(entry) + USUAL_OUTAGE_NS &&
		    failure_time(&t->res) <= last_effect_ns(entry) && !fails_after_recovery(t, entry))
			return entry;
	return NULL;
}

bool triage_may_have_given_up(const struct triage *tr, const struct trial *t)
{
	const struct plan *given = &tr->o->run.faults.plan;
	struct plan applied;
	bool may;

	if (plan_lasting(given, LASTS_RETRIES) || !client_end_of(t, &t->res))
		return false;
	plan_each(entry, given) /* the user's own faults excuse nothing, also if they are from a hunt's plan */
		if (entry->spec.may_exhaust_client)
			return false;
	plan_from_result(&applied, &t->res.plan); /* the engine may yet replace the result, so no trial_applied() */
	may = looks_like_giving_up(t) || ends_with_injected_error(t, &applied) || awaited_outage(t, &applied);
	plan_clear(&applied);
	return may;
}

bool triage_has_plainly_given_up(struct trial *t)
{
	const struct plan_entry *lasting = plan_lasting(trial_applied(t), LASTS_RETRIES);
	const struct plan_entry *outage = awaited_outage(t, trial_applied(t));

	return (lasting && fault_spec_given(&lasting->spec, "which") <= 0 && looks_like_giving_up(t)) ||
	       ends_with_injected_error(t, trial_applied(t)) ||
	       (outage && client_end_of(t, &t->res) == END_AT_OUTAGE_ERROR &&
		failure_time(&t->res) - plan_fired_at(outage) <= fault_spec_duration(&outage->spec));
}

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

		if (is_workload(t, seen.node[i].name))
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

/*
 * Sets the length of the long outage in `plan`, runs that plan, and returns whether the same failure occurs by
 * `until_ns`.
 */
static bool fails_with_outage(struct triage *tr, struct trial *t, const struct failure *failure, struct plan *plan,
			      int64_t length_ns, int64_t until_ns)
{
	struct fault_spec *fault = &plan_lookup(plan, awaited_outage(t, trial_applied(t))->spec.id)->spec;
	struct run_result res;
	bool fails;

	fault_spec_put(fault, fault_kind_duration(fault->kind), length_ns);
	triage_probe(tr, (struct probe_request){.dir = t->dir, .plan = plan}, &res);
	fails = outcome_of(&res) == OUTCOME_FAILED && failure_shown_by(failure, &res) && failure_time(&res) <= until_ns;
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
	const struct plan_entry *outage = awaited_outage(t, trial_applied(t));
	const int64_t from_ns = plan_fired_at(outage), until_ns = failure_time(&t->res) + USUAL_OUTAGE_NS;
	struct plan away, usual;
	bool has_waited;

	if (!outage)
		return false;
	plan_copy(&away, trial_applied(t));
	plan_copy(&usual, trial_applied(t));
	has_waited = (client_end_of(t, &t->res) == END_AT_OUTAGE_ERROR ||
		      pause_servers(t, from_ns + USUAL_OUTAGE_NS, until_ns, &away)) &&
		     fails_with_outage(tr, t, failure, &away, until_ns - from_ns, until_ns) &&
		     !fails_with_outage(tr, t, failure, &usual, USUAL_OUTAGE_NS, INT64_MAX);
	plan_clear(&away);
	plan_clear(&usual);
	return has_waited && !tr->en->tally.signal;
}

/*
 * Returns whether the failure only means that a client gave up.
 *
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

	if (!t->dir || !triage_may_have_given_up(tr, t))
		return false;
	if (triage_has_plainly_given_up(t) || only_timed_out_in_outage(tr, t, failure))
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

/*
 * If the test has failed after the recovery from a long outage, adds a hint with the -faults range that leaves such
 * outages out. simrun cannot tell a slow back-off from a server that never recovers.
 */
static void note_slow_recovery(struct trial *t, struct find *find)
{
	plan_each(entry, trial_applied(t)) {
		const struct plan_entry *shrunk = plan_lookup(&find->record.plan, entry->spec.id);

		if (shrunk && fault_spec_duration(&shrunk->spec) > USUAL_OUTAGE_NS &&
		    entry->spec.may_exhaust_client == EXHAUSTS_BY_LENGTH && client_end_of(t, &t->res) &&
		    precedes_failure(entry, &t->res) && fails_after_recovery(t, entry))
			find_say_as(&find->record.notes, ROLE_HINT,
				    "the test still failed over 10 s after a long outage; "
				    "if a back-off may take that long, add -faults +%s:%s=1s..10s",
				    entry->spec.kind->name, fault_kind_duration(entry->spec.kind));
	}
}

void triage_note_options(const struct triage *tr, struct trial *t, struct find *find)
{
	const struct plan *plan = &find->record.plan;
	struct find_lines *notes = &find->record.notes;

	if (tr->o->run.faults.plan.n)
		return;
	note_slow_recovery(t, find);
	if (plan_lasting(plan, LASTS_BEYOND_QUIET))
		find_say_as(
			notes, ROLE_HINT,
			"no timeout ended the wait on the silent connection in time; -faults lasts=retries leaves this fault out");
	else if (find->gave_up)
		find_say_as(
			notes, ROLE_HINT,
			"a correct client may give up; to test what follows, catch the error and call simrun quiet");
	else if (plan_lasting(plan, LASTS_RETRIES))
		find_say_as(notes, ROLE_HINT,
			    "if the program need not survive that its retries run out, add -faults lasts=once");
	plan_each(entry, plan)
		if (entry->spec.may_exhaust_client == EXHAUSTS_AT_LINK && !find->gave_up &&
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
