#include "tracer/observe/waiters.h"

#include "base/mem.h"
#include "netsim/capture.h"
#include "netsim/tcp/tcp.h"
#include "tracer/core/sim.h"
#include "tracer/debug/awaited.h"

#include <stdlib.h>

/* By talk_event.tcp_key. */
struct connections {
	struct map connects;
	struct map broken;
};

/*
 * Peers of a cluster keep readers on connections over which they expect nothing, so a node must be blocked for a reply.
 * A command of the driver may also be in an event loop, or in the middle of a reply.
 */
static bool depends_on(const struct awaited_file *a, bool is_of_driver)
{
	const bool awaits_reply = sock_expects(awaited_client(a)) == INPUT_REPLY;

	return is_of_driver ? awaits_reply || !a->in_epoll : awaits_reply && !a->in_epoll;
}

static void mark_process(struct sim *s, const struct proc *p, const struct connections *all, struct map *cut_off)
{
	const struct awaited files = awaited_files(p);

	for (const struct awaited_file *a = files.v; a < files.v + files.n; a++) {
		const struct tcp *t = awaited_client(a) ? tcp_from_sock(awaited_client(a)) : NULL;
		struct talk_event *connect;

		if (!t || !t->conn)
			continue;
		connect = map_get(&all->connects, CAPTURE_TCP_KEY(t->conn->number));
		if (connect && connect->watch != WATCH_THREAD)
			connect->watch = a->in_epoll ? WATCH_EVENT_LOOP : WATCH_THREAD;
		if (map_count(&all->broken, CAPTURE_TCP_KEY(t->conn->number)) &&
		    depends_on(a, !sim_node_of(s, p)->index))
			map_increment(cut_off, (uint64_t)p->pid);
	}
	free(files.v);
}

/* Data also stays in the send buffer if the server does not read. */
static bool is_lost(const struct talk_event *e)
{
	return e->arrived_ns == TALK_NEVER && (e->is_dropped || !e->is_buffered);
}

void waiters_mark(struct sim *s, struct conversation *c, struct map *cut_off)
{
	const int64_t overdue_ns = sim_elapsed_ns(s) - NS_PER_S;
	struct connections all = {0};

	for (struct talk_event *e = c->v; e < c->v + c->n; e++) {
		if (!e->tcp_key)
			continue;
		if (e->kind == TALK_CONNECT)
			map_put(&all.connects, e->tcp_key, e);
		if ((is_lost(e) && e->time_ns < overdue_ns) ||
		    (e->server_closed_ns && e->server_closed_ns < overdue_ns))
			map_increment(&all.broken, e->tcp_key);
	}
	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		if (!p->zombie)
			mark_process(s, p, &all, cut_off);
	map_clear(&all.connects);
	map_clear(&all.broken);
}
