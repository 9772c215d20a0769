/*
 * Builds a wait-for graph of processes. The run is merely idle if every process that the driver waits for, directly or
 * not, is a server or waits for one. So an idle server in the background does not hide the deadlock of a test.
 */
#include "tracer/debug/idle.h"

#include "base/array.h"
#include "base/mem.h"
#include "kernel/pipe.h"
#include "netsim/sock.h"
#include "record/symptom/printed.h"
#include "tracer/core/sim.h"
#include "tracer/debug/awaited.h"
#include "tracer/debug/deadlock.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/syscall.h>

enum wait { WAIT_OTHER, WAIT_STUCK, WAIT_CHILD, WAIT_SIGNAL, WAIT_EVENTS, WAIT_FOREVER };

struct vertex {
	const struct proc *proc;
	const struct thread *main;
	enum wait wait; /* of the main thread */
	struct awaited awaited;
	bool serves;
	bool leads_to_server;
	bool reached; /* from the driver */
};

struct edge {
	struct vertex *from, *to;
};

struct graph {
	struct vertex *v;
	struct edge *edges;
	size_t n, nedges;
};

/* Interpreters handle SIGINT without being asked, and glibc has real-time signals of its own. */
static bool expects_signal(const struct proc *p)
{
	enum { STANDARD_SIGNALS = 31 };

	for (int sig = 1; sig <= STANDARD_SIGNALS; sig++)
		if (sig != SIGINT && p->sighand->act[sig].handler > (uintptr_t)SIG_IGN)
			return true;
	return false;
}

static enum wait wait_of(const struct thread *th)
{
	const struct task *t = thread_task(th);

	if (!t || !t->in_call || !thread_may_run(th))
		return WAIT_STUCK;
	switch (t->call.nr) {
	case SYS_write:
	case SYS_writev:
	case SYS_sendto:
	case SYS_sendmsg:
	case SYS_sendmmsg:
	case SYS_sendfile:
	case SYS_connect:
		return WAIT_STUCK;
	case SYS_wait4:
	case SYS_waitid:
		return WAIT_CHILD;
	case SYS_pause:
	case SYS_nanosleep:
	case SYS_clock_nanosleep:
		return expects_signal(th->proc) ? WAIT_SIGNAL : WAIT_FOREVER;
	case SYS_rt_sigsuspend:
	case SYS_rt_sigtimedwait:
		return WAIT_SIGNAL;
	case SYS_poll:
	case SYS_ppoll:
	case SYS_select:
	case SYS_pselect6:
	case SYS_epoll_wait:
	case SYS_epoll_pwait:
	case SYS_epoll_pwait2:
		return WAIT_EVENTS;
	default:
		return WAIT_OTHER;
	}
}

static bool is_input(const struct awaited_file *a, enum sock_input input)
{
	return sock_of(a->file) && sock_expects(sock_of(a->file)) == input;
}

static bool awaits(const struct vertex *v, enum sock_input input)
{
	for (size_t i = 0; i < v->awaited.n; i++)
		if (is_input(&v->awaited.v[i], input))
			return true;
	return false;
}

/* A server that handles one connection at a time does not wait for its listener meanwhile. */
static bool serves(const struct vertex *v)
{
	return awaits(v, INPUT_CLIENT) || (awaits(v, INPUT_REQUEST) && proc_has_server_socket(v->proc));
}

/* ---- edges ---- */

static bool waits_for_child(const struct vertex *v, const struct proc *child)
{
	list_each(th, &v->proc->threads, struct thread, in_proc) {
		const struct call *c = wait_of(th) == WAIT_CHILD ? &thread_task(th)->call : NULL;
		const int pid = c && c->nr == SYS_wait4 ? (int)c->arg[0] : 0;

		if (c && (pid <= 0 || pid == child->pid || pid == child->alias_pid))
			return true;
	}
	return v->wait == WAIT_SIGNAL || v->wait == WAIT_EVENTS;
}

static bool can_write(const struct proc *p, const struct pipe *pipe)
{
	for (unsigned fd = 0; p->fds && fd < p->fds->cap; fd++) {
		const struct file *f = p->fds->ent[fd].file;

		if (f && file_pipe(f) == pipe && (f->flags & O_ACCMODE) != O_RDONLY)
			return true;
	}
	return false;
}

static bool reads_from(const struct vertex *v, const struct proc *writer)
{
	for (const struct awaited_file *a = v->awaited.v; a < v->awaited.v + v->awaited.n; a++)
		if (a->thread == v->main && file_pipe(a->file) && can_write(writer, file_pipe(a->file)))
			return true;
	return false;
}

/* A test with a server on another thread is no server while it waits for a command. */
static bool is_server(const struct vertex *v)
{
	return v->serves && v->wait != WAIT_CHILD;
}

static bool is_descendant(const struct proc *p, const struct proc *of)
{
	while (p && p != of)
		p = p->parent;
	return p != NULL;
}

