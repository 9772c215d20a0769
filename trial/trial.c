#include "trial/trial.h"

#include "trial/worker.h"
#include <stdlib.h>

void trial_use_plan(struct trial *t)
{
	fault_config_view(&t->faults, &t->plan);
	t->cfg.faults = &t->faults;
}

int trial_add_fault(struct trial *t, const char *fault, struct err *e)
{
	if (t->cfg.faults && t->cfg.faults != &t->faults) {
		t->faults = *t->cfg.faults;
		plan_copy(&t->plan, &t->faults.plan);
	}
	if (plan_add_text(&t->plan, fault, e) < 0)
		return -1;
	t->faults.plan = t->plan;
	t->cfg.faults = &t->faults;
	return 0;
}

const struct plan *trial_applied(struct trial *t)
{
	if (!t->has_applied)
		plan_from_result(&t->applied, &t->res.plan);
	t->has_applied = true;
	return &t->applied;
}

void trial_set_switches(struct trial *t, json_t *switches)
{
	json_decref(t->switches);
	t->cfg.switches = t->switches = switches;
}

bool deadline_has_passed(int64_t deadline_ms)
{
	return deadline_ms && sweep_now_ms() >= deadline_ms;
}

void trial_clear(struct trial *t)
{
	plan_clear(&t->plan);
	plan_clear(&t->applied);
	json_decref(t->switches);
	run_result_clear(&t->res);
	free(t->dir);
	free(t->name);
	buf_clear(&t->command);
	json_decref(t->members);
	*t = (struct trial){0};
}
