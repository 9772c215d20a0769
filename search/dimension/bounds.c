#include "search/dimension/bounds.h"

#include "base/mem.h"
#include "engine/threads/stall.h"

#include <string.h>

/*
 * Returns the largest value that `faults` allows for the duration `key` of kind `k`, or INT64_MAX if it has no limit.
 */
static int64_t longest_ns(const struct fault_config *faults, const struct fault_kind *k, const char *key)
{
	const struct fault_setting *set = &faults->kind[k - fault_kinds];
	const int i = fault_param_index(k, key, strlen(key));

	if (set->param[i].set)
		return set->param[i].hi.n;
	return faults->preset == LEVEL_MILD && k->mild.setting && !strcmp(k->mild.setting, key) ? k->mild.to
												: INT64_MAX;
}

void bounds_apply(const struct bounds *b, const struct candidate *stored, struct candidate *c)
{
	const struct stall stall = stall_of(c->cfg.switches, NULL);
	const int64_t stall_ns = MAX(b->max_stall_ns, stall_of(stored->cfg.switches, NULL).ns);

	if (b->max_stall_ns != BOUND_UNKNOWN && stall.ns > stall_ns)
		json_object_set_new(json_array_get(c->cfg.switches, stall.index), "hold_ns", json_integer(stall_ns));
	if (b->ops > 0 && (!c->ops || c->ops > b->ops))
		c->ops = MAX(b->ops, stored->ops);
	plan_each(old, stored->plan) {
		struct fault_spec *fault = &plan_lookup(c->plan, old->spec.id)->spec;
		const char *key = fault_kind_duration(fault->kind);
		int64_t ns;

		if (!key)
			continue;
		ns = stall_is_fault(fault) && b->max_stall_ns != BOUND_UNKNOWN
			     ? 0
			     : longest_ns(&b->faults, fault->kind, key);
		ns = MAX(ns, fault_spec_duration(&old->spec));
		if (fault_spec_duration(fault) > ns)
			fault_spec_put(fault, key, ns);
	}
}
