#include "search/hunt/avoidance.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "run/config/plan/fault_harm.h"
#include "run/config/plan/fault_selector.h"

#include <stdlib.h>
#include <string.h>

enum { CRASH_POINTS_MAX = 8 };

static bool is_crash_point(const struct fault_spec *f)
{
	return fault_kind_has(f->kind, "downtime") && f->calls && fault_spec_by_call(f);
}

/* Returns whether `other` equals `known`, or `known` is NULL. Shrinking drops a path or a peer that does not matter. */
static bool covers_text(const char *known, const char *other)
{
	return !known || (other && !strcmp(known, other));
}

/*
 * Returns whether a hunt that avoids faults of the kind `known` at some crash point also avoids the kind `other` there.
 * It does, unless `other` is mild, like a graceful stop, and `known` is harsher: the mild fault may show that the
 * failure has a milder cause.
 */
static bool covers_kind(const struct fault_kind *known, const struct fault_kind *other)
{
	return harm_of_kind(other) > HARM_MILD || harm_of_kind(known) <= HARM_MILD;
}

/*
 * Returns whether the fault restarts a node at one of the crash points that later runs avoid because they are known to
 * fail. It does not matter on which node or at which occurrence of the syscall, because replicas and later occurrences
 * run the same code.
 */
static bool has_crash_point(const struct avoidance *a, const struct fault_spec *f)
{
	plan_each(point, &a->crash_points)
		if (is_crash_point(f) && covers_kind(point->spec.kind, f->kind) && point->spec.after == f->after &&
		    covers_text(point->spec.calls, f->calls) && covers_text(point->spec.path, f->path) &&
		    covers_text(point->spec.peer, f->peer))
			return true;
	return false;
}

static void add_crash_point(struct avoidance *a, const struct plan_entry *entry)
{
	if (!has_crash_point(a, &entry->spec))
		plan_append_copy(&a->crash_points, entry);
}

/* Returns whether `f` has the kind of `known`, names the same nodes, and lasts as long or longer. */
static bool covers_outage(const struct fault_spec *known, const struct fault_spec *f)
{
	bool names_nodes = false;

	if (known->kind != f->kind || fault_spec_duration(f) < fault_spec_duration(known))
		return false;
	for (int i = 0; f->kind->params[i].name; i++) {
		if (!fault_value_is_nodes(f->kind->params[i].type))
			continue;
		if (!covers_text(known->val[i].text, f->val[i].text))
			return false;
		names_nodes |= known->val[i].text != NULL;
	}
	return names_nodes;
}

static bool has_outage(const struct avoidance *a, const struct fault_spec *f)
{
	plan_each(outage, &a->outages)
		if (covers_outage(&outage->spec, f))
			return true;
	return false;
}

static void add_outage(struct avoidance *a, const struct plan_entry *entry)
{
	if (has_outage(a, &entry->spec))
		return;
	for (size_t i = a->outages.n; i--;)
		if (covers_outage(&entry->spec, &a->outages.v[i].spec))
			plan_remove(&a->outages, i);
	plan_append_copy(&a->outages, entry);
}

void avoidance_learn_outage(struct avoidance *a, const struct plan *applied)
{
	plan_each(entry, applied)
		if (plan_mattered(entry) && plan_count_faults(applied, INT64_MAX) == 1 &&
		    (entry->spec.kind->flags & (KIND_DOWN | KIND_MESSAGE)) == KIND_DOWN &&
		    covers_outage(&entry->spec, &entry->spec))
			add_outage(a, entry);
}

static const char *action_of(const struct fault_spec *f)
{
	return f->kind->flags & KIND_ACTION ? fault_spec_text(f, "name") : NULL;
}

static bool has_action(const struct avoidance *a, const struct fault_spec *f)
{
	return action_of(f) && strvec_has(&a->actions, action_of(f));
}

void avoidance_learn_action(struct avoidance *a, const struct plan *plan)
{
	plan_each(entry, plan)
		if (plan_mattered(entry) && plan_count_faults(plan, INT64_MAX) == 1 && action_of(&entry->spec) &&
		    !has_action(a, &entry->spec))
			strvec_add(&a->actions, action_of(&entry->spec));
}

bool avoidance_leaves_nothing(const struct avoidance *a, const struct plan *plan, const struct plan *given)
{
	plan_each(entry, plan)
		if (!plan_lookup(given, entry->spec.id) && !has_outage(a, &entry->spec))
			return false;
	return plan->n > given->n;
}

