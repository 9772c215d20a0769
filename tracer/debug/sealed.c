#include "tracer/debug/sealed.h"

#include "kernel/eventfd.h"
#include "kernel/pipe.h"
#include "netsim/sock.h"
#include "tracer/core/sim.h"
#include "tracer/debug/hang.h"
#include "tracer/debug/wait_graph.h"

#include <linux/futex.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/syscall.h>

static bool has_address(const struct sock *sock)
{
	return sock->port || sock->local.pathlen || sock->remote.pathlen || sock->family == K_AF_NETLINK;
}

/* The awaited files do not include one that an event loop waits to write to. */
static bool has_fifo(const struct proc *p)
{
	for (unsigned fd = 0; p->fds && fd < p->fds->cap; fd++) {
		const struct file *f = p->fds->ent[fd].file;

		if (f && file_pipe(f) && pipe_is_fifo(file_pipe(f)))
			return true;
	}
	return false;
}

static bool has_file_or_its_pipe(const struct proc *p, const struct file *wanted)
{
	for (unsigned fd = 0; p->fds && fd < p->fds->cap; fd++) {
		const struct file *f = p->fds->ent[fd].file;

		if (f == wanted || (f && file_pipe(f) && file_pipe(f) == file_pipe(wanted)))
			return true;
	}
	return false;
}

/* Another node may have inherited the file, or taken it through /proc or a pidfd. */
static bool is_within_node(struct sim *s, const struct awaited_file *a)
{
	if (!file_pipe(a->file) && !file_is_eventfd(a->file) && !sock_of(a->file))
		return false;
	if (sock_of(a->file) && has_address(sock_of(a->file))) /* a fixed file of io_uring has no descriptor */
		return false;
	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		if (sim_node_of(s, p) != sim_node_of(s, a->thread->proc) && has_file_or_its_pipe(p, a->file))
			return false;
	return true;
}

static bool was_signalled(const struct proc *p)
{
	enum { FIRST_REAL_TIME = 34, JDK_INTERRUPT = 62 };
	const uint64_t real_time = ~(K_SIGBIT(FIRST_REAL_TIME) - 1) & ~(hang_is_jvm(p) ? K_SIGBIT(JDK_INTERRUPT) : 0);

	return p->sighand->handled & (K_SIGBIT(SIGHUP) | K_SIGBIT(SIGUSR1) | K_SIGBIT(SIGUSR2) | real_time);
}

static bool has_relative_elsewhere(struct sim *s, const struct proc *p)
{
	list_each(child, &p->children, struct proc, sibling)
		if (!child->zombie && sim_node_of(s, child) != sim_node_of(s, p))
			return true;
	return p->parent && sim_node_of(s, p->parent) != sim_node_of(s, p);
}

static bool waits_within_node(const struct thread *th, const struct awaited *awaited)
{
	const struct call *c = &thread_task(th)->call;

	if (c->nr == SYS_futex)
		return (c->arg[1] & FUTEX_PRIVATE_FLAG) || thread_joins_thread(th); /* a join uses a shared futex */
	if (c->nr == SYS_rt_sigtimedwait)
		return false;
	return thread_rests(th) || awaited_by_thread(awaited, th);
}

bool proc_is_sealed(struct sim *s, const struct proc *p)
{
	struct awaited awaited;
	bool is_sealed = true;

	if (p->timers || sim_node_of(s, p)->passed_files || was_signalled(p) || has_fifo(p) ||
	    proc_has_socket(p, has_address) || has_relative_elsewhere(s, p))
		return false;
	awaited = awaited_files(p);
	for (size_t i = 0; i < awaited.n; i++)
		is_sealed &= is_within_node(s, &awaited.v[i]);
	list_each(th, &p->threads, struct thread, in_proc)
		is_sealed &= waits_within_node(th, &awaited);
	free(awaited.v);
	return is_sealed;
}
