#include "netsim/serving.h"

#include "kernel/task.h"
#include "netsim/sock.h"
#include "netsim/tcp/tcp.h"

#include <string.h>

void serving_note_connection(const struct sock *client, struct sock *accepted)
{
	accepted->dialogue.accepted = true;
	for (struct proc *p = proc_find(client->net->k, accepted->cred.pid); p; p = p->parent)
		p->used_own_server |= p->pid == client->cred.pid;
}

static bool same_peer(const struct netaddr *a, const struct netaddr *b)
{
	return a->port == b->port && ip_equal(&a->ip, &b->ip) && a->pathlen == b->pathlen &&
	       !memcmp(a->path, b->path, a->pathlen);
}

/* Once a datagram socket has read something, it replies to everybody but the peer that it had asked first. */
void serving_note_sent(struct sock *sock, const struct sock_msg *m)
{
	struct dialogue *d = &sock->dialogue;

	d->read_last = false;
	if (sock->type == K_SOCK_DGRAM) {
		const struct netaddr *to = m->has_name ? &m->name : &sock->remote;

		if (d->has_read && !(d->has_asked && same_peer(&d->asked, to)))
			return;
		if (!d->has_asked)
			d->asked = *to;
	}
	d->has_asked = d->unanswered = !d->accepted;
	d->sent_ns = sock->net->k->clock.now_ns;
}

void serving_note_read(struct sock *sock)
{
	sock->dialogue.has_read = sock->dialogue.read_last = true;
	sock->dialogue.unanswered = false;
}

bool sock_serves(const struct sock *sock)
{
	return sock->listening || (sock->type == K_SOCK_DGRAM && sock->port_locked);
}

bool sock_is_accepted(const struct sock *sock)
{
	return sock->dialogue.accepted;
}

bool proc_has_socket(const struct proc *p, bool (*matches)(const struct sock *sock))
{
	for (unsigned fd = 0; p->fds && fd < p->fds->cap; fd++) {
		const struct sock *k = p->fds->ent[fd].file ? sock_of(p->fds->ent[fd].file) : NULL;

		if (k && matches(k))
			return true;
	}
	return false;
}

enum sock_input sock_expects(const struct sock *sock)
{
	const struct dialogue *d = &sock->dialogue;
	const bool bound = sock->port || sock->local.pathlen, connected = sock->remote.port || sock->remote.pathlen;

	if (sock->listening)
		return INPUT_CLIENT;
	/* Runtimes keep unnamed pairs of Unix sockets for themselves. */
	if (sock->family == K_AF_NETLINK || (!bound && !connected))
		return INPUT_OTHER;
	if (d->accepted)
		return INPUT_REQUEST;
	if (d->unanswered)
		return INPUT_REPLY;
	if (sock->type != K_SOCK_DGRAM)
		return INPUT_OTHER;
	if (connected)
		return d->has_read ? INPUT_OTHER : INPUT_REPLY;
	return sock_serves(sock) || !d->has_asked ? INPUT_CLIENT : INPUT_OTHER;
}

bool sock_is_reliable(struct sock *sock)
{
	struct tcp *t = tcp_from_sock(sock);

	if (!t)
		return sock->family == K_AF_UNIX;
	return t->conn && t->state != TCP_CLOSE && tcp_has_other_end(t) && tcp_out(t)->end_at == UINT64_MAX &&
	       tcp_in(t)->end_at == UINT64_MAX;
}

bool socks_are_connected(const struct sock *a, const struct sock *b)
{
	return a != b && a->local.port == b->remote.port && a->remote.port == b->local.port;
}

bool sock_may_answer(const struct sock *server, const struct sock *client)
{
	const bool is_datagram = client->type == K_SOCK_DGRAM;
	const struct netaddr *to =
		is_datagram && client->dialogue.has_asked ? &client->dialogue.asked : &client->remote;

	if (server->type != client->type || !netaddr_same_endpoint(&server->local, to))
		return false;
	if (is_datagram)
		return sock_serves(server) || sock_expects(server) == INPUT_CLIENT;
	return sock_is_accepted(server) && (client->family == K_AF_UNIX || socks_are_connected(server, client));
}
