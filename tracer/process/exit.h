/* The end of threads and processes. */
#ifndef TRACER_PROCESS_EXIT_H
#define TRACER_PROCESS_EXIT_H

#include "run/run.h"

struct proc;
struct sim;
struct task;

void task_ended(struct sim *s, struct task *t);     /* the real thread is gone and reaped */
void task_forget(struct sim *s, struct task *t);    /* frees it, and lets go of all that it holds */
void vfork_release(struct sim *s, struct proc *child); /* the child has called exec or ended */
void sim_kill_doomed(struct sim *s);

/* How a process ended: "exited with status 3", "was killed by SIGKILL". */
struct ending {
	char text[40];
};
struct ending ending_of(int status);
/* The class of a run whose driver, workload or final program ended with this wait status, which is not 0. */
enum verdict_class exit_class(const struct sim *s, int status);

#endif
