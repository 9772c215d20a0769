#include "search/explain/shrink/losses.h"

#include "base/parse/json_get.h"
#include "base/mem.h"
#include "fsfaults/crash.h"
#include "fsfaults/selector.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

json_t *rounds_parse(const struct buf *disks)
{
	json_t *all = json_array();

	for (const char *line = disks->data, *end; line && (end = strchr(line, '\n')); line = end + 1)
		json_array_append_new(all, json_loadb(line, (size_t)(end - line), 0, NULL));
	return all;
}

json_t *losses_parse(const struct buf *disks)
{
	json_t *all = json_array(), *rounds = json_object(), *records = rounds_parse(disks);

	for (size_t k = 0; k < json_array_size(records); k++) {
		const json_t *loss = json_array_get(records, k);
		const json_t *ops = json_object_get(loss, "operations");
		const int64_t round = json_number_at(rounds, json_text_at(loss, "fault")) + 1;

		json_object_set_new(rounds, json_text_at(loss, "fault"), json_integer(round));
		for (size_t i = 0; i < json_array_size(ops); i++) {
			json_t *op = json_array_get(ops, i);

			if (!strcmp(json_text_at(op, "fate"), "reordered"))
				continue;
			json_object_set(op, "fault", json_object_get(loss, "fault"));
			json_object_set(op, "node", json_object_get(loss, "node"));
			json_object_set(op, "lost_ns", json_object_get(loss, "at_ns"));
			json_object_set_new(op, "round", json_integer(round));
			json_array_append(all, op);
		}
	}
	json_decref(records);
	for (size_t i = 0; i < json_array_size(all); i++)
		if (json_number_at(rounds, json_text_at(json_array_get(all, i), "fault")) == 1)
			json_object_del(json_array_get(all, i), "round");
	json_decref(rounds);
	return all;
}

bool loss_is_partial(const json_t *op)
{
	const char *class = json_text_at(op, "class"), *word = json_text_at(op, "selector");

	return strncmp(class, word, strlen(word)) != 0;
}

bool losses_have_tear(const struct buf *disks)
{
	json_t *losses = losses_parse(disks);
	bool has_tear = false;

	for (size_t i = 0; i < json_array_size(losses); i++)
		has_tear |= loss_is_partial(json_array_get(losses, i));
	json_decref(losses);
	return has_tear;
}

/*
 * Returns whether a selector of lose= covers the operation. An operation's number counts within its class, so a
 * selector with another pattern than the class's matches only if it has no range.
 */
static bool selects(const struct disk_selector *selector, const json_t *op, const char *class_pattern)
{
	const uint64_t nth = (uint64_t)json_number_at(op, "nth");
	char *name;
	bool fits;

	if (!strcmp(selector->pattern, class_pattern))
		return nth >= selector->first && nth <= selector->last;
	if (selector->last != UINT64_MAX)
		return false;
	name = xasprintf("/%s", json_text_at(op, "name"));
	fits = disk_pattern_fits(selector->pattern, "/", *selector->pattern == '/' ? json_text_at(op, "path") : name);
	free(name);
	return fits;
}

bool loss_is_chosen(const json_t *op, const struct fault_spec *fault)
{
	const char *lose = fault_spec_text(fault, "lose"), *class = json_text_at(op, "class");
	struct disk_selectors chosen = {0}, own = {0};
	bool found = false;

	if (lose && disk_selectors_add_losses(&chosen, lose, &(struct err){0}) == 0 &&
	    disk_selectors_add_rule(&own, class, &(struct err){0}) == 0) {
		disk_selectors_keep_round(&chosen, (uint64_t)MAX(json_number_at(op, "round"), 1));
		for (size_t i = 0; i < chosen.n; i++)
			found |= chosen.v[i].action == own.v->action && selects(&chosen.v[i], op, own.v->pattern);
	}
	disk_selectors_clear(&chosen);
	disk_selectors_clear(&own);
	return found;
}

/* Returns whether a fault of this kind hit the operation's node at a later sync of its file. */
static bool is_hit_at_sync(const json_t *op, const struct plan *plan, const char *kind)
{
	const char *slash = strrchr(json_text_at(op, "path"), '/');

	plan_each(entry, plan) {
		const struct fault_spec *f = &entry->spec;

		if (!strcmp(f->kind->name, kind) && f->calls && strstr(f->calls, "sync") && f->path && slash &&
		    fnmatch(f->path, slash + 1, 0) == 0 && plan_fired_at(entry) >= json_number_at(op, "at_ns") &&
		    !strcmp(plan_target(entry) ?: "", json_text_at(op, "node")))
			return true;
	}
	return false;
}

bool loss_follows_crash_at_sync(const json_t *op, const struct plan *plan)
{
	return is_hit_at_sync(op, plan, "crash");
}

bool loss_is_at_own_sync(const json_t *op, const struct plan *plan)
{
	return is_hit_at_sync(op, plan, "power");
}

bool is_plain_power_loss(const struct fault_spec *fault)
{
	return !strcmp(fault->kind->name, "power") && !fault_spec_number(fault, "back") &&
	       !fault_spec_number(fault, "disk");
}

bool loses_at_random(const struct fault_spec *fault)
{
	const int64_t policy = fault_spec_number(fault, "policy") - 1;

	return !fault_spec_text(fault, "lose") && policy != DISK_ALL_LOST && policy != DISK_NONE_LOST;
}

void lose_in_each_round(struct fault_spec *fault)
{
	const char *at = is_plain_power_loss(fault) ? fault_spec_text(fault, "lose") : NULL;
	struct buf text = {0};
	bool in_range = false;

	for (; at && *at; at++) {
		in_range = *at == '@' || (in_range && *at != '+');
		if (in_range && *at == '#')
			at += strspn(at + 1, "0123456789");
		else
			buf_add(&text, at, 1);
	}
	if (text.len)
		fault_spec_put_text(fault, "lose", text.data);
	buf_clear(&text);
}

void set_plain_state(struct fault_spec *fault, enum plain_state state)
{
	fault_spec_drop(fault, "policy|state|lose");
	if (state == EVERYTHING_LOST)
		fault_spec_put_text(fault, "policy", "all-lost");
	else
		fault_spec_put_text(fault, "lose", "write:*");
}
