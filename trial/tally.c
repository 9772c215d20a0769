#include "trial/tally.h"

#include "run/vary/values.h"

enum excuse excuse_of(const struct trial *trial)
{
	if (trial->known)
		return EXCUSE_ACCEPTED;
	if (trial->res.out_of_retries)
		return EXCUSE_GAVE_UP;
	if (trial->res.cls == CLASS_SETUP)
		return EXCUSE_SETUP;
	if (!trial->res.excused.len || outcome_is_bad(&trial->res))
		return EXCUSE_NONE;
	if (excused_count(&trial->res, EXCUSE_RESTART)) /* it is a part of the same rule, and counts as a stop */
		return EXCUSE_STOP;
	return excused_count(&trial->res, EXCUSE_STOP) ? EXCUSE_STOP : EXCUSE_WARNING;
}

void tally_expect(struct tally *t, const struct run_options *o, bool is_search)
{
	struct fault_config random = o->cfg.faults ? *o->cfg.faults : (struct fault_config){0};

	t->accepted_gaps = o->accepted_gaps;
	if (random.is_plan && plan_has_fault(&random.plan))
		t->wants_faults = FAULTS_WANTED;
	random.plan.n = 0; /* each fault of -fault has a gap of its own */
	if (fault_config_empty(&random))
		return;
	if (!o->faults_by_default)
		t->wants_faults = is_search ? FAULTS_WANTED : FAULTS_POSSIBLE;
	else if (is_search)
		t->wants_faults = FAULTS_IF_TARGETS;
}

void tally_add(struct tally *t, const struct trial *trial)
{
	json_t *values = json_incref(json_object_get(trial->members, "vary")) ?: values_of(&trial->cfg);

	values = values ?: values_of_doses(&trial->cfg);
	t->stopped += excuse_of(trial) == EXCUSE_STOP;
	t->idle += trial->res.cls == CLASS_TIMEOUT && trial->res.timed_out_idle;
	t->warned += excuse_of(trial) == EXCUSE_WARNING;
	tally_count(t, &trial->res,
		    (struct run_role){.control = trial->control,
				      .switched = trial->switched,
				      .varied = json_object_size(values) > 0,
				      .should_fail = trial->should_fail,
				      .accepted = trial->known,
				      .unclear = trial->unclear});
	json_decref(values);
}

const char *status_word(enum exit_status status)
{
	switch (status) {
	case STATUS_PASS:
		return "PASS";
	case STATUS_UNKNOWN:
		return "UNKNOWN";
	case STATUS_TIMEOUT:
		return "TIMEOUT";
	case STATUS_HARNESS:
		return "ERROR";
	default:
		return "FAIL";
	}
}
