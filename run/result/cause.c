#include "run/result/cause.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/text.h"
#include "run/config_table.h"

#include <stdlib.h>
#include <string.h>

struct cause *causes_add(struct causes *list, const char *kind)
{
	list->v = array_grow(list->v, list->n + 1, sizeof *list->v);
	list->v[list->n] = (struct cause){.kind = xstrdup(kind)};
	return &list->v[list->n++];
}

void cause_show(struct cause *cause, const char *part, const char *fmt, ...)
{
	struct buf text = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	cause->shown = cause->shown ?: json_array();
	json_array_append_new(cause->shown,
			      json_pack("{s:s, s:o}", "part", part, "text", json_bytes(text.data, text.len)));
	buf_clear(&text);
}

static bool add_side(struct cause *cause, const char *name)
{
	const json_t *side = json_object_get(cause->details, name);
	const char *function = json_string_value(json_object_get(side, "function"));
	const char *source = json_string_value(json_object_get(side, "source"));

	if (source)
		strvec_addf(&cause->places, "%s:%d", source, (int)json_integer_value(json_object_get(side, "line")));
	else if (function)
		strvec_add(&cause->places, function);
	return source || function;
}

void cause_place_race(struct cause *cause)
{
	if (add_side(cause, "parked"))
		add_side(cause, "other");
}

bool cause_shares_place(const struct cause *a, const struct cause *b)
{
	for (size_t i = 0; i < a->places.n; i++)
		if (strvec_has(&b->places, a->places.v[i]))
			return true;
	return false;
}

bool causes_need_posix(const struct causes *list)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i].needs_posix)
			return true;
	return false;
}

void causes_clear(struct causes *list)
{
	for (size_t i = 0; i < list->n; i++) {
		free(list->v[i].kind);
		free(list->v[i].key);
		strvec_clear(&list->v[i].places);
		strvec_clear(&list->v[i].sentences);
		json_decref(list->v[i].shown);
		json_decref(list->v[i].remedy);
		json_decref(list->v[i].details);
	}
	free(list->v);
	*list = (struct causes){0};
}

static json_t *texts_json(const struct strvec *texts)
{
	json_t *array = json_array();

	for (size_t i = 0; i < texts->n; i++)
		json_array_append_new(array, json_bytes(texts->v[i], strlen(texts->v[i])));
	return array;
}

static json_t *preemptions_json(const struct cause *cause)
{
	json_t *indexes = cause->preemptions ? json_array() : NULL;

	for (uint32_t rest = cause->preemptions; rest; rest &= rest - 1)
		json_array_append_new(indexes, json_integer(__builtin_ctz(rest)));
	return indexes;
}

static json_t *cause_json(const struct cause *cause)
{
	return json_pack("{s:s, s:o*, s:o*, s:o, s:O*, s:b, s:o*, s:b, s:O*, s:o*, s:O*}", "kind", cause->kind, "key",
			 cause->key ? json_bytes(cause->key, strlen(cause->key)) : NULL, "places",
			 cause->places.n ? texts_json(&cause->places) : NULL, "sentences",
			 texts_json(&cause->sentences), "remedy", cause->remedy, "proved",
			 cause->proved && !cause->is_unverified, "passed_once",
			 cause->proved && cause->is_unverified ? json_true() : NULL, "needs_posix", cause->needs_posix,
			 "details", cause->details, "preemptions", preemptions_json(cause), "shown", cause->shown);
}

json_t *causes_json(const struct causes *list)
{
	json_t *array = json_array();

	for (size_t i = 0; i < list->n; i++)
		json_array_append_new(array, cause_json(&list->v[i]));
	return array;
}

static json_t *object_member(const json_t *object, const char *name)
{
	json_t *member = json_object_get(object, name);

	return json_is_object(member) ? json_incref(member) : NULL;
}

static void read_texts(struct strvec *out, const json_t *array)
{
	for (size_t i = 0; i < json_array_size(array); i++)
		if (json_is_string(json_array_get(array, i)))
			strvec_add(out, json_string_value(json_array_get(array, i)));
}

