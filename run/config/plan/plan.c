#include "run/config/plan/plan.h"

#include "base/array.h"
#include "base/mem.h"
#include "run/config/plan/fault_selector.h"
#include "vclock/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char *copy_text(const char *text)
{
	return text ? xstrdup(text) : NULL;
}

/* ---- outcomes ---- */

static void copy_outcome(struct fault_outcome *to, const struct fault_outcome *from)
{
	*to = *from;
	to->suppressed = copy_text(from->suppressed);
	to->caller = copy_text(from->caller);
	for (int i = 0; i < FAULT_PARAMS_MAX; i++)
		to->resolved[i] = copy_text(from->resolved[i]);
}

void fault_outcome_clear(struct fault_outcome *o)
{
	free(o->suppressed);
	free(o->caller);
	for (int i = 0; i < FAULT_PARAMS_MAX; i++)
		free(o->resolved[i]);
	*o = (struct fault_outcome){0};
}

int64_t plan_fired_at(const struct plan_entry *entry)
{
	return entry && entry->outcome.fired ? entry->outcome.first_ns : -1;
}

bool plan_had_effect(const struct plan_entry *entry)
{
	return entry && !entry->outcome.without_effect;
}

bool plan_mattered(const struct plan_entry *entry)
{
	return fault_spec_is_fault(&entry->spec) && plan_had_effect(entry);
}

bool plan_keeps_failed_pages(const struct plan *p)
{
	plan_each(entry, p)
		if (fault_kind_has(entry->spec.kind, "evict") && plan_had_effect(entry) &&
		    !fault_spec_number(&entry->spec, "evict"))
			return true;
	return false;
}

bool plan_has_fault(const struct plan *p)
{
	plan_each(entry, p)
		if (fault_spec_is_fault(&entry->spec))
			return true;
	return false;
}

size_t plan_count_faults(const struct plan *p, int64_t until_ns)
{
	size_t n = 0;

	plan_each(entry, p)
		n += plan_mattered(entry) && plan_fired_at(entry) <= until_ns;
	return n;
}

bool plan_is_chain(const struct plan *p)
{
	enum { FEW = 4 };
	size_t chosen = 0;

	plan_each(entry, p)
		chosen += entry->spec.trigger.since_ns != 0;
	return chosen > 1 && plan_count_faults(p, INT64_MAX) > FEW;
}

const char *plan_nodes(const struct plan_entry *entry, int index)
{
	return entry->outcome.resolved[index] ? entry->outcome.resolved[index] : entry->spec.val[index].text;
}

const char *plan_target(const struct plan_entry *entry)
{
	const int index = fault_param_index(entry->spec.kind, "node", 4);
	const char *node = index < 0 ? NULL : plan_nodes(entry, index);

	return node ? node : entry->outcome.caller;
}

void plan_take_outcomes(struct plan *p, const struct plan *applied)
{
	plan_each(entry, p) {
		const struct plan_entry *from = plan_lookup(applied, entry->spec.id);

		fault_outcome_clear(&entry->outcome);
		entry->outcome.without_effect = true;
		if (!from || from->spec.kind != entry->spec.kind)
			continue;
		copy_outcome(&entry->outcome, &from->outcome);
		/* A run that chooses the nodes only once reports them as settings. */
		for (int i = 0; i < FAULT_PARAMS_MAX; i++)
			if (!entry->outcome.resolved[i])
				entry->outcome.resolved[i] = copy_text(from->spec.val[i].text);
	}
}

/* ---- the scope ---- */

static void add_exempt(struct plan *p, const char *node, size_t len)
{
	size_t n = 0;

	while (p->exempt && p->exempt[n])
		n++;
	p->exempt = array_grow(p->exempt, n + 2, sizeof *p->exempt);
	p->exempt[n] = xstrndup(node, len);
	p->exempt[n + 1] = NULL;
}

int plan_set_exempt(struct plan *p, const char *names, struct err *e)
{
	static const struct fault_param nodes = {.name = "exempt", .type = FV_NODES};
	struct fault_value value;
	struct selector one;

	if (fault_text_check(names, e) < 0 || fault_value_parse(&nodes, names, &value, e) < 0)
		return -1;
	fault_value_clear(&value);
	while (selector_next(&names, &one))
		add_exempt(p, one.arg, one.len);
	return 0;
}

