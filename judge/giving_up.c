#include "judge/giving_up.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "judge/outcome.h"
#include "run/behaviour.h"
#include "run/config/plan/fault_harm.h"
#include "run/config/plan/lasting.h"
#include "run/config/scenario.h"
#include "symptom/failure.h"
#include "symptom/formats.h"

#include <stdio.h>
#include <string.h>

/* A client is assumed to fail within this time after it gets an error. */
static const int64_t reaction_ns = 2 * NS_PER_S;
/* After an outage, a correct server serves again within this time. */
static const int64_t recovery_ns = 10 * NS_PER_S;

bool plan_may_outlast_client(const struct plan *plan)
{
	plan_each(entry, plan)
		if (entry->spec.may_exhaust_client)
			return true;
	return plan_lasting(plan, LASTS_RETRIES);
}

bool fault_is_long_outage(const struct fault_spec *f)
{
	return f->may_exhaust_client == EXHAUSTS_BY_LENGTH || f->may_exhaust_client == EXHAUSTS_IN_TOUR;
}

bool is_workload(const struct run_config *cfg, const char *node)
{
	const struct program *program = scenario_find(cfg->scenario, node);

	return program && program->role == ROLE_WORKLOAD;
}

/* Returns whether the driver or a workload has failed, and not by a defect such as a bad access to memory. */
static bool is_of_client(const struct run_config *cfg, const struct failure *f)
{
	return (!failure_is_of_system(f) || is_workload(cfg, f->node)) && !formats_is_defect(f->symptom) &&
	       !json_object_get(f->symptom, "ended_ns");
}

/*
 * A violation in the history or the failure of an earlier test gives END_NOT_BY_CLIENT, because the supervisor's
 * evidence covers only the end of the run.
 */
enum client_end client_end_of(const struct run_config *cfg, const struct run_result *res)
{
	enum client_end end = END_NOT_BY_CLIENT;
	struct failures all;

	if ((res->cls != CLASS_EXIT && res->cls != CLASS_ASSERT) || *res->violation.summary)
		return end;
	all = failures_of(res);
	if (all.n == 1 && is_of_client(cfg, all.v))
		end = json_flag_at(all.v->symptom, "outage_error") ? END_AT_OUTAGE_ERROR : END_AT_CHECK;
	failures_clear(&all);
	return end;
}

/* Returns whether the fault had an effect, and the run failed before the next quiet period or recovery. */
static bool precedes_failure(const struct plan_entry *entry, const struct run_result *res)
{
	return plan_fired_at(entry) >= 0 && plan_had_effect(entry) && res->latest.faults_end_ns <= plan_fired_at(entry);
}

/*
 * Returns the latest time at which a client can still fail because of the fault. After the fault has ended, TCP's
 * back-off can take as long again as the fault lasted.
 */
static int64_t last_effect_ns(const struct plan_entry *entry)
{
	return plan_fired_at(entry) + 2 * MIN(fault_spec_duration(&entry->spec), LONGEST_OUTAGE_NS) + reaction_ns;
}

/* Returns whether a dense run or a fault of the client's own link explains the client's error. */
static bool was_error_injected(const struct run_result *res, const struct plan *applied)
{
	const bool met_fault = res->gave_up == GAVE_UP_UNANSWERED || res->gave_up == GAVE_UP_AT_ERROR;

	plan_each(entry, applied)
		if ((entry->spec.may_exhaust_client == EXHAUSTS_AT_LINK ||
		     entry->spec.may_exhaust_client == EXHAUSTS_BY_NUMBER) &&
		    !fault_lasts(&entry->spec) && precedes_failure(entry, res) &&
		    (met_fault || failure_time(res) <= last_effect_ns(entry)))
			return true;
	return false;
}

static bool is_long_outage(const struct plan_entry *entry, const struct run_result *res)
{
	return fault_is_long_outage(&entry->spec) && precedes_failure(entry, res);
}

/*
 * Lost packets first have to be retransmitted. A client does not count if its last TCP request fell into the outage or
 * the time for recovery, because it has only waited or slept since.
 */
bool fails_after_recovery(const struct run_result *res, const struct plan_entry *outage)
{
	const int64_t request_ns = res->latest.request_ns;
	int64_t due_ns;

	if (!is_long_outage(outage, res))
		return false;
	due_ns = vclock_add(plan_fired_at(outage), fault_spec_duration(&outage->spec));
	if (!(outage->spec.kind->flags & KIND_WHOLE_NODE))
		due_ns = MAX(due_ns, res->latest.retransmit_ns);
	due_ns = vclock_add(due_ns, recovery_ns);
	return failure_time(res) > due_ns &&
	       (!request_ns || request_ns > due_ns || request_ns < plan_fired_at(outage) - USUAL_OUTAGE_NS);
}

const struct plan_entry *awaited_outage(const struct run_result *res, const struct plan *applied)
{
	plan_each(entry, applied)
		if (is_long_outage(entry, res) && failure_time(res) > plan_fired_at(entry) + USUAL_OUTAGE_NS &&
		    failure_time(res) <= last_effect_ns(entry) && !fails_after_recovery(res, entry))
			return entry;
	return NULL;
}

static enum giving_up judge_client(const struct run_result *res, enum client_end end, const struct plan *applied)
{
	const struct plan_entry *lasting = plan_lasting(applied, LASTS_RETRIES), *outage = awaited_outage(res, applied);

