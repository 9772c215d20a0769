/*
 * Sending signals, and what happens at once: default actions, job control. After prepare_signal(), complete_signal() and
 * get_signal() in kernel/signal.c of Linux, with one difference: a default action that ends or stops the process is
 * performed when the signal is sent (or unblocked), not when the thread next returns to user mode; since every thread is
 * parked at such a return, nobody can tell.
 */
#include "kernel/task.h"

#include "base/err.h"
#include "kernel/posix_timer.h"

enum { LIM_SIGPENDING = 11, RT_FIRST = 32 };

#define STOP_SIGNALS (K_SIGBIT(SIGSTOP) | K_SIGBIT(SIGTSTP) | K_SIGBIT(SIGTTIN) | K_SIGBIT(SIGTTOU))

enum effect { EFFECT_HANDLER, EFFECT_IGNORE, EFFECT_END, EFFECT_STOP };

static enum effect effect_of(const struct proc *p, int sig)
{
	uint64_t handler = sig == SIGKILL || sig == SIGSTOP ? 0 : p->sighand->act[sig].handler;

	if (handler > 1)
		return EFFECT_HANDLER;
	if (handler == 1)
		return EFFECT_IGNORE;
	switch (sig_default_action(sig)) {
	case SIG_DEF_STOP:
		return EFFECT_STOP;
	case SIG_DEF_IGN:
	case SIG_DEF_CONT:
		return EFFECT_IGNORE;
	case SIG_DEF_TERM:
	case SIG_DEF_CORE:
		break;
	}
	return EFFECT_END;
}

/* ---- job control ---- */

static void tell_parent_of_job(struct kern *k, struct proc *p, int code, int status)
{
	struct proc *parent = p->parent;
	struct sigitem it = {.sig = SIGCHLD, .code = code, .pid = proc_seen_pid(p), .uid = p->uid, .status = status};
	const struct k_sigaction *a;

	if (!parent || !parent->sighand)
		return;
	a = &parent->sighand->act[SIGCHLD];
	if (a->handler != 1 && !(a->flags & K_SA_NOCLDSTOP))
		sig_send(k, parent, NULL, &it);
	waitq_wake(&parent->child_wq, 0);
}

void proc_stop(struct kern *k, struct proc *p, int sig)
{
	if (p->stopped || p->doomed)
		return;
	p->stopped = true;
	p->stop_report = sig;
	list_each(t, &p->threads, struct thread, in_proc)
		thread_set_stopped(k, t, true);
	tell_parent_of_job(k, p, CLD_STOPPED, sig);
}

void sig_wake(struct kern *k, struct thread *t)
{
	if (t->state == THREAD_BLOCKED && (sig_deliverable(k, t) || (sig_pending_set(t) & t->sigwait_set)))
		thread_wake(k, t);
}

void proc_continue(struct kern *k, struct proc *p)
{
	if (!p->stopped || p->doomed)
		return;
	p->stopped = false;
	p->stop_report = 0xffff;
	list_each(t, &p->threads, struct thread, in_proc)
		thread_set_stopped(k, t, false);
	tell_parent_of_job(k, p, CLD_CONTINUED, SIGCONT);
	sig_retarget(k, p, NULL, ~0ull);
	list_each(t, &p->threads, struct thread, in_proc) {
		sig_settle(k, t);
		sig_wake(k, t);
	}
}

/* ---- default actions ---- */

/* Returns whether every queued instance of `sig` is exempt from the default action. */
static bool all_need_handler(const struct sigpending *q, int sig)
{
	list_each(it, &q->queue, struct sigitem, link)
		if (it->sig == sig && !it->needs_handler)
			return false;
	return true;
}

/* True when the process was ended or stopped: nothing else of it needs a look. */
static bool act_now(struct kern *k, struct proc *p, struct sigpending *q, int sig)
{
	enum effect effect = effect_of(p, sig);
	struct sigitem it;

	if (effect != EFFECT_HANDLER && all_need_handler(q, sig))
		effect = EFFECT_IGNORE;
	switch (effect) {
	case EFFECT_HANDLER:
		return false;
	case EFFECT_IGNORE:
		/* get_signal() dequeues it before it looks at the action, so a timer that sent it continues. */
		while (sig_dequeue(k, q, sig, &it))
			ptimer_signal_taken(k, proc_main_thread(p), &it);
		return false;
	case EFFECT_END:
		proc_doom(k, p, sig);
		return true;
	case EFFECT_STOP:
		ENSURE(sig_dequeue(k, q, sig, &it));
		if (sig != SIGSTOP && proc_group_orphaned(k, p->pgid, NULL))
			return false;
		proc_stop(k, p, sig);
		return true;
	}
	return false;
}

