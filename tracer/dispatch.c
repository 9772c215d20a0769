/*
 * The life of one call: clock, handler, waiting and interruption, hash, trace, reply. What holds for every call is here
 * and nowhere else.
 */
#include "tracer/dispatch.h"

#include "tracer/snapshot/branch.h"
#include "tracer/core/call.h"
#include "base/mem.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/trace.h"
#include "tracer/core/vtime.h"
#include "tracer/debug/double_close.h"
#include "tracer/debug/postmortem.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault.h"
#include "tracer/fault/load/doze.h"
#include "tracer/filter/outer_filter.h"
#include "tracer/limits/enforce.h"
#include "tracer/observe/observe.h"
#include "tracer/preempt/life.h"
#include "tracer/process/compilers.h"
#include "tracer/process/exit.h"
#include "tracer/process/task_life.h"
#include "tracer/sandbox/plain/plain.h"
#include "tracer/scenario/leftover/leftover.h"
#include "tracer/sys/aio/request.h"
#include "kernel/abi/used_args.h"
#include "tracer/sys/mem/mem.h"
#include "tracer/process/auto_node.h"
#include "tracer/preempt/preempt.h"
#include "tracer/preempt/ticks.h"
#include "tracer/core/sim.h"
#include "tracer/switches/sync.h"
#include "tracer/sys/table.h"
#include "tracer/guest/vdso.h"
#include "tracer/core/waiting.h"
#include "tracer/tool/tool_workload.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>

enum { X32_BIT = 0x40000000 }; /* arch/x86/include/uapi/asm/unistd.h */

static void hash_call(struct sim *s, struct call *c, int64_t result)
{
	struct call_record r = {.time_ns = c->k->clock.now_ns,
				.node = sim_node_of(s, c->proc)->index,
				.pid = (uint32_t)c->proc->pid,
				.tid = (uint32_t)c->thread->tid,
				.nr = (uint32_t)c->nr,
				.clock_reads = c->clock_reads};
	const char *spec = c->row ? c->row->args : "";
	uint64_t arg[6];

	memcpy(arg, c->arg, sizeof arg);
	if (run_has(s->cfg, BEHAVIOUR_HASH_OMITS_IGNORED_ARGUMENTS))
		syscall_clear_unused(c->nr, arg);
	for (int i = 0; i < 6; i++) {
		enum sysarg_kind k = sysarg_next(&spec);
		if (k == ARG_END)
			break;
		r.arg[i] = sysarg_hashed(k, arg[i]);
	}
	r.result = !c->row || (c->row->flags & SYSF_HASH_RESULT) || result < 0 ? result : 0;
	runhash_bytes(&s->hash, &r, sizeof r);
	trace_call(s, c, result);
	runhash_call_done(&s->hash);
}

static void record_result(struct sim *s, struct call *c, int64_t result)
{
	call_end(c);
	hash_call(s, c, result);
	if (result > 0)
		auto_node_after_call(c, result);
	if (s->faults)
		fault_after(c, result);
}

