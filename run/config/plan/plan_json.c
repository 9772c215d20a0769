/* A plan as JSON: plan.json, the supervisor's result, and the parts that run.json and pin files share with them. */
#include "base/parse/json_get.h"
#include "kernel/abi/syscalls.h"
#include "base/mem.h"
#include "base/text.h"
#include "run/config/plan/plan.h"

#include <stdlib.h>
#include <string.h>

/* ---- outcomes ---- */

static char *member_text(const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));

	return text ? xstrdup(text) : NULL;
}

/* An outcome only describes a past run, so a member of another type counts as absent. */
static void outcome_from_json(struct plan_entry *entry, const json_t *j)
{
	const json_t *resolved = json_object_get(j, "resolved");
	const struct fault_param *params = entry->spec.kind->params;
	struct fault_outcome *o = &entry->outcome;

	o->fired = json_is_integer(json_object_get(j, "first_ns"));
	o->first_ns = (int64_t)(uint64_t)json_count_at(j, "first_ns");
	o->applied = (unsigned)(uint64_t)json_count_at(j, "applied");
	o->has_seen = json_object_get(j, "seen") != NULL;
	o->seen = (uint64_t)json_count_at(j, "seen");
	for (int i = 0; i < EFFECTS; i++)
		o->effect[i] =
			(uint64_t)json_count_at(json_object_get(j, "effect"), fault_effect_name((enum fault_effect)i));
	o->without_effect = json_is_true(json_object_get(j, "without_effect"));
	o->suppressed = member_text(j, "suppressed");
	o->caller = member_text(j, "caller");
	o->has_resolved = resolved != NULL;
	for (int i = 0; params[i].name; i++)
		if (fault_value_is_text(params[i].type))
			o->resolved[i] = member_text(resolved, params[i].name);
}

json_t *fault_effects_json(const struct fault_outcome *o)
{
	json_t *j = o ? json_object() : NULL;

	for (int i = 0; o && i < EFFECTS; i++)
		if (o->effect[i])
			json_object_set_new(j, fault_effect_name((enum fault_effect)i),
					    json_integer((json_int_t)o->effect[i]));
	return j;
}

static void add_outcome(json_t *j, const struct plan_entry *entry)
{
	const struct fault_outcome *o = &entry->outcome;

	if (o->has_resolved) {
		json_t *resolved = json_object();

		for (int i = 0; i < FAULT_PARAMS_MAX; i++)
			if (o->resolved[i])
				json_object_set_new(resolved, entry->spec.kind->params[i].name,
						    json_string(o->resolved[i]));
		json_object_set_new(j, "resolved", resolved);
	}
	if (o->caller)
		json_object_set_new(j, "caller", json_string(o->caller));
	json_object_set_new(j, "applied", json_integer(o->applied));
	if (o->has_seen)
		json_object_set_new(j, "seen", json_integer((json_int_t)o->seen));
	if (o->suppressed)
		json_object_set_new(j, "suppressed", json_string(o->suppressed));
	if (o->fired)
		json_object_set_new(j, "first_ns", json_integer(o->first_ns));
	json_object_set_new(j, "effect", fault_effects_json(o));
	if (o->without_effect)
		json_object_set_new(j, "without_effect", json_true());
}

/* ---- writing ---- */

/* A shallow copy. A plan is written as it was given, because the shards of a campaign compare their options. */
static struct fault_spec as_given(const struct plan *p, const struct plan_entry *entry)
{
	struct fault_spec spec = entry->spec;

	if (plan_id_is_implied(p, entry))
		spec.id[0] = 0;
	return spec;
}

json_t *plan_faults_json(const struct plan *p, bool with_outcomes)
{
	json_t *list = json_array();

	plan_each(entry, p) {
		const struct fault_spec spec = with_outcomes ? entry->spec : as_given(p, entry);
		json_t *j = fault_spec_json(&spec);

		if (with_outcomes)
			add_outcome(j, entry);
		json_array_append_new(list, j);
	}
	return list;
}

json_t *plan_texts_json(const struct plan *p)
{
	json_t *list = json_array();
	struct buf text = {0};

	plan_each(entry, p) {
		const struct fault_spec spec = as_given(p, entry);

		buf_reset(&text);
		fault_spec_print(&spec, &text);
		json_array_append_new(list, json_string(text.data));
	}
	buf_clear(&text);
	return list;
}

void plan_scope_json(const struct plan *p, json_t *to)
{
	if (p->driver)
		json_object_set_new(to, "driver", json_true());
	if (p->max_down)
		json_object_set_new(to, "max_down", json_integer(p->max_down));
	if (p->exempt)
		json_object_set_new(to, "exempt", json_array());
	for (char **name = p->exempt; name && *name; name++)
		json_array_append_new(json_object_get(to, "exempt"), json_string(*name));
}

json_t *plan_notify_json(const struct plan *p)
{
	json_t *list = json_array();

	for (long nr = 0; nr < SYSROW_MAX; nr++)
		if (callset_has(&p->notify, nr))
			json_array_append_new(list, json_string(sysrow_get(nr)->name));
	return list;
}

/* ---- reading ---- */

