/* Segments on their way, the bytes of a connection, and its windows. */
#include "netsim/tcp/tcp_flow.h"

#include "base/err.h"
#include "base/mem.h"
#include "netsim/gateway/gateway.h"
#include "netsim/machine.h"
#include "netsim/path.h"

static void flow_fire(struct timer *timer);
static void flow_goes_on(struct link_waiter *w);

struct arena *flow_arena(const struct flow *f)
{
	return f->conn->net->k->arena;
}

/* ---- the connection object ---- */

struct conn *conn_new(struct net *n, struct tcp *client)
{
	struct conn *c = arena_new_of(n->k->arena, struct conn);

	c->net = n;
	for (int i = 0; i < 2; i++) {
		list_init(&c->flow[i].segments);
		c->flow[i].conn = c;
		c->flow[i].end_at = UINT64_MAX;
		list_init(&c->flow[i].held.in_net);
		c->flow[i].held.go = flow_goes_on;
	}
	c->end[0] = client;
	c->number = n->next_conn++;
	c->who[0] = (struct endpoint){client->sock.machine, client->sock.local.ip, client->sock.local.port};
	c->who[1] = (struct endpoint){NULL, client->sock.remote.ip, client->sock.remote.port};
	return c;
}

struct node *conn_node(const struct conn *c, unsigned side)
{
	return c->end[side] ? c->end[side]->sock.node : c->node[side];
}

void flow_drop_segments(struct flow *f)
{
	timer_cancel(&f->conn->net->k->clock, &f->timer);
	list_del(&f->held.in_net);
	if (f->conn->net->capture)
		capture_forget(f->conn->net, f);
	while (!list_empty(&f->segments)) {
		struct segment *g = list_first(&f->segments, struct segment, link);
		list_del(&g->link);
		arena_release_of(flow_arena(f), g);
	}
}

static void conn_free_if_unused(struct conn *c)
{
	if (c->end[0] || c->end[1] || c->delivering)
		return;
	for (int i = 0; i < 2; i++) {
		flow_drop_segments(&c->flow[i]);
		bytes_clear(c->net->k->arena, &c->flow[i].buf);
	}
	gateway_free(c);
	if (c->net->plaintext)
		c->net->plaintext->forget(c->net, c->number);
	arena_release_of(c->net->k->arena, c);
}

void conn_delivered(struct conn *c)
{
	c->delivering = false;
	conn_free_if_unused(c);
}

void conn_leave(struct tcp *t)
{
	struct conn *c = t->conn;

	if (!c)
		return;
	/* Nobody will read what came for it. What it wrote still belongs to the other end. */
	bytes_clear(c->net->k->arena, &tcp_in(t)->buf);
	tcp_in(t)->read = tcp_in(t)->written;
	c->node[t->side] = t->sock.node;
	c->end[t->side] = NULL;
	if (t->self)
		c->end[!t->side] = NULL;
	t->self = false;
	t->conn = NULL;
	conn_free_if_unused(c);
}

/* ---- sending ---- */

void flow_schedule(struct flow *f)
{
	struct segment *g = list_first(&f->segments, struct segment, link);

	if (g && !timer_armed(&f->timer) && list_empty(&f->held.in_net))
		timer_arm(&f->conn->net->k->clock, &f->timer, g->at_ns, flow_fire);
}

static int64_t arrival(struct flow *f, size_t bytes)
{
	struct conn *c = f->conn;
	unsigned from = f == &c->flow[0] ? 0 : 1;

	struct node *a = conn_node(c, from), *b = conn_node(c, !from);
	int64_t at = net_arrival(c->net, a, b, bytes);

	/* What overtakes it waits for it. */
	return c->net->shaped ? vclock_add(at, path_reorders(c->net, a, b)) : at;
}

/* A reset is a refusal if it goes to a client that is still connecting. */
static int64_t refusal_delay(const struct flow *f)
{
	const struct conn *c = f->conn;

	if (!c->net->refusal_delay || f != &c->flow[1] || !c->end[0] || c->end[0]->state != TCP_SYN_SENT)
		return 0;
	return c->net->refusal_delay(&c->end[0]->sock);
}

struct segment *flow_send(struct flow *f, enum segment_kind kind, size_t bytes)
{
	struct segment *g = arena_new_of(flow_arena(f), struct segment);

