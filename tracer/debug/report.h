/* Backtraces and deadlock reports. */
#ifndef TRACER_DEBUG_REPORT_H
#define TRACER_DEBUG_REPORT_H

#include <stdbool.h>

struct blocked;
struct buf;
struct sim;
struct task;

/* `timers_fire`: only those of runtimes (hang.h). An idle server then ends the run as a timeout. */
void report_deadlock(struct sim *s, bool timers_fire);
/* Adds the threads and their stacks to the result's details. See blocked_add_javascript(), which it calls. */
void report_blocked(struct sim *s, struct blocked *all);
void report_backtrace(struct sim *s, struct task *t, struct buf *out);
/* The same without separate debug files, on which the trace must not depend. */
void report_traced_backtrace(struct sim *s, struct task *t, struct buf *out);
/* Into a ptrace stop, from which only a thread that was parked can go on. False when the thread is gone. */
bool report_stop_thread(struct sim *s, struct task *t);

#endif
