#include "sweep/plan_edit.h"

#include "base/mem.h"
#include "base/text.h"
#include "config/fault_selector.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- one fault ---- */

const char *entry_text(const json_t *fault, const char *key)
{
	return json_string_value(json_object_get(fault, key));
}

const struct fault_kind *entry_kind(const json_t *fault)
{
	const char *name = entry_text(fault, "kind");

	return fault_kind_find(name, strlen(name));
}

bool kind_has_setting(const struct fault_kind *kind, const char *name)
{
	return fault_param_index(kind, name, strlen(name)) >= 0;
}

bool entry_is_fault(const json_t *fault)
{
	return !(entry_kind(fault)->flags & KIND_NO_FAULT);
}

int64_t entry_time(const json_t *fault, const char *key)
{
	const char *text = entry_text(fault, key);
	int64_t ns;

	return text && time_parse(text, &ns, &(struct err){0}) == 0 ? ns : -1;
}

void entry_set_time(json_t *fault, const char *key, int64_t ns)
{
	struct buf text = {0};

	time_print(ns, &text);
	json_object_set_new(fault, key, json_string(text.data));
	buf_clear(&text);
}

int64_t entry_count(const json_t *fault, const char *key)
{
	const char *text = entry_text(fault, key);
	uint64_t n;

	return text && parse_u64(text, &n, &(struct err){0}) == 0 && n <= INT64_MAX ? (int64_t)n : 0;
}

void entry_set_count(json_t *fault, const char *key, int64_t n)
{
	json_object_set_new(fault, key, json_sprintf("%" PRId64, n));
}

const char *entry_duration_key(const json_t *fault)
{
	const struct fault_kind *kind = entry_kind(fault);

	if (kind_has_setting(kind, "for"))
		return "for";
	return kind_has_setting(kind, "downtime") ? "downtime" : NULL;
}

int64_t entry_duration(const json_t *fault)
{
	const struct fault_kind *kind = entry_kind(fault);
	const char *key = entry_duration_key(fault);

	if (!key)
		return 0;
	return entry_text(fault, key) ? entry_time(fault, key)
				      : kind->params[fault_param_index(kind, key, strlen(key))].def;
}

int64_t entry_fired_at(const json_t *outcome)
{
	const json_t *first = json_object_get(outcome, "first_ns");

	return json_is_integer(first) ? json_integer_value(first) : -1;
}

bool entry_had_effect(const json_t *outcome)
{
	return outcome && !json_is_true(json_object_get(outcome, "without_effect"));
}

static void copy_setting(json_t *to, const char *to_key, const json_t *from, const char *from_key)
{
	json_t *value = json_object_get(from, from_key);

	if (value)
		json_object_set(to, to_key, value);
}

/* Which syscalls a fault acts on. With a trigger that can recur, when= and on= belong to that trigger. */
static void copy_syscall_filter(json_t *to, const json_t *fault)
{
	bool counts_syscalls = entry_text(fault, "at") || entry_text(fault, "syscall");

	copy_setting(to, "call", fault, "call");
	copy_setting(to, "path", fault, "path");
	copy_setting(to, "peer", fault, "peer");
	copy_setting(to, "when", fault, counts_syscalls ? "when" : "nth");
	if (counts_syscalls && !selector_used(entry_text(fault, "on")))
		copy_setting(to, "on", fault, "on");
}

json_t *entry_at_time(const json_t *fault, const json_t *outcome, int64_t at_ns)
{
	const struct fault_kind *kind = entry_kind(fault);
	json_t *to = json_object();

	copy_setting(to, "id", fault, "id");
	copy_setting(to, "kind", fault, "kind");
	for (const struct fault_param *p = kind->params; p->name; p++) {
		copy_setting(to, p->name, fault, p->name);
		if (fault_value_is_text(p->type))
			copy_setting(to, p->name, outcome, p->name);
		copy_setting(to, p->name, json_object_get(outcome, "resolved"), p->name);
	}
	json_object_del(to, "moment");
	if (kind_has_setting(kind, "node"))
		copy_setting(to, "node", outcome, "caller");
	else
		copy_setting(to, kind_has_setting(kind, "from") ? "nodes" : "groups", outcome, "caller");
	if (kind->flags & KIND_CALL)
		copy_syscall_filter(to, fault);
	entry_set_time(to, "at", at_ns);
	return to;
}

