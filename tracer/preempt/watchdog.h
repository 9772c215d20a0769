/*
 * Looks at a thread that runs for long without a call: it may wait in a loop for what another thread must do, and others get
 * their turn only if it is stopped. When it looks depends on real time; what it finds must not (spin.h, count.h).
 */
#ifndef TRACER_WATCHDOG_H
#define TRACER_WATCHDOG_H

#include <stdbool.h>

struct sim;
struct task;

/* The thread that was picked runs from now on. */
void watchdog_begin(struct sim *s);
/* The parked thread is about to run. True: this is the time slice of run_config.resample, and the run has ended. */
bool watchdog_resamples(struct sim *s, struct task *t);
/* Some time has passed, and it still runs. */
void watchdog_tick(struct sim *s);
/*
 * The thread is in the stop that the watchdog asked for, unless that came too late and it has made a call since. True: it is
 * parked. Else it goes on, or *status is another stop (as of pt_wait()) that came up meanwhile; 0: none.
 */
bool watchdog_stop(struct sim *s, struct task *t, int *status);
/* In that stop: the thread will make its syscall again; a trap of the thread is still to be reported. */
bool watchdog_amid_call(const struct task *t);
bool watchdog_amid_trap(const struct task *t);
/* The count of preemption points will end the thread's wait. Only a slow machine would find a site before that. */
void watchdog_postpone_site(struct sim *s);

#endif
