/* Threads: being runnable, waiting, ending. */
#include "kernel/task.h"

#include "base/err.h"
#include "kernel/futex.h"
#include "kernel/ipc/sysv_sem.h"

#include <string.h>

/* One registration of a blocked thread with one wait queue. */
struct thread_wait {
	struct waiter w;
	struct list of_thread;
	struct thread *thread;
};

/* sched_fork() */
static void inherit_attrs(struct thread *t, const struct thread *creator)
{
	t->attrs = creator->attrs;
	if (!t->attrs.reset_on_fork)
		return;
	t->attrs.reset_on_fork = false;
	if (t->attrs.rt_prio || t->attrs.dl_runtime) {
		t->attrs.policy = t->attrs.rt_prio = t->attrs.nice = 0;
		t->attrs.dl_runtime = t->attrs.dl_deadline = t->attrs.dl_period = 0;
	} else if (t->attrs.nice < 0) {
		t->attrs.nice = 0;
	}
}

struct thread *thread_new(struct kern *k, struct proc *p, int tid)
{
	struct thread *t = arena_new_of(k->arena, struct thread);

	t->kern = k;
	t->proc = p;
	t->tid = tid;
	t->state = THREAD_BLOCKED; /* on nothing: thread_wake() starts it */
	t->stopped = p->stopped;
	list_init(&t->waits);
	list_init(&t->pi_owned);
	sig_pending_init(&t->pending);
	if (k->current && (k->current->proc == p || k->current->proc == p->parent))
		inherit_attrs(t, k->current);
	list_add_tail(&p->threads, &t->in_proc);
	p->nthreads++;
	p->had_threads |= p->nthreads > 1;
	map_put(&k->threads, (uint64_t)tid, t);
	return t;
}

struct thread *thread_find(struct kern *k, int tid)
{
	return tid > 0 ? map_get(&k->threads, (uint64_t)tid) : NULL;
}

static void thread_waiter_fn(struct waiter *w, uint32_t events)
{
	struct thread *t = container_of(w, struct thread_wait, w)->thread;

	(void)events;
	thread_wake(t->kern, t); /* frees w */
}

struct thread *waiter_thread(struct waiter *w)
{
	return w->fn == thread_waiter_fn ? container_of(w, struct thread_wait, w)->thread : NULL;
}

static void deadline_passed(struct timer *timer)
{
	struct thread *t = container_of(timer, struct thread, deadline);

	if (t->kern->defers_deadline && t->kern->defers_deadline(t->kern, t))
		return;
	t->timed_out = true;
	thread_wake(t->kern, t);
}

void thread_wait_on(struct kern *k, struct thread *t, struct waitq *q)
{
	struct thread_wait *w = arena_new_of(k->arena, struct thread_wait);

	w->thread = t;
	list_add_tail(&t->waits, &w->of_thread);
	waitq_add(q, &w->w, thread_waiter_fn);
}

void thread_wait_until(struct kern *k, struct thread *t, int64_t at_ns)
{
	t->timeout_ns = at_ns > k->clock.now_ns ? at_ns - k->clock.now_ns : 0;
	if (at_ns == VCLOCK_NEVER)
		timer_cancel(&k->clock, &t->deadline);
	else
		timer_arm(&k->clock, &t->deadline, at_ns, deadline_passed);
}

bool thread_put_off(struct kern *k, struct thread *t, int64_t by_ns)
{
	if (!timer_armed(&t->deadline))
		return false;
	timer_arm(&k->clock, &t->deadline, vclock_add(t->deadline.at_ns, by_ns), deadline_passed);
	return true;
}

static void drop_waits(struct kern *k, struct thread *t)
{
	list_each_safe(w, tmp, &t->waits, struct thread_wait, of_thread) {
		list_del(&w->w.link);
		list_del(&w->of_thread);
		arena_release_of(k->arena, w);
	}
	timer_cancel(&k->clock, &t->deadline);
}

