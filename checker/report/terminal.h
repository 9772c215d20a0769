/* Output of `simrun check` that may contain text from a history, escaped as base/printable.h describes. */
#ifndef CHECKER_TERMINAL_H
#define CHECKER_TERMINAL_H

#include "base/buf.h"

#include <stdio.h>

/* Writes exactly one line. */
void terminal_line(FILE *out, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void terminal_vline(FILE *out, const char *prefix, const char *fmt, va_list ap, const char *suffix);
/* Appends exactly one line to a report. */
void terminal_add_line(struct buf *text, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Writes a report. Its newlines are kept, so names in it must come from val_print() or val_print_name(). */
void terminal_text(FILE *out, const struct buf *text);

#endif
