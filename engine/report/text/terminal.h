/* Colour and line width for a report on a terminal. A pipe or a file gets the text as it is. */
#ifndef REPORT_TEXT_TERMINAL_H
#define REPORT_TEXT_TERMINAL_H

#include "base/buf.h"

#include <stdbool.h>
#include <stdio.h>

/* The indented lines after a heading may be wrapped. */
enum terminal_style {
	STYLE_NONE,
	STYLE_PROSE, /* the line itself may be wrapped */
	STYLE_HEADING,
	STYLE_FAILURE_HEADING,
	STYLE_FIND_HEADING, /* of a find that is not a failure */
	STYLE_LIST_HEADING,
	STYLE_WARNING_TITLE, /* not a heading */
};

/* Gives a style to the lines that the caller begins with this text, in every terminal_stream(). Returns `start`. */
const char *terminal_styled(const char *start, enum terminal_style style);
/* Whether the stream is a terminal that understands escape sequences. */
bool terminal_is_capable(FILE *stream);
/* The number of columns; 0 if it is unknown, or if the stream is no terminal. */
size_t terminal_width(FILE *stream);
/* The size that a find must fit, which is at least 80 by 24. False if the stream is no terminal. */
bool terminal_size(FILE *stream, size_t *columns, size_t *rows);
/* No terminal_stream() will wrap the first line of this escaped text, however it is indented. */
void terminal_keep_whole(const char *line);
/* The most rows that escaped lines take, whether simrun or the terminal wraps them. */
size_t terminal_rows(const char *lines, size_t columns);
/* Returns the length of the longest run of whole words that fits, or else of the first word. */
size_t terminal_words_within(const char *text, size_t columns);
/* Returns the most rows that the terminal itself makes of these lines. */
size_t terminal_rows_unwrapped(const char *text, size_t columns);
/* Appends the first line of escaped text without its newline. If that is wider than `columns`, it ends with "...". */
void terminal_add_cut(const char *text, size_t columns, struct buf *out);
/* A printable_stream() that also colours and wraps the lines of a report if `out` is a terminal. */
FILE *terminal_stream(FILE *out);

#endif
