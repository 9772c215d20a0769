/*
 * The life of one call: clock, handler, waiting and interruption, hash, trace, reply. What holds for every call is here
 * and nowhere else.
 */
#include "tracer/call.h"
#include "base/mem.h"
#include "kernel/posix_timer.h"
#include "tracer/fault.h"
#include "tracer/mem.h"
#include "tracer/nodes/auto_node.h"
#include "tracer/preempt.h"
#include "tracer/sim.h"
#include "tracer/syscalls.h"
#include "tracer/vdso.h"
#include "tracer/waiting.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>

/* What enters the hash for one completed call, without padding. */
struct call_record {
	int64_t time_ns;
	uint32_t node, pid, tid, nr;
	uint64_t arg[6];
	int64_t result;
	uint64_t clock_reads;
};

enum { X32_BIT = 0x40000000 }; /* arch/x86/include/uapi/asm/unistd.h */
enum { CLOCK_CALLS_SHIFT = 10, CLOCK_CALL_MAX_NS = 1000000, CLOCK_TRAP_MAX_NS = 20000 };

void clock_row_check(const struct sim *s, struct task *t)
{
	if (t->clock_row_of != s->other_calls)
		t->clock_calls_ns = t->clock_row_ns = t->clock_row_reads = t->clock_step_ns = 0;
	t->clock_row_of = s->other_calls;
}

/* As of reads of the clock page (vdso.h), but these cost real time: the clock goes e times as far with as many calls again. */
static int64_t row_cost(const struct sim *s, struct task *t, int64_t least, int64_t most)
{
	int64_t cost;

	clock_row_check(s, t);
	cost = MAX(least, MIN(t->clock_calls_ns >> CLOCK_CALLS_SHIFT, most));
	t->clock_calls_ns += cost;
	return cost;
}

static int64_t clock_cost(struct sim *s, struct task *t, int64_t most)
{
	/* A call and a read: who waits for more than a microsecond (vdso.h) has waited long enough then, too. */
	const int64_t cost = row_cost(s, t, s->cfg->call_cost_ns + s->cfg->clock_read_cost_ns, most);

	s->clock_only_ns += cost;
	t->polled_ns += cost;
	return cost;
}

static void charge(struct sim *s, struct task *t, int64_t ns)
{
	vclock_advance(&s->kern.clock, ns);
	t->thread->cpu_ns += ns;
	t->thread->proc->cpu_ns += ns;
	ptimer_cpu_charged(&s->kern, t->thread);
}

/* Reads of the clock page since the thread was resumed moved its clock on; now it is the run's clock again. */
static uint64_t absorb_reads(struct sim *s, struct task *t)
{
	struct clock_page *p = s->page;
	uint64_t reads = (uint64_t)sim_clock_reads(s);

	count_save(s, t);
	if (reads) {
		t->counted.read_clock = true;
		s->clock_only_ns += p->boot_ns - s->kern.clock.now_ns;
		t->polled_ns += p->boot_ns - s->kern.clock.now_ns;
		charge(s, t, p->boot_ns - s->kern.clock.now_ns);
		t->clock_step_ns = p->step_ns;
		t->clock_row_ns = p->row_ns;
		t->clock_row_reads = p->reads;
		s->reads_before = p->reads;
		if (p->wall_reads && t->thread->proc->node && t->thread->proc->node->wall_reads)
			*t->thread->proc->node->wall_reads += (uint64_t)p->wall_reads;
	}
	return reads;
}

/* The vDSO asks the supervisor when it would come to the end of the thread's turn, or to a timer. */
static bool may_not_read_on(const struct sim *s)
{
	return clock_page_next(s->page) > s->page->limit_ns;
}

static void hash_call(struct sim *s, struct call *c, int64_t result)
{
	struct call_record r = {.time_ns = c->k->clock.now_ns,
				.node = sim_node_of(s, c->proc)->index,
				.pid = (uint32_t)c->proc->pid,
				.tid = (uint32_t)c->thread->tid,
				.nr = (uint32_t)c->nr,
				.clock_reads = c->clock_reads};
	const char *spec = c->row ? c->row->args : "";

	for (int i = 0; i < 6; i++) {
		enum sysarg_kind k = sysarg_next(&spec);
		if (k == ARG_END)
			break;
		r.arg[i] = sysarg_hashed(k, c->arg[i]);
	}
	r.result = !c->row || (c->row->flags & SYSF_HASH_RESULT) || result < 0 ? result : 0;
	runhash_bytes(&s->hash, &r, sizeof r);
	trace_call(s, c, result);
	runhash_call_done(&s->hash);
}

