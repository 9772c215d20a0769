/* Reads a failing test from the spec reporter of node:test, which is the default in a pipe too since Node.js 23. */
#include "symptom/readers.h"

#include "base/mem.h"

#include <string.h>

enum { REPORT_LINES = 400, MESSAGE_LINES = 4 }; /* how far the report of one test, and its message, are followed */

#define FAILURES_HEADING "\u2716 failing tests:"

/* Returns the heading of the list of failures that line `at` is in, or p->n. The progress before it has no errors. */
static size_t heading_before(const struct printed *p, size_t at)
{
	while (at-- > 0 && !text_matches(printed_at(p, at), "^\u2139 tests [0-9]", NULL))
		if (!strcmp(printed_at(p, at), FAILURES_HEADING))
			return at;
	return p->n;
}

/* Reads the error below a test's name. A value that is no Error has quotation marks and no frames. */
static void read_error(const struct printed *p, size_t from, struct symptom *s)
{
	const size_t end = MIN(printed_find(p, from, from + REPORT_LINES, "^[^ ]", NULL), from + REPORT_LINES);
	const size_t frames = MIN(printed_find(p, from, end, "^ +at ", NULL), end);
	struct captures m;

	for (size_t i = from; i < MIN(frames, from + MESSAGE_LINES); i++) {
		const char *line = printed_at(p, i);

		symptom_add_words(s, i == from && text_matches(line, "^  '(.*)'$", &m) ? m.group[1] : line);
		symptom_quote(s, line);
	}
	read_node_frames(p, frames, end, s);
}

/*
 * Completes the symptom of a whole file, for which the list says only "test failed". The reason is printed just before
 * the file's line of progress. Returns false if that is a late error, which is a symptom of its own.
 */
static bool explain_failed_file(const struct printed *p, size_t at, size_t heading, struct symptom *s)
{
	struct printed before = *p;
	struct symptom crash = {0};

	for (before.n = 0; before.n < heading && strcmp(printed_at(p, before.n), printed_at(p, at)) != 0;)
		before.n++;
	if (text_matches(printed_at(p, before.n - 1), LATE_ERROR, NULL))
		return false;
	if (text_matches(printed_at(p, before.n - 1), "^Node\\.js v", NULL) &&
	    read_node_exception(&before, before.n - 1, NULL, &crash)) {
		symptom_take_heading(&crash);
		SYMPTOM_SET(s->message, crash.message);
		SYMPTOM_SET(s->file, crash.file);
		s->line = crash.line;
	}
	return true;
}

bool read_node_spec(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	const size_t heading = heading_before(p, at);
	struct captures m;

	if (heading == p->n || *printed_at(p, at + 1) != ' ' ||
	    text_matches(c->group[1], "ms\\) # ", NULL)) /* a TODO */
		return false;
	SYMPTOM_SET(s->test, text_matches(c->group[1], "^(.*) \\([0-9.]+ms\\)$", &m) ? m.group[1] : c->group[1]);
	symptom_quote(s, printed_at(p, at));
	read_error(p, at + 1, s);
	return strcmp(s->message, "test failed") != 0 || explain_failed_file(p, at, heading, s);
}
