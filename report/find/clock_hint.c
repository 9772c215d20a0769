#include "report/find/clock_hint.h"

#include "run/config/fault_kind.h"

void clock_hint_add(const struct plan *plan, bool is_shrunk, struct find_lines *out)
{
	struct buf kinds = {0};
	bool has_clock_fault = false;

	plan_each(entry, plan)
		has_clock_fault |= fault_spec_is_fault(&entry->spec) && entry->spec.kind->group == FAULT_CLOCKS;
	for (unsigned i = 0; i < fault_nkinds(); i++)
		if (fault_kinds[i].group == FAULT_CLOCKS)
			buf_addf(&kinds, "%s-%s", kinds.len ? "," : "", fault_kinds[i].name);
	if (has_clock_fault)
		find_say_as(out, ROLE_HINT, "%s a clock fault; if the lock may trust its clocks, add -faults %s",
			    is_shrunk ? "this needs" : "the run had", kinds.data);
	buf_clear(&kinds);
}
