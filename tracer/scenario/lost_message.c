#include "tracer/scenario/lost_message.h"

#include "base/mem.h"
#include "netsim/sock.h"
#include "tracer/core/sim.h"
#include "tracer/debug/deadlock.h"
#include "tracer/fault/fault.h"

#include <stdlib.h>

static const struct sock *connection_at(const struct proc *p, unsigned fd)
{
	const struct sock *sock = p->fds->ent[fd].file ? sock_of(p->fds->ent[fd].file) : NULL;

	return sock && sock->port && !sock->listening ? sock : NULL;
}

static bool carries_own_request(const struct proc *p, const struct sock *sock)
{
	for (unsigned fd = 0; fd < p->fds->cap; fd++) {
		const struct sock *other = connection_at(p, fd);

		if (other && socks_are_connected(sock, other) &&
		    (sock->dialogue.unanswered || other->dialogue.unanswered))
			return true;
	}
	return false;
}

static bool has_peer(const struct proc *p)
{
	for (unsigned fd = 0; p->fds && fd < p->fds->cap; fd++)
		if (connection_at(p, fd) && !(p->used_own_server && carries_own_request(p, connection_at(p, fd))))
			return true;
	return false;
}

/* It may have had only some of the replies. A datagram socket that never had one may only send. */
static bool awaits_unreliable_socket(const struct vertex *v, bool even_if_it_only_sends)
{
	for (size_t i = 0; i < v->awaited.n; i++) {
		struct sock *sock = sock_of(v->awaited.v[i].file);

		if (sock && sock->dialogue.has_asked && !sock_is_reliable(sock) &&
		    (sock->type == K_SOCK_STREAM || sock->dialogue.has_read || even_if_it_only_sends))
			return true;
	}
	return false;
}

static bool keeps_client_waiting(const struct wait_graph *g, const struct vertex *v)
{
	for (size_t i = 0; i < g->n; i++)
		if (vertex_awaits_reply_of(&g->v[i], v->proc, DELIVERED_REQUESTS))
			return true;
	return false;
}

static bool is_in_cycle_of_requests(const struct wait_graph *g, const struct vertex *v)
{
	bool *awaited = xnewn(bool, g->n), found;

	wait_graph_mark_awaited(g, v, DELIVERED_REQUESTS, awaited);
	found = awaited[v - g->v];
	free(awaited);
	return found;
}

/* A server that has a request must answer it, unless it has asked another process in turn. */
bool lost_message_is_possible(const struct sim *s, const struct wait_graph *g, const struct vertex *v)
{
	if (!fault_may_have_lost_message(s, 0) || !has_peer(v->proc))
		return false;
	if (awaits_unreliable_socket(v, false))
		return true;
	return vertex_awaits_reply(v) ? !is_in_cycle_of_requests(g, v) : !keeps_client_waiting(g, v);
}

static bool has_asked_after_losses(const struct sim *s, const struct vertex *v)
{
	bool found = false;

	for (size_t i = 0; i < v->awaited.n; i++) {
		const struct sock *sock = sock_of(v->awaited.v[i].file);

		if (!sock || sock_expects(sock) != INPUT_REPLY)
			continue;
		if (fault_may_have_lost_message(s, sock->dialogue.sent_ns))
			return false;
		found = true;
	}
	return found;
}

bool lost_message_explains_client(const struct sim *s, const struct wait_graph *g, const struct vertex *client)
{
	bool *on_path = xnewn(bool, g->n), found = !has_asked_after_losses(s, client);

	wait_graph_mark_awaited(g, client, DELIVERED_REQUESTS, on_path);
	on_path[client - g->v] = true;
	for (size_t i = 0; i < g->n; i++)
		found |= on_path[i] && awaits_unreliable_socket(&g->v[i], true);
	free(on_path);
	return found;
}

bool lost_message_explains_lock(struct sim *s, const struct wait_graph *g, const struct blocked *own,
				const struct blocked_thread *waiter)
{
	const struct proc *p = waiter->thread->proc;

	for (const struct vertex *v = g->v; v < g->v + g->n; v++)
		if (v->proc == p && lost_message_is_possible(s, g, v) && deadlock_may_await_message(s, own))
			return true;
	return fault_may_have_lost_message(s, 0) && proc_has_socket(p, sock_serves) &&
	       !proc_has_socket(p, sock_is_accepted) && deadlock_may_await_peer(s, own, waiter);
}
