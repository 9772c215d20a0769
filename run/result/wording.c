#include "run/result/wording.h"

#include "base/mem.h"
#include "base/printable.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

enum { FIELDS = 3 };

/* * matches as little as it can, and so does ?, but only within a word. $1 is the first of them. */
static const struct rule {
	enum wording kind;
	const char *stored, *shown;
} rules[] = {
	{WORDING_FAILURE, "? printed what \"*\" forbids: *", "$1 printed a forbidden line (it matches \"$2\"): $3"},
	{WORDING_FAILURE, "output: ? printed what \"*\" forbids: *",
	 "output: $1 printed a forbidden line (it matches \"$2\"): $3"},
	{WORDING_CAUSE, "  the stall follows call 1 of ? there",
	 "  the delay begins after the first $1 syscall at that location"},
	{WORDING_CAUSE, "  the stall follows call ? of ? there",
	 "  the delay begins after $1 $2 syscalls at that location"},
	{WORDING_CAUSE, "it passed a plain run, and got no other",
	 "it passed once, and was not tried with another schedule or clock"},
	{WORDING_NOTE, "*as on #*", "$1same request as on connection #$2"},
	{WORDING_NOTE, "*the last ? of *", "$1$3 never sends $2 again"},
	{WORDING_DIFFERENCE, "new", "sent only with faults"},
	{WORDING_DIFFERENCE, "new error", "this error occurs only with faults"},
	{WORDING_DIFFERENCE, "missing", "not sent in this run"},
	{WORDING_DIFFERENCE, "sent ? times, 1 without faults", "sent $1 times; without faults, once"},
	{WORDING_DIFFERENCE, "sent ? times, ? without faults", "sent $1 times; without faults, $2 times"},
	{WORDING_DIFFERENCE, "overtaken by the request of *", "without faults, it precedes the request at $1"},
	{WORDING_DIFFERENCE, "the last one; every * without faults", "never sent again; without faults, every $1"},
	{WORDING_DIFFERENCE, "without faults: *", "without faults, the reply is $1"},
};

struct field {
	const char *start, *end;
};

static bool matches(const char *pattern, const char *text, struct field *field)
{
	size_t n = strcspn(pattern, "*?");

	if (strncmp(text, pattern, n) != 0)
		return false;
	for (pattern += n, text += n; *pattern; pattern += n, field++) {
		const bool is_word = *pattern++ == '?';

		n = strcspn(pattern, "*?");
		*field = (struct field){text, n ? memmem(text, strlen(text), pattern, n) : text + strlen(text)};
		if (!field->end || (is_word && memchr(text, ' ', (size_t)(field->end - text))))
			return false;
		text = field->end + n;
	}
	return !*text;
}

static char *filled(const char *shown, const struct field *fields)
{
	struct buf text = {0};

	for (; *shown; shown++) {
		const struct field f = *shown == '$' ? fields[*++shown - '1'] : (struct field){shown, shown + 1};

		buf_addf(&text, "%.*s", (int)(f.end - f.start), f.start);
	}
	buf_addc(&text, 0);
	return text.data;
}

char *wording_of(enum wording kind, const char *stored)
{
	char *text = xstrdup(stored);

	for (const struct rule *r = rules; r < rules + ARRAY_LEN(rules); r++) {
		struct field fields[FIELDS] = {0};
		char *before = text;

		if (r->kind != kind || !matches(r->stored, text, fields))
			continue;
		text = filled(r->shown, fields);
		free(before);
	}
	return text;
}

void wording_add(enum wording kind, const char *stored, struct buf *out)
{
	char *text = wording_of(kind, stored);

	printable_add(out, text, strlen(text));
	free(text);
}

void wording_put(enum wording kind, const char *stored, FILE *out)
{
	char *text = wording_of(kind, stored);

	printable_put(out, text);
	free(text);
}
