#include "tracer/scenario/leftover/spinning.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "tracer/core/sim.h"
#include "tracer/core/vtime.h"
#include "tracer/debug/thread_stack.h"
#include "tracer/fault/fault.h"
#include "tracer/scenario/leftover/finding.h"

#include <errno.h>
#include <stdlib.h>

enum {
	SPINNING_CREDIT = 1000, /* a thread spins from this credit on; each futile syscall adds one */
	CREDIT_MAX = 2000,
	WORK_COST = 100,       /* a syscall that does work takes this much credit away */
	SUSPECT_CALLS = 20000, /* of one spin; a program may poll a fixed number of times before it sleeps */
	/* A program may spin while a fault lasts. But a hunt would soon abandon the run as too costly. */
	SUSPECT_CALLS_IN_FAULT = 100000,
	/*
	 * A thread that finds nothing ready may have other work, as an event loop has while it runs queued tasks.
	 * Delays would stretch that work beyond the end of the run, so they begin only after this many syscalls of the
	 * spin.
	 */
	UNDELAYED_CALLS = 250000,
	DELAY_SHARE = 16, /* a delay is this fraction of the time since the thread's last work */
};

/* A spin ends if no thread of its process spins for this long. */
static const int64_t gap_ns = 20 * NS_PER_MS;
/* No request waits much longer than this for a thread that is slowed down. */
static const int64_t longest_delay_ns = 50 * NS_PER_MS;

struct spinning_thread {
	int credit;
	int64_t worked_ns; /* when it last blocked or did work */
};

struct spin {
	int64_t since_ns, until_ns; /* the start of its first syscall, and the end of its last one */
	uint64_t calls;
	int64_t checked_ns; /* when `calls` was last a multiple of SUSPECT_CALLS */
	bool is_suspect, is_marked;
	/* Only of a marked spin: */
	int64_t marked_ns;
	int thread;
	const char *syscall;
	struct stack stack;
};

enum call_use {
	USE_EMPTY,  /* it is futile, because no descriptor is ready */
	USE_FUTILE, /* it is futile although one is ready, or has ended */
	USE_WORK,
	USE_NEUTRAL,
};

static bool has_blocked(const struct call *c)
{
	return c->tries > 1;
}

/* Classifies a completed syscall. A spinning loop may also read clocks, take locks and change its epoll. */
static enum call_use use_of(const struct call *c, int64_t result)
{
	const enum call_use without_data = result == -EAGAIN ? USE_EMPTY : USE_FUTILE;

	if (has_blocked(c))
		return USE_WORK;
	switch (c->nr) {
	case SYS_poll:
	case SYS_ppoll:
	case SYS_select:
	case SYS_pselect6:
	case SYS_epoll_wait:
	case SYS_epoll_pwait:
	case SYS_epoll_pwait2:
		return result ? USE_FUTILE : USE_EMPTY;
	case SYS_accept:
	case SYS_accept4:
		return result < 0 ? without_data : USE_WORK;
	case SYS_read:
	case SYS_readv:
	case SYS_recvfrom:
	case SYS_recvmsg:
	case SYS_recvmmsg:
	case SYS_write:
	case SYS_writev:
	case SYS_sendto:
	case SYS_sendmsg:
	case SYS_sendmmsg:
	case SYS_sendfile:
	case SYS_splice:
		return result <= 0 ? without_data : USE_WORK;
	case SYS_pread64:
	case SYS_pwrite64:
	case SYS_preadv:
	case SYS_pwritev:
	case SYS_io_submit:
	case SYS_io_uring_enter:
		return result > 0 ? USE_WORK : USE_NEUTRAL;
	default: /* those of the class PROXY act on real files */
		return c->row && c->row->cls == CLS_PROXY && result >= 0 ? USE_WORK : USE_NEUTRAL;
	}
}