	if (f->lost && (kind == SEG_DATA || kind == SEG_RESET))
		flow_supersede(f);
	g->sent_ns = f->conn->net->k->clock.now_ns;
	g->at_ns = arrival(f, bytes);
	if (kind == SEG_RESET)
		g->at_ns = vclock_add(g->at_ns, refusal_delay(f));
	/* In order, whatever the link does. */
	if (!list_empty(&f->segments))
		g->at_ns = MAX(g->at_ns, list_entry(f->segments.prev, struct segment, link)->at_ns);
	g->kind = kind;
	list_add_tail(&f->segments, &g->link);
	flow_schedule(f);
	return g;
}

/* Somebody may look on; f had sent all before `from`. */
static void show_sent(struct flow *f, const struct segment *g, uint64_t from)
{
	if (f->conn->net->capture)
		capture_tcp_sent(f, g, from);
}

void tcp_send_syn(struct tcp *client, struct machine *m, struct node *to)
{
	struct conn *c = client->conn;

	c->node[1] = to;
	c->who[1].machine = m;
	show_sent(&c->flow[0], flow_send(&c->flow[0], SEG_SYN, 0), 0);
}

static uint64_t window(const struct tcp *t)
{
	/* Half of the buffer is for the kernel's own overhead (tcp_adv_win_scale 1). */
	return t->sock.rcvbuf_locked ? (uint64_t)t->sock.opt[OPT_RCVBUF] / 2 : TCP_WINDOW;
}

static uint64_t tell_edge(struct tcp *t)
{
	struct flow *in = tcp_in(t);

	/* A window is never taken back, also when SO_RCVBUF shrinks. */
	in->edge_told = MAX(in->edge_told, in->read + window(t));
	return in->edge_told;
}

void flow_acknowledge(struct tcp *t, struct segment *g)
{
	g->ack = tcp_in(t)->arrived;
	g->ack_fin = tcp_in(t)->fin_arrived;
	g->edge = tell_edge(t);
}

static void flow_send_ack(struct tcp *t, enum segment_kind kind)
{
	struct segment *g = flow_send(tcp_out(t), kind, 0);

	flow_acknowledge(t, g);
	show_sent(tcp_out(t), g, tcp_out(t)->sent);
}

void tcp_send_syn_ack(struct tcp *server)
{
	server->conn->answered = true;
	flow_send_ack(server, SEG_SYN_ACK);
}

void tcp_send_handshake_ack(struct tcp *client)
{
	flow_send_ack(client, SEG_HANDSHAKE_ACK);
}

void tcp_send_reset(struct conn *c, unsigned side)
{
	struct flow *f = &c->flow[side];
	struct segment *g;

	if (!c->end[!side])
		return;
	g = flow_send(f, SEG_RESET, 0);
	g->ack = c->flow[!side].arrived;
	g->ack_fin = c->flow[!side].fin_arrived;
	show_sent(f, g, f->sent);
}

static void send_data(struct tcp *t, uint64_t upto, bool fin)
{
	struct flow *f = tcp_out(t);
	struct segment *g;
	uint64_t from = f->sent;

	/* What is written in one instant travels as one segment. */
	g = list_empty(&f->segments) ? NULL : list_entry(f->segments.prev, struct segment, link);
	if (!g || g->kind != SEG_DATA || g->fin || g->sent_ns != f->conn->net->k->clock.now_ns ||
	    !net_plain(f->conn->net))
		g = flow_send(f, SEG_DATA, upto - f->sent);
	t->bytes_out += upto - f->sent;
	g->upto = upto;
	g->fin = fin;
	f->sent = upto;
	f->fin_sent |= fin;
	g->edge = tcp_in(t)->edge_told;
	if (f->conn->net->capture) {
		g->ack = tcp_in(t)->arrived;
		g->ack_fin = tcp_in(t)->fin_arrived;
		capture_tcp_sent(f, g, from);
	}
}

uint64_t conn_mss(const struct conn *c)
{
	enum { LONGER = 20 }; /* the header of IPv6. Time stamps, whose 12 bytes are left free as well, are not sent */
	uint64_t most = c->who[0].machine == c->who[1].machine ? TCP_MSS : TCP_MSS_ETHERNET;

	return ip_is_v4(&c->who[0].ip) ? most : most - LONGER;
}