void thread_block(struct kern *k, struct thread *t)
{
	(void)k;
	ENSURE(t->state == THREAD_RUNNING || t->state == THREAD_BLOCKED);
	t->state = THREAD_BLOCKED;
	t->woken = t->sleeps = false;
}

static void make_ready(struct kern *k, struct thread *t)
{
	t->state = THREAD_READY;
	if (t->held)
		++*t->held;
	if (thread_may_run(t))
		sched_add(&k->sched, &t->run);
}

void thread_wake(struct kern *k, struct thread *t)
{
	if (t->state == THREAD_DEAD || t->proc->doomed)
		return;
	drop_waits(k, t);
	t->woken = true;
	if (t->state != THREAD_READY)
		make_ready(k, t);
}

void thread_yield(struct kern *k, struct thread *t)
{
	if (t->state == THREAD_DEAD || t->proc->doomed)
		return;
	t->run.yielded = true;
	make_ready(k, t);
}

void thread_set_tid(struct kern *k, struct thread *t, int tid)
{
	if (map_get(&k->threads, (uint64_t)t->tid) == t)
		map_del(&k->threads, (uint64_t)t->tid);
	list_each(child, &t->proc->children, struct proc, sibling)
		if (child->made_by == t->tid)
			child->made_by = tid;
	t->tid = tid;
	map_put(&k->threads, (uint64_t)tid, t);
}

void thread_stand_still(struct kern *k, struct thread *t)
{
	drop_waits(k, t);
	futex_finish(k, t);
	sem_wait_end(k, t);
	sched_remove(&k->sched, &t->run);
	t->state = THREAD_BLOCKED;
}

void thread_set_stopped(struct kern *k, struct thread *t, bool stopped)
{
	t->stopped = stopped;
	if (stopped)
		sched_remove(&k->sched, &t->run);
	else if (t->state == THREAD_READY && thread_may_run(t))
		sched_add(&k->sched, &t->run);
}

void thread_hold(struct kern *k, struct thread *t, uint64_t *turns)
{
	ENSURE(!t->held && t->state != THREAD_DEAD);
	t->held = turns;
	if (t->state == THREAD_READY && !t->stopped)
		++*turns;
	sched_remove(&k->sched, &t->run);
}

void thread_release(struct kern *k, struct thread *t)
{
	t->held = NULL;
	if (!thread_may_run(t))
		return;
	if (t->state == THREAD_READY)
		sched_add(&k->sched, &t->run);
	sig_retarget(k, t->proc, NULL, ~0ull);
	sig_settle(k, t);
	sig_wake(k, t);
}

/* forget_original_parent() of kernel/exit.c: children go to another thread of the process, and hear that theirs is dead. The end of
 * the whole process is for proc_ended(). */
static void leave_children(struct kern *k, const struct thread *t)
{
	struct proc *p = t->proc;

	if (p->doomed || !p->nthreads)
		return;
	list_each(child, &p->children, struct proc, sibling) {
		if (child->made_by != t->tid)
			continue;
		child->made_by = proc_main_thread(p)->tid;
		if (child->pdeathsig && !child->zombie)
			sig_send_simple(k, child, NULL, child->pdeathsig, SI_USER, p->pid);
	}
}

void thread_dead(struct kern *k, struct thread *t)
{
	struct proc *p = t->proc;

	ENSURE(t->state != THREAD_DEAD);
	thread_stand_still(k, t);
	futex_forget_thread(k, t);
	t->state = THREAD_DEAD;
	sig_flush(k, &t->pending);
	list_del(&t->in_proc);
	p->nthreads--;
	if (t->tid == p->pid)
		memcpy(p->comm, t->comm, sizeof p->comm);
	if (map_get(&k->threads, (uint64_t)t->tid) == t)
		map_del(&k->threads, (uint64_t)t->tid);
	if (k->current == t)
		k->current = NULL;
	/* What only this thread could take is now for the others. */
	if (t->takes_shared)
		sig_retarget(k, p, t, ~t->sigmask);
	leave_children(k, t);
	arena_release_of(k->arena, t);
}
