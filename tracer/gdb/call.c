/*
 * A function that gdb calls in the process. The thread runs alone, and the simulated kernel does not see its syscalls.
 * The process is of no use to the run afterwards: the session replaces this supervisor before the run goes on.
 */
#include "base/mem.h"
#include "base/printable.h"
#include "tracer/core/gmem.h"
#include "tracer/core/notify.h"
#include "tracer/core/ptrace.h"
#include "tracer/gdb/state.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* Standard output and error are shown, for functions that print a data structure. Other syscalls fail. */
static int64_t emulate(const struct task *t, const struct seccomp_data *call)
{
	char text[4096];
	size_t n = MIN((size_t)call->args[2], sizeof text);
	FILE *out;

	if (call->nr == SYS_lseek)
		return -ESPIPE; /* the only error that stdio accepts */
	if (call->nr != SYS_write || (call->args[0] != STDOUT_FILENO && call->args[0] != STDERR_FILENO))
		return -ENOSYS;
	if (gm_read(t->tid, text, call->args[1], n))
		return -EFAULT;
	out = printable_stream(stderr);
	fwrite(text, 1, n, out);
	fclose(out);
	return (int64_t)n;
}

static void skip_syscall(const struct task *t, bool fail)
{
	struct regs r;

	pt_getregs(t->tid, &r);
	regs_set_syscall(&r, NO_SYSCALL);
	if (fail)
		regs_set_result(&r, -ENOSYS);
	pt_setregs(t->tid, &r);
}

/* Returns the wait status of the stop that ends the call or step. */
static int wait_for_stop(struct gdb *g, struct task *t, enum __ptrace_request how)
{
	static const volatile int no_flag;
	struct pollfd fds[] = {{.fd = g->sim->listener, .events = POLLIN}, {.fd = g->link, .events = POLLIN}};
	struct seccomp_notif n;
	int status = 0;

	for (;;) {
		pid_t got = waitpid(t->tid, &status, __WALL | WNOHANG);

		if (got < 0 || (got && (!WIFSTOPPED(status) || !pt_event(status))))
			return got < 0 ? -1 : status;
		if (got && pt_event(status) == PTRACE_EVENT_STOP && g->interrupted)
			return status;
		if (got && pt_event(status) == PTRACE_EVENT_SECCOMP)
			skip_syscall(t, true);
		if (got)
			ptrace(how, t->tid, 0, 0);
		poll(fds, g->interrupted ? 1 : 2, 1);
		if (fds[0].revents & POLLIN && !notify_recv(fds[0].fd, &n, &no_flag) && n.pid == (uint32_t)t->tid)
			notify_reply(fds[0].fd, n.id, emulate(t, &n.data));
		g->interrupted |= fds[1].revents != 0;
		if (g->interrupted)
			ptrace(PTRACE_INTERRUPT, t->tid, 0, 0);
	}
}

void call_run(struct gdb *g, struct task *t)
{
	enum __ptrace_request how = g->plan.step_tid ? PTRACE_SINGLESTEP : PTRACE_CONT;
	struct debug_stop *st = &g->stop;
	struct regs r = {0};
	int status;

	st->reason = DEBUG_INTERRUPTED;
	st->signal = 0;
	if (!t || t->park == PARK_VFORK)
		return;
	st->tid = t->thread->tid;
	skip_syscall(t, false);
	if (how == PTRACE_CONT)
		traps_insert_breakpoints(g, t, 0);
	status = ptrace(how, t->tid, 0, 0) < 0 ? -1 : wait_for_stop(g, t, how);
	if (status == -1 || !WIFSTOPPED(status)) {
		t->exited = true;
		st->reason = DEBUG_NO_PROCESS;
		return;
	}
	pt_getregs(t->tid, &r);
	if (traps_remove_breakpoints(g, t, r.pc - 1) && WSTOPSIG(status) == SIGTRAP && !pt_event(status)) {
		r.pc--;
		pt_setregs(t->tid, &r);
		st->reason = DEBUG_HIT;
		st->point = (struct debug_leg){.kind = DEBUG_BREAK, .address = r.pc};
	} else if (!pt_event(status)) {
		st->reason = DEBUG_SIGNALLED;
		st->signal = WSTOPSIG(status);
	}
}