static void read_preemptions(struct cause *cause, const json_t *indexes)
{
	for (size_t i = 0; i < MIN(cause->sentences.n, (size_t)32); i++) {
		bool names = false;

		for (size_t k = 0; k < json_array_size(indexes); k++)
			names |= json_integer_value(json_array_get(indexes, k)) == (json_int_t)i;
		cause->preemptions |= (uint32_t)names << i;
	}
}

void causes_from_json(struct causes *list, const json_t *array)
{
	for (size_t i = 0; i < json_array_size(array); i++) {
		const json_t *object = json_array_get(array, i);
		const char *kind = json_string_value(json_object_get(object, "kind"));
		const char *key = json_string_value(json_object_get(object, "key"));
		struct cause *cause;

		if (!kind)
			continue;
		cause = causes_add(list, kind);
		cause->key = key ? xstrdup(key) : NULL;
		read_texts(&cause->places, json_object_get(object, "places"));
		read_texts(&cause->sentences, json_object_get(object, "sentences"));
		read_preemptions(cause, json_object_get(object, "preemptions"));
		cause->shown = json_incref(json_object_get(object, "shown"));
		cause->remedy = object_member(object, "remedy");
		cause->details = object_member(object, "details");
		cause->is_unverified = json_is_true(json_object_get(object, "passed_once"));
		cause->proved = json_is_true(json_object_get(object, "proved")) || cause->is_unverified;
		cause->needs_posix = json_is_true(json_object_get(object, "needs_posix"));
	}
}

void remedy_options_text(const json_t *remedy, struct buf *out)
{
	const char *key;
	json_t *values;

	json_object_foreach((json_t *)(uintptr_t)remedy, key, values)
	{
		for (size_t i = 0; i < json_array_size(values); i++) {
			buf_adds(out, out->len ? " -" : "-");
			for (const char *c = key; *c; c++) /* an option is spelt as its key, with hyphens */
				buf_addc(out, *c == '_' ? '-' : *c);
			buf_addc(out, ' ');
			shell_quote(out, json_string_value(json_array_get(values, i)) ?: "");
		}
	}
}

static bool has_element(const json_t *array, const json_t *element)
{
	for (size_t i = 0; i < json_array_size(array); i++)
		if (json_equal(json_array_get(array, i), element))
			return true;
	return false;
}

void remedy_merge(json_t *into, const json_t *remedy)
{
	const char *option;
	json_t *elements;

	json_object_foreach((json_t *)(uintptr_t)remedy, option, elements)
	{
		/* A copy, because `into` may share its list with a run's configuration. */
		json_t *had = json_object_get(into, option), *list = json_is_array(had) ? json_copy(had) : json_array();

		for (size_t i = 0; i < json_array_size(elements); i++)
			if (!has_element(list, json_array_get(elements, i)))
				json_array_append(list, json_array_get(elements, i));
		json_object_set_new(into, option, list);
	}
}

/* The options that a remedy may add to. */
static const char *const remedy_options[] = {"durable", "no_switch"};

json_t *remedy_apply(const json_t *remedy, struct run_config *cfg, struct err *e)
{
	struct run_config changed = *cfg;
	json_t *lists = json_object();
	size_t known = 0;
	int rc = 0;

	for (size_t i = 0; i < ARRAY_LEN(remedy_options); i++)
		if (json_is_array(json_object_get(remedy, remedy_options[i]))) {
			json_t *had = config_row_find(remedy_options[i])->write(cfg);

			json_object_set_new(lists, remedy_options[i], had ? had : json_array());
			known++;
		}
	if (known != json_object_size(remedy))
		rc = err_set(e, 0, "the remedy sets an option that this version does not know");
	remedy_merge(lists, remedy);
	for (size_t i = 0; !rc && i < ARRAY_LEN(remedy_options); i++) {
		json_t *list = json_object_get(lists, remedy_options[i]);

		if (list)
			rc = config_row_find(remedy_options[i])->read(&changed, list, NULL, e);
	}
	if (rc < 0) {
		json_decref(lists);
		return NULL;
	}
	*cfg = changed;
	return lists;
}