	if (end != END_AT_OUTAGE_ERROR)
		return outage ? GIVING_UP_POSSIBLE : GIVING_UP_NO;
	/* If the fault hit only the replies, the requests may have had a wrong effect. */
	if ((res->out_of_patience && lasting && fault_spec_given(&lasting->spec, "which") <= 0) ||
	    was_error_injected(res, applied) ||
	    (outage && failure_time(res) - plan_fired_at(outage) <= fault_spec_duration(&outage->spec)))
		return GIVING_UP_CERTAIN;
	return outage || res->out_of_patience ? GIVING_UP_POSSIBLE : GIVING_UP_NO;
}

/*
 * Returns whether the driver has failed, and the symptom only quotes a server that has exited with an outage's error.
 * A server with a restart policy may do that for as long as its dependency is down.
 */
static bool quotes_restarted_server(const struct run_result *res)
{
	struct failures all = failures_of(res);
	const bool quotes = res->cls == CLASS_EXIT && !*res->violation.summary && all.n == 1 &&
			    !strcmp(json_text_at(all.v->symptom, "source"), "last_words") &&
			    json_object_get(all.v->symptom, "ended_ns") && json_flag_at(all.v->symptom, "outage_error");

	failures_clear(&all);
	return quotes;
}

/* Returns whether, at `end_ns`, an outage of the tour has kept its node down for longer than USUAL_OUTAGE_NS. */
static bool ends_in_tour_outage(const struct run_result *res, const struct plan *applied, int64_t end_ns)
{
	plan_each(entry, applied) {
		const int64_t endured_ns = end_ns - plan_fired_at(entry);

		if (entry->spec.may_exhaust_client == EXHAUSTS_IN_TOUR && precedes_failure(entry, res) &&
		    endured_ns > USUAL_OUTAGE_NS && endured_ns <= fault_spec_duration(&entry->spec))
			return true;
	}
	return false;
}

enum giving_up giving_up_of(const struct run_config *cfg, const struct run_result *res)
{
	enum giving_up answer = GIVING_UP_NO;
	enum client_end end;
	struct plan applied;

	if (cfg->giving_up == GIVING_UP_FAILS || verdict_status(res->cls) != STATUS_FAIL || *res->stayed_down)
		return GIVING_UP_NO;
	end = client_end_of(cfg, res);
	plan_from_result(&applied, &res->plan);
	if (end != END_NOT_BY_CLIENT
		    ? ends_in_tour_outage(res, &applied, failure_time(res))
		    : quotes_restarted_server(res) && ends_in_tour_outage(res, &applied, res->virtual_ns))
		answer = GIVING_UP_CERTAIN;
	else if (end != END_NOT_BY_CLIENT)
		answer = judge_client(res, end, &applied);
	plan_clear(&applied);
	return answer == GIVING_UP_POSSIBLE && cfg->giving_up == GIVING_UP_CONFIRMED ? GIVING_UP_CERTAIN : answer;
}

bool fails_for_missing_retry(const struct run_config *cfg, const struct run_result *res)
{
	struct plan applied;
	bool is_harmful;

	if (res->gave_up < GAVE_UP_UNANSWERED || !run_has(cfg, BEHAVIOUR_UNCLEAR_RETRIES_AND_ASSERTIONS) ||
	    *res->stayed_down || client_end_of(cfg, res) == END_NOT_BY_CLIENT)
		return false;
	plan_from_result(&applied, &res->plan);
	is_harmful = harm_of_plan(&applied) > HARM_JITTER;
	plan_clear(&applied);
	return is_harmful;
}

static void remove_verdict(struct run_result *res)
{
	res->cls = CLASS_INCONCLUSIVE;
	res->gave_up = GAVE_UP_NOT; /* that is a missing retry */
	res->missing_retry = false;
	*res->group = *res->last_line = 0;
	buf_reset(&res->symptoms);
}

void giving_up_apply(struct run_result *res)
{
	struct failures all = failures_of(res);

	ENSURE(all.n);
	remove_verdict(res);
	res->out_of_retries = true;
	snprintf(res->message, sizeof res->message, "gave up after its retries: %.400s", all.v->text);
	buf_adds(&res->hints,
		 "a correct client may give up; to test what follows, catch the error and call simrun quiet\n");
	failures_clear(&all);
}

/* Returns whether the node has failed, and nothing else but the clients that needed it. */
static bool is_only_failed_server(const struct run_config *cfg, const struct run_result *res, const char *node)
{
	struct failures all = failures_of(res);
	bool has_failed = !strcmp(res->stayed_down, node);
	bool has_others = *res->violation.summary || (*res->stayed_down && !has_failed);

	for (const struct failure *f = all.v; f < all.v + all.n; f++) {
		has_failed |= !strcmp(f->node, node);
		has_others |= strcmp(f->node, node) != 0 && !is_of_client(cfg, f);
	}
	failures_clear(&all);
	return has_failed && !has_others;
}

void giving_up_on_dependency(const struct run_config *cfg, struct run_result *res)
{
	struct plan applied;

	if (cfg->giving_up == GIVING_UP_FAILS || verdict_status(res->cls) != STATUS_FAIL)
		return;
	plan_from_result(&applied, &res->plan);
	plan_each(entry, &applied) {
		const char *node = plan_target(entry);

		if (entry->spec.may_exhaust_client != EXHAUSTS_BY_LOSS || !fault_kind_has(entry->spec.kind, "policy") ||
		    !plan_had_effect(entry) || !node || !is_only_failed_server(cfg, res, node))
			continue;
		remove_verdict(res);
		outcome_make_clear(res);
		*res->stayed_down = 0;
		res->keeps_exiting = false;
		res->unmeasured_exit = 0;
		snprintf(res->message, sizeof res->message, "the dependency %s did not recover from its power loss",
			 node);
		buf_adds(&res->hints,
			 "if the test's set-up does not sync the dependency's files, add -durable setup\n");
		break;
	}
	plan_clear(&applied);
}
