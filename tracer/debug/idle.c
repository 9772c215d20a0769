/*
 * The run is merely idle if every process that the driver waits for, directly or not, is a server or waits for one. So
 * an idle server in the background does not hide the deadlock of a test.
 */
#include "tracer/debug/idle.h"

#include "base/mem.h"
#include "kernel/inotify.h"
#include "netsim/sock.h"
#include "tracer/core/sim.h"
#include "tracer/debug/deadlock.h"
#include "tracer/debug/wait_graph.h"

#include <sys/syscall.h>

/* Forked workers wait for a file lock while one of them accepts. A standby waits for it before it listens. */
static enum idleness idleness_of_file_lock(const struct vertex *v)
{
	if (v->serves || !v->leads_to_server)
		return NOT_IDLE;
	return proc_has_socket(v->proc, sock_serves) ? MERELY_IDLE : MAYBE_IDLE;
}

static enum idleness idleness_of_threads(const struct vertex *v)
{
	enum idleness least = MERELY_IDLE;

	list_each(th, &v->proc->threads, struct thread, in_proc) {
		if (thread_wait_kind(th) == WAIT_STUCK)
			return NOT_IDLE;
		if (thread_wait_kind(th) == WAIT_FILE_LOCK)
			least = idleness_of_file_lock(v);
	}
	return least;
}

/* A subscriber, a daemon that waits for a signal, or a wrapper, whose child decides. */
static bool may_be_sidecar(const struct wait_graph *g, const struct vertex *v)
{
	if (v->wait == WAIT_SIGNAL || (v->wait == WAIT_CHILD && vertex_awaits_child(g, v)))
		return true;
	return vertex_awaits_connection(v) && !vertex_awaits_reply(v);
}

/* Each is a sign of a deadlock, but healthy servers show it too. */
static bool is_doubtful(const struct vertex *v, const struct blocked *all)
{
	if (vertex_awaits_reply(v) || vertex_reads_as_client(v))
		return true;
	if (!v->reached)
		return false;
	if (v->follows_into_pipe || vertex_main_is_in(v, all, "^runtime\\.chansend|(Queue|Deque)\\.(put|offer)$"))
		return true;
	return v->proc->used_own_server && (v->wait == WAIT_OTHER || v->wait == WAIT_EVENTS) && !vertex_accepts(v, all);
}

static enum idleness idleness_of_vertex(const struct wait_graph *g, const struct vertex *v, const struct blocked *all)
{
	const enum idleness threads = idleness_of_threads(v);

	if (threads == NOT_IDLE || (v->reached && vertex_should_go_on(v, all)))
		return NOT_IDLE;
	if (v->reached && !v->leads_to_server)
		return !v->in_foreground || may_be_sidecar(g, v) ? MAYBE_IDLE : NOT_IDLE;
	return is_doubtful(v, all) ? MAYBE_IDLE : threads;
}

static void mark_bystanders(const struct wait_graph *g, struct blocked *all)
{
	bool other_is_stuck = false;

	for (size_t i = 0; i < g->n; i++)
		other_is_stuck |= g->v[i].reached && !g->v[i].leads_to_server;
	for (const struct vertex *v = g->v; other_is_stuck && v < g->v + g->n; v++) {
		if (!vertex_is_server(v) || proc_has_socket(v->proc, sock_is_accepted) ||
		    idleness_of_vertex(g, v, all) != MERELY_IDLE)
			continue;
		for (size_t i = 0; i < all->n; i++)
			all->v[i].is_bystander |= all->v[i].thread->proc == v->proc;
	}
}

/* Nothing tells whether the input was due. */
static bool may_serve_without_socket(const struct vertex *v)
{
	list_each(th, &v->proc->threads, struct thread, in_proc)
		if (thread_wait_kind(th) == WAIT_OTHER &&
		    (thread_task(th)->call.nr == SYS_msgrcv || thread_task(th)->call.nr == SYS_mq_timedreceive))
			return true;
	for (size_t i = 0; i < v->awaited.n; i++) {
		const struct file *f = v->awaited.v[i].file;

		if (file_is_inotify(f) || proc_serves_fifo(v->proc, f))
			return true;
	}
	return false;
}

static bool waits_for_own_thread(const struct vertex *v, const struct blocked *all)
{
	for (const struct blocked_thread *b = all->v; !v->awaited.n && b < all->v + all->n; b++)
		if (vertex_is_main(v, b))
			return deadlock_is_private(b);
	return false;
}

static enum idleness idleness_without_server(const struct wait_graph *g, const struct blocked *all)
{
	enum idleness found = NOT_IDLE;

	for (const struct vertex *v = g->v; v < g->v + g->n; v++) {
		if (!v->in_foreground)
			continue;
		if (idleness_of_threads(v) == NOT_IDLE || vertex_should_go_on(v, all))
			return NOT_IDLE;
		if (may_serve_without_socket(v))
			found = MAYBE_IDLE;
		else if (waits_for_own_thread(v, all))
			return NOT_IDLE;
	}
	return found;
}

enum idleness idleness_of(struct sim *s, struct blocked *all)
{
	enum idleness least = deadlock_of_locks(s, all, NULL);
	bool waits_for_server = false;
	struct wait_graph g;

	if (least == NOT_IDLE)
		return NOT_IDLE;
	wait_graph_build(s, all, &g);
	if (run_has(s->cfg, BEHAVIOUR_IDLE_VERDICT) &&
	    least == MERELY_IDLE) /* stored runs and pin files are compared by their symptoms */
		mark_bystanders(&g, all);
	for (const struct vertex *v = g.v; v < g.v + g.n; v++) {
		const enum idleness own = idleness_of_vertex(&g, v, all);

		least = MIN(least, own);
		waits_for_server |= v->in_foreground && vertex_is_server(v);
	}
	if (!waits_for_server)
		least = idleness_without_server(&g, all);
	wait_graph_clear(&g);
	return least;
}
