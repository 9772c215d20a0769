#include "netsim/link.h"

#include "netsim/machine.h"
#include "netsim/path.h"
#include "netsim/port.h"
#include "netsim/sock.h"
#include "netsim/tcp/tcp.h"

/* One direction that packets are lost in by runs. */
struct burst {
	struct list link;
	unsigned from, to;
	bool bad;
};

void link_fault_add(struct net *n, struct link_fault *lf)
{
	list_init(&lf->bursts);
	list_add_tail(&n->link_faults, &lf->in_net);
}

/* Writers that found no room look again. */
static void buffers_changed(struct net *n)
{
	list_each(s, &n->socks, struct sock, in_net) {
		struct tcp *t = tcp_from_sock(s);
		if (t && t->conn)
			tcp_room_changed(t);
	}
}

void link_fault_remove(struct net *n, struct link_fault *lf)
{
	struct list held;

	list_del(&lf->in_net);
	while (!list_empty(&lf->bursts)) {
		struct burst *b = list_first(&lf->bursts, struct burst, link);
		list_del(&b->link);
		arena_release_of(n->k->arena, b);
	}
	if (lf->does == LINK_FILLS)
		buffers_changed(n);
	/* They may be held again, by another. */
	list_init(&held);
	while (!list_empty(&n->link_held)) {
		struct list *l = n->link_held.next;
		list_del(l);
		list_add_tail(&held, l);
	}
	while (!list_empty(&held)) {
		struct link_waiter *w = list_first(&held, struct link_waiter, in_net);
		list_del(&w->in_net);
		w->go(w);
	}
}

static bool happens(const struct link_fault *lf, uint64_t millionths)
{
	return millionths >= 1000000 || rng_below(lf->rng, 1000000) < millionths;
}

static struct burst *burst_of(struct net *n, struct link_fault *lf, const struct node *from, const struct node *to)
{
	struct burst *b;

	list_each(known, &lf->bursts, struct burst, link)
		if (known->from == node_index(from) && known->to == node_index(to))
			return known;
	b = arena_new_of(n->k->arena, struct burst);
	b->from = node_index(from);
	b->to = node_index(to);
	list_add_tail(&lf->bursts, &b->link);
	return b;
}

/*
 * Does it happen to this packet? By itself; or in runs, by the two states of Gilbert's model: a run ends with probability
 * 1/burst at each packet, and begins so often that it is `chance` of all packets.
 */
static bool lucky(struct net *n, struct link_fault *lf, const struct node *from, const struct node *to)
{
	struct burst *b;

	if (lf->burst <= 1 || lf->chance >= 1000000)
		return happens(lf, lf->chance);
	b = burst_of(n, lf, from, to);
	if (b->bad)
		b->bad = !happens(lf, 1000000 / lf->burst);
	else
		b->bad = happens(lf, (uint64_t)lf->chance * 1000000 / (1000000 - lf->chance) / lf->burst);
	return b->bad;
}

static bool covers(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	return node_index(from) != node_index(to) && lf->covers(lf, from, to);
}

/* Whether this fault keeps this packet. */
static enum link_fate fate(struct net *n, struct link_fault *lf, const struct node *from, const struct node *to, enum link_packet kind)
{
	switch (lf->does) {
	case LINK_CUTS:
		return LINK_LOST;
	case LINK_CLOGS:
		return LINK_HELD;
	case LINK_LOSES:
		if (lf->datagrams_only && kind != PACKET_DATAGRAM)
			return LINK_PASSES;
		return lucky(n, lf, from, to) ? LINK_LOST : LINK_PASSES;
	case LINK_LOSES_SYN:
		return kind == PACKET_SYN && lucky(n, lf, from, to) ? LINK_LOST : LINK_PASSES;
	default:
		return LINK_PASSES;
	}
}

enum link_fate link_arrives(struct net *n, const struct node *from, const struct node *to, enum link_packet kind,
			    struct link_waiter *w)
{
	if (n->dark && to && to->machine && to->machine->dark)
		return LINK_LOST;
	list_each(lf, &n->link_faults, struct link_fault, in_net) {
		enum link_fate f = covers(lf, from, to) ? fate(n, lf, from, to, kind) : LINK_PASSES;
		if (f == LINK_PASSES)
			continue;
		++*lf->count;
		if (f == LINK_HELD) {
			w->count = lf->count;
			list_add_tail(&n->link_held, &w->in_net);
		}
		return f;
	}
	return n->shaped && path_loses(n, from, to) ? LINK_LOST : LINK_PASSES;
}

