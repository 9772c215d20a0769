#include "report/document/console.h"

#include "base/array.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/printable.h"
#include "report/document/terminal.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum { WIDTH_MIN = 30, HANGING_INDENT = 2 };

void console_add(struct console_text *t, struct console_form form, const char *fmt, ...)
{
	struct buf text = {0}, escaped = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	if (form.fit == CONSOLE_VERBATIM)
		buf_add(&escaped, text.data, text.len);
	else
		printable_add(&escaped, text.data, text.len);
	buf_addc(&escaped, 0);
	ARRAY_APPEND(t->v, t->n, (struct console_line){form, escaped.data});
	buf_clear(&text);
}

void console_add_each(struct console_text *t, struct console_form form, const char *lines)
{
	for (size_t n; lines && *lines; lines += n + (lines[n] == '\n')) {
		n = strcspn(lines, "\n");
		console_add(t, form, "%.*s", (int)n, lines);
	}
}

void console_take(struct console_text *t, struct buf *text)
{
	console_add_each(t, FORM(NULL), text->data);
	buf_clear(text);
}

void console_say(struct console_text *t, const char *fmt, ...)
{
	struct buf text = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	console_take(t, &text);
}

void console_add_gap(struct console_text *t)
{
	console_add_each(t, FORM(NULL), "\n");
}

void console_append(struct console_text *t, const struct console_text *from)
{
	for (size_t i = 0; i < from->n; i++)
		ARRAY_APPEND(t->v, t->n, (struct console_line){from->v[i].form, xstrdup(from->v[i].text)});
}

void console_clear(struct console_text *t)
{
	for (size_t i = 0; i < t->n; i++)
		free(t->v[i].text);
	free(t->v);
	*t = (struct console_text){0};
}

/*
 * Appends the text, which begins in column `start`, in rows of whole words. Later rows are indented and escaped again,
 * so that no word of a guest can pass for the start of a line.
 */
static void add_wrapped(struct buf *out, const char *text, size_t start, size_t indent, size_t width)
{
	size_t n = terminal_words_within(text, width - MIN(start, width));

	buf_add(out, text, n);
	for (text += n; *(text += strspn(text, " ")); text += n) {
		n = terminal_words_within(text, width - indent);
		buf_addf(out, "\n%*s", (int)indent, "");
		printable_add(out, text, n);
	}
}

/* Appends the line for a screen of this width, or for a pipe if the width is 0. */
static void render(const struct console_line *line, size_t width, bool has_colours, struct buf *out)
{
	static const char *const codes[] = {[CONSOLE_BOLD] = "\033[1m",
					    [CONSOLE_RED] = "\033[1;31m",
					    [CONSOLE_GREEN] = "\033[1;32m",
					    [CONSOLE_YELLOW] = "\033[33m"};
	const struct console_form *form = &line->form;
	const char *on = has_colours && form->colour ? codes[form->colour] : "", *off = *on ? "\033[0m" : "";
	const size_t lead = form->indent + (form->label ? strlen(form->label) : 0);
	const size_t start = *line->text ? MAX(lead + (form->label != NULL), (size_t)form->column) : lead;
	const size_t hanging = form->column ?: form->indent + strspn(line->text, " ") + HANGING_INDENT;

	buf_addf(out, "%*s", (int)form->indent, "");
	if (form->label)
		buf_addf(out, "%s%s%s", on, form->label, off);
	buf_addf(out, "%*s%s", (int)(start - lead), "", form->label ? "" : on);
	if (width >= WIDTH_MIN && form->fit == CONSOLE_WRAP)
		add_wrapped(out, line->text, start, MIN(hanging, width / 2), width);
	else if (width >= WIDTH_MIN && form->fit == CONSOLE_CUT)
		terminal_add_cut(line->text, width - MIN(start, width / 2), out);
	else
		buf_adds(out, line->text);
	buf_addf(out, "%s\n", form->label ? "" : off);
}

void console_plain(const struct console_text *t, struct buf *out)
{
	for (size_t i = 0; i < t->n; i++)
		render(&t->v[i], 0, false, out);
}

void console_flush(struct console_text *t, FILE *out)
{
	const char *no_colour = getenv("NO_COLOR");
	const bool has_colours = terminal_is_capable(out) && !(no_colour && *no_colour);
	const size_t width = terminal_width(out);
	struct buf text = {0};

	for (size_t i = 0; i < t->n; i++)
		render(&t->v[i], width, has_colours, &text);
	fputs(text.len ? text.data : "", out);
	fflush(out);
	buf_clear(&text);
	console_clear(t);
}

size_t console_rows(const struct console_text *t, size_t columns)
{
	struct buf text = {0};
	size_t rows;

	ENSURE(columns >= WIDTH_MIN);
	for (size_t i = 0; i < t->n; i++)
		render(&t->v[i], columns, false, &text);
	rows = text.len ? terminal_rows_unwrapped(text.data, columns) : 0;
	buf_clear(&text);
	return rows;
}
