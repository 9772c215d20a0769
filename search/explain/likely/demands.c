#include "search/explain/likely/demands.h"

#include "base/parse/json_get.h"
#include "base/mem.h"
#include "engine/threads/result.h"
#include "engine/threads/stall.h"
#include "run/config/plan/fault_harm.h"

#include <stdckdint.h>
#include <stdlib.h>

/*
 * Returns the name of the setting that holds the length of this kind's delay, or NULL if the kind does more than delay.
 */
static const char *delay_setting(const struct fault_kind *kind)
{
	if (harm_of_kind(kind) == HARM_JITTER)
		return kind->mild.setting;
	return (kind->flags & KIND_CALL) && fault_kind_has(kind, "by") ? "by" : NULL;
}

static void take_plan(struct demands *d, const struct plan *plan)
{
	d->stalls_reply = stall_of(NULL, plan).kind == STALL_REPLY;
	plan_each(entry, plan) {
		const struct fault_spec *fault = &entry->spec;
		int64_t *longest_ns = fault->kind->flags & KIND_MESSAGE ? &d->message_ns : &d->fault_ns;

		if (!fault_spec_is_fault(fault) || !plan_had_effect(entry) || stall_is_fault(fault))
			continue;
		if (delay_setting(fault->kind))
			*longest_ns = MAX(*longest_ns, fault_spec_number(fault, delay_setting(fault->kind)));
		else
			d->outage = true;
	}
}

struct demands demands_of_run(struct trial *t)
{
	json_t *threads = threads_result(&t->res);
	struct demands d = {0};

	take_plan(&d, trial_applied(t));
	for (size_t i = 0; i < json_array_size(t->cfg.switches); i++)
		if (!stall_ns_of(json_array_get(t->cfg.switches, i)))
			d.holds_ns += json_count_at(json_array_get(json_object_get(threads, "switches"), i), "held_ns");
	json_decref(threads);
	return d;
}

void demands_shrink(struct demands *d, const struct plan *plan, const struct causes *causes)
{
	*d = (struct demands){.holds_ns = causes->n ? 0 : d->holds_ns, .reordered = d->reordered};
	take_plan(d, plan);
	for (size_t i = 0; i < causes->n; i++) {
		const json_t *holds = json_object_get(causes->v[i].details, "holds");

		for (size_t k = 0; k < json_array_size(holds); k++) {
			const json_t *hold = json_array_get(holds, k);
			int64_t ns;

			/* A pin file can have any numbers. */
			if (ckd_mul(&ns, json_count_at(hold, "hold_ns"), json_count_at(hold, "holds")) ||
			    ckd_add(&d->holds_ns, d->holds_ns, ns))
				d->holds_ns = INT64_MAX;
		}
	}
}

void demands_limit_plan(struct plan *plan, int64_t delay_ns, int64_t message_ns)
{
	bool *keep = xnewn(bool, plan->n + 1);

	for (size_t i = 0; i < plan->n; i++) {
		struct fault_spec *fault = &plan->v[i].spec;
		const char *setting = delay_setting(fault->kind);
		const int64_t limit_ns = fault->kind->flags & KIND_MESSAGE ? message_ns : delay_ns;

		keep[i] = setting || !fault_spec_is_fault(fault);
		if (!setting || fault_spec_number(fault, setting) <= limit_ns)
			continue;
		if (stall_is_fault(fault))
			stall_set_fault_length(fault, limit_ns);
		else
			fault_spec_put(fault, setting, limit_ns);
	}
	plan_keep(plan, keep);
	free(keep);
}

json_t *demands_json(const struct demands *d)
{
	return json_pack("{s:I,s:I,s:I,s:b,s:b,s:b,s:b}", "holds_ns", (json_int_t)d->holds_ns, "message_ns",
			 (json_int_t)d->message_ns, "fault_ns", (json_int_t)d->fault_ns, "outage", d->outage,
			 "reordered", d->reordered, "needed", d->are_needed, "stalls_reply", d->stalls_reply);
}

struct demands demands_from_json(const json_t *j)
{
	return (struct demands){.holds_ns = json_count_at(j, "holds_ns"),
				.message_ns = json_count_at(j, "message_ns"),
				.fault_ns = json_count_at(j, "fault_ns"),
				.stalls_reply = json_is_true(json_object_get(j, "stalls_reply")),
				.outage = json_is_true(json_object_get(j, "outage")),
				.reordered = json_is_true(json_object_get(j, "reordered")),
				.are_needed = json_is_true(json_object_get(j, "needed"))};
}
