#include "report/document/terminal.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

enum { TAB_COLUMNS = 8 };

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

/*
 * Returns an upper bound on the columns that this byte of UTF-8 adds. It needs no locale, because every wide character
 * has at least three bytes.
 */
static size_t columns_of(char byte)
{
	const unsigned char c = (unsigned char)byte;

	return c == '\t' ? TAB_COLUMNS : c >= 0xe0 ? 2 : (c & 0xc0) != 0x80;
}

/* Returns how many bytes of the text's first line fit into `columns`. */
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
