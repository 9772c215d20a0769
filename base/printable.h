/*
 * Untrusted text for terminals and CI logs. Control characters, invalid UTF-8, and characters that reorder or break
 * lines are written as C escapes (\x1b, \u202e). So is a character of each CI command: "::" at the start of a line,
 * and "##[" or "##word[" anywhere. Backslashes stay as they are, so escaping twice changes nothing.
 */
#ifndef BASE_PRINTABLE_H
#define BASE_PRINTABLE_H

#include "base/buf.h"

#include <stdio.h>

/* Appends the text as one line: a newline becomes \n. */
void printable_add(struct buf *out, const char *text, size_t n);
/* Writes a string as printable_add() formats it. */
void printable_put(FILE *out, const char *text);
/* Writes "simrun: MESSAGE" as one line to standard error. */
void printable_error(const char *message);
/* A stream that escapes each line, keeps the newlines and writes to `out`. Closing it leaves `out` open. */
FILE *printable_stream(FILE *out);

#endif