static void add_remedy(struct avoidance *a, const json_t *remedy)
{
	if (!remedy)
		return;
	if (!a->remedy)
		a->remedy = json_object();
	remedy_merge(a->remedy, remedy);
}

void avoidance_learn(struct avoidance *a, const struct causes *causes, const struct plan *plan)
{
	const struct cause *best = NULL;
	const struct plan_entry *last = NULL;
	bool needs_error = false;

	for (size_t i = 0; i < causes->n; i++)
		if (causes->v[i].remedy && (!best || (causes->v[i].proved && !best->proved)))
			best = &causes->v[i];
	plan_each(entry, plan) {
		needs_error |= fault_kind_fails_disk(entry->spec.kind) && plan_had_effect(entry);
		if (is_crash_point(&entry->spec) && plan_had_effect(entry) &&
		    (!last || plan_fired_at(entry) >= plan_fired_at(last)))
			last = entry;
	}
	if (best)
		add_remedy(a, best->remedy);
	else if (last && !plan_is_chain(plan) && !needs_error)
		add_crash_point(a, last);
}

void avoidance_learn_only_point(struct avoidance *a, const struct plan *applied)
{
	struct avoidance only = {0};
	bool others = false;

	plan_each(entry, applied) {
		if (!fault_kind_has(entry->spec.kind, "downtime") || !plan_had_effect(entry))
			continue;
		others |= !is_crash_point(&entry->spec);
		if (!others)
			add_crash_point(&only, entry);
	}
	if (!others && only.crash_points.n == 1 && a->crash_points.n < CRASH_POINTS_MAX)
		avoidance_merge(a, &only);
	avoidance_clear(&only);
}

void avoidance_merge(struct avoidance *into, const struct avoidance *other)
{
	add_remedy(into, other->remedy);
	plan_each(entry, &other->crash_points)
		add_crash_point(into, entry);
	plan_each(entry, &other->outages)
		add_outage(into, entry);
	for (size_t i = 0; i < other->actions.n; i++)
		if (!strvec_has(&into->actions, other->actions.v[i]))
			strvec_add(&into->actions, other->actions.v[i]);
}

bool avoidance_is_empty(const struct avoidance *a)
{
	return !a->remedy && !a->crash_points.n && !a->outages.n && !a->actions.n;
}

void avoidance_prune(const struct avoidance *a, struct plan *plan, const struct plan *given)
{
	bool *keep = xnewn(bool, plan->n + 1), all = true;

	for (size_t i = 0; i < plan->n; i++) {
		const struct fault_spec *f = &plan->v[i].spec;
		/* crash-points stays, because a sequence that begins at a known crash point can show another bug. */
		const bool may_choose_one = a->crash_points.n && fault_kind_has(f->kind, "changes");

		keep[i] = !(may_choose_one || has_crash_point(a, f) || has_outage(a, f) || has_action(a, f)) ||
			  plan_lookup(given, f->id);
		all &= keep[i];
	}
	if (!all)
		plan_keep(plan, keep);
	free(keep);
}

void avoidance_describe(const struct avoidance *a, struct buf *out)
{
	struct buf text = {0};

	remedy_options_text(a->remedy, &text);
	plan_each(entry, &a->crash_points) {
		const struct fault_spec *f = &entry->spec;

		buf_addf(&text, "%sno %s %s %s", text.len ? ", " : "",
			 harm_of_kind(f->kind) > HARM_MILD ? "crash" : "stop", f->after ? "after" : "before", f->calls);
		if (f->path)
			buf_addf(&text, " of %s", f->path);
		if (f->peer)
			buf_addf(&text, " with %s", f->peer);
	}
	if (a->outages.n)
		buf_addf(&text, "%sno outages like those that the script did not survive", text.len ? ", " : "");
	for (size_t i = 0; i < a->actions.n; i++)
		buf_addf(&text, "%sno action `%s`", text.len ? ", " : "", a->actions.v[i]);
	if (text.len)
		printable_add(out, text.data, text.len);
	buf_clear(&text);
}

void avoidance_clear(struct avoidance *a)
{
	json_decref(a->remedy);
	strvec_clear(&a->actions);
	plan_clear(&a->outages);
	plan_clear(&a->crash_points);
	*a = (struct avoidance){0};
}
