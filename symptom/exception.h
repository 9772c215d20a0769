/* The exceptions and panics that a program has logged anywhere in its output, whether or not it went on. */
#ifndef SYMPTOM_EXCEPTION_H
#define SYMPTOM_EXCEPTION_H

#include "symptom/printed.h"
#include "symptom/symptom.h"

/*
 * Reads the report that begins in line `at`, with the exceptions that are chained to it. *out gets its message and the
 * program's own frame. Returns the number of its lines; 0 if none begins there.
 */
size_t exception_read(const struct printed *p, size_t at, struct symptom *out);

#endif
