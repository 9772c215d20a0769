/*
 * The reports of ThreadSanitizer, UBSan and Go's race detector. A program goes on after them, and a server that is
 * killed has no exit status that shows them. They are only collected, so the run and the user's options stay as they
 * are.
 */
#ifndef TRACER_PROCESS_SANITIZERS_H
#define TRACER_PROCESS_SANITIZERS_H

#include "run/result/symptom/symptom.h"

struct call;
struct sim;

/* The syscall has written these bytes. */
void sanitizers_write(const struct call *c, bool is_stderr, const char *data, size_t n);
/* Reads the run's reports in turn. *position is 0 at first. */
bool sanitizers_next(const struct sim *s, size_t *position, struct symptom *out);

#endif
