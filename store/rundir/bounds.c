#include "store/rundir/bounds.h"

#include "base/duration.h"
#include "base/mem.h"
#include "vclock/clock.h"

#include <string.h>

/* Widens the allowed durations of a fault's kind, so that a fault given by -fault may last up to twice as long. */
static void allow_length(struct fault_config *allowed, const struct fault_spec *fault)
{
	const char *key = fault_kind_duration(fault->kind);
	const int64_t ns = fault_spec_duration(fault);
	struct fault_setting *set = &allowed->kind[fault->kind - fault_kinds];
	int i;

	if (!key || !fault_spec_is_fault(fault) || ns <= 0 || ns > DURATION_MAX / 2)
		return;
	i = fault_param_index(fault->kind, key, strlen(key));
	set->param[i].lo = (struct fault_value){true, set->on ? MIN(set->param[i].lo.n, ns) : ns, NULL};
	set->param[i].hi = (struct fault_value){true, MAX(set->param[i].hi.n, 2 * ns), NULL};
	set->param[i].set = set->on = true;
}

void bounds_record(struct run_options *o, int64_t max_stall_ns)
{
	struct fault_config allowed = o->faults;

	allowed.plan = (struct plan){0};
	allowed.is_plan = false;
	plan_each(entry, &o->faults.plan)
		if (o->faults.preset == LEVEL_NONE && !o->faults.kind[entry->spec.kind - fault_kinds].on)
			allow_length(&allowed, &entry->spec);
	json_decref(o->bounds);
	o->bounds = json_pack("{s:o, s:I}", "faults", fault_config_json(&allowed), "ops", (json_int_t)o->scenario.ops);
	if (max_stall_ns != BOUND_UNKNOWN)
		json_object_set_new(o->bounds, "max_stall_ns", json_integer(max_stall_ns));
	/* only a hunt with the default faults uses kinds beyond the preset */
	if (max_stall_ns != BOUND_UNKNOWN && o->faults.by_default)
		json_object_set_new(o->bounds, "all_kinds", json_true());
}

void bounds_derive(struct run_options *o)
{
	if (!o->bounds && !o->faults.is_plan)
		bounds_record(o, BOUND_UNKNOWN);
}

int bounds_parse(struct bounds *b, json_t *j, struct err *e)
{
	json_int_t max_stall_ns = BOUND_UNKNOWN, ops = BOUND_UNKNOWN;
	json_t *faults = NULL;
	int all_kinds = false;
	const int rc = j ? json_unpack(j, "{s?o, s?b, s?I, s?I !}", "faults", &faults, "all_kinds", &all_kinds,
				       "max_stall_ns", &max_stall_ns, "ops", &ops)
			 : 0;

	*b = (struct bounds){.has_faults = faults, .max_stall_ns = max_stall_ns, .ops = ops};
	b->faults.by_default = all_kinds;
	if (rc < 0 || max_stall_ns < BOUND_UNKNOWN || max_stall_ns > 3600 * NS_PER_S || ops < BOUND_UNKNOWN)
		return err_set(
			e, 0,
			"invalid \"bounds\"; expected any of \"faults\", \"all_kinds\", and the numbers \"max_stall_ns\" and \"ops\"");
	if (faults && fault_config_from_json(&b->faults, faults, e) < 0)
		return err_wrap(e, "bounds");
	for (unsigned kind = 0; all_kinds && kind < fault_nkinds(); kind++)
		b->faults.kind[kind].added = b->faults.kind[kind].on;
	return 0;
}
