#include "search/hunt/focus.h"

#include "base/mem.h"
#include "engine/threads/stall.h"
#include "search/explain/finds/find_sites.h"
#include "search/hunt/faults/fault_entry.h"
#include "search/hunt/messages/classes.h"

#include <stdlib.h>
#include <string.h>

/* Returns whether this entry of the find's plan is a fault that mattered, and not a stall. */
static bool is_needed(const struct plan_entry *entry)
{
	return plan_mattered(entry) && !stall_is_fault(&entry->spec);
}

/*
 * Copies the settings of a retested find's fault into *set, so that all faults of that kind get them, except for the
 * node, the time and the length. Correct programs need not survive such a kind everywhere.
 */
static void keep_settings(const struct fault_spec *fault, struct fault_setting *set)
{
	const struct fault_kind *k = fault->kind;

	for (int i = 0; k->params[i].name; i++) {
		/* A hunt would choose `scope` and `then` itself, which could change the find's verdict. */
		const bool is_rule = word_index("scope|then", k->params[i].name, strlen(k->params[i].name)) >= 0;

		if (!(fault->val[i].set || is_rule) || set->param[i].set ||
		    word_index("node|name|for|downtime", k->params[i].name, strlen(k->params[i].name)) >= 0)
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

/* Turns on the kind of the find's fault in *faults. */
static void allow(const struct fault_spec *fault, struct fault_config *faults)
{
	const struct fault_kind *k = fault->kind;
	struct fault_setting *set = &faults->kind[k - fault_kinds];
	const char *key = fault_kind_duration(k);
	const int length = key ? fault_param_index(k, key, strlen(key)) : -1;

	/* A hunt does not make a named kind mild at messages, so its length gets the mild limit here. */
	if ((k->flags & KIND_MESSAGE) && k->mild.setting && faults->preset == LEVEL_MILD && !set->on) {
		ENSURE(length >= 0);
		set->param[length].set = true;
		set->param[length].lo = set->param[length].hi = (struct fault_value){true, k->mild.to, NULL};
	}
	set->off = false;
	set->on |= k->need == NEED_NAME; /* otherwise it would be turned off together with crashes */
	set->on |= k->weight == 0 && (!k->mild.setting || (k->flags & KIND_MESSAGE));
	if (set->on && k->weight == 0 && !(k->flags & KIND_MESSAGE))
		keep_settings(fault, set);
}

/*
 * Returns a fault of the retested find that names a file, if `kind` acts on syscalls of files. Otherwise it returns
 * NULL.
 */
static const struct plan_entry *file_fault_for(const struct hunt_focus *focus, unsigned kind)
{
	if (fault_kinds[kind].group != FAULT_DISKS || !(fault_kinds[kind].flags & KIND_CALL))
		return NULL;
	plan_each(entry, focus->find.plan)
		if (is_needed(entry) && entry->spec.path)
			return entry;
	return NULL;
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
		const struct plan_entry *at_file = file_fault_for(focus, kind);

		if (at_file && !needed[kind] && faults->kind[kind].on && !faults->kind[kind].path) {
			faults->kind[kind].path = xstrdup(at_file->spec.path);
			continue;
		}
		faults->kind[kind].on &= needed[kind];
		/*
		 * Faults at messages and kinds that are no faults stay allowed: a hunt has them only beside another
		 * kind.
		 */
		faults->kind[kind].off |= !needed[kind] && !(fault_kinds[kind].flags & (KIND_MESSAGE | KIND_NO_FAULT));
	}
}

/* Returns the node of this name and its replicas; or all nodes, if the name is NULL or that node is gone. */
static uint64_t with_replicas(const struct profile *p, const char *name)
{
	const int node = name ? profile_node(p, name) : -1;

	return node < 0 ? UINT64_MAX : profile_replicas(p, (unsigned)node);
}

/*
 * Removes two sorts of link from those that get faults in a retest, unless its find has a fault there: links between
 * replicas, and links that only carry the test's requests.
 */
static void narrow_links(const struct hunt_focus *focus, struct profile *p)
{
	uint64_t clients = 0;

	p->spares_replicas = true;
	plan_each(entry, focus->find.plan) {
		const struct fault_spec *fault = &entry->spec;
		const int peer = fault->trigger.type == TRIGGER_DATA && fault->peer ? profile_node(p, fault->peer) : -1;

		if (!is_needed(entry))
			continue;
		p->spares_replicas &= peer < 0 || !fault->on || !(with_replicas(p, fault->on) >> peer & 1);
		for (unsigned i = 0; fault->kind->group == FAULT_NETWORK && i < p->seen.run.nnodes; i++)
			clients |= (uint64_t)fault_names(fault, p->seen.node[i].name) << i;
	}
	p->other_clients &= clients;
}

void focus_targets(const struct hunt_focus *focus, const struct fault_config *options, struct profile *p)
{
	uint64_t wanted[FAULT_KINDS_MAX] = {0};

	narrow_links(focus, p);
	if (focus->at_sites)
		return;
	plan_each(entry, focus->find.plan) {
		const struct fault_spec *fault = &entry->spec;
		const bool has_others = fault_kind_has(fault->kind, "with") && fault_spec_text(fault, "with");
		const char *name = fault_kind_has(fault->kind, "node") && !has_others ? plan_target(entry) : NULL;
		const int node = name ? profile_node(p, name) : -1;
		const unsigned kind = (unsigned)(fault->kind - fault_kinds);

		if (!is_needed(entry))
			continue;
		wanted[kind] |= with_replicas(p, name);
		/* -fault can name a node that is no target. */
		if (node >= 0 && options->kind[kind].on && !kind_set_has(p->seen.node[node].kinds, kind) &&
		    p->seen.run.last_ns > p->seen.run.first_ns && fault->trigger.type != TRIGGER_START_OF) {
			p->targets[kind] |= 1ULL << node;
			p->weight[kind] = profile_kind_weight(options, kind);
		}
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const struct plan_entry *at_file = wanted[kind] ? NULL : file_fault_for(focus, kind);

		p->targets[kind] &= at_file ? with_replicas(p, at_file->spec.on ?: plan_target(at_file)) : wanted[kind];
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

/* ---- the second focus ---- */

/*
 * Returns whether a retest should try crash states at the file that a fault of its find names. It should not if the
 * find has a power loss, because the states of a power loss include the plain crash.
 */
bool focus_is_on_files(const struct hunt_focus *focus)
{
	bool has_file = false;

	plan_each(entry, focus->find.plan) {
		if (!is_needed(entry))
			continue;
		if (fault_kind_has(entry->spec.kind, "lose"))
			return false;
		has_file |= entry->spec.path != NULL;
	}
	return has_file;
}

/*
 * Returns whether the entry is a network fault that the retested find needs, and is not aimed at a single message. The
 * retest then tries other faults at all messages of that fault's links.
 */
static bool is_at_links(const struct plan_entry *entry)
{
	const struct fault_spec *fault = &entry->spec;

	return is_needed(entry) && fault->kind->group == FAULT_NETWORK && fault->trigger.type != TRIGGER_DATA;
}

bool focus_other_faults(const struct hunt_focus *focus, struct fault_config *faults)
{
	const bool has_site = focus_is_on_messages(focus) || focus_is_on_files(focus);
	bool has_other = false, has_links = false;

	plan_clear(&faults->plan);
	plan_copy_scope(&faults->plan, focus->find.plan);
	faults->plan.notify = (struct callset){0};
	plan_each(entry, focus->find.plan) {
		struct fault_setting *set = &faults->kind[entry->spec.kind - fault_kinds];

		set->on &= !is_needed(entry);
		set->off |= is_needed(entry);
		has_links |= is_at_links(entry);
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		/* A crash at any message of a link would mostly reach other bugs. */
		if (!has_site && fault_kinds[kind].group != FAULT_NETWORK) {
			faults->kind[kind].on = false;
			faults->kind[kind].off = true;
		}
		faults->kind[kind].off |= fault_kinds[kind].store_weight > 0 && !faults->kind[kind].on;
		has_other |= profile_kind_weight(faults, kind) > 0;
	}
	return has_other && (has_site || has_links);
}

/*
 * Returns whether `name` may mean this node or a replica of it. NULL, or an unknown name such as an address, may mean
 * any.
 */
static bool may_be_node(const struct profile *p, const char *name, unsigned node)
{
	return !name || profile_node(p, name) < 0 || (with_replicas(p, name) >> node & 1);
}

/*
 * Returns the message in a run's log at which the fault's trigger would fire. If the log has too few matching messages,
 * it returns the last of them, or NULL.
 */
static const struct sent_message *message_of(const struct fault_spec *fault, const struct profile *p,
					     const struct buf *log)
{
	const struct sent_message *found = NULL;
	uint64_t nth = 0;
	regex_t regex;

	if (fault->trigger.type != TRIGGER_DATA || fault->path ||
	    regcomp(&regex, fault->trigger.text, REG_EXTENDED | REG_NOSUB))
		return NULL;
	for (const struct sent_message *m = NULL;
	     (!found || nth < fault->when.first) && (m = message_log_next(log, m));)
		if (may_be_node(p, fault->on, m->place.from) && may_be_node(p, fault->peer, m->place.to) &&
		    message_fits(m, &fault->trigger, &regex)) {
			found = m;
			nth++;
		}
	regfree(&regex);
	return found;
}

static void pin_class(struct message_class *cls, const struct sent_message *hit)
{
	for (size_t i = 0; i < cls->nmessages; i++) {
		const struct sent_message *m = cls->messages[i];

		if (m == hit || (!cls->pinned && log_same_exchange(&cls->conversation->pairs, m, hit)))
			cls->pinned = m;
	}
}

/*
 * Returns whether the fault's setting `key`, such as from=, may include the node or a replica of it. It may if the
 * setting is absent, or names no known node.
 */
static bool may_list_node(const struct fault_spec *fault, const char *key, const struct profile *p, unsigned node)
{
	const char *list = fault_kind_has(fault->kind, key) ? fault_spec_text(fault, key) : NULL;
	char *names = xstrdup(list ? list : ""), *rest = NULL;
	uint64_t nodes = 0;

	for (const char *name = strtok_r(names, "+", &rest); name; name = strtok_r(NULL, "+", &rest))
		nodes |= profile_node(p, name) < 0 ? 0 : with_replicas(p, name);
	free(names);
	return !nodes || (nodes >> node & 1);
}

static bool may_hit_link(const struct fault_spec *fault, const struct profile *p, unsigned from, unsigned to)
{
	return may_list_node(fault, "from", p, from) && may_list_node(fault, "to", p, to) &&
	       may_list_node(fault, "nodes", p, from);
}

static void pin_links(const struct fault_spec *fault, const struct profile *p, struct message_classes *classes)
{
	for (struct message_class *cls = classes->v; cls < classes->v + classes->n; cls++) {
		const struct message_place *m = &cls->messages[0]->place;

		if (!cls->pinned && (may_hit_link(fault, p, m->from, m->to) || may_hit_link(fault, p, m->to, m->from)))
			cls->pinned = cls->messages[0];
	}
}

void focus_pin_classes(const struct hunt_focus *focus, const struct profile *p, struct message_classes *classes)
{
	ENSURE(!classes->n || classes->nconversations == 1);
	plan_each(entry, focus->find.plan) {
		const struct buf *log = classes->n && is_needed(entry) ? &classes->conversations[0]->log : NULL;
		const struct sent_message *hit = log ? message_of(&entry->spec, p, log) : NULL;

		for (size_t i = 0; hit && i < classes->n; i++)
			pin_class(&classes->v[i], hit);
		if (log && is_at_links(entry))
			pin_links(&entry->spec, p, classes);
	}
}

bool focus_has_file(const struct hunt_focus *focus, const struct profile *p, unsigned node, const char *path)
{
	plan_each(entry, focus->find.plan)
		if (*path && is_needed(entry) && may_be_node(p, entry->spec.on ?: plan_target(entry), node) &&
		    sites_is_file_of(entry, path, p->seen.node[node].name))
			return true;
	return false;
}