void sig_settle(struct kern *k, struct thread *t)
{
	struct proc *p = t->proc;
	uint64_t set = sig_pending_set(t) & ~t->sigmask & ~t->sigwait_set;

	for (; set && !p->doomed && thread_may_run(t); set &= set - 1) {
		int sig = __builtin_ctzll(set) + 1;
		if ((t->pending.set & K_SIGBIT(sig)) && act_now(k, p, &t->pending, sig))
			return;
		if ((p->pending.set & K_SIGBIT(sig)) && act_now(k, p, &p->pending, sig))
			return;
	}
}

/* ---- sending ---- */

/* Stop signals and SIGCONT cancel each other, whoever blocks them. */
static void prepare(struct kern *k, struct proc *p, int sig)
{
	uint64_t cancelled = 0;

	if (K_SIGBIT(sig) & STOP_SIGNALS)
		cancelled = K_SIGBIT(SIGCONT);
	else if (sig == SIGCONT)
		cancelled = STOP_SIGNALS;
	if (!cancelled)
		return;
	sig_discard(k, p, cancelled);
	if (sig == SIGCONT)
		proc_continue(k, p);
}

static bool open_to(const struct thread *t, int sig)
{
	uint64_t closed = t->sigmask & ~t->sigwait_set;

	return sig == SIGKILL || (thread_may_run(t) && !(closed & K_SIGBIT(sig)));
}

/* The thread that takes a signal for the process: the eldest if it wants it, else the first that does, those without
 * another signal to take before the others. */
static struct thread *choose(struct kern *k, const struct proc *p, struct thread *only, int sig)
{
	struct thread *busy = NULL;

	if (only)
		return open_to(only, sig) ? only : NULL;
	list_each(t, &p->threads, struct thread, in_proc) {
		if (!open_to(t, sig))
			continue;
		/* The new signal itself, just queued, does not count as another one. */
		if (t == k->current || !(sig_pending_set(t) & ~t->sigmask & ~K_SIGBIT(sig)))
			return t;
		if (!busy)
			busy = t;
	}
	return busy;
}

/* What others were chosen for before is over when nothing else is pending. */
static void choose_for_shared(struct proc *p, struct thread *chosen)
{
	if (p->pending.n == 1)
		list_each(t, &p->threads, struct thread, in_proc)
			t->takes_shared = false;
	chosen->takes_shared = true;
}

/* complete_signal(): somebody is to take it, or it takes effect at once. */
static void complete(struct kern *k, struct proc *p, struct thread *only, struct sigpending *q, int sig)
{
	struct thread *t = choose(k, p, only, sig);
	bool awaited;

	if (!t)
		return;
	/* rt_sigtimedwait of a signal that is otherwise blocked gets it, whatever its action is (real_blocked). */
	awaited = (t->sigwait_set & t->sigmask & K_SIGBIT(sig)) != 0;
	if (!awaited && act_now(k, p, q, sig))
		return;
	if (!only)
		choose_for_shared(p, t);
	if (t->state == THREAD_BLOCKED)
		thread_wake(k, t);
}

static bool ignored(const struct proc *p, const struct thread *t, int sig)
{
	/* Kept while blocked: the action may have changed when it is unblocked, and sigwait may want it. */
	if (t && (t->sigmask & K_SIGBIT(sig)))
		return false;
	return effect_of(p, sig) == EFFECT_IGNORE;
}

bool sig_lacks_handler(const struct proc *p, const struct thread *target, int sig)
{
	const struct thread *t = target ? target : proc_main_thread(p);

	return effect_of(p, sig) != EFFECT_HANDLER && !(t && (t->sigmask & K_SIGBIT(sig)));
}

bool sig_is_futile(const struct proc *p, const struct thread *target, int sig)
{
	if (target)
		return ignored(p, target, sig) || (target->sigmask & target->pending.set & K_SIGBIT(sig));
	if (ignored(p, proc_main_thread(p), sig))
		return true;
	list_each(t, &p->threads, struct thread, in_proc)
		if (!(t->sigmask & K_SIGBIT(sig)))
			return false;
	return p->pending.set & K_SIGBIT(sig);
}