/* The call has its result: what remains is to hand it over when the scheduler picks the thread. */
static void complete(struct sim *s, struct task *t, struct verdict v)
{
	int64_t slow_ns;

	t->in_call = false;
	t->reply = v;
	call_end(&t->call);
	hash_call(s, &t->call, v.value);
	if (v.value > 0)
		auto_node_after_call(&t->call, v.value);
	if (s->faults)
		fault_after(&t->call, v.value);
	t->thread->wait_what = NULL;
	t->thread->timed_out = false;
	/* A temporary mask lasts until the handler that ends the wait, no longer (restore_saved_sigmask_unless() in Linux). */
	if (!t->interrupt.sig)
		thread_end_temp_mask(&s->kern, t->thread);
	if (t->thread->state != THREAD_RUNNING)
		return;
	if (s->faults && (slow_ns = fault_slowness(s, t->thread->proc)) > 0) {
		t->thread->wait_what = "its slow node";
		thread_wait_until(&s->kern, t->thread, vclock_add(s->kern.clock.now_ns, slow_ns));
		thread_block(&s->kern, t->thread);
	} else if (t->call.turn_over) {
		thread_yield(&s->kern, t->thread);
	} else {
		thread_wake(&s->kern, t->thread);
		if (t->call.row && t->call.row->flags & SYSF_STAY)
			sched_stay(&s->kern.sched, &t->thread->run);
	}
}

static struct verdict refused(struct sim *s, struct call *c)
{
	if (c->nr < 0)
		return call_refuse(c, ENOSYS, "a call of the 32-bit ABI (int $0x80), number %ld", -1 - c->nr);
	if (c->nr & X32_BIT)
		return call_refuse(c, ENOSYS, "a call of the x32 ABI, number %ld", c->nr & ~(long)X32_BIT);
	if (!c->row) {
		s->unlisted_call = true;
		return call_refuse(c, ENOSYS, "system call %ld, which has no row in the table: the verdict is unknown", c->nr);
	}
	if (!strncmp(c->row->reason, "quiet", 5))
		return FAIL(c->row->refuse_errno);
	return call_refuse(c, c->row->refuse_errno, "%s: %s", c->row->name, c->row->reason);
}

static bool opens_to_change(uint64_t flags)
{
	return flags & (O_ACCMODE | O_CREAT | O_TRUNC | (O_TMPFILE & ~O_DIRECTORY));
}

/* What reads and writes by descriptor, looks up a name or asks for attributes. */
static bool reads_or_writes(long nr)
{
	switch (nr) {
	case SYS_read:
	case SYS_write:
	case SYS_pread64:
	case SYS_pwrite64:
	case SYS_readv:
	case SYS_writev:
	case SYS_lseek:
	case SYS_stat:
	case SYS_lstat:
	case SYS_fstat:
	case SYS_newfstatat:
	case SYS_statx:
	case SYS_access:
	case SYS_faccessat:
	case SYS_faccessat2:
	case SYS_readlink:
	case SYS_readlinkat:
		return true;
	default:
		return false;
	}
}

/*
 * Handlers whose calls to the host may be ended early by a signal that is pending for the supervisor: a copy to the upper
 * layer (ovl_copy_up_file() in fs/overlayfs/copy_up.c splices), fallocate of tmpfs (shmem_fallocate()), copies between files.
 * Reading and writing of regular files are ended by fatal signals only (generic_perform_write(), filemap_read() in
 * mm/filemap.c), looking up a name and asking for attributes by none, and two calls more for each would be felt.
 */
static bool disturbed_by_signals(const struct call *c)
{
	switch (c->row->nr) {
	case SYS_open:
		return opens_to_change(c->arg[1]);
	case SYS_openat:
		return opens_to_change(c->arg[2]);
	case SYS_bind: /* makes the name of a unix socket */
		return true;
	default:
		return c->row->cls == CLS_PROXY && !reads_or_writes(c->row->nr);
	}
}

static bool only_looks(long nr)
{
	return nr == SYS_chdir || nr == SYS_fchdir || nr == SYS_getcwd || nr == SYS_getdents || nr == SYS_getdents64 || nr == SYS_statfs ||
	       nr == SYS_fstatfs;
}

/* Calls known not to change the data of any file, but for the file they write to, which says so itself: see readcache.h. */
static bool leaves_files_alone(long nr)
{
	switch (nr) {
	case SYS_poll:
	case SYS_ppoll:
	case SYS_select:
	case SYS_pselect6:
	case SYS_epoll_wait:
	case SYS_epoll_pwait:
	case SYS_epoll_ctl:
	case SYS_futex:
	case SYS_clock_gettime:
	case SYS_gettimeofday:
	case SYS_time:
	case SYS_nanosleep:
	case SYS_clock_nanosleep:
	case SYS_sched_yield:
	case SYS_getpid:
	case SYS_gettid:
	case SYS_getppid:
	case SYS_rt_sigprocmask:
	case SYS_rt_sigaction:
	case SYS_sendto:
	case SYS_recvfrom:
	case SYS_sendmsg:
	case SYS_recvmsg:
		return true;
	default:
		return reads_or_writes(nr);
	}
}

