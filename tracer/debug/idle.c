/*
 * Builds a wait-for graph of processes. The run is merely idle if every process that the driver waits for, directly or
 * not, is a server or waits for one. So an idle server in the background does not hide the deadlock of a test.
 */
#include "tracer/debug/idle.h"

#include "base/array.h"
#include "base/mem.h"
#include "kernel/inotify.h"
#include "kernel/pipe.h"
#include "netsim/sock.h"
#include "record/symptom/printed.h"
#include "tracer/core/sim.h"
#include "tracer/debug/awaited.h"
#include "tracer/debug/deadlock.h"
#include "tracer/debug/hang.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/syscall.h>

enum wait { WAIT_OTHER, WAIT_STUCK, WAIT_FILE_LOCK, WAIT_CHILD, WAIT_SIGNAL, WAIT_EVENTS, WAIT_FOREVER };

struct vertex {
	const struct proc *proc;
	const struct thread *main; /* NULL: a goroutine that is on no thread */
	enum wait wait;            /* of the main thread */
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
	case SYS_msgsnd:
	case SYS_connect:
		return WAIT_STUCK;
	case SYS_flock:
	case SYS_fcntl:
		return WAIT_FILE_LOCK;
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

static bool awaits(const struct vertex *v, enum sock_input input)
{
	for (const struct awaited_file *a = v->awaited.v; a < v->awaited.v + v->awaited.n; a++)
		if (sock_of(a->file) && sock_expects(sock_of(a->file)) == input)
			return true;
	return false;
}

/* A server that handles one connection at a time does not wait for its listener meanwhile. */
static bool serves(const struct vertex *v)
{
	return awaits(v, INPUT_CLIENT) || (awaits(v, INPUT_REQUEST) && proc_has_socket(v->proc, sock_serves));
}

static bool runs_main(const struct blocked_thread *b)
{
	for (size_t i = 0; i < b->stack.n; i++)
		if (b->stack.v[i].function &&
		    text_matches(b->stack.v[i].function, "\\.main$|^testing\\.tRunner$", NULL))
			return true;
	return false;
}

static bool main_is_in(const struct vertex *v, const struct blocked *all, const char *pattern)
{
	for (const struct blocked_thread *b = all->v; b < all->v + all->n; b++)
		if (b->thread->proc == v->proc && (b->off_thread ? runs_main(b) : b->thread == v->main) &&
		    blocked_is_inside(b, pattern))
			return true;
	return false;
}

/* Go and Java do not run main() on the first thread. */
static const struct thread *main_thread(const struct proc *p, const struct blocked *all)
{
	const struct thread *first = list_first(&p->threads, struct thread, in_proc);
	const bool is_jvm = hang_is_jvm(p);

	for (const struct blocked_thread *b = all->v; b < all->v + all->n; b++) {
		if (b->thread->proc != p || !(is_jvm || blocked_is_in_go(b)) || !runs_main(b))
			continue;
		if (!b->off_thread)
			return b->thread;
		first = NULL;
	}
	return first;
}

/* In a blocking call or in poll(). An epoll set also holds files that nothing waits for. */
static bool main_awaits(const struct vertex *v, bool (*matches)(const struct file *f))
{
	for (const struct awaited_file *a = v->awaited.v; a < v->awaited.v + v->awaited.n; a++)
		if (a->thread == v->main && !a->in_epoll && matches(a->file))
			return true;
	return false;
}

static bool expects_client(const struct file *f)
{
	return sock_of(f) && sock_expects(sock_of(f)) == INPUT_CLIENT;
}

static bool is_pipe(const struct file *f)
{
	return file_pipe(f) != NULL;
}

static bool is_outgoing(const struct file *f)
{
	const struct sock *sock = sock_of(f);

	return sock && !sock->dialogue.accepted && (sock->remote.port || sock->remote.pathlen);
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

/* Forked workers wait for a file lock while one of them accepts. */
static bool takes_turns(const struct vertex *v)
{
	return !v->serves && proc_has_socket(v->proc, sock_serves);
}

/* A server's workers wait for it, in whatever way. `sleep infinity` only keeps the servers alive. */
static bool waits_for(const struct vertex *v, const struct vertex *other)
{
	if (v == other || is_server(v))
		return false;
	if (is_server(other) && (v->wait == WAIT_FOREVER || is_descendant(v->proc, other->proc)))
		return true;
	if (is_server(other) && v->wait == WAIT_FILE_LOCK && other->proc->parent == v->proc->parent)
		return takes_turns(v);
	return (other->proc->parent == v->proc && waits_for_child(v, other->proc)) || reads_from(v, other->proc);
}

static bool prints_to_pipe(const struct proc *p)
{
	const struct file *out = p->fds ? fdtab_get(p->fds, 1) : NULL;

	return out && is_pipe(out);
}

static enum wait main_wait(const struct vertex *v, const struct blocked *all)
{
	const bool reads_pipe = main_awaits(v, is_pipe) && !main_awaits(v, expects_client);

	if (!v->main)
		return WAIT_OTHER;
	/* `tail -f` keeps servers alive, but `tail -f | grep` waits for a line. */
	if (main_awaits(v, file_is_inotify) && !prints_to_pipe(v->proc))
		return WAIT_FOREVER;
	if (main_is_in(v, all, "ProcessImpl\\.waitFor$"))
		return WAIT_CHILD;
	list_each(child, &v->proc->children, struct proc, sibling)
		if (reads_pipe && reads_from(v, child))
			return WAIT_CHILD;
	return wait_of(v->main);
}

static void graph_build(struct sim *s, const struct blocked *all, struct graph *g)
{
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		struct vertex v = {.proc = p};

		if (list_empty(&p->threads))
			continue;
		v.main = main_thread(p, all);
		v.awaited = awaited_files(p);
		v.wait = main_wait(&v, all);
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

static bool main_accepts(const struct vertex *v, const struct blocked *all)
{
	return main_awaits(v, expects_client) || main_is_in(v, all, "\\.[Aa]ccept$");
}

/* An idle server rarely has work that is waiting to be done. */
static bool main_has_work(const struct vertex *v, const struct blocked *all)
{
	return main_is_in(v, all, "^runtime\\.chansend|(Queue|Deque)\\.(put|join)$");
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
		if (wait_of(th) == WAIT_STUCK || (wait_of(th) == WAIT_FILE_LOCK && !takes_turns(v)))
			return NOT_IDLE;
	if (v->reached && (!v->leads_to_server || was_told_to_stop(v->proc)))
		return NOT_IDLE;
	if (awaits_reply(v) || (v->wait == WAIT_OTHER && main_awaits(v, is_outgoing)))
		return MAYBE_IDLE;
	return v->reached && (is_test(v, all) || main_has_work(v, all)) ? MAYBE_IDLE : MERELY_IDLE;
}

static bool is_connection(const struct sock *sock)
{
	return sock->dialogue.accepted;
}

static void mark_bystanders(const struct graph *g, struct blocked *all)
{
	bool other_is_stuck = false;

	for (size_t i = 0; i < g->n; i++)
		other_is_stuck |= g->v[i].reached && !g->v[i].leads_to_server;
	for (const struct vertex *v = g->v; other_is_stuck && v < g->v + g->n; v++) {
		if (!is_server(v) || proc_has_socket(v->proc, is_connection) ||
		    idleness_of_vertex(v, all) != MERELY_IDLE)
			continue;
		for (size_t i = 0; i < all->n; i++)
			all->v[i].is_bystander |= all->v[i].thread->proc == v->proc;
	}
}

enum idleness idleness_of(struct sim *s, struct blocked *all)
{
	enum idleness least = NOT_IDLE;
	struct graph g = {0};

	if (deadlock_of_locks(s, all))
		return NOT_IDLE;
	graph_build(s, all, &g);
	graph_propagate(&g);
	if (s->cfg->idle_verdict) /* stored runs and pin files are compared by their symptoms */
		mark_bystanders(&g, all);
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
