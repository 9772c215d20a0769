/* Tells deadlocks apart by the functions in which the threads that cause them are blocked. */
#ifndef TRACER_DEBUG_DEADLOCK_H
#define TRACER_DEBUG_DEADLOCK_H

#include "tracer/debug/blocked.h"

struct symptom;

/* A new symptom, or NULL if no thread is blocked in a named function of a program's own code. */
struct symptom *deadlock_symptom(struct sim *s, const struct blocked_thread *blocked, size_t n);
/* Whether it waits for a lock in a program's own code, which an idle thread does not. */
bool deadlock_wants_lock(struct sim *s, const struct blocked_thread *b);
/* Whether some thread waits for a lock, other than as an idle worker of a pool. */
bool deadlock_of_locks(struct sim *s, const struct blocked *all);

#endif
