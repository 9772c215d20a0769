#include "engine/threads/result.h"

#include "base/printable.h"

#include <string.h>

json_t *threads_result(const struct run_result *res)
{
	return res->threads.len ? json_loadb(res->threads.data, res->threads.len, 0, NULL) : NULL;
}

static const json_t *member(const json_t *result, size_t index, const char *name)
{
	return json_object_get(json_array_get(json_object_get(result, "switches"), index), name);
}

bool threads_switch_fired(const json_t *result, size_t index)
{
	return json_integer_value(member(result, index, "holds")) > 0;
}

int64_t threads_first_hold_ns(const json_t *result)
{
	int64_t first_ns = -1;

	for (size_t i = 0; i < json_array_size(json_object_get(result, "switches")); i++) {
		const int64_t at_ns = json_integer_value(member(result, i, "first_ns"));
		if (threads_switch_fired(result, i) && (first_ns < 0 || at_ns < first_ns))
			first_ns = at_ns;
	}
	return first_ns;
}

void threads_describe_switches(const json_t *result, struct buf *out)
{
	for (size_t i = 0; i < json_array_size(json_object_get(result, "switches")); i++) {
		const char *text = json_string_value(member(result, i, "first"));
		const json_int_t more = json_integer_value(member(result, i, "holds")) - 1;
		if (!text)
			continue;
		buf_adds(out, "  ");
		printable_add(out, text, strlen(text));
		if (more > 0)
			buf_addf(out, "; so are the threads of the next %" JSON_INTEGER_FORMAT " pass%s", more,
				 more > 1 ? "es" : "");
		buf_addc(out, '\n');
	}
}