/* The call has its result: what remains is to hand it over when the scheduler picks the thread. */
static void complete(struct sim *s, struct task *t, struct verdict v)
{
	int64_t slow_ns;

	leftovers_after_call(&t->call, v.value);
	t->in_call = false;
	t->reply = v;
	if (v.kind == V_CONTINUE && outer_filter_refuses(t->call.nr)) /* the kernel would perform the carrier */
		t->reply = FAIL(ENOSYS);
	compilers_call_done(t);
	double_close_after_call(&t->call, v.value);
	postmortem_call_done(s, t, v.value);
	tool_workload_after_call(&t->call, v.value);
	record_result(s, &t->call, v.value);
	t->thread->wait_what = NULL;
	t->thread->timed_out = false;
	/* A temporary mask lasts until the handler that ends the wait, no longer (restore_saved_sigmask_unless() in Linux). */
	if (!t->interrupt.sig)
		thread_end_temp_mask(&s->kern, t->thread);
	if (t->thread->state != THREAD_RUNNING)
		return;
	slack_after_call(&t->call, v.value);
	if (s->faults && (slow_ns = fault_slowness(s, t->thread->proc)) > 0) {
		t->thread->wait_what = "its slow node";
		thread_wait_until(&s->kern, t->thread, vclock_add(s->kern.clock.now_ns, slow_ns));
		thread_block(&s->kern, t->thread);
	} else if (t->call.turn_over && !compilers_only_times_work(t)) {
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
		return call_refuse(c, ENOSYS, "a syscall of the 32-bit ABI (int $0x80), number %ld", -1 - c->nr);
	if (c->nr & X32_BIT)
		return call_refuse(c, ENOSYS, "a syscall of the x32 ABI, number %ld", c->nr & ~(long)X32_BIT);
	if (!c->row) {
		s->unlisted_call = true;
		return call_refuse(c, ENOSYS, "system call %ld, which is not in simrun's syscall table: the verdict is unknown", c->nr);
	}
	if (c->row->flags & SYSF_QUIET)
		return FAIL(c->row->refuse_errno);
	if (c->row->flags & SYSF_PROBE)
		return call_refuse_probe(c, c->row->refuse_errno, "%s: %s", c->row->name, c->row->reason);
	return call_refuse(c, c->row->refuse_errno, "%s: %s", c->row->name, c->row->reason);
}

static bool opens_to_change(uint64_t flags)
{
	return flags & (O_ACCMODE | O_CREAT | O_TRUNC | (O_TMPFILE & ~O_DIRECTORY));
}

/*
 * Handlers whose calls to the host may be ended early by a signal that is pending for the supervisor: a copy to the upper
 * layer (ovl_copy_up_file() in fs/overlayfs/copy_up.c splices), fallocate of tmpfs (shmem_fallocate()), copies between files.
 * Reading and writing of regular files are ended by fatal signals only (generic_perform_write(), filemap_read() in
 * mm/filemap.c), looking up a name and asking for attributes by none, and two calls more for each would be felt.
 */
static bool disturbed_by_signals(const struct call *c)
{
	const unsigned flags = c->row->flags;

	if (flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2))
		return opens_to_change(c->arg[flags & SYSF_OPEN_ARG1 ? 1 : 2]);
	return (flags & SYSF_DISTURBED) || (c->row->cls == CLS_PROXY && !(flags & SYSF_UNDISTURBED));
}

static struct verdict handle(struct call *c, sys_handler *handler)
{
	struct verdict v;

	if (!(c->row->flags & SYSF_KEEPS_FILES))
		c->sim->files_changed++;
	if (!disturbed_by_signals(c))
		return handler(c);
	if (!(c->row->flags & SYSF_ONLY_LOOKS))
		sim_await_file_clock(c->sim); /* the others change files */
	sim_hold_signals(true);
	v = handler(c);
	sim_hold_signals(false);
	return v;
}

static struct verdict perform(struct sim *s, struct call *c)
{
	sys_handler *handler = c->row ? sys_handler_of(c->row) : NULL;
	const char *warning;
	struct verdict v;

	errno = 0;
	plain_take_warning(); /* an earlier one is not about this call */
	if (handler)
		v = handle(c, handler);
	else
		v = c->row && c->row->cls == CLS_NATIVE ? mem_native(c) : refused(s, c);
	if (v.value < 0 && s->branching)
		branch_call_failed(c, v.value);
	if (v.value == -ENOSPC || (v.value == -EDQUOT && errno == EDQUOT))
		limits_no_space(s, errno == EDQUOT ? ENOSPC : errno);
	else if (v.value == -EFAULT)
		limits_bad_address(s);
	if (v.value < 0 && (warning = plain_take_warning()))
		sim_warn(s, "%s", warning);
	return v;
}