/* Updates the credit of the calling thread. Returns its record if the syscall is part of a spin, and otherwise NULL. */
static const struct spinning_thread *follow_thread(struct spinning *all, const struct call *c, enum call_use use)
{
	struct spinning_thread *t = use == USE_NEUTRAL ? nullptr : map_get(&all->by_thread, (uint64_t)c->thread->tid);

	if (use == USE_WORK && t) {
		t->credit = has_blocked(c) ? 0 : MAX(t->credit - WORK_COST, 0);
		t->worked_ns = c->k->clock.now_ns;
	}
	if (use != USE_EMPTY && use != USE_FUTILE)
		return nullptr;
	if (!t) {
		map_put(&all->by_thread, (uint64_t)c->thread->tid, t = xnew(struct spinning_thread));
		t->worked_ns = c->k->clock.now_ns;
	}
	t->credit = MIN(t->credit + 1, CREDIT_MAX);
	return t->credit >= SPINNING_CREDIT ? t : nullptr;
}

static void restart(struct spin *spin, int64_t now_ns)
{
	stack_clear(&spin->stack);
	*spin = (struct spin){.since_ns = now_ns, .until_ns = now_ns, .checked_ns = now_ns};
}

bool spinning_after_call(struct spinning *all, struct call *c, int64_t result)
{
	const enum call_use use = use_of(c, result);
	const struct spinning_thread *t = follow_thread(all, c, use);
	const int64_t now_ns = c->k->clock.now_ns;
	struct spin *spin;

	if (!t)
		return false;
	if (!(spin = map_get(&all->by_process, (uint64_t)c->proc->pid)))
		map_put(&all->by_process, (uint64_t)c->proc->pid, spin = xnew(struct spin));
	if (!spin->calls || now_ns - spin->until_ns > gap_ns)
		restart(spin, now_ns);
	spin->calls++;
	if (spin->is_marked && (use == USE_FUTILE || spin->calls > UNDELAYED_CALLS))
		charge_spin(c->sim, c->task, MIN((now_ns - t->worked_ns) / DELAY_SHARE, longest_delay_ns));
	spin->until_ns = MAX(spin->until_ns, MAX(now_ns, c->task->time.busy_until_ns));
	if (spin->is_suspect || spin->calls % SUSPECT_CALLS)
		return false;
	spin->is_suspect = fault_calm_since_ns(c->sim) <= spin->checked_ns || spin->calls >= SUSPECT_CALLS_IN_FAULT;
	spin->checked_ns = now_ns;
	return spin->is_suspect;
}

void spinning_slow_down(struct spinning *all, struct call *c)
{
	struct spin *spin = map_get(&all->by_process, (uint64_t)c->proc->pid);

	ENSURE(spin && !spin->is_marked);
	spin->is_marked = true;
	spin->marked_ns = c->k->clock.now_ns;
	spin->thread = c->thread->tid;
	spin->syscall = c->row->name;
	thread_stack_for_report(c->sim, c->task, &spin->stack);
}

bool spinning_lasts(const struct spinning *all, const struct sim *s, const struct proc *p, int64_t least_ns,
		    struct finding *out)
{
	const struct spin *spin = map_get(&all->by_process, (uint64_t)p->pid);
	const int64_t now_ns = s->kern.clock.now_ns;

	if (!spin || !spin->is_marked || now_ns - spin->until_ns > gap_ns || now_ns - spin->since_ns < least_ns)
		return false;
	if (least_ns && fault_calm_since_ns(s) > now_ns - least_ns)
		return false;
	if (!out)
		return true;
	*out = (struct finding){.cls = CLASS_SPIN,
				.group = "spins after the faults have ended",
				.before_place = ", in ",
				.stack = &spin->stack,
				.at_ns = spin->marked_ns - s->boot_ns,
				.facts = json_pack("{s:i,s:s,s:I}", "thread", spin->thread, "syscall", spin->syscall,
						   "since_ns", (json_int_t)(spin->since_ns - s->boot_ns))};
	buf_adds(&out->message, out->group);
	return true;
}

void spinning_forget(struct spinning *all, const struct proc *p)
{
	struct spin *spin = map_del(&all->by_process, (uint64_t)p->pid);

	list_each(th, &p->threads, struct thread, in_proc)
		free(map_del(&all->by_thread, (uint64_t)th->tid));
	if (spin)
		stack_clear(&spin->stack);
	free(spin);
}