static unsigned queued(const struct proc *p)
{
	unsigned n = p->pending.n;

	list_each(t, &p->threads, struct thread, in_proc)
		n += t->pending.n;
	return n;
}

/*
 * The node will be started again. Who sends it a signal that is for ending programs wants it to end for good; one that
 * programs give a meaning of their own (HUP: read the configuration anew) finds nobody who would take it.
 */
static void to_held(struct kern *k, struct proc *p, int sig)
{
	if (sig != SIGKILL && sig != SIGTERM && sig != SIGINT && sig != SIGQUIT && sig != SIGABRT)
		return;
	if (k->held_killed)
		k->held_killed(k, p, sig);
	else
		proc_end_held(k, p, sig);
}

/*
 * Returns whether the signal affects p only through a handler, as for pid 1 (pid_namespaces(7)). For SIGKILL and SIGSTOP
 * that depends on the sender. The signals of a crash keep their default actions: on Linux a pid 1 that raises one dies of
 * the next fault instead, which would hide that it has aborted.
 */
static bool needs_handler(const struct proc *p, const struct sigitem *info)
{
	const uint64_t exempt = K_SIGBIT(SIGKILL) | K_SIGBIT(SIGSTOP) | K_SIGBIT(SIGABRT) | K_SIGBIT(SIGSEGV) | K_SIGBIT(SIGBUS) |
				K_SIGBIT(SIGILL) | K_SIGBIT(SIGFPE) | K_SIGBIT(SIGTRAP) | K_SIGBIT(SIGSYS);

	return info->needs_handler || (p->needs_handlers && !(K_SIGBIT(info->sig) & exempt));
}

static int queue_alive(struct kern *k, struct proc *p, struct thread *t, const struct sigitem *info)
{
	int sig = info->sig;
	struct sigpending *q = t ? &t->pending : &p->pending;
	struct sigitem *it;

	prepare(k, p, sig);
	if (p->doomed || ignored(p, t ? t : proc_main_thread(p), sig) || (needs_handler(p, info) && sig_lacks_handler(p, t, sig)))
		return 0;
	if (sig == SIGKILL) {
		proc_doom(k, p, SIGKILL);
		return 0;
	}
	/* Each timer has a queue entry of its own, whatever the signal (send_sigqueue()). */
	if (sig < RT_FIRST && (q->set & K_SIGBIT(sig)) && info->code != SI_TIMER)
		return 0;
	if (sig >= RT_FIRST && info->code != SI_USER && info->code != SI_TIMER && queued(p) >= p->rlim[LIM_SIGPENDING][0])
		return -EAGAIN;
	it = arena_new_of(k->arena, struct sigitem);
	*it = *info;
	it->needs_handler = needs_handler(p, info);
	list_add_tail(&q->queue, &it->link);
	q->n++;
	q->set |= K_SIGBIT(sig);
	waitq_wake(&p->sig_wq, K_EPOLLIN);
	complete(k, p, t, q, sig);
	return 0;
}

int sig_queue(struct kern *k, struct proc *p, struct thread *t, const struct sigitem *info)
{
	ENSURE(info->sig > 0 && info->sig <= K_NSIG);
	if (p->held && p->zombie)
		to_held(k, p, info->sig); /* may free it */
	else if (!p->zombie && !p->doomed && p != k->init)
		return queue_alive(k, p, t, info);
	return 0;
}

void sig_send(struct kern *k, struct proc *p, struct thread *t, const struct sigitem *info)
{
	sig_queue(k, p, t, info);
}

void sig_send_simple(struct kern *k, struct proc *p, struct thread *t, int sig, int code, int pid)
{
	const struct proc *from = proc_find(k, pid);
	struct sigitem it = {.sig = sig, .code = code, .pid = pid, .uid = from ? from->uid : 0};

	sig_send(k, p, t, &it);
}

void sig_retarget(struct kern *k, struct proc *p, const struct thread *gone, uint64_t which)
{
	uint64_t rest = p->doomed ? 0 : p->pending.set & which;

	if (!rest)
		return; /* most often, and some processes have many threads */
	list_each(t, &p->threads, struct thread, in_proc) {
		uint64_t open = rest & ~(t->sigmask & ~t->sigwait_set);
		if (t == gone || !open || !thread_may_run(t))
			continue;
		rest &= ~open;
		t->takes_shared = true;
		sig_wake(k, t);
	}
}
