/* The types that follow from the tables of simrun's parsers and reports. */
#include "tools/schemas/types.h"

#include "base/mem.h"
#include "checker/registry.h"
#include "checker/txn/txn.h"
#include "run/config/fault_config.h"
#include "run/config/fault_kind.h"
#include "run/config/scenario_read.h"
#include "run/config_table.h"
#include "run/result.h"
#include "run/result/property.h"
#include "store/migrate/behaviour_keys.h"
#include "workload/kind.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Returns its members. */
static json_t *add_object(json_t *types, const char *name, const char *description)
{
	return json_object_get(entry_add(types, name, "object", description), "members");
}

/* Appends "a|b" as "=a,b". */
static void add_choice(const char *words, struct buf *type)
{
	buf_addc(type, '=');
	for (; *words; words++)
		buf_add(type, *words == '|' ? "," : words, 1);
}

/* ---- simrun.json ---- */

/* "Health checks" is "health_checks". */
static void add_name(const struct schema *s, struct buf *out)
{
	for (const char *c = s == &scenario_schema ? "config" : s->title; *c; c++)
		buf_addc(out, (char)(*c == ' ' ? '_' : tolower((unsigned char)*c)));
}

/* types.txt has the members that accept more, or less, than the type of their example. */
static void add_type_of_example(const struct field *f, const json_t *example, struct buf *type)
{
	int64_t ns;

	if (json_is_array(example)) {
		buf_addc(type, '[');
		add_type_of_example(f, json_array_get(example, 0), type);
		buf_addc(type, ']');
	} else if (f->objects) {
		add_name(f->objects, type);
	} else if (json_is_string(example)) {
		buf_adds(type,
			 duration_parse(json_string_value(example), &ns, &(struct err){0}) < 0 ? "string" : "duration");
	} else if (json_is_number(example)) {
		buf_adds(type, json_is_integer(example) ? "1.." : "probability");
	} else {
		buf_adds(type, json_is_boolean(example) ? "boolean" : "{string}");
	}
}

static void add_field(json_t *members, const struct field *f)
{
	json_t *example = json_loads(f->example, JSON_DECODE_ANY, NULL), *entry;
	char *description = f->more ? xasprintf("%s. %s", f->help, f->more) : xstrdup(f->help);
	struct buf type = {0};

	ENSURE(example);
	add_type_of_example(f, example, &type);
	entry = entry_add(members, f->name, type.data, description);
	json_object_set_new(entry, "examples", json_pack("[o]", example));
	if (f->also)
		json_object_set(members, f->also, entry);
	buf_clear(&type);
	free(description);
}

static void add_scenario(json_t *types, const struct schema *s)
{
	struct buf name = {0};
	json_t *members = NULL;

	add_name(s, &name);
	if (!json_object_get(types, name.data))
		members = add_object(types, name.data, s->intro ?: s->title);
	buf_clear(&name);
	for (; members && s; s = s->shared) {
		for (const struct field *f = s->fields; f->name; f++) {
			add_field(members, f);
			if (f->objects)
				add_scenario(types, f->objects);
		}
	}
}

/* ---- faults ---- */

/* The parser decides. It may refuse the value for another reason. */
static bool has_setting(const struct fault_kind *k, const char *name)
{
	json_t *j = json_pack("{s:{s:s}}", k->name, name, "1");
	struct fault_config faults = {0};
	struct err e = {0};

	fault_config_from_json(&faults, j, &e);
	fault_config_clear(&faults);
	json_decref(j);
	return !strstr(e.msg, "has no setting");
}

static void add_fault_settings(json_t *members, const struct fault_kind *k)
{
	static const struct {
		const char *name, *type, *description;
	} common[] = {
		{"rate", "string|number", "how often it fires, such as 6/m or 2/s"},
		{"call", "string", "the syscalls that it affects"},
		{"path", "string", "a pattern for the files that it affects"},
		{"peer", "string", "the node at the other end of the connections that it affects"},
	};

	for (size_t i = 0; i < ARRAY_LEN(common); i++)
		if (has_setting(k, common[i].name) && !fault_kind_has(k, common[i].name))
			entry_add(members, common[i].name, common[i].type, common[i].description);
	for (const struct fault_param *p = k->params; p->name; p++) {
		struct buf type = {0};

		if (p->type == FV_WORD)
			add_choice(p->words, &type);
		buf_adds(&type, p->type == FV_WORD ? "|range" : "string|number");
		entry_add(members, p->name, type.data, p->help);
		buf_clear(&type);
	}
}

