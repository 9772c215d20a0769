#include "run/config/plan/fault_harm.h"

#include "base/mem.h"
#include "run/config/scenario.h"

#include <stdlib.h>

enum harm harm_of_kind(const struct fault_kind *k)
{
	if (k->flags & KIND_NO_FAULT)
		return HARM_NONE;
	if (k->mild.setting)
		return k->flags & KIND_GRACEFUL ? HARM_STOP : HARM_JITTER;
	if (k->group == FAULT_DISKS && !(k->flags & KIND_STALL))
		return HARM_DISK;
	return fault_kind_has(k, "downtime") ? HARM_CRASH : HARM_OUTAGE;
}

static bool exceeds_mild_range(const struct fault_spec *f)
{
	return f->kind->mild.setting && fault_spec_number(f, f->kind->mild.setting) > f->kind->mild.to;
}

enum harm harm_of_fault(const struct plan_entry *entry)
{
	if (entry->outcome.effect[EFFECT_SIGKILLS])
		return HARM_CRASH;
	if (entry->outcome.effect[EFFECT_SIGNALS_UNHANDLED]) /* at an operation on a file, that is a crash point */
		return entry->spec.path ? HARM_CRASH : HARM_ABRUPT_STOP;
	if (entry->spec.kind->flags & KIND_GRACEFUL)
		return HARM_STOP;
	return exceeds_mild_range(&entry->spec) ? HARM_OUTAGE : harm_of_kind(entry->spec.kind);
}

enum harm harm_of_plan(const struct plan *plan)
{
	enum harm most = HARM_NONE;

	plan_each(entry, plan) {
		/* A node can fail its clients before it exits, which is the first effect that a stop counts. */
		const bool is_stopping = (entry->spec.kind->flags & KIND_GRACEFUL) && entry->outcome.fired;

		if (plan_had_effect(entry) || is_stopping)
			most = MAX(most, harm_of_fault(entry));
	}
	return most;
}

void harm_remove(struct plan *plan, enum harm from)
{
	bool *keep = xnewn(bool, plan->n + 1);

	for (size_t i = 0; i < plan->n; i++)
		keep[i] = harm_of_fault(&plan->v[i]) < from;
	plan_keep(plan, keep);
	free(keep);
}

void fault_make_mild(struct fault_spec *f, const struct scenario *sc, struct rng *r)
{
	const struct fault_kind *k = f->kind;

	/* A grace of 0 only saves time at the end of a run. */
	if (k->flags & KIND_GRACEFUL)
		fault_spec_put(f, k->mild.setting, sc && sc->has_grace && sc->grace_ns ? sc->grace_ns : k->mild.to);
	else if (exceeds_mild_range(f))
		fault_spec_put(f, k->mild.setting, r ? draw_magnitude(r, k->mild.from, k->mild.to) : k->mild.to);
}

bool fault_kind_in_preset(const struct fault_kind *k, enum fault_level preset)
{
	if (preset == LEVEL_MILD)
		return k->mild.setting != NULL;
	return k->level != LEVEL_NONE && k->level <= preset;
}

bool fault_kind_suits_dependency(const struct fault_kind *k)
{
	return (k->flags & (KIND_WHOLE_NODE | KIND_NO_FAULT)) || (k->group == FAULT_NETWORK && !(k->flags & KIND_CALL));
}
