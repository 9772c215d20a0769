/* The size and abilities of a terminal, and how much text fits on it. console.h renders the lines of a report. */
#ifndef REPORT_TEXT_TERMINAL_H
#define REPORT_TEXT_TERMINAL_H

#include "base/buf.h"

#include <stdbool.h>
#include <stdio.h>

/* Whether the stream is a terminal that understands escape sequences. */
bool terminal_is_capable(FILE *stream);
/* The number of columns; 0 if it is unknown, or if the stream is no terminal. */
size_t terminal_width(FILE *stream);
/* The size that a find must fit, which is at least 80 by 24. False if the stream is no terminal. */
bool terminal_size(FILE *stream, size_t *columns, size_t *rows);
/* Returns the length of the longest run of whole words that fits, or else of the first word. */
size_t terminal_words_within(const char *text, size_t columns);
/* Returns the most rows that the terminal itself makes of these lines. */
size_t terminal_rows_unwrapped(const char *text, size_t columns);
/* Appends the first line of escaped text without its newline. If that is wider than `columns`, it ends with "...". */
void terminal_add_cut(const char *text, size_t columns, struct buf *out);

#endif
