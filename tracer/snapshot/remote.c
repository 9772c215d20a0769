/* Prepares a stopped thread for a fork, and lets it continue after one. */
#include "kernel/abi/syscalls.h"
#include "tracer/snapshot/state.h"
#include "tracer/core/notify.h"
#include "tracer/core/ptrace.h"

#include <errno.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

/* The stop of PTRACE_INTERRUPT comes before the kernel restarts a syscall, as a parked thread needs it. */
int remote_settle(pid_t tid, const struct saved_thread *t)
{
	int status;

	if (t->in_entry)
		return pt_repeat_call(tid, &t->regs);
	pt_setregs(tid, &t->regs);
	if (ptrace(PTRACE_INTERRUPT, tid, 0, 0) < 0 || pt_cont(tid, 0) < 0)
		return -ESRCH;
	status = pt_wait(tid);
	return status != -1 && WIFSTOPPED(status) && pt_event(status) == PTRACE_EVENT_STOP ? 0 : -ESRCH;
}

int remote_fork_advice(const struct remote *r, const struct process_image *image, bool on)
{
	int64_t rc = 0;

	each_in(m, &image->mappings, const struct saved_mapping) {
		if (!rc && m->dont_fork)
			rc = remote_call(r, SYS_madvise,
					 (uint64_t[6]){m->lo, m->hi - m->lo, on ? MADV_DONTFORK : MADV_DOFORK});
		if (!rc && m->wipe_on_fork)
			rc = remote_call(r, SYS_madvise,
					 (uint64_t[6]){m->lo, m->hi - m->lo, on ? MADV_WIPEONFORK : MADV_KEEPONFORK});
	}
	return (int)rc;
}