static void add_faults(json_t *types)
{
	json_t *random = add_object(types, "faults", "the faults to inject");
	json_t *target = add_object(types, "fault_target", "whether the program gets each kind of fault");
	json_t *counts = add_object(types, "fault_counts", "the numbers of faults of each kind");

	for (const struct fault_kind *k = fault_kinds; k < fault_kinds + fault_nkinds(); k++) {
		char *type = xasprintf("boolean|fault_%s", k->name);

		entry_add(target, k->name, "boolean", k->help);
		entry_add(counts, k->name, "fault_count", k->help);
		if (k->level != LEVEL_NONE) {
			entry_add(random, k->name, type, k->help);
			add_fault_settings(add_object(types, strchr(type, '|') + 1, k->help), k);
		}
		free(type);
	}
}

/* ---- the options in a pin file ---- */

static void add_type_of_row(const struct config_row *row, struct buf *type)
{
	const struct typed_member *m = &row->option.value;
	const uint64_t min = row->stored.max ? row->stored.min : m->min, max = row->stored.max ?: m->max;

	if (m->type == VALUE_FLAG)
		buf_adds(type, "boolean");
	else if (m->type == VALUE_CHOICE)
		add_choice(m->words, type);
	else if (member_is_integer(m) && max < INT64_MAX)
		buf_addf(type, "%" PRIu64 "..%" PRIu64, min, max);
	else if (member_is_integer(m))
		buf_addf(type, "%" PRIu64 "..", min);
	else if (m->type != VALUE_OTHER)
		buf_adds(type, "string");
}

static void add_run_options(json_t *types)
{
	json_t *members = add_object(types, "run_options", "the options of a run");

	for (const struct config_row *row = config_table; row->key; row++) {
		const struct option *o = &row->option;
		struct buf type = {0}, description = {0};
		json_t *entry;

		if (row->flags & (ROW_UNRECORDED | ROW_LOCAL))
			continue;
		add_type_of_row(row, &type);
		if (row->flags & ROW_BEHAVIOUR)
			buf_adds(&description, "selects behaviours of a release; docs/compatibility.md lists them");
		else if (o->name && *o->help)
			buf_addf(&description, "-%s: %s", o->name, o->help);
		entry = entry_add(members, row->key, type.data, description.data);
		json_object_set_new(entry, "required",
				    json_boolean((row->flags & (ROW_REQUIRED | ROW_BEHAVIOUR)) == ROW_REQUIRED));
		if (o->value.type == VALUE_CHOICE)
			entry_add(types, row->key, type.data, description.data);
		buf_clear(&type);
		buf_clear(&description);
	}
	for (const struct behaviour_key *key = behaviour_keys; key->name; key++)
		entry_add(members, key->name, key->versions ? "0.." : "boolean",
			  "only in pins of format 1: selects behaviours");
}

/* ---- names ---- */

static void add_word(json_t *types, const char *name, const char *word)
{
	json_t *entry = json_object_get(types, name) ?: entry_add(types, name, NULL, NULL);
	const char *type = json_string_value(json_object_get(entry, "type"));

	json_object_set_new(entry, "type", type ? json_sprintf("%s,%s", type, word) : json_sprintf("=%s", word));
}

void types_add_tables(json_t *types)
{
	json_t *limits = add_object(types, "limits", "the -max- options");

	add_scenario(types, &scenario_schema);
	add_faults(types);
	add_run_options(types);
	for (enum verdict_class c = 0; c < VERDICT_CLASSES; c++) {
		add_word(types, "verdict", verdict_name(c));
		add_word(types, "class", verdict_class_name(c));
	}
	for (enum limit_kind k = 0; k < LIMIT_KINDS; k++) {
		add_word(types, "limit", limit_name(k));
		entry_add(limits, limit_name(k), "0..", "the value of the -max- option of this name");
	}
	for (enum property_kind k = 0; k < PROP_KINDS; k++)
		add_word(types, "property_kind", property_kind_name(k));
	for (enum fault_level l = 0; l < LEVEL_NAMED; l++)
		add_word(types, "preset", fault_level_name(l));
	for (enum level l = 0; l < LEVELS; l++)
		add_word(types, "isolation_level", level_name(l));
	for (size_t i = 0; models[i]; i++)
		add_word(types, "model", models[i]->name);
	for (size_t i = 0; workload_kinds[i]; i++)
		add_word(types, "workload", workload_kinds[i]->name);
}