/* A server's workers wait for it, in whatever way. `sleep infinity` only keeps the servers alive. */
static bool waits_for(const struct vertex *v, const struct vertex *other)
{
	if (v == other || is_server(v))
		return false;
	if (is_server(other) && (v->wait == WAIT_FOREVER || is_descendant(v->proc, other->proc)))
		return true;
	return (other->proc->parent == v->proc && waits_for_child(v, other->proc)) || reads_from(v, other->proc);
}

static void graph_build(struct sim *s, struct graph *g)
{
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		struct vertex v = {.proc = p, .main = list_first(&p->threads, struct thread, in_proc)};

		if (!v.main)
			continue;
		v.wait = wait_of(v.main);
		v.awaited = awaited_files(p);
		v.serves = serves(&v);
		v.leads_to_server = is_server(&v);
		v.reached = !s->driver || p == s->driver;
		ARRAY_APPEND(g->v, g->n, v);
	}
	for (struct vertex *from = g->v; from < g->v + g->n; from++)
		for (struct vertex *to = g->v; to < g->v + g->n; to++)
			if (waits_for(from, to))
				ARRAY_APPEND(g->edges, g->nedges, ((struct edge){from, to}));
}

static void graph_propagate(const struct graph *g)
{
	for (bool changed = true; changed;) {
		changed = false;
		for (const struct edge *e = g->edges; e < g->edges + g->nedges; e++) {
			changed |= e->from->reached > e->to->reached;
			changed |= e->to->leads_to_server > e->from->leads_to_server;
			e->to->reached |= e->from->reached;
			e->from->leads_to_server |= e->to->leads_to_server;
		}
	}
}

/* ---- the verdict ---- */

static bool has_function(const struct stack *stack, const char *pattern)
{
	for (size_t i = 0; i < stack->n; i++)
		if (stack->v[i].function && text_matches(stack->v[i].function, pattern, NULL))
			return true;
	return false;
}

/* Go and Java do not run main() on the first thread. */
static bool main_accepts(const struct vertex *v, const struct blocked *all)
{
	for (const struct awaited_file *a = v->awaited.v; a < v->awaited.v + v->awaited.n; a++)
		if (a->thread == v->main && !a->in_epoll && is_input(a, INPUT_CLIENT))
			return true;
	for (const struct blocked_thread *b = all->v; b < all->v + all->n; b++)
		if (b->thread->proc == v->proc && has_function(&b->stack, "\\.main$") &&
		    has_function(&b->stack, "\\.[Aa]ccept$"))
			return true;
	return false;
}

/* It was a client of its own server, and its main thread now waits for something that is not known. */
static bool is_test(const struct vertex *v, const struct blocked *all)
{
	return v->proc->used_own_server && (v->wait == WAIT_OTHER || v->wait == WAIT_EVENTS) && !main_accepts(v, all);
}

/* Beside a listener, an event loop also watches datagram sockets that only send, such as those for metrics. */
static bool awaits_reply(const struct vertex *v)
{
	bool listens = false, only_sends = false;

	for (const struct awaited_file *a = v->awaited.v; a < v->awaited.v + v->awaited.n; a++) {
		const struct sock *sock = sock_of(a->file);

		listens |= sock && sock->listening;
		if (!sock || sock_expects(sock) != INPUT_REPLY)
			continue;
		if (!a->in_epoll || sock->type != K_SOCK_DGRAM || sock->dialogue.has_read)
			return true;
		only_sends = true;
	}
	return only_sends && !listens;
}

static bool was_told_to_stop(const struct proc *p)
{
	return p->sighand->handled & (K_SIGBIT(SIGTERM) | K_SIGBIT(SIGINT));
}

static enum idleness idleness_of_vertex(const struct vertex *v, const struct blocked *all)
{
	list_each(th, &v->proc->threads, struct thread, in_proc)
		if (wait_of(th) == WAIT_STUCK)
			return NOT_IDLE;
	if (v->reached && (!v->leads_to_server || was_told_to_stop(v->proc)))
		return NOT_IDLE;
	return v->reached && (awaits_reply(v) || is_test(v, all)) ? MAYBE_IDLE : MERELY_IDLE;
}

enum idleness idleness_of(struct sim *s, const struct blocked *all)
{
	enum idleness least = NOT_IDLE;
	struct graph g = {0};

	if (deadlock_of_locks(s, all))
		return NOT_IDLE;
	graph_build(s, &g);
	graph_propagate(&g);
	for (size_t i = 0; i < g.n; i++)
		if (g.v[i].reached && is_server(&g.v[i]))
			least = MERELY_IDLE;
	for (size_t i = 0; i < g.n; i++) {
		const enum idleness own = idleness_of_vertex(&g.v[i], all);

		least = MIN(least, own);
		free(g.v[i].awaited.v);
	}
	free(g.v);
	free(g.edges);
	return least;
}
