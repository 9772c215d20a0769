#include "run/result/idle_actions.h"

#include "run/config/plan/actions.h"
#include "run/fault_tally.h"
#include "run/result/evidence.h"

#include <string.h>

static bool is_idle(const char *name, const struct fault_config *faults, const struct plan *applied)
{
	bool is_wanted = actions_may_choose(faults, name);

	plan_each(entry, applied) {
		if (!(entry->spec.kind->flags & KIND_ACTION) ||
		    strcmp(fault_spec_text(&entry->spec, "name"), name) != 0)
			continue;
		if (entry->outcome.effect[EFFECT_ACTIONS_SUCCEEDED])
			return false;
		is_wanted = true;
	}
	return is_wanted;
}

void idle_actions_warn(json_t *actions, const struct fault_config *faults, struct run_result *res)
{
	struct plan applied;

	if (!actions || res->cls != CLASS_PASS || res->stopped)
		return;
	plan_from_result(&applied, &res->plan);
	for (void *at = json_object_iter(actions); at; at = json_object_iter_next(actions, at)) {
		const char *name = json_object_iter_key(at);

		if (is_idle(name, faults, &applied) && !gaps_contain(&res->gaps, GAP_IDLE_ACTION, name)) {
			gap_add(&res->gaps, GAP_IDLE_ACTION, name);
			gap_say(&res->warnings, GAP_IDLE_ACTION, name);
		}
	}
	plan_clear(&applied);
}

static bool has_action(const struct run_result *res)
{
	struct fault_tally faults = {0};

	fault_tally_add(&faults, &res->faults);
	return faults.kind[fault_spec_of("action").kind - fault_kinds].effective;
}

void idle_actions_refute(const struct run_result *res, struct buf *lines)
{
	struct plan applied;

	if (!has_action(res)) /* most runs need not parse their plan */
		return;
	plan_from_result(&applied, &res->plan);
	plan_each(entry, &applied)
		if (entry->outcome.effect[EFFECT_ACTIONS_SUCCEEDED])
			gap_add(lines, GAP_IDLE_ACTION, fault_spec_text(&entry->spec, "name"));
	plan_clear(&applied);
}
