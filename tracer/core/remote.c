#include "tracer/core/remote.h"

#include "kernel/abi/syscalls.h"
#include "tracer/core/sim.h"
#include "tracer/core/notify.h"
#include "tracer/core/ptrace.h"

#include <errno.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

static bool is_stop(int status)
{
	return status != -1 && WIFSTOPPED(status);
}

/* Up to the entry stop, which comes before the filter. A stop outside a syscall, or of another, may come first. */
static bool enter(const struct remote *r, long nr, const uint64_t arg[6])
{
	struct regs regs = *r->regs;
	struct __ptrace_syscall_info info = {0};

	regs_aim_syscall(&regs, r->gadget, nr);
	regs_set_args(&regs, arg, 6);
	regs_stop_stepping(&regs);
	regs.sp = 0; /* sigaltstack(2) fails on the alternate stack; a new thread gets its own stack later */
	do {
		int status;

		pt_setregs(r->tid, &regs);
		status = pt_to_exit(r->tid);
		if (!is_stop(status) || (WSTOPSIG(status) != PT_SYSCALL_STOP && pt_event(status) != PTRACE_EVENT_STOP))
			return false;
		ptrace(PTRACE_GET_SYSCALL_INFO, r->tid, sizeof info, &info);
	} while (info.op != PTRACE_SYSCALL_INFO_ENTRY);
	return !ptrace(PTRACE_SYSCALL, r->tid, 0, 0);
}

static bool await_notification(const struct remote *r)
{
	static const volatile int no_flag;
	long rc;

	do
		rc = notify_recv(r->sim->listener, r->sim->notif, &no_flag);
	while (rc == -EINTR || rc == -ENOENT);
	return !rc && r->sim->notif->pid == (uint32_t)r->tid;
}

static int64_t finish(const struct remote *r)
{
	int status = pt_wait(r->tid);
	pid_t child = 0;

	for (; is_stop(status) && pt_event(status); status = pt_to_exit(r->tid))
		if (pt_event(status) == PTRACE_EVENT_FORK || pt_event(status) == PTRACE_EVENT_CLONE)
			child = (pid_t)pt_message(r->tid);
	if (!is_stop(status) || WSTOPSIG(status) != PT_SYSCALL_STOP || (child && !is_stop(pt_wait(child))))
		return -ESRCH;
	return child ? child : pt_result(r->tid);
}

int64_t remote_call(const struct remote *r, long nr, const uint64_t arg[6])
{
	const enum sys_class cls = sysrow_get(nr)->cls;

	if (!enter(r, nr, arg))
		return -ESRCH;
	if (cls != CLS_NATIVE && cls != CLS_OBSERVE &&
	    (!await_notification(r) || notify_continue(r->sim->listener, r->sim->notif->id) < 0))
		return -ESRCH;
	return finish(r);
}

int remote_install_fd(const struct remote *r, int fd)
{
	int rc;

	if (!enter(r, SYS_close, (const uint64_t[6]){SPARE_FD}) || !await_notification(r))
		return -ESRCH;
	rc = notify_addfd(r->sim->listener, r->sim->notif->id, fd, SPARE_FD);
	notify_reply(r->sim->listener, r->sim->notif->id, 0);
	return finish(r) < 0 ? -ESRCH : rc;
}