static void send_upto(struct tcp *t, uint64_t upto)
{
	struct flow *f = tcp_out(t);
	const uint64_t mss = conn_mss(f->conn), packet = MIN(mss, (uint64_t)TCP_MSS_ETHERNET);
	bool fin = f->fin_queued && !f->fin_sent && upto == f->written;

	if ((upto <= f->sent && !fin) || tcp_is_stalled(t))
		return;
	if (f->acked == f->sent)
		f->unacked_since_ns = f->conn->net->k->clock.now_ns;
	upto = MAX(upto, f->sent);
	if ((upto - f->sent) % mss)
		t->small_end = upto;
	/* On links that lose packets, or let so many through in a second, each is one. Elsewhere nobody could tell. */
	while (f->conn->net->shaped && upto - f->sent > packet)
		send_data(t, f->sent + packet, false);
	send_data(t, upto, fin);
}

/* tcp_nagle_check() of net/ipv4/tcp_output.c: of what could be sent, the bytes that make no full segment and wait for more. */
static uint64_t held_back(const struct tcp *t, const struct flow *f, bool more)
{
	uint64_t part = (f->written - f->sent) % conn_mss(f->conn);

	if (f->written > f->edge || f->fin_queued)
		return 0;
	if (more || t->sock.opt[OPT_TCP_CORK])
		return part;
	return !t->sock.opt[OPT_TCP_NODELAY] && t->small_end > f->acked ? part : 0;
}

static void uncork(struct timer *timer)
{
	tcp_push_all(container_of(timer, struct tcp, uncork));
}

void tcp_push(struct tcp *t, bool more)
{
	struct flow *f = tcp_out(t);
	struct vclock *clock = &f->conn->net->k->clock;
	uint64_t held = held_back(t, f, more);

	send_upto(t, MIN(f->written, f->edge) - held);
	/* While something is under way, its acknowledgement makes this look again. */
	if (!held || f->acked < f->sent)
		timer_cancel(clock, &t->uncork);
	else if (!timer_armed(&t->uncork))
		timer_arm(clock, &t->uncork, vclock_add(clock->now_ns, TCP_CORK_NS), uncork);
	tcp_watch_window(t);
}

void tcp_push_all(struct tcp *t)
{
	struct flow *f = tcp_out(t);

	timer_cancel(&f->conn->net->k->clock, &t->uncork);
	send_upto(t, MIN(f->written, f->edge));
	tcp_watch_window(t);
}

void tcp_drop_unsent(struct tcp *t)
{
	struct flow *f = tcp_out(t);

	/* When the reader has left, nothing is kept for it anyway. */
	f->read = MIN(f->read, f->sent);
	bytes_truncate(flow_arena(f), &f->buf, (size_t)(f->sent - f->read));
	f->written = f->sent;
}

void tcp_window_update(struct tcp *t)
{
	struct flow *in = tcp_in(t);
	uint64_t w = window(t);

	/* Not for every byte: as in __tcp_select_window(), when the window grew by a segment or half of the buffer. */
	if (t->state == TCP_CLOSE || in->fin_arrived)
		return;
	if (in->read + w >= in->edge_told + MIN(w / 2, (uint64_t)TCP_MSS))
		flow_send_ack(t, SEG_ACK);
}

/* ---- the send buffer ---- */

static uint64_t send_capacity(const struct tcp *t)
{
	/* As with the window: a program that sets a size gets twice that in its books, and about that for its bytes. */
	return t->sock.sndbuf_locked ? (uint64_t)t->sock.opt[OPT_SNDBUF] / 2 : TCP_SNDBUF_CONNECTED;
}

/* The same with what faults leave of it. */
static uint64_t send_limit(const struct tcp *t, bool wants)
{
	const struct conn *c = t->conn;
	uint64_t cap = send_capacity(t);

	if (list_empty(&c->net->link_faults))
		return cap;
	return link_buffer(c->net, conn_node(c, t->side), conn_node(c, !t->side), cap, wants);
}

static uint64_t unacked(struct tcp *t)
{
	return tcp_out(t)->written - tcp_out(t)->acked;
}

/* In a send buffer of this size. tcp_sendmsg_locked() begins no segment while TCP_NOTSENT_LOWAT bytes wait for the window. */
static uint64_t room_in(struct tcp *t, uint64_t cap)
{
	const struct flow *f = tcp_out(t);
	uint64_t lowat = (uint32_t)t->sock.opt[OPT_TCP_NOTSENT_LOWAT], end = f->acked + cap;

	if (lowat) {
		uint64_t mss = conn_mss(t->conn);
		end = MIN(end, f->edge + (lowat + mss - 1) / mss * mss);
	}
	return end > f->written ? end - f->written : 0;
}

size_t tcp_room(struct tcp *t)
{
	return (size_t)room_in(t, send_limit(t, false));
}

bool tcp_is_choked(struct tcp *t)
{
	return t->nospace && !tcp_writeable(t) && tcp_room(t) < room_in(t, send_capacity(t));
}

