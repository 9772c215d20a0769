/* The passes that replace faults: several by one that lasts longer, and one by a milder or plainer kind. */
#include "base/mem.h"
#include "search/explain/shrink/losses.h"
#include "search/explain/shrink/shrinker.h"
#include "run/config/plan/fault_selector.h"
#include "vclock/clock.h"
#include "run/config/plan/fault_harm.h"

#include <stdlib.h>
#include <string.h>

enum {
	NODES_MAX = 8,     /* the most nodes that a merge considers */
	STRETCHED_MAX = 6, /* the most faults of one set that are tried as its replacement */
};

static void add_names(const char *list, struct strvec *names)
{
	struct selector one;

	while (list && selector_next(&list, &one)) {
		char *name = xstrndup(one.arg, one.len);
		if (one.type == SELECT_NAME && !strvec_has(names, name))
			strvec_add(names, name);
		free(name);
	}
}

/* Adds the nodes that the fault named or hit. */
static void add_targets(const struct plan_entry *entry, struct strvec *names)
{
	const struct fault_param *params = entry->spec.kind->params;

	add_names(entry->outcome.caller, names);
	for (int i = 0; params[i].name; i++)
		if (fault_value_is_nodes(params[i].type))
			add_names(plan_nodes(entry, i), names);
}

/*
 * Returns whether the user's options and the scenario allow this kind of fault on the node, which may be NULL. A fault
 * that names its node overrides exemptions, so the shrinker must check them itself.
 */
static bool may_inject(const struct shrinker *s, const struct fault_kind *kind, const char *node)
{
	const struct scenario *sc = &s->o->scenario;

	if (s->o->faults.kind[kind - fault_kinds].off)
		return false;
	if (!node)
		return true;
	if (plan_exempts(s->best.plan, node))
		return false;
	for (size_t i = 0; i < sc->n; i++)
		if (!strcmp(sc->program[i].name, node))
			return sc->program[i].faults != strvec_has(&sc->program[i].unlike, kind->name);
	return strcmp(node, "driver") != 0 || !(kind->flags & KIND_NODES_ONLY);
}

/* ---- merging ---- */

/* A set of the best candidate's faults, and the candidates in which one fault replaces them. */
struct merge {
	struct shrinker *s;
	bool *keep; /* false for the members */
	size_t members;
	int64_t from_ns, to_ns;
	int64_t down_to_ns; /* the latest start of a member, or end of its downtime */
	struct candidate c[2 * NODES_MAX + STRETCHED_MAX];
	size_t n;
};

static const struct plan_entry *entry_at(const struct shrinker *s, size_t i)
{
	return &s->best.plan->v[i];
}

static void merge_begin(struct merge *m, struct shrinker *s)
{
	size_t n = s->best.plan->n;

	*m = (struct merge){.s = s, .keep = xnewn(bool, n + 1), .from_ns = VCLOCK_NEVER};
	memset(m->keep, true, n);
}

static void merge_add(struct merge *m, size_t i)
{
	const struct plan_entry *entry = entry_at(m->s, i);
	const int64_t start = plan_fired_at(entry);
	int64_t end;

	if (start < 0 || !fault_spec_is_fault(&entry->spec) || names_failed_calls(&entry->spec))
		return;
	m->keep[i] = false;
	m->members++;
	m->from_ns = MIN(m->from_ns, start);
	end = MIN(vclock_add(start, fault_spec_duration(&entry->spec)), m->s->virtual_ns);
	m->to_ns = MAX(m->to_ns, end);
	m->down_to_ns = MAX(m->down_to_ns, fault_kind_has(entry->spec.kind, "downtime") ? end : start);
}

/*
 * Adds a candidate run to *m in which the one fault `replacement` takes the place of the faults that are being merged.
 * It starts when the first of them did, and lasts `for_ns`.
 */
static void propose(struct merge *m, const struct plan_entry *replacement, int64_t for_ns)
{
	struct plan *plan = (m->c[m->n++] = shrinker_copy(m->s)).plan;
	struct plan_entry *added;

	plan_keep(plan, m->keep);
	plan_append_copy(plan, replacement);
	added = &plan->v[plan->n - 1];
	/* A time would not say which message matters. */
	if (!(added->spec.kind->flags & KIND_MESSAGE) || added->spec.trigger.type != TRIGGER_DATA)
		plan_fix_at(added, m->from_ns);
	fault_spec_put(&added->spec, fault_kind_duration(added->spec.kind), MAX(for_ns, 1));
}

static void propose_pause(struct merge *m, const char *node, int64_t for_ns)
{
	struct plan_entry pause = {.spec = fault_spec_of("pause")};

	plan_name(m->s->best.plan, &pause.spec, "pause");
	fault_spec_put_text(&pause.spec, "node", node);
	if (may_inject(m->s, pause.spec.kind, node))
		propose(m, &pause, for_ns);
	fault_spec_clear(&pause.spec);
}

