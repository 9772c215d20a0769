#include "symptom/printed.h"

#include "base/err.h"
#include "base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The length of the control sequence (ECMA-48, 5.4) at the start of the text, or 0. */
static size_t control_sequence(const char *text, const char *end)
{
	const char *at = text + 2;

	if (end - text < 3 || text[0] != '\033' || text[1] != '[')
		return 0;
	while (at < end && *at >= ' ' && *at < '@')
		at++;
	return at < end ? (size_t)(at + 1 - text) : 0;
}

/* Copies a line to `to` and returns the end of the copy. */
static char *copy_line(char *to, const char *text, const char *end)
{
	const char *start = to;

	while (text < end && to - start < PRINTED_LINE_MAX) {
		const size_t skipped = control_sequence(text, end);

		if (!skipped && *text && *text != '\r' && *text != WRITE_MARK)
			*to++ = *text;
		text += skipped ? skipped : 1;
	}
	*to++ = 0;
	return to;
}

void printed_split(struct printed *p, const char *text, size_t len)
{
	size_t lines = 1;
	char *to;

	for (size_t i = 0; i < len; i++)
		lines += text[i] == '\n';
	*p = (struct printed){.line = xnewn(struct printed_line, lines), .program = "", .storage = xmalloc(len + 1)};
	to = p->storage;
	for (size_t at = 0; at < len;) {
		const char *newline = memchr(text + at, '\n', len - at), *end = newline ? newline : text + len;

		p->line[p->n++] = (struct printed_line){to, text[at] == WRITE_MARK};
		to = copy_line(to, text + at, end);
		at = (size_t)(end - text) + 1;
	}
}

void printed_clear(struct printed *p)
{
	free(p->line);
	free(p->storage);
	*p = (struct printed){0};
}

const char *printed_at(const struct printed *p, size_t i)
{
	return i < p->n ? p->line[i].text : "";
}

size_t printed_find(const struct printed *p, size_t from, size_t to, const char *pattern, struct captures *c)
{
	for (size_t i = from; i < MIN(to, p->n); i++)
		if (text_matches(p->line[i].text, pattern, c))
			return i;
	return p->n;
}

const char *past_blanks(const char *text)
{
	return text + strspn(text, " \t");
}