size_t tcp_take_room(struct tcp *t, size_t want)
{
	uint64_t room = tcp_room(t);

	/* Of a fault's doing? */
	if (room < want && room < room_in(t, send_capacity(t)))
		(void)send_limit(t, true);
	return MIN(want, (size_t)room);
}

void tcp_room_changed(struct tcp *t)
{
	if (!t->nospace || !tcp_writeable(t))
		return;
	t->nospace = false;
	sock_notify(&t->sock, K_EPOLLOUT | K_EPOLLWRNORM);
}

bool tcp_writeable(struct tcp *t)
{
	uint64_t cap = send_limit(t, false), used = unacked(t);
	uint64_t lowat = (uint32_t)t->sock.opt[OPT_TCP_NOTSENT_LOWAT];

	/* sk_stream_is_writeable(): a third must be free. tcp_stream_memory_free(): half of TCP_NOTSENT_LOWAT. */
	if (lowat && 2 * (tcp_out(t)->written - tcp_out(t)->sent) >= lowat)
		return false;
	return used < cap && cap - used >= used / 2;
}

/* ---- the receive buffer ---- */

uint64_t tcp_readable(struct tcp *t)
{
	const struct flow *in = tcp_in(t);

	return MIN(in->arrived, in->end_at) - in->read;
}

/* What comes behind an end that the receiver was told of goes nowhere, once all before it has been read. */
static void discard_behind_end(struct flow *in)
{
	if (in->read < in->end_at)
		return;
	bytes_drop(flow_arena(in), &in->buf, (size_t)(in->arrived - in->read));
	in->read = in->end_at = in->arrived;
}

void tcp_took(struct tcp *t, size_t n)
{
	struct flow *in = tcp_in(t);

	bytes_drop(flow_arena(in), &in->buf, n);
	in->read += n;
	if (t->conn->net->capture)
		capture_tcp_read(in);
	discard_behind_end(in);
}

/* ---- arrival ---- */

void tcp_send_probe(struct tcp *t)
{
	flow_hurry(tcp_out(t));
	flow_send_ack(t, SEG_PROBE);
}

/* A segment for an end that does not exist (any more) is answered with a reset, unless it is only an acknowledgement. */
static void answer_nobody(struct flow *f, const struct segment *g)
{
	struct conn *c = f->conn;
	unsigned from = f == &c->flow[0] ? 0 : 1;

	if (g->kind == SEG_SYN_ACK || g->kind == SEG_DATA || g->kind == SEG_HANDSHAKE_ACK || g->kind == SEG_PROBE)
		tcp_send_reset(c, !from);
}

/* What faults do to the data that come now, up to `upto`, besides a reset. */
static void suffer(struct tcp *t, uint64_t upto, const struct node *from, const struct node *to)
{
	struct flow *in = tcp_in(t);
	struct net *n = t->conn->net;
	uint64_t end_at;

	end_at = t->state == TCP_ESTABLISHED && in->end_at == UINT64_MAX ? link_stops_at(n, LINK_ENDS, from, to, upto) : UINT64_MAX;
	if (end_at != UINT64_MAX) {
		in->arrived = MAX(in->arrived, end_at);
		tcp_end(t);
	}
}

/* A bit of what comes is flipped, below what checksums see. */
static void spoil(struct tcp *t, const struct segment *g)
{
	struct flow *in = tcp_in(t);
	struct conn *c = t->conn;
	int64_t bit = -1;

	if (g->upto > in->arrived && !tcp_refuses_data(t))
		bit = link_spoils(c->net, conn_node(c, !t->side), conn_node(c, t->side), g->upto - in->arrived);
	if (bit >= 0)
		bytes_flip(&in->buf, (size_t)(in->arrived - in->read) + (size_t)bit / 8, (unsigned)bit % 8);
}

