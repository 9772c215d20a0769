/* Colour and line width for a report on a terminal. A pipe or a file gets the text as it is. */
#ifndef REPORT_TEXT_TERMINAL_H
#define REPORT_TEXT_TERMINAL_H

#include <stdbool.h>
#include <stdio.h>

/* Whether the stream is a terminal that understands escape sequences. */
bool terminal_is_capable(FILE *stream);
/* The number of columns; 0 if it is unknown, or if the stream is no terminal. */
size_t terminal_width(FILE *stream);
/* A printable_stream() that also colours and wraps the lines of a report if `out` is a terminal. */
FILE *terminal_stream(FILE *out);

#endif
