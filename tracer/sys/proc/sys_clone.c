/* clone, clone3, fork, vfork: the kernel makes the thread or process, the simulator gives it its place. */
#include "tracer/core/call.h"
#include "run/result/trace/events.h"
#include "tracer/core/gmem.h"
#include "tracer/core/trace.h"
#include "tracer/disk/disks.h"
#include "tracer/filter/outer_filter.h"
#include "tracer/hooks/hooks.h"
#include "tracer/process/node.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/process/waits/awaited.h"
#include "tracer/process/compilers.h"
#include "tracer/process/task_life.h"
#include "tracer/sys/proc/sys_proc.h"
#include "tracer/sys/table.h"
#include "tracer/vfs/vfs.h"

#include "arch/linux.h"
#include "base/mem.h"
#include "kernel/cred.h"

#include <errno.h>
#include <linux/capability.h>
#include <linux/sched.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>

/* The arguments of clone(2), whichever call brought them. */
struct spawn {
	uint64_t flags; /* without the exit signal */
	int exit_signal;
	uint64_t stack, parent_tid, child_tid, tls, pidfd;
};

/* Namespaces, tracing and cgroups are no business of guests; CLONE_CLEAR_SIGHAND is answered as an older kernel does. */
#define REFUSED_FLAGS                                                                                                      \
	((uint64_t)CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | CLONE_NEWPID |            \
	 CLONE_NEWNET | CLONE_IO | 0xffffffff00000000ull)

static int check(const struct spawn *sp)
{
	uint64_t f = sp->flags;

	if ((f & CLONE_SIGHAND) && !(f & CLONE_VM))
		return -EINVAL;
	if ((f & CLONE_THREAD) && !(f & CLONE_SIGHAND))
		return -EINVAL;
	if ((f & CLONE_PIDFD) && (f & (CLONE_THREAD | CLONE_DETACHED)))
		return -EINVAL;
	if (sp->exit_signal < 0 || sp->exit_signal > K_NSIG)
		return -EINVAL;
	return 0;
}

/* Lets the call happen with the registers for clone(2); the new thread's tid as the supervisor sees it, or -errno. */
static int64_t perform(struct sim *s, struct task *t, const struct spawn *sp, struct regs *saved)
{
	struct regs r;
	uint64_t flags = sp->flags & ~(uint64_t)(CLONE_PIDFD | CLONE_UNTRACED | CLONE_PTRACE);
	int status;

	pt_getregs(t->tid, saved);
	r = *saved;
	if (!(flags & CLONE_THREAD)) {
		/* Real parents are all the supervisor, so that it can reap every guest in its own order; and what real
		 * processes share in descriptors is only a cache, see realfile.c. */
		flags |= CLONE_PARENT | SIGCHLD;
		flags &= ~(uint64_t)CLONE_FILES;
	} else {
		flags |= CLONE_FILES | CLONE_FS; /* see task_swap_tables() */
		if (s->virtual_pids)
			flags &= ~(uint64_t)CLONE_CHILD_CLEARTID; /* the kernel would miss a later set_tid_address */
	}
	regs_replace_syscall(&r, SYS_clone, (uint64_t[]){flags, sp->stack, sp->parent_tid}, 3);
	regs_set_arg(&r, ARCH_CLONE_CHILD_TID, sp->child_tid);
	regs_set_arg(&r, ARCH_CLONE_TLS, sp->tls);
	pt_setregs(t->tid, &r);
	/* A container's filter would take the pointer of clone3 for flags, unless the thread enters the syscall again. */
	if (arch_linux.filters_old_argument && t->call.nr == SYS_clone3 && outer_filter_is_known())
		pt_shed_interrupt(t->tid);
	status = pt_to_exit(t->tid);
	if (status == -1 || !WIFSTOPPED(status)) {
		sim_verdict(s, CLASS_HARNESS, "process %d ended inside clone", t->thread->proc->pid);
		return -ESRCH;
	}
	if (pt_event(status) == PTRACE_EVENT_CLONE || pt_event(status) == PTRACE_EVENT_FORK ||
	    pt_event(status) == PTRACE_EVENT_VFORK)
		return (int64_t)pt_message(t->tid);
	return pt_result(t->tid);
}

static void restore_regs(pid_t tid, const struct regs *saved)
{
	struct regs r;

	pt_getregs(tid, &r);
	regs_restore_args(&r, saved);
	pt_setregs(tid, &r);
}

