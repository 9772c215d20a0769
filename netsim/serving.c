#include "netsim/serving.h"

#include "netsim/net.h"
#include "netsim/sock.h"

bool sock_serves(const struct sock *sock)
{
	return sock->listening || (sock->type == K_SOCK_DGRAM && sock->port_locked);
}

/* Runtimes keep unnamed pairs of Unix sockets for themselves. */
static bool is_connection(const struct sock *sock)
{
	return sock->has_peer || (sock->family == K_AF_UNIX && sock->type != K_SOCK_DGRAM && sock->remote.pathlen);
}

bool net_only_listens(const struct net *net)
{
	bool listens = false, receives = false, asks = false;

	list_each(sock, &net->socks, struct sock, in_net) {
		const bool awaited =
			sock->file && (!list_empty(&sock->file->wq.waiters) || !list_empty(&sock->file->epitems));

		if (sock->file && is_connection(sock))
			return false;
		listens |= awaited && sock->listening;
		if (awaited && sock->type == K_SOCK_DGRAM && sock->port) {
			receives = true;
			asks |= !sock_serves(sock) || sock->remote.port || sock->unanswered > 0;
		}
	}
	return listens || (receives && !asks);
}
