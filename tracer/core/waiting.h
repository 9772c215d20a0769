/*
 * Threads that wait, when they are many. The kernel keeps the notifications of a listener in one list and walks it for each
 * that is received and each that is answered (seccomp_notify_recv() and find_notification() in kernel/seccomp.c, 6.18), so
 * that a thousand waiting threads made every call of a run four times as dear. What exceeds some of them leaves the list: its
 * call is answered with a restart and it stays in a ptrace stop; when its turn comes it makes the call again, in which it is
 * then found as if it had never left.
 */
#ifndef TRACER_WAITING_H
#define TRACER_WAITING_H

#include <stdbool.h>

struct sim;
struct task;

/* The thread, in a notification, begins to wait. */
void waiting_hold(struct sim *s, struct task *t);
/* Between two turns: those that have waited for thousands of them leave the list too, however few there are. */
void waiting_hold_idle(struct sim *s);
/* Moves a thread from its notification into a ptrace stop, whether or not its syscall waits. */
void waiting_hold_now(struct sim *s, struct task *t);
/* Before anything is done with a thread that was picked. False: it is gone. */
bool waiting_return(struct sim *s, struct task *t);
/* It is about to be freed. */
void waiting_forget(struct sim *s, const struct task *t);

#endif
