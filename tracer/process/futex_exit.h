/* What the end of a thread means for futexes, and the parts of that which futex(2) shares. */
#ifndef TRACER_PROCESS_FUTEX_EXIT_H
#define TRACER_PROCESS_FUTEX_EXIT_H

#include "kernel/futex.h"

struct proc;
struct sim;
struct task;

/* Before the thread's memory goes: gives up its robust and priority-inheritance locks, clears and wakes its tid word. */
void futex_thread_exit(struct sim *s, struct task *t);

/* Before an execve in a run whose thread ids the kernel does not know: gives up the process's robust locks. */
void futex_before_exec(struct sim *s, const struct proc *p);
struct futex_key futex_key_of(struct task *t, uint64_t addr, bool shared);
int futex_pi_hand_over(struct kern *k, struct futex_key key, struct futex_waiter *w, uint32_t flags);

#endif
