#include "engine/report/recorded_failure.h"

#include "base/mem.h"
#include "base/printable.h"
#include "run/config/fault_value.h"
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

struct failure recorded_failure_load(const json_t *failure)
{
	struct run_result then = {.cls = verdict_class_named(member(failure, "class"))};
	struct failure f = {0};

	if (!failure)
		return f;
	snprintf(then.node, sizeof then.node, "%s", member(failure, "node"));
	snprintf(then.message, sizeof then.message, "%s", member(failure, "message"));
	snprintf(then.group, sizeof then.group, "%s", member(failure, "group"));
	snprintf(then.last_line, sizeof then.last_line, "%s", member(failure, "last_line"));
	f = failure_of(&then, NULL);
	f.stored = true;
	if (*member(failure, "symptom"))
		f.symptom = json_pack("{s:s, s:s}", "key", member(failure, "symptom"), "text",
				      member(failure, "assertion"));
	if (!json_object_get(failure, "last_line")) { /* as in run directories of 0.1.0 */
		free(f.last_line);
		f.last_line = NULL;
	}
	return f;
}

bool recorded_failure_matches(const json_t *failure, const struct run_result *res)
{
	struct failure stored = recorded_failure_load(failure);
	const bool shown = failure_shown_by(&stored, res);

	failure_clear(&stored);
	return shown;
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
