/* Lets the monitor threads of Go oversleep during a long outage. doze.c has the reasons. */
#ifndef TRACER_FAULT_LOAD_DOZE_H
#define TRACER_FAULT_LOAD_DOZE_H

#include <stdint.h>

struct call;
struct sim;
struct thread;

/* For each try of a sleep that is due at `at_ns`. Returns when it is to end, or to be tried again. */
int64_t fault_doze_until(struct call *c, int64_t at_ns);
/* Wakes the dozing monitor of a process, if it may have to take a processor from this thread, which has just blocked.
 */
void fault_doze_interrupt(struct sim *s, const struct thread *blocked);

#endif
