#include "engine/report/text/terminal.h"

#include "base/array.h"
#include "base/err.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/parse/prefix.h"
#include "base/printable.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <xxhash.h>

enum { WIDTH_MIN = 30, HANGING_INDENT = 2, USUAL_COLUMNS = 80, USUAL_ROWS = 24, TAB_COLUMNS = 8 };

#define RED "\033[1;31m"
#define GREEN "\033[1;32m"
#define YELLOW "\033[33m"
#define BOLD "\033[1m"
#define PLAIN "\033[0m"

enum {
	PROSE = 1 << 0,       /* the line may be wrapped */
	OPENS_PROSE = 1 << 1, /* so may the indented lines after it */
	WHOLE = 1 << 2,       /* the colour is for the whole line, and not only for its start */
};

/* A line without a label or a style is left alone, unless it is within prose. Scripts may read it. */
static const struct line_style {
	const char *start, *colour;
	unsigned flags;
} labels[] = {
	{"PASS ", GREEN, 0},
	{"FAIL ", RED, 0},
	{"UNKNOWN ", YELLOW, 0},
	{"INCONCLUSIVE ", YELLOW, 0},
	{"INVALID ", YELLOW, 0},
	{"failures:", RED, 0},
	{"reproduce:", BOLD, 0},
	{"tested:", BOLD, OPENS_PROSE},
	{"not tested:", BOLD, PROSE | OPENS_PROSE},
	{"not tested", BOLD, OPENS_PROSE},
	{"warning:", YELLOW, PROSE},
	{"hint:", YELLOW, PROSE},
	{"faults:", NULL, PROSE},
};

struct terminal {
	FILE *out;
	struct buf line; /* since the last newline */
	bool colour;
	bool in_prose;
};

bool terminal_is_capable(FILE *stream)
{
	const char *term = getenv("TERM");

	return isatty(fileno(stream)) && term && *term && strcmp(term, "dumb") != 0;
}

size_t terminal_width(FILE *stream)
{
	struct winsize size;

	return ioctl(fileno(stream), TIOCGWINSZ, &size) < 0 ? 0 : size.ws_col;
}

bool terminal_size(FILE *stream, size_t *columns, size_t *rows)
{
	struct winsize size;

	if (ioctl(fileno(stream), TIOCGWINSZ, &size) < 0)
		return false;
	*columns = MAX((size_t)size.ws_col, (size_t)USUAL_COLUMNS);
	*rows = MAX((size_t)size.ws_row, (size_t)USUAL_ROWS);
	return true;
}

/* An upper bound that needs no locale: every wide character has at least three bytes in UTF-8. */
static size_t columns_of(char byte)
{
	const unsigned char c = (unsigned char)byte;

	return c == '\t' ? TAB_COLUMNS : c >= 0xe0 ? 2 : (c & 0xc0) != 0x80;
}

/* The number of bytes of the first line that fit. */
static size_t within(const char *text, size_t columns)
{
	size_t n = 0;

	for (; text[n] && text[n] != '\n' && columns_of(text[n]) <= columns; n++)
		columns -= columns_of(text[n]);
	return n;
}

void terminal_add_cut(const char *text, size_t columns, struct buf *out)
{
	const char *mark = within(text, columns) < strcspn(text, "\n") ? "..." : "";

	buf_addf(out, "%.*s%s", (int)within(text, columns - strlen(mark)), text, mark);
}

/* A mark within a line would also reach the pages and files that share its text, so writers list their lines here. */
static struct line_style *styled;
static size_t nstyled;
static struct map whole_lines;

const char *terminal_styled(const char *start, enum terminal_style style)
{
	static const struct line_style styles[] = {
		[STYLE_PROSE] = {.flags = PROSE},
		[STYLE_HEADING] = {.flags = OPENS_PROSE},
		[STYLE_FAILURE_HEADING] = {.colour = RED, .flags = WHOLE | OPENS_PROSE},
		[STYLE_FIND_HEADING] = {.colour = BOLD, .flags = WHOLE | OPENS_PROSE},
		[STYLE_LIST_HEADING] = {.colour = BOLD, .flags = OPENS_PROSE},
		[STYLE_WARNING_TITLE] = {.colour = YELLOW},
	};

	for (size_t i = 0; i < nstyled; i++)
		if (!strcmp(styled[i].start, start))
			return start;
	ARRAY_APPEND(styled, nstyled, (struct line_style){xstrdup(start), styles[style].colour, styles[style].flags});
	return start;
}

static const struct line_style *style_of(const char *line)
{
	static const struct line_style none = {"", NULL, 0};

	for (size_t i = 0; i < ARRAY_LEN(labels); i++)
		if (text_after(line, labels[i].start))
			return &labels[i];
	for (size_t i = 0; i < nstyled; i++)
		if (text_after(line, styled[i].start))
			return &styled[i];
	return &none;
}