static int exempt_from_json(struct plan *p, const json_t *list, struct err *e)
{
	if (!json_is_array(list))
		return err_set(e, 0, "'exempt' must be a list");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *names = json_string_value(json_array_get(list, i));

		if (!names)
			return err_set(e, 0, "'exempt' must be a list of strings");
		if (plan_set_exempt(p, names, e) < 0)
			return -1;
	}
	return 0;
}

int plan_scope_from_json(struct plan *p, const char *name, const json_t *value, struct err *e)
{
	char *text;
	int rc;

	if (!strcmp(name, "driver")) {
		p->driver = json_is_true(value);
		return json_is_boolean(value) ? 0 : err_set(e, 0, "'driver' must be true or false");
	}
	if (!strcmp(name, "exempt"))
		return exempt_from_json(p, value, e);
	if (strcmp(name, "max_down") != 0)
		return 1;
	text = fault_json_text(value);
	rc = text ? plan_set_max_down(p, text, e) : err_set(e, 0, "'max_down' must be a number");
	free(text);
	return rc;
}

static int notify_from_json(struct plan *p, const json_t *list, struct err *e)
{
	static const char expected[] = "'notify' must be a list of syscalls";

	if (!json_is_array(list))
		return err_set(e, 0, expected);
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *text = json_string_value(json_array_get(list, i));
		struct callset one;

		if (!text)
			return err_set(e, 0, expected);
		if (fault_text_check(text, e) < 0 || callset_parse(text, &one, e) < 0)
			return err_wrap(e, "notify");
		for (unsigned word = 0; word < FAULT_CALL_WORDS; word++)
			p->notify.bits[word] |= one.bits[word];
	}
	return 0;
}

/* A seed beyond JSON's numbers is a string. */
static int seed_from_json(struct plan *p, const json_t *value, struct err *e)
{
	char *text = fault_json_text(value);
	const int rc = text ? parse_u64(text, &p->seed, e) : err_set(e, 0, "expected a number");

	free(text);
	p->has_seed = !rc;
	return rc < 0 ? err_wrap(e, "seed") : 0;
}

static int member_from_json(struct plan *p, const char *name, const json_t *value, struct err *e)
{
	int rc;

	if (fault_text_check(name, e) < 0)
		return -1;
	if (!strcmp(name, "faults") || !strcmp(name, "$schema"))
		return 0;
	if (!strcmp(name, "notify"))
		return notify_from_json(p, value, e);
	if (!strcmp(name, "seed"))
		return seed_from_json(p, value, e);
	if (!strcmp(name, "version"))
		return json_integer_value(value) == 1 ? 0 : err_set(e, 0, "unsupported 'version'; expected 1");
	rc = plan_scope_from_json(p, name, value, e);
	if (rc <= 0)
		return rc;
	return err_set(e, 0,
		       "unknown plan member '%s'; expected version, seed, notify, driver, exempt, max_down, faults",
		       name);
}

static int entry_from_json(struct plan *p, const json_t *j, struct err *e)
{
	struct fault_spec spec;

	if (fault_spec_from_json(&spec, j, e) < 0 || plan_add(p, &spec, e) < 0)
		return -1;
	outcome_from_json(&p->v[p->n - 1], j);
	return 0;
}

int plan_faults_from_json(struct plan *p, const json_t *list, struct err *e)
{
	ENSURE(!p->n);
	if (!json_is_array(list))
		return err_set(e, 0, "no list 'faults'");
	for (size_t i = 0; i < json_array_size(list); i++)
		if (entry_from_json(p, json_array_get(list, i), e) < 0)
			return err_wrap(e, "fault %zu", i + 1);
	return 0;
}

int plan_members_from_json(struct plan *p, const json_t *j, struct err *e)
{
	const char *name;
	json_t *value;

	json_object_foreach((json_t *)(uintptr_t)j, name, value) if (member_from_json(p, name, value, e) < 0) return -1;
	return 0;
}

int plan_from_json(struct plan *p, const json_t *j, struct err *e)
{
	return plan_faults_from_json(p, json_object_get(j, "faults"), e) < 0 ? -1 : plan_members_from_json(p, j, e);
}

int plan_from_file(struct plan *p, const char *path, struct err *e)
{
	json_error_t error;
	json_t *j = json_load_file(path, JSON_REJECT_DUPLICATES, &error);
	int rc;

	if (!j && error.line > 0)
		return err_set(e, 0, "line %d, column %d: %s", error.line, error.column, error.text);
	if (!j)
		return err_set(e, 0, "%s", error.text);
	rc = plan_from_json(p, j, e);
	json_decref(j);
	return rc;
}

int plan_from_dir(struct plan *p, const char *dir, struct err *e)
{
	char *path = xasprintf("%s/plan.json", dir);
	const int rc = plan_from_file(p, path, e) < 0 ? err_wrap(e, "%s", path) : 0;

	free(path);
	return rc;
}

/* A random fault can have the id of one of -fault. That must not hide the outcomes of the others. */
void plan_from_result(struct plan *p, const struct buf *text)
{
	json_t *j = text->len ? json_loadb(text->data, text->len, 0, NULL) : NULL;
	const json_t *list = json_object_get(j, "faults");

	*p = (struct plan){0};
	for (size_t i = 0; i < json_array_size(list); i++)
		entry_from_json(p, json_array_get(list, i), &(struct err){0});
	plan_members_from_json(p, j, &(struct err){0});
	json_decref(j);
}