bool link_is_blocked(const struct net *n, const struct node *from, const struct node *to)
{
	list_each(lf, &n->link_faults, struct link_fault, in_net) {
		const bool loses_all = lf->does == LINK_LOSES && !lf->datagrams_only && lf->chance >= 1000000;

		if ((lf->does == LINK_CUTS || lf->does == LINK_CLOGS || loses_all) && covers(lf, from, to))
			return true;
	}
	return false;
}

static int64_t delay_of(struct link_fault *lf, int64_t now, size_t bytes)
{
	int64_t d = lf->delay_ns;

	if (lf->jitter_ns)
		d += (int64_t)rng_below(lf->rng, (uint64_t)lf->jitter_ns);
	if (lf->bytes_per_s) {
		/* One after the other, as through a queue; headers count. */
		int64_t start = lf->busy_until_ns > now ? lf->busy_until_ns : now;
		lf->busy_until_ns = vclock_add(start, (int64_t)((bytes + 40) * (uint64_t)NS_PER_S / lf->bytes_per_s));
		d += lf->busy_until_ns - now;
	}
	return d;
}

int64_t link_delay(struct net *n, const struct node *from, const struct node *to, size_t bytes)
{
	int64_t d = 0;

	list_each(lf, &n->link_faults, struct link_fault, in_net)
		if (lf->does == LINK_DELAYS && covers(lf, from, to)) {
			d = vclock_add(d, delay_of(lf, n->k->clock.now_ns, bytes));
			++*lf->count;
		}
	return d;
}

struct link_datagram link_datagram(struct net *n, const struct node *from, const struct node *to, size_t len)
{
	struct link_datagram d = {.flip_bit = -1};

	list_each(lf, &n->link_faults, struct link_fault, in_net) {
		bool may = lf->does == LINK_DUPLICATES || lf->does == LINK_REORDERS || (lf->does == LINK_CORRUPTS && len);
		if (!may || !covers(lf, from, to) || !lucky(n, lf, from, to))
			continue;
		++*lf->count;
		if (lf->does == LINK_DUPLICATES)
			d.twice = true;
		else if (lf->does == LINK_REORDERS)
			d.later_ns += 1 + (int64_t)rng_below(lf->rng, (uint64_t)lf->delay_ns);
		else
			d.flip_bit = (int64_t)rng_below(lf->rng, (uint64_t)len * 8);
	}
	if (n->shaped) {
		d.twice |= path_duplicates(n, from, to);
		d.later_ns += path_reorders(n, from, to);
	}
	return d;
}

uint64_t link_stops_at(struct net *n, enum link_does does, const struct node *from, const struct node *to, uint64_t upto)
{
	list_each(lf, &n->link_faults, struct link_fault, in_net)
		if (lf->does == does && lf->left && upto >= lf->bytes && covers(lf, from, to)) {
			lf->left--;
			++*lf->count;
			return lf->bytes;
		}
	return UINT64_MAX;
}

bool link_refuses(struct net *n, const struct node *from, const struct node *to)
{
	list_each(lf, &n->link_faults, struct link_fault, in_net)
		if (lf->does == LINK_REFUSES && covers(lf, from, to) && lucky(n, lf, from, to)) {
			++*lf->count;
			return true;
		}
	return false;
}

bool link_overflows(struct net *n, const struct node *from, const struct node *to, unsigned waiting)
{
	list_each(lf, &n->link_faults, struct link_fault, in_net)
		if (lf->does == LINK_OVERFLOWS && waiting >= lf->bytes && covers(lf, from, to)) {
			++*lf->count;
			return true;
		}
	return false;
}

uint64_t link_buffer(struct net *n, const struct node *from, const struct node *to, uint64_t size, bool wants)
{
	list_each(lf, &n->link_faults, struct link_fault, in_net)
		if (lf->does == LINK_FILLS && lf->bytes < size && covers(lf, from, to)) {
			size = lf->bytes;
			*lf->count += wants;
		}
	return size;
}

