/* Cleans up after a trap that simrun has planted. */
#ifndef TRACER_CORE_FORCED_SIGNAL_H
#define TRACER_CORE_FORCED_SIGNAL_H

struct sim;
struct task;

/* Undoes what the forcing of `sig` did to the thread's mask and the process's action, before anything else runs. */
void restore_forced(struct sim *s, struct task *t, int sig);
/* Drops a stop that the watchdog has asked for, in the stop of a signal. */
void watchdog_cancel(struct sim *s, struct task *t);
/*
 * Drops a stop that the watchdog has asked for, in the entry stop of a call. It would act as a signal does: a call that we have
 * the thread make first would never notify, and clone would make nothing (copy_process() in kernel/fork.c).
 */
void watchdog_cancel_in_call(struct sim *s, struct task *t);

#endif
