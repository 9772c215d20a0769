/*
 * The fast path: guests answer getpid, gettid and rt_sigprocmask themselves (docs/design/fast-path.md).
 *
 * Before it resumes a thread, the supervisor grants the syscalls during which nothing else can happen. The thread logs
 * them. At its next event, the event loop first goes through the logged syscalls as if each had been a notification.
 */
#ifndef TRACER_FAST_FAST_H
#define TRACER_FAST_FAST_H

#include <stdbool.h>
#include <stdint.h>

struct call;
struct sim;
struct task;

/* After the clock page exists. */
void fast_init(struct sim *s);
/* The thread is parked in the notification of task.call. */
void fast_note_call(struct sim *s, struct task *t);
/* The thread is about to be resumed, and the clock page is loaded. */
void fast_grant(struct sim *s, struct task *t);

/* The status of an event that is no ptrace stop. */
enum { FAST_NOTIFICATION = -2 };

/*
 * The running thread has sent a notification, or has stopped with this wait status. That ends its grant. True: it has
 * logged syscalls, and the event waits until fast_next_call() has returned all of them.
 */
bool fast_defers_event(struct sim *s, struct task *t, int status);
/* An event is deferred. The thread has really gone ahead, so nothing may resume or stop it. */
bool fast_catches_up(const struct sim *s);
/* Puts the next logged syscall into task.call. False: none is left, and *status is the event that was deferred. */
bool fast_next_call(struct sim *s, struct task *t, int *status);
/* In place of resuming the thread after a logged syscall: checks that it has gone on as the supervisor would have it.
 */
void fast_check_call(struct sim *s, const struct task *t);
/* True if the rt_sigprocmask is a logged one. Then this replaces copy_in() of its set. */
bool fast_logged_set(struct call *c, uint64_t *set);

#endif
