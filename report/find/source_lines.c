#include "report/find/source_lines.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "binary/code/stack.h"
#include "report/sources/sources.h"

#include <stdlib.h>
#include <string.h>

enum { LINES_SHOWN = 2 };

struct quoter {
	struct sources sources;
	struct strvec quoted; /* the locations */
	struct find_lines *out;
};

/* Quotes one line. Returns false if its file is not one of the user's own. */
static bool quote(struct quoter *q, const char *file, int64_t line)
{
	const char *path = file && *file && line > 0 ? sources_find(&q->sources, file) : NULL;
	struct strvec text = {0};
	char *location;

	if (!path)
		return false;
	location = xasprintf("%s:%u", path, (unsigned)line);
	if (q->quoted.n < LINES_SHOWN && !strvec_has(&q->quoted, location) &&
	    sources_read(path, (unsigned)line, (unsigned)line, &text) && text.n) {
		strvec_add(&q->quoted, location);
		find_say_as(q->out, ROLE_SOURCE, "%s | %s", location, text.v[0] + strspn(text.v[0], " \t"));
	}
	strvec_clear(&text);
	free(location);
	return true;
}

/* Quotes the innermost frame of the object's "stack" whose file is one of the user's own. */
static void quote_stack(struct quoter *q, const json_t *object)
{
	struct stack stack = {0};

	stack_from_json(&stack, json_object_get(object, "stack"));
	for (size_t i = 0; i < stack.n; i++)
		if (stack.v[i].own && quote(q, stack.v[i].source, stack.v[i].line))
			break;
	stack_clear(&stack);
}

static void quote_side_of_race(struct quoter *q, const json_t *side)
{
	quote(q, json_text_at(side, "source"), json_count_at(side, "line"));
}

void find_quote_sources(const struct find_record *f, struct find_lines *out)
{
	const char *location = failure_location(&f->failure), *colon = strrchr(location, ':');
	struct quoter q = {.out = out};

	for (size_t i = 0; i < f->causes.n; i++) {
		const json_t *details = f->causes.v[i].details;

		quote_stack(&q, json_array_get(json_object_get(details, "operations"), 0));
		quote_stack(&q, json_array_get(json_object_get(details, "syscalls"), 0));
		quote_side_of_race(&q, json_object_get(details, "parked"));
		quote_side_of_race(&q, json_object_get(details, "other"));
		quote_stack(&q, details);
	}
	if (!q.quoted.n && colon) {
		char *file = xstrndup(location, (size_t)(colon - location));

		quote(&q, file, strtoll(colon + 1, NULL, 10));
		free(file);
	}
	strvec_clear(&q.quoted);
	sources_clear(&q.sources);
}