static void on_data(struct tcp *t, const struct segment *g)
{
	struct flow *in = tcp_in(t);
	bool more = g->upto > in->arrived, fin;
	const bool is_cut = in->cut_at && g->upto >= in->cut_at && in->end_at == UINT64_MAX;
	struct conn *c = t->conn;
	bool faults = more && !list_empty(&c->net->link_faults);
	struct node *a = conn_node(c, !t->side), *b = conn_node(c, t->side);
	uint64_t reset_at = faults ? link_stops_at(c->net, LINK_RESETS, a, b, g->upto) : UINT64_MAX;

	if (more)
		t->data_arrived_ns = sock_wall_now(&t->sock);
	if (reset_at != UINT64_MAX) {
		/* What came before that byte is there to be read. */
		t->bytes_in += reset_at > in->arrived ? reset_at - in->arrived : 0;
		in->arrived = MAX(in->arrived, reset_at);
		tcp_break(c);
		return;
	}
	if (more && tcp_refuses_data(t)) {
		tcp_reset_both(t);
		return;
	}
	if (faults)
		suffer(t, g->upto, a, b);
	t->bytes_in += g->upto - in->arrived;
	in->arrived = g->upto;
	if (is_cut)
		tcp_cut(t);
	if (more && t->side && !gateway_on_arrival(c)) {
		tcp_break(c);
		return;
	}
	discard_behind_end(in);
	fin = (g->fin || is_cut) && !in->fin_arrived;
	in->fin_arrived |= g->fin;
	flow_send_ack(t, SEG_ACK);
	if (more)
		sock_notify(&t->sock, K_EPOLLIN | K_EPOLLRDNORM);
	if (fin)
		tcp_on_fin(t);
}

static void on_ack(struct tcp *t, const struct segment *g)
{
	struct flow *out = tcp_out(t);
	bool fin_acked = g->ack_fin && !out->fin_acked;

	if (g->ack > out->acked) {
		out->acked = g->ack;
		out->unacked_since_ns = t->conn->net->k->clock.now_ns;
		out->is_stalled = false;
	}
	out->edge = MAX(out->edge, g->edge);
	out->fin_acked |= g->ack_fin;
	tcp_push(t, false);
	tcp_room_changed(t);
	if (fin_acked)
		tcp_on_fin_acked(t);
}

static void segment_arrives(struct flow *f, const struct segment *g)
{
	struct conn *c = f->conn;
	struct tcp *t = c->end[f == &c->flow[0] ? 1 : 0];

	if (t && g->kind == SEG_DATA && t->state != TCP_CLOSE && !list_empty(&c->net->link_faults))
		spoil(t, g);
	if (c->net->capture)
		capture_tcp_arrived(f, g);
	if (g->kind == SEG_SYN) {
		if (!t)
			tcp_on_syn(c);
		return;
	}
	if (!t) {
		answer_nobody(f, g);
		return;
	}
	if (g->kind == SEG_RESET) {
		tcp_on_reset(t);
		return;
	}
	if (t->state == TCP_CLOSE) {
		answer_nobody(f, g);
		return;
	}
	tcp_keep_heard(t);
	if (g->kind == SEG_PROBE) {
		flow_hurry(tcp_out(t));
		flow_send_ack(t, SEG_PROBE_ACK);
		return;
	}
	if (g->kind == SEG_DATA && t->state == TCP_SYN_RECV) { /* the handshake's last acknowledgement got lost */
		tcp_out(t)->edge = MAX(tcp_out(t)->edge, g->edge);
		tcp_on_handshake_ack(t);
	}
	if (g->kind != SEG_DATA) {
		tcp_out(t)->edge = MAX(tcp_out(t)->edge, g->edge);
		if (g->kind == SEG_SYN_ACK)
			tcp_on_syn_ack(t);
		else if (g->kind == SEG_HANDSHAKE_ACK)
			tcp_on_handshake_ack(t);
		else
			on_ack(t, g);
		return;
	}
	on_data(t, g);
}

/* ---- due ---- */

/* A clog is over. */
static void flow_goes_on(struct link_waiter *w)
{
	struct flow *f = container_of(w, struct flow, held);
	int64_t now = f->conn->net->k->clock.now_ns;
	uint64_t due = 0;

	list_each(g, &f->segments, struct segment, link)
		due += g->at_ns <= now;
	*w->count += due ? due - 1 : 0;
	flow_schedule(f);
}

static void flow_fire(struct timer *timer)
{
	struct flow *f = container_of(timer, struct flow, timer);
	struct conn *c = f->conn;
	struct vclock *clock = &c->net->k->clock;
	bool outer = !c->delivering;

	c->delivering = true;
	while (!list_empty(&f->segments)) {
		struct segment *g = list_first(&f->segments, struct segment, link);
		if (g->at_ns > clock->now_ns) {
			flow_schedule(f);
			break;
		}
		if (!flow_first_arrives(f, g)) {
			if (!timer_armed(&f->timer) && list_empty(&f->held.in_net))
				continue;
			break;
		}
		list_del(&g->link);
		segment_arrives(f, g);
		arena_release_of(flow_arena(f), g);
	}
	if (outer)
		conn_delivered(c);
}
