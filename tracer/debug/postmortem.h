/*
 * Collects the stacks that a find shows: those of the threads that have been blocked
 * or have polled for longest, and those of the threads that got a fatal signal. run_result.postmortem is a JSON object
 * with the arrays "blocked" and "fatal_signals". Runs with run_config.omits_waits have none.
 */
#ifndef TRACER_DEBUG_POSTMORTEM_H
#define TRACER_DEBUG_POSTMORTEM_H

#include <stdint.h>

struct json_t;
struct proc;
struct sim;
struct task;

/* Notes whether the thread's completed syscall continues or ends a series of waits that time out. */
void postmortem_call_done(struct sim *s, const struct task *t, int64_t result);
/* Records the stack of a thread whose signal is about to end its process. */
void postmortem_fatal_signal(struct sim *s, struct task *t, int sig);
/* Records the blocked threads of a process that ends with an error or after a forbidden line, as under a watchdog. */
void postmortem_process_ends(struct sim *s, const struct proc *p);
/* Records what a fault has left behind, as the member "leftover". It takes over the reference. */
void postmortem_set_leftover(struct sim *s, struct json_t *leftover);
/* Fills run_result.postmortem. It stops threads, so the run must be over. */
void postmortem_result(struct sim *s);

#endif