static struct proc *child_proc(struct sim *s, struct call *c, const struct spawn *sp, int pid, pid_t tid)
{
	struct proc *p = proc_fork(c->k, c->proc, pid, (sp->flags & CLONE_VM) != 0, (sp->flags & CLONE_FILES) != 0,
				   (sp->flags & CLONE_SIGHAND) != 0);

	p->exit_signal = sp->exit_signal;
	p->made_by = sp->flags & CLONE_PARENT ? c->proc->made_by : c->thread->tid;
	if (sp->flags & CLONE_PARENT)
		proc_set_parent(p, c->proc->parent);
	p->host = hostproc_copy(s, proc_host(c->proc), tid, (sp->flags & CLONE_FS) != 0, (sp->flags & CLONE_VM) != 0);
	awaited_note_fork(s, c->proc, p);
	return p;
}

static struct task *child_task(struct sim *s, struct call *c, const struct spawn *sp, int pid, pid_t tid)
{
	struct proc *p = sp->flags & CLONE_THREAD ? c->proc : child_proc(s, c, sp, pid, tid);
	struct thread *th = thread_new(c->k, p, pid);
	struct task *t = task_new(s, th, tid, proc_host(p)->tgid);

	s->res->new_threads++;
	t->steppable = true;
	if (sp->flags & CLONE_THREAD)
		task_inherit_tables(t, c->task, sp->flags);
	memcpy(th->comm, c->thread->comm, sizeof th->comm);
	compilers_thread_started(t);
	th->sigmask = c->thread->sigmask;
	if (sp->flags & CLONE_CHILD_CLEARTID)
		th->clear_tid_addr = sp->child_tid;
	return t;
}

/* The child's first stop, which attaching makes; nothing of it has run. */
static void await_birth(struct sim *s, pid_t tid, const struct regs *saved)
{
	int status = pt_wait(tid);

	if (status == -1 || !WIFSTOPPED(status))
		sim_verdict(s, CLASS_HARNESS, "a new thread ended before it ran");
	else
		restore_regs(tid, saved);
}

/* After a snapshot the kernel has stored another number than the one that guests know. */
static void store_tids(const struct task *parent, pid_t child, const struct spawn *sp, int pid)
{
	if (sp->flags & CLONE_PARENT_SETTID)
		gm_write(parent->tid, sp->parent_tid, &pid, sizeof pid);
	if (sp->flags & CLONE_CHILD_SETTID)
		gm_write(child, sp->child_tid, &pid, sizeof pid);
}

static int64_t give_pidfd(struct call *c, struct proc *child, uint64_t addr)
{
	int fd = proc_pidfd(c, child, true);

	if (fd >= 0)
		copy_out(c, addr, &fd, sizeof fd);
	return fd;
}

/* RLIMIT_NPROC counts the threads of a real user, zombies too; root and privileged processes exceed it (copy_process()). */
static bool too_many(struct call *c)
{
	const uint64_t limit = c->proc->rlim[RLIMIT_NPROC][0];
	uint64_t n = 0;

	if (!c->proc->uid || limit >= 32768 || cred_capable(c->k, c->proc, CAP_SYS_ADMIN) ||
	    cred_capable(c->k, c->proc, CAP_SYS_RESOURCE))
		return false;
	list_each(p, &c->k->proc_list, struct proc, in_kern)
		n += p->uid == c->proc->uid ? MAX(p->nthreads, 1U) : 0;
	return n >= limit;
}

/* glibc's posix_spawn tries CLONE_CLEAR_SIGHAND, and calls clone(2) if that fails. */
static struct verdict refuse_flags(struct call *c, unsigned long long flags)
{
	return (flags == CLONE_CLEAR_SIGHAND ? call_refuse_probe : call_refuse)(c, EINVAL, "clone flags 0x%llx", flags);
}

static struct verdict spawn(struct call *c, const struct spawn *sp)
{
	struct sim *s = c->sim;
	struct task *t = c->task, *child;
	struct regs saved;
	int pid = s->next_pid, rc = check(sp);
	int64_t tid;

