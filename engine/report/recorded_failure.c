#include "engine/report/recorded_failure.h"

#include "base/mem.h"
#include "base/printable.h"
#include "run/config/fault_value.h"
#include "run/result/symptom/symptom.h"
#include "engine/report/groups.h"
#include "run/result.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *member(const json_t *failure, const char *key)
{
	const char *text = json_string_value(json_object_get(failure, key));

	return text ? text : "";
}

json_t *recorded_failure_read(const char *dir)
{
	char *path = xasprintf("%s/result.json", dir);
	json_t *result = json_load_file(path, 0, NULL), *failure = *member(result, "class") ? json_object() : NULL,
	       *value;
	const char *key;

	json_object_foreach(result, key, value) if (failure && json_is_string(value) &&
						    word_index(RECORDED_FAILURE_KEYS, key, strlen(key)) >= 0)
		json_object_set(failure, key, value);
	value = json_object_get(json_array_get(json_object_get(result, "symptoms"), 0), "key");
	if (failure && json_is_string(value))
		json_object_set(failure, "symptom", value);
	value = json_array_get(json_object_get(result, "symptoms"), 0);
	if (failure && *member(value, "test") && *member(value, "text"))
		json_object_set(failure, "assertion", json_object_get(value, "text"));
	json_decref(result);
	free(path);
	return failure;
}

bool recorded_failure_matches(const json_t *failure, const struct run_result *res)
{
	const bool by_symptom =
		*member(failure, "symptom") && res->symptoms.len && verdict_status(res->cls) == STATUS_FAIL;
	struct run_result then = {.cls = res->cls};
	struct groups group = {0};
	bool same;

	if (!failure || (!by_symptom && strcmp(member(failure, "class"), verdict_class_name(res->cls)) != 0))
		return false;
	snprintf(then.node, sizeof then.node, "%s", member(failure, "node"));
	snprintf(then.message, sizeof then.message, "%s", member(failure, "message"));
	snprintf(then.group, sizeof then.group, "%s", member(failure, "group"));
	/* Run directories of 0.1.0 do not have it. */
	snprintf(then.last_line, sizeof then.last_line, "%s",
		 json_object_get(failure, "last_line") ? member(failure, "last_line") : res->last_line);
	if (by_symptom)
		symptoms_store(&then.symptoms, json_pack("[{s:O}]", "key", json_object_get(failure, "symptom")));
	groups_add(&group, 0, &then);
	buf_clear(&then.symptoms);
	same = groups_belongs(&group.v[0], res);
	groups_clear(&group);
	return same;
}

/* The texts are "TEST: MESSAGE (FILE:LINE)". The first word of a message is often the type of an exception. */
static bool fails_at_same_line(const char *text, const json_t *symptom)
{
	const char *other = member(symptom, "text"), *location = strrchr(text, '('), *there = strrchr(other, '(');
	const size_t name = MIN(strlen(member(symptom, "test")) + strlen(": "), strlen(other));

	return *member(symptom, "location") && location && there && !strcmp(location, there) &&
	       !strncmp(text, other, name + strcspn(other + name, " 0123456789\"'"));
}

/* Edits move an assertion, and runs change the values in its message. One of the two must stay. */
bool recorded_failure_has_assertion(const json_t *failure, const json_t *symptom)
{
	const char *text = member(failure, "assertion");
	struct buf then = {0}, now = {0};
	bool same;

	if (!*text || fails_at_same_line(text, symptom))
		return true;
	symptom_add_template(&then, text);
	symptom_add_template(&now, member(symptom, "text"));
	same = then.len && now.len && !strcmp(then.data, now.data);
	buf_clear(&then);
	buf_clear(&now);
	return same;
}

const char *recorded_failure_symptom(const json_t *failure)
{
	return member(failure, "symptom");
}

void recorded_failure_describe(const json_t *failure, struct buf *out)
{
	const char *last = member(failure, "last_line");
	char *text =
		xasprintf("%s: %s%s%s", member(failure, "class"), member(failure, "message"), *last ? ": " : "", last);

	printable_add(out, text, strlen(text));
	buf_adds(out, "");
	free(text);
}
