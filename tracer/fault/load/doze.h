/* Lets the monitor threads of Go oversleep during a long outage. doze.c has the reasons. */
#ifndef TRACER_FAULT_LOAD_DOZE_H
#define TRACER_FAULT_LOAD_DOZE_H

#include <stdint.h>

struct call;
struct sim;
struct thread;

/*
 * Returns when a sleep that is due at `at_ns` should end or be checked again. That is later than `at_ns` only for Go's
 * monitor thread during a long outage. Call it each time that the sleep's handler runs.
 */
int64_t fault_doze_until(struct call *c, int64_t at_ns);
/*
 * Wakes the oversleeping Go monitor of the process whose thread has just blocked, if that thread may hold one of the
 * runtime's processors.
 */
void fault_doze_interrupt(struct sim *s, const struct thread *blocked);

#endif
