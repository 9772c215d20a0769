/*
 * Tells deadlocks apart by the functions in which the threads that cause them are blocked.
 *
 * Limits:
 * - In a stripped server, a wait for a mutex counts as idle if its holder is in accept, recv or poll.
 * - Only pthread mutexes and Java monitors have a known holder. Any other lock may belong to a thread that waits for
 *   input in the waiter's function, on the same or a later line, or anywhere in it without debug information. Such a
 *   thread can turn a deadlock into a hang, or into a warning that may name only the client. If no client waits, it
 *   hides the deadlock. Build with -g.
 * - During a long poll, a Rust worker that holds two locks while it waits for work, or one across a Condvar, can look
 *   stuck. So can the workers that take turns to read another client's connection, and Rust workers that reuse a freed
 *   mutex's memory. So can a pool whose main thread is a worker, if the worker's function is inlined there.
 * - If Python has _queue built in, a wait in SimpleQueue.get() looks like a wait for a lock.
 * - A server's task that holds a lock and waits for an Event looks like a lease, even if the setter needs that lock.
 * - A lock that is held until a peer connects or sends a job can look like a deadlock. So can a lock that one request
 *   takes and a later one releases, even if a fault took that request away.
 * - A deadlock's symptom can name the line at which idle workers wait for their turn. The report has every thread's
 *   stack.
 * - A Java deadlock names the lines that wait, but no monitor or owner.
 */
#ifndef TRACER_DEBUG_DEADLOCK_H
#define TRACER_DEBUG_DEADLOCK_H

#include "tracer/debug/blocked.h"
#include "tracer/debug/idle.h"

struct symptom;

/* A second lock is not the one at which workers take turns. A session's holder waits for a client's next request. */
enum doubt { SECOND_LOCK, SECOND_OR_SESSION_LOCK };

/* A new symptom whose message begins with `lead`, or NULL if no thread is blocked in a named function of a program's
 * own code. If only separate debug files name one, it is a SYMPTOM_VERDICT with nothing but a heading. The stacks
 * keep the frames of those files. */
struct symptom *deadlock_symptom(struct sim *s, const char *lead, struct blocked_thread *blocked, size_t n);
/* Whether it waits for a lock in a program's own code, which an idle thread does not. */
bool deadlock_wants_lock(struct sim *s, const struct blocked_thread *b);
/* NOT_IDLE if some thread waits for a lock, other than as an idle worker of a pool. Sets *waiter, unless it is NULL. */
enum idleness deadlock_of_locks(struct sim *s, const struct blocked *all, const struct blocked_thread **waiter);
/* In one process, a thread that deadlock_of_locks() takes for a follower, although it seems to wait for such a lock.
 * NULL: none. */
const struct blocked_thread *deadlock_doubtful_follower(struct sim *s, const struct blocked *all, enum doubt doubt);
/* False if every thread of the program is in accept(), or waits for a lock or the end of a thread. */
bool deadlock_may_await_message(struct sim *s, const struct blocked *all);
/* Whether the lock's holder may be a thread that waits for an event, as at a start-up barrier. */
bool deadlock_may_await_peer(struct sim *s, const struct blocked *all, const struct blocked_thread *waiter);
/* Whether it waits for the end of a thread or a child. */
bool deadlock_joins(const struct blocked_thread *b);
/* Whether only a thread of the same process can end this wait for a futex. */
bool deadlock_is_private(const struct blocked_thread *b);
/* Whether threads of the process wait for each other's mutexes or monitors. Its other threads may be runnable. */
bool deadlock_has_cycle(struct sim *s, const struct proc *p);

#endif
