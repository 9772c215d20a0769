#include "run/result/excused.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"

#include <stdlib.h>
#include <string.h>

enum { RECORDS_BYTES_MAX = 64 << 10 }; /* a node can crash in a loop */

static const char *const keys[] = {
	[EXCUSE_STOP] = "disk-error-stop",
	[EXCUSE_WARNING] = "panics-warn",
	[EXCUSE_RESTART] = "disk-error-restart",
	[EXCUSE_POLICY] = "restart-policy",
};

const char *excuse_name(enum excuse excuse)
{
	static const char *const names[] = {
		[EXCUSE_STOP] = "stop after a disk error",
		[EXCUSE_WARNING] = "only a warning under -panics warn",
		[EXCUSE_SETUP] = "failed set-up",
		[EXCUSE_GAVE_UP] = "gave up after its retries",
		[EXCUSE_ACCEPTED] = "known or tolerated",
		[EXCUSE_RESTART] = "restart after a disk error",
		[EXCUSE_POLICY] = "error exit under a restart policy",
	};

	ENSURE(excuse != EXCUSE_NONE);
	return names[excuse];
}

void excused_add(struct run_result *res, enum excuse excuse, const char *node, const char *text, int64_t time_ns)
{
	json_t *record;
	char *line;

	ENSURE(excuse < ARRAY_LEN(keys) && keys[excuse]);
	if (res->excused.len > RECORDS_BYTES_MAX)
		return;
	record = json_pack("{s:s, s:o, s:o, s:I}", "rule", keys[excuse], "node", json_bytes(node, strlen(node)), "text",
			   json_bytes(text, strlen(text)), "time_ns", (json_int_t)time_ns);
	line = json_dumps(record, JSON_COMPACT | JSON_PRESERVE_ORDER);
	ENSURE(line);
	buf_addf(&res->excused, "%s\n", line);
	free(line);
	json_decref(record);
}

void excused_warn_of_crash(struct run_result *res, const char *node, const char *text, int64_t time_ns)
{
	char *line = xasprintf("node %s crashed: %s; -panics fail makes this a failure\n", node, text);

	if (!res->warnings.len || !memmem(res->warnings.data, res->warnings.len, line, strlen(line)))
		buf_adds(&res->warnings, line);
	excused_add(res, EXCUSE_WARNING, node, text, time_ns);
	free(line);
}

json_t *excused_list(const struct run_result *res)
{
	json_t *list = json_array();

	for (size_t at = 0, n; at < res->excused.len; at += n + 1) {
		n = strcspn(res->excused.data + at, "\n");
		json_array_append_new(list, json_loadb(res->excused.data + at, n, 0, NULL));
	}
	return list;
}

enum excuse excused_rule(const json_t *record)
{
	const char *key = json_text_at(record, "rule");

	for (enum excuse excuse = EXCUSE_STOP; excuse < ARRAY_LEN(keys); excuse++)
		if (!strcmp(key, keys[excuse]))
			return excuse;
	return EXCUSE_WARNING;
}

size_t excused_count(const struct run_result *res, enum excuse excuse)
{
	json_t *list = excused_list(res);
	size_t count = 0;

	for (size_t i = 0; i < json_array_size(list); i++)
		count += excused_rule(json_array_get(list, i)) == excuse;
	json_decref(list);
	return count;
}
