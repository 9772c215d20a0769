/*
 * Notices a script that only waits for its servers. If their timers go on, the run ends only at the wall-clock limit,
 * and nothing proves that it is stuck. So this gives a notice and a hint, but no verdict.
 */
#ifndef TRACER_DEBUG_SERVER_WAIT_H
#define TRACER_DEBUG_SERVER_WAIT_H

struct sim;

/* Call it when no thread can run. It prints at most one line in a run, and only if the driver's output is shown. */
void server_wait_notice(struct sim *s);
/* Call it at the wall-clock limit. */
void server_wait_hint(struct sim *s);

#endif