static struct verdict handle(struct call *c)
{
	struct verdict v;

	if (!leaves_files_alone(c->nr))
		c->sim->files_changed++;
	if (!disturbed_by_signals(c))
		return c->row->handler(c);
	if (!only_looks(c->nr))
		sim_await_file_clock(c->sim); /* the others change files */
	sim_hold_signals(true);
	v = c->row->handler(c);
	sim_hold_signals(false);
	return v;
}

/* Overlays have boundaries where the host has none: docs/sandbox.md. */
static void hint_cross_device(struct sim *s, const struct call *c)
{
	static const char hint[] = "a rename or link failed with EXDEV, which the sandbox can cause, mostly for an ordinary user; "
				   "work on a copy that the run makes itself, or run as root\n";
	struct buf *hints = &s->res->hints;
	bool names = c->nr == SYS_rename || c->nr == SYS_renameat || c->nr == SYS_renameat2 || c->nr == SYS_link || c->nr == SYS_linkat;

	if (names && !(hints->len && memmem(hints->data, hints->len, hint, sizeof hint - 1)))
		buf_adds(hints, hint);
}

static void run_handler(struct sim *s, struct task *t)
{
	struct call *c = &t->call;
	struct verdict v;

	s->current = t;
	s->kern.current = t->thread;
	if (t->fds || t->fs)
		task_swap_tables(t);
	errno = 0;
	if (c->row && c->row->handler)
		v = handle(c);
	else
		v = c->row && c->row->cls == CLS_NATIVE ? mem_native(c) : refused(s, c);
	if (v.value == -ENOSPC)
		limits_no_space(s, errno);
	if (v.value == -EXDEV)
		hint_cross_device(s, c);
	if (t->fds || t->fs)
		task_swap_tables(t);
	c->tries++;
	if (v.kind == V_GONE || c->proc->doomed) {
		/* It never returns: exit, or a signal to itself. Doomed processes are ended by the loop. */
		hash_call(s, c, 0);
		if (!c->proc->doomed)
			task_ended(s, t);
		return;
	}
	if (v.kind != V_BLOCK) {
		complete(s, t, v);
		return;
	}
	/* A deliverable signal ends the wait, but only after the handler found nothing to do: as in the kernel. */
	if (c->fault.interrupt) {
		thread_wake(&s->kern, t->thread);
		if (fault_interrupts(c, v.value)) /* else it is tried again */
			complete(s, t, REPLY(v.value <= -K_ERESTARTSYS ? -EINTR : v.value));
		return;
	}
	if (sig_deliverable(&s->kern, t->thread)) {
		/* Taken now: if another thread could take it first, the call would be interrupted by nothing. */
		ENSURE(sig_take(&s->kern, t->thread, &t->interrupt));
		thread_wake(&s->kern, t->thread); /* drops what it registered for */
		complete(s, t, REPLY(v.value));
		return;
	}
	if (t->thread->state == THREAD_RUNNING)
		thread_block(&s->kern, t->thread);
	waiting_hold(s, t);
}

/* Injected faults come first. True: the call is not performed now. */
static bool faulted(struct sim *s, struct task *t)
{
	struct call *c = &t->call;
	bool stopped = t->park == PARK_STOP;

	s->current = t;
	s->kern.current = t->thread;
	switch (fault_before(c)) {
	case FAULT_GOES_ON:
		return false;
	case FAULT_ANSWERED:
		complete(s, t, stopped ? mem_fail(c, c->fault.answer) : REPLY(c->fault.answer));
		return true;
	case FAULT_PUT_ASIDE:
		return true;
	}
	return false;
}

void dispatch_call(struct sim *s, struct task *t)
{
	struct call *c = &t->call;

	c->sim = s;
	c->k = &s->kern;
	c->task = t;
	c->thread = t->thread;
	c->proc = t->thread->proc;
	c->row = sysrow_get(c->nr);
	c->tries = 0;
	memset(c->s, 0, sizeof c->s);
	c->note[0] = 0;
	c->follows_wall = c->follows_boot = false;
	c->clock_reads = absorb_reads(s, t);
	c->turn_over = c->row && (c->row->flags & SYSF_CLOCK) && may_not_read_on(s);
	t->in_call = true;
	t->spins = 0;
	if (t->park == PARK_NOTIFY && proc_host(c->proc)->writer_installed)
		mem_drop_writer(t);
	count_reset(s, t);
	t->thread->timed_out = false;
	if (c->row && (c->row->flags & SYSF_CLOCK)) {
		charge(s, t, clock_cost(s, t, CLOCK_CALL_MAX_NS));
	} else {
		s->other_calls++;
		s->clock_only_ns = t->polled_ns = 0;
		charge(s, t, s->cfg->call_cost_ns);
	}
	if (s->bytes.len)
		buf_reset(&s->bytes);
	if (c->proc->doomed)
		return; /* a timer of the CPU clock ended it */
	if (s->faults && faulted(s, t))
		return;
	run_handler(s, t);
}

