/*
 * Collects the reports of ThreadSanitizer, AddressSanitizer, MemorySanitizer, UBSan and Go's race detector. An exit
 * status is not enough to notice them: a program may go on after a report, be killed later, or be a child whose status
 * nobody checks. The run and the user's options stay as they are.
 */
#ifndef TRACER_PROCESS_SANITIZERS_H
#define TRACER_PROCESS_SANITIZERS_H

#include "symptom/symptom.h"

struct call;
struct sim;

/* The syscall has written these bytes. */
void sanitizers_write(const struct call *c, bool is_stderr, const char *data, size_t n);
/* Reads the run's reports in turn. *position is 0 at first. */
bool sanitizers_next(const struct sim *s, size_t *position, struct symptom *out);

#endif
