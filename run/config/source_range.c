#include "run/config/source_range.h"

#include "binary/code/stack.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

struct source_range {
	const char *name; /* of the source file without its directory, or of the function; not terminated */
	size_t length;
	long first, last; /* 0 for a function */
};

static int parse(const char *text, struct source_range *out, struct err *e)
{
	const char *colon = strrchr(text, ':'), *slash;
	char *end;

	*out = (struct source_range){.name = text, .length = strlen(text)};
	if (*text && (!colon || (colon > text && colon[-1] == ':' && colon[1])))
		return 0;
	if (!colon || !isdigit((unsigned char)colon[1]))
		return err_set(e, 0, "expected SOURCE:LINE, SOURCE:FIRST..LAST or a function");
	slash = memrchr(text, '/', (size_t)(colon - text));
	out->name = slash ? slash + 1 : text;
	out->length = (size_t)(colon - out->name);
	out->first = out->last = strtol(colon + 1, &end, 10);
	if (!strncmp(end, "..", 2) && isdigit((unsigned char)end[2]))
		out->last = strtol(end + 2, &end, 10);
	if (*end || !out->length || !out->first || out->last > INT_MAX)
		return err_set(e, 0, "expected SOURCE:LINE or SOURCE:FIRST..LAST, with lines from 1");
	return out->last < out->first ? err_set(e, 0, "the last line is before the first") : 0;
}

int source_ranges_add(json_t **list, const char *text, struct err *e)
{
	struct source_range range;

	if (parse(text, &range, e) < 0)
		return -1;
	if (!*list)
		*list = json_array();
	return json_array_append_new(*list, json_string(text)) ? err_set(e, 0, "not UTF-8") : 0;
}

int source_ranges_check(const json_t *list, struct err *e)
{
	struct source_range range;

	if (!json_is_array(list))
		return err_set(e, 0, "expected a list");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *text = json_string_value(json_array_get(list, i));
		if (parse(text ? text : "", &range, e) < 0)
			return err_wrap(e, "element %zu", i + 1);
	}
	return 0;
}

static bool has_name(const struct source_range *range, const char *name)
{
	return name && strlen(name) == range->length && !strncmp(name, range->name, range->length);
}

bool source_ranges_contain(const json_t *list, const struct stack_frame *f)
{
	struct source_range range;
	struct buf function = {0};
	bool found = false;

	stack_frame_name(f, &function);
	for (size_t i = 0; !found && i < json_array_size(list); i++) {
		ENSURE(parse(json_string_value(json_array_get(list, i)), &range, &(struct err){0}) == 0);
		if (range.first)
			found = has_name(&range, f->source) && f->line >= range.first && f->line <= range.last;
		else
			found = f->function && has_name(&range, function.data);
	}
	buf_clear(&function);
	return found;
}