void dispatch_retry(struct sim *s, struct task *t)
{
	if (!t->call.tries)
		t->thread->timed_out = false; /* a fault had put it aside */
	run_handler(s, t);
}

/* What is no call enters the hash like one, under a number that none has. */
static void hash_event(struct sim *s, struct task *t, uint32_t nr, uint64_t reads)
{
	struct call_record r = {.node = sim_node_of(s, t->thread->proc)->index,
				.pid = (uint32_t)t->thread->proc->pid,
				.tid = (uint32_t)t->thread->tid,
				.nr = nr,
				.clock_reads = reads,
				.time_ns = s->kern.clock.now_ns};

	runhash_bytes(&s->hash, &r, sizeof r);
}

void dispatch_clock_insn(struct sim *s, struct task *t)
{
	uint64_t reads = absorb_reads(s, t);
	const bool turn_over = may_not_read_on(s);

	charge(s, t, clock_cost(s, t, CLOCK_TRAP_MAX_NS));
	hash_event(s, t, UINT32_MAX, reads);
	t->reply = TRACED(0);
	if (turn_over)
		thread_yield(&s->kern, t->thread);
	else
		thread_wake(&s->kern, t->thread);
}

/* The thread stands between two instructions, and others go. */
static void give_way(struct sim *s, struct task *t, int64_t wait_ns, const char *why)
{
	t->reply = TRACED(0);
	t->thread->wait_what = why;
	thread_wait_until(&s->kern, t->thread, vclock_add(s->kern.clock.now_ns, wait_ns));
	thread_block(&s->kern, t->thread);
}

/* The same, as if it had gone round in its loop meanwhile. */
static void go_round(struct sim *s, struct task *t, int64_t wait_ns, const char *why)
{
	t->thread->cpu_ns += wait_ns;
	t->thread->proc->cpu_ns += wait_ns;
	give_way(s, t, wait_ns, why);
	ptimer_cpu_charged(&s->kern, t->thread);
}

/*
 * It has paused for so long. Who does that again and again, and nothing else, waits ever longer, as one who polls the clock: a wait of
 * any length ends after few traps.
 */
void dispatch_pause(struct sim *s, struct task *t, int64_t ns)
{
	const uint64_t reads = absorb_reads(s, t);

	ns = row_cost(s, t, ns, CLOCK_TRAP_MAX_NS);
	hash_event(s, t, UINT32_MAX - 4, reads);
	go_round(s, t, ns, "a moment to be over (it pauses)");
}

/*
 * A pure spin: time passes for the thread as if it had gone round for a while, longer each time, so that a wait of any
 * length ends after few looks and at most twice too late.
 */
void dispatch_spin(struct sim *s, struct task *t)
{
	int64_t wait_ns = s->cfg->call_cost_ns << MIN(t->spins, 40u);

	hash_event(s, t, UINT32_MAX - 1, absorb_reads(s, t));
	count_reset(s, t);
	preempt_spun(s);
	if (t->spins)
		s->moved = s->moved_before;
	t->looked = s->turn;
	t->spins++;
	t->spinning = true;
	s->nspinning++;
	go_round(s, t, wait_ns, "memory to change (it spins)");
	switch_note(s, t, true, "spins");
}

/* Whether it waits or computes is not known: time passes for it, but never so much at once that timeouts would fire. */
void dispatch_turn(struct sim *s, struct task *t)
{
	enum { TURN_NS_MAX = 10000000 };
	int64_t wait_ns = count_alone(s) ? count_turn_ns(t) : MIN(s->cfg->call_cost_ns << MIN(t->counted.turns, 30u), (int64_t)TURN_NS_MAX);

	hash_event(s, t, UINT32_MAX - 3, absorb_reads(s, t));
	go_round(s, t, wait_ns, "its turn (it passed a counting site often)");
	switch_note(s, t, false, "gives way, time %u without a call,", t->counted.turns);
}

void dispatch_preempt(struct sim *s, struct task *t, const char *far)
{
	hash_event(s, t, UINT32_MAX - 2, absorb_reads(s, t));
	give_way(s, t, preempt_hold_ns(s), "its turn (preempted between calls)");
	switch_note(s, t, false, "is preempted between calls, after %s,", far);
}