static void run_handler(struct sim *s, struct task *t)
{
	struct call *c = &t->call;
	struct verdict v;

	s->current = t;
	s->kern.current = t->thread;
	if (c->nr == SYS_execve || c->nr == SYS_execveat)
		requests_flush(s, c->proc);
	if (t->fds || t->fs)
		task_swap_tables(t);
	v = perform(s, c);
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
	if (v.kind == V_PAUSE) {
		if (t->thread->state == THREAD_RUNNING)
			thread_block(&s->kern, t->thread);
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
	if (s->observer || s->cfg->log_turns)
		observe_wait(c);
	if (t->thread->state == THREAD_RUNNING)
		thread_block(&s->kern, t->thread);
	t->thread->sleeps = true;
	fault_doze_interrupt(s, t->thread);
	waiting_hold(s, t);
}

/* Completes the syscall with the result that a fault has given it. */
static void answer_for_fault(struct sim *s, struct task *t)
{
	struct call *c = &t->call;

	complete(s, t, t->park == PARK_STOP ? mem_fail(c, c->fault.answer) : REPLY(c->fault.answer));
}

/* Injected faults come first. True: the call is not performed now. */
static bool faulted(struct sim *s, struct task *t)
{
	struct call *c = &t->call;

	s->current = t;
	s->kern.current = t->thread;
	switch (fault_before(c)) {
	case FAULT_GOES_ON:
		return false;
	case FAULT_ANSWERED:
		answer_for_fault(s, t);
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
	c->row = sysrow_of_run(c->nr, run_has(s->cfg, BEHAVIOUR_KERNEL_AIO));
	if (!s->cfg->io_uring)
		c->row = sysrow_without_uring(c->row);
	c->tries = 0;
	memset(c->s, 0, sizeof c->s);
	c->note[0] = 0;
	c->follows_wall = c->follows_boot = false;
	c->clock_reads = absorb_reads(s, t);
	c->turn_over = c->row && (c->row->flags & SYSF_CLOCK) && may_not_read_on(s);
	t->in_call = true;
	if (t->park == PARK_NOTIFY && proc_host(c->proc)->writer_installed)
		mem_drop_writer(t);
	preempt_call_begins(s, t);
	t->thread->timed_out = false;
	charge_call(s, t);
	if (s->cfg->disk_cost_ns && waits_for_disk(c))
		charge_io(s, t, s->cfg->disk_cost_ns);
	if (s->bytes.len)
		buf_reset(&s->bytes);
	if (c->proc->doomed)
		return; /* a timer of the CPU clock ended it */
	ticks_before_call(s, t);
	if (s->cfg->log_turns)
		observe_turn(c);
	if (s->observer)
		observe_call(c);
	else if (s->cfg->log_turns)
		observe_timer(c);
	if ((s->faults && faulted(s, t)) || sync_holds_call(s, t) || wait_while_busy(s, t))
		return;
	run_handler(s, t);
}

void dispatch_retry(struct sim *s, struct task *t)
{
	if (!t->call.tries)
		t->thread->timed_out = false; /* a fault had put it aside */
	if (t->call.fault.answered) /* one fault has failed it, and another has then held its thread */
		answer_for_fault(s, t);
	else
		run_handler(s, t);
}

static struct verdict try_request(struct sim *s, struct call *c)
{
	struct verdict v;

	if (!c->aio->begun) {
		c->aio->begun = true;
		if (c->aio->detached) /* with a time of its own, since= can tell it from the rest of its submission */
			vclock_advance(&s->kern.clock, s->cfg->call_cost_ns);
		if (s->observer)
			observe_call(c);
		if (s->faults && fault_before(c) == FAULT_PUT_ASIDE)
			return PAUSE();
	}
	v = c->fault.answered ? REPLY(c->fault.answer) : perform(s, c);
	c->tries++;
	if (v.kind == V_BLOCK) {
		call_end(c); /* the request holds the file */
		if (!(c->fault.interrupt && fault_interrupts(c, v.value)) && (c->aio->detached || !sig_deliverable(c->k, c->thread)))
			return v;
		v = REPLY(v.value <= 0 ? -EINTR : v.value); /* it is never restarted: aio_rw_done() in fs/aio.c */
	}
	record_result(s, c, v.value);
	return v;
}

struct verdict dispatch_request(struct task *t, struct call *request)
{
	struct sim *s = t->sim;
	struct task *const current = s->current;
	struct thread *const current_thread = s->kern.current;
	const struct call own = t->call;
	struct buf own_bytes = s->bytes;
	struct verdict v;

	/* Files and the disk model find the syscall through s->current. */
	t->call = *request;
	s->current = t->call.task = t;
	s->kern.current = t->call.thread = t->thread;
	s->bytes = (struct buf){0};
	v = try_request(s, &t->call);
	buf_clear(&s->bytes);
	s->bytes = own_bytes;
	*request = t->call;
	t->call = own;
	s->current = current;
	s->kern.current = current_thread;
	return v;
}
