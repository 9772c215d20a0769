#include "run/result/cause.h"

#include "base/array.h"
#include "base/mem.h"
#include "run/config/json_text.h"
#include "run/config_table.h"
#include "run/result/wording.h"

#include <stdlib.h>
#include <string.h>

struct cause *causes_add(struct causes *list, const char *kind)
{
	list->v = array_grow(list->v, list->n + 1, sizeof *list->v);
	list->v[list->n] = (struct cause){.kind = xstrdup(kind)};
	return &list->v[list->n++];
}

bool causes_need_posix(const struct causes *list)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i].needs_posix)
			return true;
	return false;
}

void causes_print(const struct causes *list, const char *indent, struct buf *out)
{
	for (size_t i = 0; i < list->n; i++)
		for (size_t k = 0; k < list->v[i].sentences.n; k++) {
			const char *sentence = list->v[i].sentences.v[k];

			buf_adds(out, indent);
			wording_add(WORDING_CAUSE, sentence, out);
			buf_addc(out, '\n');
		}
}

void causes_clear(struct causes *list)
{
	for (size_t i = 0; i < list->n; i++) {
		free(list->v[i].kind);
		free(list->v[i].key);
		strvec_clear(&list->v[i].sentences);
		json_decref(list->v[i].remedy);
		json_decref(list->v[i].details);
	}
	free(list->v);
	*list = (struct causes){0};
}

static json_t *cause_json(const struct cause *cause)
{
	json_t *sentences = json_array();

	for (size_t i = 0; i < cause->sentences.n; i++)
		json_array_append_new(sentences, json_bytes(cause->sentences.v[i], strlen(cause->sentences.v[i])));
	return json_pack("{s:s, s:o*, s:o, s:O*, s:b, s:b, s:O*}", "kind", cause->kind, "key",
			 cause->key ? json_bytes(cause->key, strlen(cause->key)) : NULL, "sentences", sentences,
			 "remedy", cause->remedy, "proved", cause->proved, "needs_posix", cause->needs_posix, "details",
			 cause->details);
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

void causes_from_json(struct causes *list, const json_t *array)
{
	for (size_t i = 0; i < json_array_size(array); i++) {
		const json_t *object = json_array_get(array, i), *sentences = json_object_get(object, "sentences");
		const char *kind = json_string_value(json_object_get(object, "kind"));
		const char *key = json_string_value(json_object_get(object, "key"));
		struct cause *cause;

		if (!kind)
			continue;
		cause = causes_add(list, kind);
		cause->key = key ? xstrdup(key) : NULL;
		for (size_t k = 0; k < json_array_size(sentences); k++)
			if (json_is_string(json_array_get(sentences, k)))
				strvec_add(&cause->sentences, json_string_value(json_array_get(sentences, k)));
		cause->remedy = object_member(object, "remedy");
		cause->details = object_member(object, "details");
		cause->proved = json_is_true(json_object_get(object, "proved"));
		cause->needs_posix = json_is_true(json_object_get(object, "needs_posix"));
	}
}

void causes_read(struct causes *list, const char *dir)
{
	char *path = xasprintf("%s/" CAUSE_FILE, dir);
	json_t *array = json_load_file(path, 0, NULL);

	causes_from_json(list, array);
	json_decref(array);
	free(path);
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

bool cause_hints_at_retry(const char *hints, size_t n)
{
	return n && (memmem(hints, n, CAUSE_HINT_NO_RETRY, strlen(CAUSE_HINT_NO_RETRY)) ||
		     memmem(hints, n, CAUSE_HINT_ERROR_REPLY, strlen(CAUSE_HINT_ERROR_REPLY)));
}