static bool same_text(const char *a, const char *b)
{
	return a && b ? !strcmp(a, b) : a == b;
}

static bool same_kind_and_target(const struct plan_entry *a, const struct plan_entry *b)
{
	const struct fault_param *params = a->spec.kind->params;
	bool same = a->spec.kind == b->spec.kind && same_text(a->outcome.caller, b->outcome.caller);

	for (int i = 0; same && params[i].name; i++)
		same = !fault_value_is_nodes(params[i].type) || same_text(plan_nodes(a, i), plan_nodes(b, i));
	return same;
}

/*
 * Adds a candidate run for each of the faults that are being merged, in which that fault replaces them all and lasts as
 * long as they did together. It skips faults without a duration, and repeats of a kind and target.
 *
 * A downtime covers only the starts of the other sorts of fault. `simrun quiet` may have ended those early, but it
 * restarts a node only with quiet=restart, and a node that is down during the final check would fail any test.
 */
static void propose_members(struct merge *m)
{
	const struct plan_entry *proposed[STRETCHED_MAX];
	size_t n = 0;

	for (size_t i = 0; i < m->s->best.plan->n; i++) {
		const struct plan_entry *entry = entry_at(m->s, i);
		bool skip = m->keep[i] || n == STRETCHED_MAX || !fault_kind_duration(entry->spec.kind);

		for (size_t k = 0; k < n && !skip; k++)
			skip = same_kind_and_target(proposed[k], entry);
		if (skip)
			continue;
		proposed[n++] = entry;
		propose(m, entry,
			(fault_kind_has(entry->spec.kind, "downtime") ? m->down_to_ns : m->to_ns) - m->from_ns);
	}
}

/*
 * Tries to replace the faults collected in *m by one fault, and returns whether the run still fails. It tries a pause
 * of each of the nodes, and then each of those faults alone, extended over their whole period. A longer pause comes
 * last: it replaces faults whose aftermath, such as a restart or a retransmission, outlasts them.
 */
static bool merge_end(struct merge *m, char *const *nodes, size_t nnodes)
{
	int64_t span = m->to_ns - m->from_ns;

	if (m->members > 1) {
		for (size_t i = 0; i < nnodes; i++)
			propose_pause(m, nodes[i], span);
		propose_members(m);
		for (size_t i = 0; i < nnodes; i++)
			propose_pause(m, nodes[i], 2 * span + NS_PER_S);
	}
	free(m->keep);
	return shrinker_first(m->s, m->c, m->n) >= 0;
}

static bool merge_all(struct shrinker *s, const struct strvec *nodes)
{
	struct merge m;

	merge_begin(&m, s);
	for (size_t i = 0; i < s->best.plan->n; i++)
		merge_add(&m, i);
	return merge_end(&m, nodes->v, MIN(nodes->n, (size_t)NODES_MAX));
}

static bool merge_of_node(struct shrinker *s, char *node)
{
	struct merge m;

	merge_begin(&m, s);
	for (size_t i = 0; i < s->best.plan->n; i++) {
		struct strvec targets = {0};
		add_targets(entry_at(s, i), &targets);
		if (strvec_has(&targets, node))
			merge_add(&m, i);
		strvec_clear(&targets);
	}
	return merge_end(&m, &node, 1);
}

/*
 * Tries to merge the fault at index `first` with the next one of the same kind and target. Returns whether that
 * succeeded.
 */
static bool merge_with_next(struct shrinker *s, size_t first)
{
	struct merge m;

	merge_begin(&m, s);
	merge_add(&m, first);
	for (size_t i = first + 1; m.members == 1 && i < s->best.plan->n; i++)
		if (same_kind_and_target(entry_at(s, first), entry_at(s, i)))
			merge_add(&m, i);
	return merge_end(&m, NULL, 0);
}

static bool merge_once(struct shrinker *s)
{
	struct strvec nodes = {0};
	bool merged;

	for (size_t i = 0; i < s->best.plan->n; i++)
		add_targets(entry_at(s, i), &nodes);
	merged = merge_all(s, &nodes);
	if (!shrinker_may_polish(s) && s->best.plan->n <= FEW_FAULTS) {
		strvec_clear(&nodes);
		return false;
	}
	for (size_t i = 0; !merged && i < MIN(nodes.n, (size_t)NODES_MAX); i++)
		merged = merge_of_node(s, nodes.v[i]);
	for (size_t i = 0; !merged && i < s->best.plan->n; i++)
		merged = merge_with_next(s, i);
	strvec_clear(&nodes);
	return merged;
}

void pass_merge(struct shrinker *s)
{
	while (merge_once(s))
		;
}

/* ---- plainer kinds ---- */