int plan_set_max_down(struct plan *p, const char *number, struct err *e)
{
	static const struct fault_param count = {.name = "max_down", .type = FV_COUNT, .min = 1, .max = 4096};
	struct fault_value value;

	if (fault_text_check(number, e) < 0)
		return -1;
	if (fault_value_parse(&count, number, &value, e) < 0)
		return err_wrap(e, "max_down");
	p->max_down = (unsigned)value.n;
	return 0;
}

bool plan_exempts(const struct plan *p, const char *node)
{
	for (char **name = p->exempt; name && *name; name++)
		if (!strcmp(*name, node))
			return true;
	return false;
}

void plan_copy_scope(struct plan *to, const struct plan *from)
{
	*to = *from;
	to->v = NULL;
	to->n = 0;
	to->exempt = NULL;
	for (char **name = from->exempt; name && *name; name++)
		add_exempt(to, *name, strlen(*name));
}

/* ---- the list ---- */

void plan_copy(struct plan *to, const struct plan *from)
{
	plan_copy_scope(to, from);
	plan_each(entry, from)
		plan_append_copy(to, entry);
}

void plan_clear(struct plan *p)
{
	plan_truncate(p, 0);
	free(p->v);
	for (char **name = p->exempt; name && *name; name++)
		free(*name);
	free(p->exempt);
	*p = (struct plan){0};
}

struct plan_entry *plan_lookup(const struct plan *p, const char *id)
{
	plan_each(entry, p)
		if (!strcmp(entry->spec.id, id))
			return entry;
	return NULL;
}

/* A fault's own random choices depend on its id, so stored runs depend on this rule. */
static void default_id(const struct plan *p, const struct plan_entry *entry, char id[static sizeof entry->spec.id])
{
	unsigned nth = 1;

	for (const struct plan_entry *before = p->v; before < entry; before++)
		nth += before->spec.kind == entry->spec.kind;
	snprintf(id, sizeof entry->spec.id, "%s.%u", entry->spec.kind->name, nth);
}

bool plan_id_is_implied(const struct plan *p, const struct plan_entry *entry)
{
	char id[sizeof entry->spec.id];

	if (!entry->has_default_id)
		return false;
	default_id(p, entry, id);
	return !strcmp(id, entry->spec.id);
}

struct plan_entry *plan_insert(struct plan *p, size_t index, struct fault_spec *spec)
{
	struct plan_entry *entry;

	ENSURE(index <= p->n && spec->kind);
	p->v = array_grow(p->v, p->n + 1, sizeof *p->v);
	entry = &p->v[index];
	memmove(entry + 1, entry, (p->n++ - index) * sizeof *entry);
	*entry = (struct plan_entry){.spec = *spec, .has_default_id = !*spec->id};
	*spec = (struct fault_spec){0};
	if (entry->has_default_id)
		default_id(p, entry, entry->spec.id);
	return entry;
}

int plan_add(struct plan *p, struct fault_spec *spec, struct err *e)
{
	plan_each(other, p)
		if (!other->has_default_id && !strcmp(other->spec.id, spec->id)) {
			fault_spec_clear(spec);
			return err_set(e, 0, "two faults have the id '%s'", other->spec.id);
		}
	plan_insert(p, p->n, spec);
	return 0;
}

int plan_add_text(struct plan *p, const char *text, struct err *e)
{
	struct fault_spec spec;

	return fault_spec_parse(&spec, text, e) < 0 ? -1 : plan_add(p, &spec, e);
}

void plan_append_copy(struct plan *p, const struct plan_entry *entry)
{
	struct plan_entry copy = {.has_default_id = entry->has_default_id};
	struct fault_spec spec;

	fault_spec_copy(&spec, &entry->spec);
	copy_outcome(&copy.outcome, &entry->outcome);
	copy.spec = plan_insert(p, p->n, &spec)->spec;
	p->v[p->n - 1] = copy;
}