	if (!rc && (sp->flags & REFUSED_FLAGS))
		return observe_fail(c, refuse_flags(c, sp->flags & REFUSED_FLAGS).value);
	if (rc)
		return observe_fail(c, rc);
	/* The child could not share its parent's bandwidth: sched_fork(). */
	if (too_many(c) || (c->thread->attrs.policy == SCHED_DEADLINE && !c->thread->attrs.reset_on_fork))
		return observe_fail(c, -EAGAIN);
	tid = perform(s, t, sp, &saved);
	if (tid < 0) {
		restore_regs(t->tid, &saved);
		sim_warn(s, "the host refused a new thread: %s", strerror((int)-tid));
		return TRACED(tid);
	}
	s->next_pid++;
	await_birth(s, (pid_t)tid, &saved);
	if (s->virtual_pids)
		store_tids(t, (pid_t)tid, sp, pid);
	child = child_task(s, c, sp, pid, (pid_t)tid);
	if (s->disks && !(sp->flags & CLONE_VM))
		disks_forked(s, t, child);
	if (sp->flags & CLONE_PIDFD)
		give_pidfd(c, child->thread->proc, sp->pidfd);
	if (sp->flags & CLONE_THREAD)
		sim_event_of(s, c->proc, EVENT_DETAIL, TRACED_THREAD, pid);
	else
		sim_event(s, c->proc, TRACED_PROCESS, pid);
	thread_wake(c->k, child->thread);
	if (sp->flags & CLONE_VFORK) {
		restore_regs(t->tid, &saved);
		t->park = PARK_VFORK;
		t->vfork_child = child->thread->proc;
		proc_host(child->thread->proc)->vfork_parent = t;
		c->thread->wait_what = "vfork";
		thread_block(c->k, c->thread);
		return TRACED(pid);
	}
	if (pt_to_exit(t->tid) == -1)
		return GONE();
	restore_regs(t->tid, &saved);
	if (s->virtual_pids)
		pt_set_result(t->tid, pid);
	if (sp->flags & CLONE_THREAD)
		hooks_thread_created(s, t);
	return TRACED(pid);
}

struct verdict sys_fork(struct call *c)
{
	return spawn(c, &(struct spawn){.exit_signal = SIGCHLD});
}

struct verdict sys_vfork(struct call *c)
{
	return spawn(c, &(struct spawn){.flags = CLONE_VFORK | CLONE_VM, .exit_signal = SIGCHLD});
}

struct verdict sys_clone(struct call *c)
{
	struct spawn sp = {.flags = c->arg[0] & 0xffffff00u,
			   .exit_signal = (int)(c->arg[0] & 0xff),
			   .stack = c->arg[1],
			   .parent_tid = c->arg[2],
			   .child_tid = c->arg[ARCH_CLONE_CHILD_TID],
			   .tls = c->arg[ARCH_CLONE_TLS],
			   .pidfd = c->arg[2]};

	return spawn(c, &sp);
}

/* ksys_unshare() */
struct verdict sys_unshare(struct call *c)
{
	const uint64_t known = CLONE_THREAD | CLONE_SIGHAND | CLONE_VM | CLONE_FILES | CLONE_FS | CLONE_SYSVSEM | CLONE_NEWTIME,
		       alone = CLONE_THREAD | CLONE_SIGHAND | CLONE_VM;
	uint64_t flags = c->arg[0];

	if (flags & ~known & ~REFUSED_FLAGS)
		return FAIL(EINVAL);
	if ((flags & alone) && (c->proc->nthreads > 1 || c->proc->sighand->refs > 1 || c->proc->mm->refs > 1))
		return FAIL(EINVAL);
	if (flags & (REFUSED_FLAGS | CLONE_NEWTIME))
		return call_refuse(c, EPERM, "unshare: guests cannot change namespaces");
	if (flags & CLONE_FILES)
		task_unshare_files(c->task);
	if (flags & CLONE_FS)
		task_unshare_fs(c->task);
	return REPLY(0);
}

struct verdict sys_clone3(struct call *c)
{
	struct clone_args a = {0};
	struct spawn sp;

	if (c->arg[1] < CLONE_ARGS_SIZE_VER0)
		return observe_fail(c, -EINVAL);
	if (c->arg[1] > (uint64_t)ARCH_PAGE)
		return observe_fail(c, -E2BIG);
	if (copy_in_raw(c, &a, c->arg[0], MIN(c->arg[1], sizeof a)))
		return observe_fail(c, -EFAULT);
	if (a.exit_signal > K_NSIG || (a.flags & (CLONE_DETACHED | CSIGNAL)) || !a.set_tid != !a.set_tid_size || a.set_tid_size > 1 ||
	    !a.stack != !a.stack_size)
		return observe_fail(c, -EINVAL);
	if (a.set_tid) /* needs CAP_CHECKPOINT_RESTORE */
		return observe_fail(c, -EPERM);
	sp = (struct spawn){.flags = a.flags,
			    .exit_signal = (int)a.exit_signal,
			    .stack = a.stack ? a.stack + a.stack_size : 0,
			    .parent_tid = a.parent_tid,
			    .child_tid = a.child_tid,
			    .tls = a.tls,
			    .pidfd = a.pidfd};
	return spawn(c, &sp);
}