void shrinker_change_kind(const struct shrinker *s, struct plan_entry *entry, const struct fault_kind *kind)
{
	struct fault_spec *f = &entry->spec;
	const struct fault_kind *old = f->kind;
	const bool restarted = fault_kind_has(old, "downtime");
	const int64_t for_ns =
		restarted ? fault_spec_duration(f) : MAX(fault_spec_given(f, "for"), fault_spec_given(f, "by"));
	struct fault_value values[FAULT_PARAMS_MAX] = {0};

	/* These triggers mean something else for the other kind. */
	if ((old->flags & KIND_CALL) || fault_spec_given(f, "moment") > 0)
		plan_fix_at(entry, entry->outcome.first_ns);
	fault_spec_drop(f, old->flags & KIND_CALL ? "call|path|peer|on|when" : "moment");
	for (int i = 0; old->params[i].name; i++) {
		const int index = fault_param_index(kind, old->params[i].name, strlen(old->params[i].name));

		if (index >= 0)
			fault_value_copy(&values[index], &f->val[i]);
		fault_value_clear(&f->val[i]);
	}
	memcpy(f->val, values, sizeof values);
	f->kind = kind;
	f->restarts_when_quiet &= fault_kind_restarts_nodes(kind);
	fault_outcome_clear(&entry->outcome);
	if ((old->flags & KIND_CALL) || (restarted && fault_kind_has(kind, "for")))
		fault_spec_put(f, "for", MIN(for_ns, s->virtual_ns));
	if (kind->flags & KIND_GRACEFUL)
		fault_make_mild(f, &s->o->scenario, NULL);
}

static bool try_kind(struct shrinker *s, size_t i, const struct fault_kind *kind)
{
	bool referred_to = false;
	struct candidate c;

	if (!may_inject(s, kind, plan_target(entry_at(s, i))))
		return false;
	c = shrinker_copy(s);
	shrinker_change_kind(s, &c.plan->v[i], kind);
	plan_each(other, c.plan)
		referred_to |= fault_spec_refers_to(&other->spec, c.plan->v[i].spec.id);
	if (!referred_to)
		plan_name(c.plan, &c.plan->v[i].spec, kind->name);
	return shrinker_try(s, &c);
}

static const struct fault_kind *kind_named(const char *name)
{
	return name ? fault_kind_find(name, strlen(name)) : NULL;
}

/*
 * Tries milder kinds in place of fault `i`, and then milder settings. Returns whether the fault now has another kind.
 */
static bool try_milder(struct shrinker *s, size_t i)
{
	const struct fault_kind *first = entry_at(s, i)->spec.kind;

	/* A graceful stop comes later than a crash, so a pause may replace one that a stop does not. */
	for (const struct fault_kind *k = kind_named(first->milder); k; k = kind_named(k->milder))
		if (!entry_at(s, i)->outcome.fired || (!try_kind(s, i, k) && !(k->flags & KIND_GRACEFUL)))
			break;
	if (harm_of_fault(entry_at(s, i)) > HARM_MILD && entry_at(s, i)->spec.kind->mild.setting) {
		struct candidate c = shrinker_copy(s);

		fault_make_mild(&c.plan->v[i].spec, &s->o->scenario, NULL);
		shrinker_try(s, &c);
	}
	return entry_at(s, i)->spec.kind != first;
}

/*
 * Tries a power loss of several nodes on `node` alone, or on its first node if that is NULL. Returns whether that
 * fails.
 */
static bool try_one_node(struct shrinker *s, size_t i, const char *node)
{
	struct candidate c = shrinker_copy(s);

	fault_spec_drop(&c.plan->v[i].spec, "with|spec");
	if (node)
		fault_spec_put_text(&c.plan->v[i].spec, "node", node);
	lose_in_each_round(&c.plan->v[i].spec);
	return shrinker_try(s, &c);
}

static void try_each_node(struct shrinker *s, size_t i, const char *others)
{
	bool found = try_one_node(s, i, NULL);
	struct selector one;

	while (!found && selector_next(&others, &one)) {
		char *node = xstrndup(one.arg, one.len);

		found = try_one_node(s, i, node);
		free(node);
	}
}

void pass_plainer_faults(struct shrinker *s)
{
	for (size_t i = 0; i < s->best.plan->n; i++) {
		const struct fault_kind *kind = entry_at(s, i)->spec.kind;
		const int with = fault_param_index(kind, "with", 4);

		if (!entry_at(s, i)->outcome.fired)
			continue;
		if (with >= 0 && plan_nodes(entry_at(s, i), with))
			try_each_node(s, i, plan_nodes(entry_at(s, i), with));
		if (!try_milder(s, i) && kind->plainer && !entry_at(s, i)->outcome.effect[EFFECT_SIGKILLS] &&
		    harm_of_kind(kind_named(kind->plainer)) <= harm_of_fault(entry_at(s, i)))
			try_kind(s, i, kind_named(kind->plainer));
	}
}
