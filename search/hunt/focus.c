#include "search/hunt/focus.h"

#include "base/mem.h"
#include "engine/threads/stall.h"

#include <string.h>

static bool is_needed(const struct plan_entry *entry)
{
	return plan_mattered(entry) && !stall_is_fault(&entry->spec);
}

/* Correct programs need not survive such a kind everywhere, so only its node, its time and its length vary. */
static void keep_settings(const struct fault_spec *fault, struct fault_setting *set)
{
	const struct fault_kind *k = fault->kind;

	for (int i = 0; k->params[i].name; i++) {
		if (!fault->val[i].set || set->param[i].set ||
		    word_index("node|for|downtime", k->params[i].name, strlen(k->params[i].name)) >= 0)
			continue;
		set->param[i].set = true;
		fault_value_copy(&set->param[i].lo, &fault->val[i]);
		set->param[i].hi.n = fault->val[i].n;
	}
	if (!(k->flags & KIND_CALL) || set->calls || set->path || set->peer)
		return;
	set->calls = fault->calls ? xstrdup(fault->calls) : NULL;
	set->path = fault->path ? xstrdup(fault->path) : NULL;
	set->peer = fault->peer ? xstrdup(fault->peer) : NULL;
}

static void allow(const struct fault_spec *fault, struct fault_config *faults)
{
	const struct fault_kind *k = fault->kind;
	struct fault_setting *set = &faults->kind[k - fault_kinds];
	const char *key = fault_kind_duration(k);
	const int length = key ? fault_param_index(k, key, strlen(key)) : -1;

	/* A hunt does not make a named kind mild at messages. */
	if ((k->flags & KIND_MESSAGE) && k->mild.setting && faults->preset == LEVEL_MILD && !set->on) {
		ENSURE(length >= 0);
		set->param[length].set = true;
		set->param[length].lo = set->param[length].hi = (struct fault_value){true, k->mild.to, NULL};
	}
	set->off = false;
	set->on |= k->need == NEED_NAME; /* or it would go with crashes */
	set->on |= k->weight == 0 && (!k->mild.setting || (k->flags & KIND_MESSAGE));
	if (set->on && k->weight == 0 && !(k->flags & KIND_MESSAGE))
		keep_settings(fault, set);
}

void focus_faults(const struct hunt_focus *focus, struct fault_config *faults)
{
	bool needed[FAULT_KINDS_MAX] = {0};

	if (faults->preset != LEVEL_MILD)
		faults->preset = LEVEL_DEFAULT;
	faults->by_default = true;
	plan_clear(&faults->plan);
	plan_copy_scope(&faults->plan, focus->find.plan);
	faults->plan.notify = (struct callset){0};
	plan_each(entry, focus->find.plan) {
		if (!is_needed(entry))
			continue;
		needed[entry->spec.kind - fault_kinds] = true;
		allow(&entry->spec, faults);
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		faults->kind[kind].on &= needed[kind];
		/* A hunt has these two sorts only together with another kind, whose work they do. */
		faults->kind[kind].off |= !needed[kind] && !(fault_kinds[kind].flags & (KIND_MESSAGE | KIND_NO_FAULT));
	}
}

static uint64_t with_replicas(const struct profile *p, unsigned node)
{
	uint64_t alike = 0;

	for (unsigned i = 0; i < p->seen.run.nnodes; i++)
		alike |= (uint64_t)(p->seen.node[i].program == p->seen.node[node].program) << i;
	return profile_has_replicas(p, alike) ? alike : 1ULL << node;
}

void focus_targets(const struct hunt_focus *focus, const struct fault_config *options, struct profile *p)
{
	uint64_t wanted[FAULT_KINDS_MAX] = {0};

	plan_each(entry, focus->find.plan) {
		const struct fault_spec *fault = &entry->spec;
		const bool has_others = fault_kind_has(fault->kind, "with") && fault_spec_text(fault, "with");
		const char *name = fault_kind_has(fault->kind, "node") && !has_others ? plan_target(entry) : NULL;
		const int node = name ? profile_node(p, name) : -1;
		const unsigned kind = (unsigned)(fault->kind - fault_kinds);

		if (!is_needed(entry))
			continue;
		wanted[kind] |= node < 0 ? UINT64_MAX : with_replicas(p, (unsigned)node);
		/* -fault can name a node that is no target. */
		if (node >= 0 && options->kind[kind].on && !kind_set_has(p->seen.node[node].kinds, kind) &&
		    p->seen.run.last_ns > p->seen.run.first_ns && fault->trigger.type != TRIGGER_START_OF) {
			p->targets[kind] |= 1ULL << node;
			p->weight[kind] = profile_kind_weight(options, kind);
		}
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		p->targets[kind] &= wanted[kind];
		if (!p->targets[kind])
			p->weight[kind] = 0;
	}
}

bool focus_is_on_messages(const struct hunt_focus *focus)
{
	plan_each(entry, focus->find.plan)
		if (is_needed(entry) &&
		    ((entry->spec.kind->flags & KIND_MESSAGE) || entry->spec.trigger.type == TRIGGER_DATA))
			return true;
	return false;
}