void plan_name(const struct plan *p, struct fault_spec *spec, const char *prefix)
{
	char id[sizeof spec->id];
	unsigned n = 0;

	do
		snprintf(id, sizeof id, "%s-%u", prefix, ++n);
	while (plan_lookup(p, id));
	memcpy(spec->id, id, sizeof id);
}

struct plan_entry *plan_insert_reseed(struct plan *p, size_t index, const char *prefix, uint64_t seed, int64_t at_ns)
{
	struct fault_spec spec = fault_spec_of("reseed");

	plan_name(p, &spec, prefix);
	fault_spec_put(&spec, "seed", (int64_t)seed);
	fault_spec_put(&spec, "at", at_ns);
	ENSURE(fault_spec_check(&spec, &(struct err){0}) == 0);
	return plan_insert(p, index, &spec);
}

void plan_remove(struct plan *p, size_t index)
{
	ENSURE(index < p->n);
	fault_spec_clear(&p->v[index].spec);
	fault_outcome_clear(&p->v[index].outcome);
	memmove(&p->v[index], &p->v[index + 1], (--p->n - index) * sizeof *p->v);
}

void plan_truncate(struct plan *p, size_t n)
{
	while (p->n > n)
		plan_remove(p, p->n - 1);
}

bool plan_same_faults(const struct plan *a, const struct plan *b)
{
	for (size_t i = 0; a->n == b->n && i < a->n; i++)
		if (!fault_spec_equal(&a->v[i].spec, &b->v[i].spec))
			return false;
	return a->n == b->n;
}

int plan_check(struct plan *p, struct err *e)
{
	plan_each(entry, p)
		if (fault_spec_check(&entry->spec, e) < 0)
			return err_wrap(e, "fault %s", entry->spec.id);
	return 0;
}

/* ---- edits that use the outcomes ---- */

static void fix_target(struct plan_entry *entry)
{
	struct fault_spec *f = &entry->spec;

	for (int i = 0; f->kind->params[i].name; i++)
		if (entry->outcome.resolved[i])
			fault_spec_put_text(f, f->kind->params[i].name, entry->outcome.resolved[i]);
	if (entry->outcome.caller && fault_kind_whom(f->kind))
		fault_spec_put_text(f, fault_kind_whom(f->kind), entry->outcome.caller);
}

void plan_fix_at(struct plan_entry *entry, int64_t at_ns)
{
	struct fault_spec *f = &entry->spec;
	/* With at= or syscall=, when= and on= select syscalls. Otherwise they belong to the trigger. */
	const bool selects = f->at_ns != VCLOCK_NEVER || f->trigger.type == TRIGGER_SYSCALL;

	fix_target(entry);
	if (!(f->kind->flags & KIND_CALL)) {
		fault_spec_drop(f, "call|path|peer|on|when|moment");
	} else if (!selects) {
		f->has_when = f->trigger.has_nth;
		f->when = f->trigger.nth;
	}
	if (!selects || selector_used(f->on))
		fault_spec_drop(f, "on");
	if (f->trigger.type == TRIGGER_DATA)
		fault_spec_drop(f, "peer");
	fault_trigger_clear(&f->trigger);
	f->has_order = f->after = false;
	f->at_ns = at_ns;
}

static bool refers_to_any(const struct fault_spec *f, const struct plan *others)
{
	plan_each(other, others)
		if (fault_spec_refers_to(f, other->spec.id))
			return true;
	return false;
}

void plan_keep(struct plan *p, const bool *keep)
{
	struct plan removed = {0};

	for (size_t i = p->n; i--;)
		if (!keep[i]) {
			plan_append_copy(&removed, &p->v[i]);
			plan_remove(p, i);
		}
	for (size_t i = 0; i < p->n;) {
		struct plan_entry *entry = &p->v[i++];

		if (!refers_to_any(&entry->spec, &removed))
			continue;
		if (entry->outcome.fired) {
			plan_fix_at(entry, entry->outcome.first_ns);
			continue;
		}
		plan_append_copy(&removed, entry);
		plan_remove(p, i - 1);
		i = 0; /* an earlier fault may refer to it */
	}
	plan_clear(&removed);
}
