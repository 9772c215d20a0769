/*
 * Decides whether a panic or an uncaught exception is about a given errno. Programs also assert by panicking, so the
 * fail-stop rule excuses only a panic that names the injected error (docs/reference/faults.md).
 */
#ifndef SYMPTOM_NAMED_ERROR_H
#define SYMPTOM_NAMED_ERROR_H

#include "symptom/printed.h"
#include "symptom/symptom.h"

/* Returns whether the line has the errno's name, its number, or the text that a C library or a runtime gives it. */
bool line_names_error(const char *line, int error);
/* Returns whether this name of a format (formats.c) is that of a panic or an uncaught exception. It may be NULL. */
bool format_is_panic(const char *format);
/*
 * Returns whether the panic's message or one of its explicit causes names the errno, or a line of `log` has both the
 * message and the errno. `stderr_text` is the standard error of the process, from which `panic` was read.
 */
bool panic_names_error(const struct symptom *panic, const struct printed *stderr_text, const struct printed *log,
		       int error);

#endif