void entry_print(const json_t *fault, struct buf *out)
{
	struct fault_spec spec;

	ENSURE(fault_spec_from_json(&spec, fault, &(struct err){0}) == 0);
	fault_spec_print(&spec, out);
	fault_spec_clear(&spec);
}

/* ---- lists ---- */

json_t *plan_find(const json_t *faults, const char *id)
{
	json_t *fault;
	size_t i;

	json_array_foreach(faults, i, fault) if (id && entry_text(fault, "id") &&
						 !strcmp(entry_text(fault, "id"), id)) return fault;
	return NULL;
}

json_t *plan_edit(json_t *faults, size_t i)
{
	json_array_set_new(faults, i, json_copy(json_array_get(faults, i)));
	return json_array_get(faults, i);
}

bool entry_refers_to(const json_t *fault, const char *id)
{
	char *selector = xasprintf("target(%s)", id);
	bool refers = false;
	const char *key;
	json_t *value;

	json_object_foreach((json_t *)(uintptr_t)fault, key, value)
	{
		const char *text = json_string_value(value);
		if (text && (!strcmp(key, "start-of") || !strcmp(key, "end-of")))
			refers |= !strcmp(text, id);
		else if (text && selector_used(text))
			refers |= strstr(text, selector) != NULL;
	}
	free(selector);
	return refers;
}

static bool refers_to_removed(const json_t *all, const json_t *subset, const json_t *fault)
{
	const json_t *other;
	size_t i;

	json_array_foreach(all, i, other)
	{
		const char *id = entry_text(other, "id");
		if (id && entry_refers_to(fault, id) && !plan_find(subset, id))
			return true;
	}
	return false;
}

json_t *plan_subset(const json_t *faults, const bool *keep, const json_t *outcomes)
{
	json_t *subset = json_array(), *fault;
	size_t i;

	json_array_foreach(faults, i, fault) if (keep[i]) json_array_append(subset, fault);
	for (i = 0; (fault = json_array_get(subset, i));) {
		const json_t *outcome = plan_find(outcomes, entry_text(fault, "id"));
		if (!refers_to_removed(faults, subset, fault)) {
			i++;
		} else if (entry_fired_at(outcome) >= 0) {
			json_array_set_new(subset, i++, entry_at_time(fault, outcome, entry_fired_at(outcome)));
		} else {
			json_array_remove(subset, i);
			i = 0; /* an earlier one may refer to it */
		}
	}
	return subset;
}

int plan_to_config(const json_t *plan, const json_t *faults, struct fault_config *out, struct err *e)
{
	json_t *copy = json_copy((json_t *)(uintptr_t)plan), *outer = json_pack("{s:o}", "plan", copy);
	int rc;

	*out = (struct fault_config){0};
	if (faults)
		json_object_set(copy, "faults", (json_t *)(uintptr_t)faults);
	rc = fault_config_from_json(out, outer, e);
	json_decref(outer);
	return rc;
}

json_t *plan_read(const char *dir, struct err *e)
{
	char *path = xasprintf("%s/plan.json", dir);
	struct fault_config parsed = {0};
	json_t *plan = NULL;

	if (fault_config_load_plan(&parsed, path, e) < 0)
		err_wrap(e, "%s", path);
	else if (!(plan = json_load_file(path, 0, NULL)))
		err_set(e, 0, "%s changed while it was read", path);
	fault_config_clear(&parsed);
	free(path);
	return plan;
}