int64_t link_spoils(struct net *n, const struct node *from, const struct node *to, uint64_t len)
{
	list_each(lf, &n->link_faults, struct link_fault, in_net)
		if (lf->does == LINK_SPOILS && len && covers(lf, from, to) && lucky(n, lf, from, to)) {
			++*lf->count;
			return (int64_t)rng_below(lf->rng, len * 8);
		}
	return -1;
}

/* ---- connections ---- */

/* Of its two ends, the one that is counted, so that each connection comes once. */
static struct conn *connection_of(struct sock *s)
{
	struct tcp *t = tcp_from_sock(s);

	if (!t || !t->conn || t->side != 0 || !t->conn->end[1] || t->state == TCP_SYN_SENT || t->state == TCP_CLOSE)
		return NULL;
	return t->conn;
}

unsigned link_reset_connections(struct net *n, const struct link_fault *lf, unsigned max)
{
	unsigned done = 0;

	/* A reset may free sockets: the list is looked at anew each time. */
	for (bool again = true; again && done < max;) {
		again = false;
		list_each(s, &n->socks, struct sock, in_net) {
			struct conn *c = connection_of(s);
			if (!c || !(covers(lf, conn_node(c, 0), conn_node(c, 1)) || covers(lf, conn_node(c, 1), conn_node(c, 0))))
				continue;
			tcp_break(c);
			done++;
			again = true;
			break;
		}
	}
	*lf->count += done;
	return done;
}

/* One direction of each, of those whose receiver is not told yet; the eldest first. */
unsigned link_end_connections(struct net *n, const struct link_fault *lf, unsigned max)
{
	unsigned done = 0;

	for (bool again = true; again && done < max;) {
		again = false;
		list_each(s, &n->socks, struct sock, in_net) {
			struct tcp *t = tcp_from_sock(s);
			if (!t || !t->conn || !covers(lf, conn_node(t->conn, !t->side), conn_node(t->conn, t->side)) || !tcp_end(t))
				continue;
			done++;
			again = true;
			break;
		}
	}
	*lf->count += done;
	return done;
}

bool net_holds_traffic(const struct net *n)
{
	list_each(s, &n->socks, struct sock, in_net) {
		struct tcp *t = tcp_from_sock(s);

		if (!t || !t->conn || t->state == TCP_CLOSE)
			continue;
		if (tcp_is_choked(t))
			return true;
		for (int side = 0; side < 2; side++)
			list_each(g, &t->conn->flow[side].segments, struct segment, link)
				if (g->kind != SEG_PROBE && g->kind != SEG_PROBE_ACK)
					return true;
	}
	return !list_empty(&n->dgrams);
}

bool net_find_peer(struct sock *s, const struct netaddr *a, struct node **peer)
{
	struct tcp *t = tcp_from_sock(s);
	struct netaddr src = s->local, dst;
	struct machine *m;

	if (t && t->conn && (!a || (a->port == s->remote.port && ip_equal(&a->ip, &s->remote.ip)))) {
		*peer = conn_node(t->conn, !t->side);
		return *peer || t->conn->answered;
	}
	if (!a)
		a = &s->remote;
	if (a->family != K_AF_INET && a->family != K_AF_INET6)
		return false;
	dst = *a;
	a = &dst;
	m = t ? machine_connected(s->net, s->machine, &src, &dst) : machine_reached(s->net, s->machine, &dst.ip);
	list_each(o, &s->net->socks, struct sock, in_net)
		if (o->machine == m && o->protocol == s->protocol && o->port && o->port->number == a->port &&
		    (o->listening || s->type == K_SOCK_DGRAM) &&
		    port_address_score(o, &a->ip, m == s->machine ? IFACE_LO : IFACE_ETH)) {
			*peer = o->node;
			return true;
		}
	*peer = m && m != s->net->shared ? m->node : NULL;
	return *peer;
}

struct node *net_peer_node(struct sock *s, const struct netaddr *a)
{
	struct node *peer;

	return net_find_peer(s, a, &peer) ? peer : NULL;
}