static uint64_t key_of(const char *line)
{
	line += strspn(line, " ");
	return XXH3_64bits(line, strcspn(line, "\n"));
}

void terminal_keep_whole(const char *line)
{
	map_increment(&whole_lines, key_of(line));
}

/* Users paste commands and faults into a shell, from any line. */
static bool must_stay_whole(const char *line)
{
	static const char *const syntax[] = {"simrun ", ":id="};

	for (size_t i = 0; i < ARRAY_LEN(syntax); i++)
		if (strstr(line, syntax[i]))
			return true;
	return map_count(&whole_lines, key_of(line)) > 0;
}

size_t terminal_words_within(const char *text, size_t columns)
{
	size_t at = strspn(text, " "), end = 0;

	for (size_t used = at; text[at]; at++) {
		if (text[at] == ' ' && text[at - 1] != ' ')
			end = at;
		used += columns_of(text[at]);
		if (used > columns && end)
			return end;
	}
	return at;
}

/* Later rows are indented and escaped again, so that no word of a guest can pass for the start of a line. */
static void add_wrapped(struct buf *out, const char *line, size_t width)
{
	const size_t indent = MIN(strspn(line, " ") + HANGING_INDENT, width / 2);
	size_t n = terminal_words_within(line, width);

	buf_add(out, line, n);
	for (line += n; *(line += strspn(line, " ")); line += n) {
		n = terminal_words_within(line, width - indent);
		buf_addf(out, "\n%*s", (int)indent, "");
		printable_add(out, line, n);
	}
}

size_t terminal_rows_unwrapped(const char *text, size_t columns)
{
	size_t rows = 0;

	do {
		text += within(text, columns);
		text += *text == '\n';
		rows++;
	} while (*text);
	return rows;
}

size_t terminal_rows(const char *lines, size_t columns)
{
	size_t rows = 0;

	ENSURE(columns >= WIDTH_MIN);
	while (*lines) {
		const size_t n = strcspn(lines, "\n");
		char *line = xstrndup(lines, n);
		struct buf wrapped = {0};

		if (*line == ' ' && !must_stay_whole(line))
			add_wrapped(&wrapped, line, columns);
		rows += MAX(terminal_rows_unwrapped(line, columns), terminal_rows_unwrapped(wrapped.len ? wrapped.data : "", columns));
		buf_clear(&wrapped);
		free(line);
		lines += n + (lines[n] != 0);
	}
	return rows;
}

/* `line` is escaped already. */
static void put_line(struct terminal *t, const char *line)
{
	const struct line_style *style = style_of(line);
	const size_t width = terminal_width(t->out);
	const bool indented = *line == ' ', prose = indented ? t->in_prose : (style->flags & PROSE) != 0;
	struct buf text = {0};

	if (!indented)
		t->in_prose = style->flags & OPENS_PROSE;
	if (prose && width >= WIDTH_MIN && !must_stay_whole(line)) {
		add_wrapped(&text, line, width);
		line = text.data;
	}
	if (t->colour && style->colour) {
		const size_t n = style->flags & WHOLE ? strlen(line) : strlen(style->start);

		fprintf(t->out, "%s%.*s" PLAIN, style->colour, (int)n, line);
		line += n;
	}
	fputs(line, t->out);
	buf_clear(&text);
}

static void flush_line(struct terminal *t)
{
	struct buf escaped = {0};

	printable_add(&escaped, t->line.data, t->line.len);
	put_line(t, escaped.len ? escaped.data : "");
	buf_clear(&escaped);
	buf_reset(&t->line);
}

static ssize_t write_text(void *cookie, const char *data, size_t n)
{
	struct terminal *t = cookie;
	const char *end = data + n;

	for (const char *newline; (newline = memchr(data, '\n', (size_t)(end - data))); data = newline + 1) {
		buf_add(&t->line, data, (size_t)(newline - data));
		flush_line(t);
		fputc('\n', t->out);
	}
	buf_add(&t->line, data, (size_t)(end - data));
	return fflush(t->out) == 0 ? (ssize_t)n : 0;
}

static int close_text(void *cookie)
{
	struct terminal *t = cookie;
	int rc;

	flush_line(t);
	rc = fflush(t->out);
	buf_clear(&t->line);
	free(t);
	return rc;
}

FILE *terminal_stream(FILE *out)
{
	const char *no_colour = getenv("NO_COLOR");
	struct terminal *t;
	FILE *stream;

	if (!isatty(fileno(out)))
		return printable_stream(out);
	t = xnew(struct terminal);
	t->out = out;
	t->colour = terminal_is_capable(out) && !(no_colour && *no_colour);
	stream = fopencookie(t, "w", (cookie_io_functions_t){.write = write_text, .close = close_text});
	if (!stream)
		die(125, "out of memory");
	return stream;
}
