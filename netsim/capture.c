#include "netsim/capture.h"

#include "base/mem.h"
#include "netsim/frame.h"
#include "netsim/group.h"
#include "netsim/machine.h"
#include "netsim/tcp/tcp.h"

#include <string.h>

/* To be sent at a time that has not come. */
struct capture_later {
	struct list link;
	const void *owner;
	const struct node *node;
	int64_t at_ns;
	size_t len, full;
	uint8_t data[];
};

void capture_begin(struct net *n, struct capture *c)
{
	list_init(&c->later);
	c->scratch = arena_alloc(n->k->arena, FRAME_MAX);
	n->capture = c;
}

static void later_free(struct net *n, struct capture_later *l)
{
	list_del(&l->link);
	arena_release(n->k->arena, l, sizeof *l + l->len);
}

static void hand_out(struct net *n, int64_t until_ns)
{
	struct capture *c = n->capture;

	while (!list_empty(&c->later)) {
		struct capture_later *l = list_first(&c->later, struct capture_later, link);
		if (l->at_ns > until_ns)
			break;
		c->frame(c, l->node, l->at_ns, l->data, l->len, l->full);
		later_free(n, l);
	}
}

void capture_end(struct net *n)
{
	struct capture *c = n->capture;

	if (!c)
		return;
	hand_out(n, n->k->clock.now_ns);
	while (!list_empty(&c->later))
		later_free(n, list_first(&c->later, struct capture_later, link));
	arena_release(n->k->arena, c->scratch, FRAME_MAX);
	n->capture = NULL;
}

void capture_forget(struct net *n, const void *owner)
{
	list_each_safe(l, tmp, &n->capture->later, struct capture_later, link)
		if (l->owner == owner)
			later_free(n, l);
}

/* Where the frames of one packet go. */
struct taken {
	struct net *n;
	const struct node *node;
	int64_t at_ns;
	const void *owner; /* of what is sent later */
	size_t headers;    /* its payload is not known: only so many bytes count; 0: all do */
};

static void take(void *ctx, const uint8_t *data, size_t full)
{
	struct taken *t = ctx;
	struct capture *c = t->n->capture;
	size_t len = t->headers ? MIN(full, t->headers) : full;
	struct list *before;
	struct capture_later *l;

	if (t->at_ns <= t->n->k->clock.now_ns) {
		hand_out(t->n, t->at_ns);
		c->frame(c, t->node, t->at_ns, data, len, full);
		return;
	}
	l = arena_alloc(t->n->k->arena, sizeof *l + len);
	l->owner = t->owner;
	l->node = t->node;
	l->at_ns = t->at_ns;
	l->len = len;
	l->full = full;
	memcpy(l->data, data, len);
	for (before = c->later.prev; before != &c->later; before = before->prev)
		if (list_entry(before, struct capture_later, link)->at_ns <= l->at_ns)
			break;
	list_add_head(before, &l->link); /* behind it */
}

/* RFC 1112, RFC 2464. */
static void group_mac(struct packet *p)
{
	uint8_t v4[6] = {1, 0, 0x5e, p->dst.b[13] & 0x7f, p->dst.b[14], p->dst.b[15]};
	uint8_t v6[6] = {0x33, 0x33, p->dst.b[12], p->dst.b[13], p->dst.b[14], p->dst.b[15]};

	memcpy(p->dst_mac, ip_is_v4(&p->dst) ? v4 : v6, 6);
}

static void set_macs(struct packet *p, const struct machine *from, const struct machine *to)
{
	struct iface i[IFACES_MAX];

	/* To itself a machine talks by its loopback interface, whose addresses are zeros. */
	if (from == to || !from)
		return;
	if (machine_ifaces(from, i) > 1)
		memcpy(p->src_mac, i[1].mac, sizeof p->src_mac);
	if (group_is_broadcast(from, &p->dst))
		memset(p->dst_mac, 0xff, sizeof p->dst_mac);
	else if (ip_is_multicast(&p->dst))
		group_mac(p);
	else if (to && machine_ifaces(to, i) > 1)
		memcpy(p->dst_mac, i[1].mac, sizeof p->dst_mac);
}

static struct packet packet_of(const struct endpoint *from, const struct endpoint *to, uint8_t protocol)
{
	struct packet p = {.src = from->ip, .dst = to->ip, .protocol = protocol, .hops = 64};

	set_macs(&p, from->machine, to->machine);
	return p;
}

static size_t mtu_between(const struct endpoint *from, const struct endpoint *to)
{
	return from->machine == to->machine ? LO_MTU : ETHERNET_MTU;
}

/* ---- TCP ---- */

static unsigned side_of(const struct flow *f)
{
	return f == &f->conn->flow[0] ? 0 : 1;
}

/* Initial sequence numbers: of no meaning, but not alike. */
static uint32_t first_number(const struct conn *c, unsigned side)
{
	uint64_t x = (c->number * 2 + side + 1) * 0x9e3779b97f4a7c15u;

	return (uint32_t)(x >> 32);
}

static uint8_t flags_of(const struct conn *c, unsigned side, const struct segment *g)
{
	switch (g->kind) {
	case SEG_SYN:
		return FRAME_SYN;
	case SEG_SYN_ACK:
		return FRAME_SYN | FRAME_ACK;
	case SEG_RESET:
		return FRAME_RST | FRAME_ACK;
	case SEG_DATA:
		return (uint8_t)(FRAME_ACK | (g->fin ? FRAME_FIN : 0));
	default:
		return FRAME_ACK;
	}
}

/* The header of g; `from`: the number of its first byte in the flow. */
static struct tcp_header header_of(const struct flow *f, const struct segment *g, uint64_t from, bool after_fin)
{
	const struct conn *c = f->conn;
	unsigned side = side_of(f);
	const struct endpoint *src = &c->who[side], *dst = &c->who[!side];
	struct tcp_header h = {.src = src->port, .dst = dst->port, .flags = flags_of(c, side, g)};
	bool syn = g->kind == SEG_SYN || g->kind == SEG_SYN_ACK;

	h.seq = first_number(c, side) + (syn ? 0 : 1 + (uint32_t)from + after_fin);
	/* Who never answered the SYN has no numbers of its own. */
	if (g->kind == SEG_RESET && side == 1 && !c->answered)
		h.seq = 0;
	if (g->kind == SEG_PROBE) /* the number of a byte that was acknowledged: whoever gets it answers */
		h.seq--;
	if (h.flags & FRAME_ACK)
		h.ack = first_number(c, !side) + 1 + (uint32_t)g->ack + g->ack_fin;
	if (syn)
		h.mss = (uint16_t)conn_mss(c);
	h.window = g->kind == SEG_RESET ? 0 : syn ? 65535 : (uint32_t)MIN(g->edge - MIN(g->ack, g->edge), (uint64_t)UINT32_MAX);
	return h;
}

/* Bytes from..upto of the flow into out; false when they are not kept any more, since nobody will read them. */
static bool payload(const struct flow *f, uint64_t from, uint64_t upto, uint8_t *out)
{
	if (from < f->read || upto - f->read > f->buf.len)
		return false;
	bytes_peek_at(&f->buf, (size_t)(from - f->read), out, (size_t)(upto - from));
	return true;
}

/* A segment of no more than the greatest size. */
static void take_segment(struct taken *t, struct flow *f, const struct segment *g, uint64_t from, uint64_t upto, bool after_fin)
{
	struct conn *c = f->conn;
	unsigned side = side_of(f);
	struct packet p = packet_of(&c->who[side], &c->who[!side], K_IPPROTO_TCP);
	struct tcp_header h = header_of(f, g, from, after_fin);
	uint8_t *out = c->net->capture->scratch;
	size_t len = (size_t)(upto - from), header = FRAME_TCP_HEADER + (h.flags & FRAME_SYN ? 8 : 0);
	bool known = payload(f, from, upto, out + header);

	if (len && upto == g->upto)
		h.flags |= FRAME_PSH;
	if (upto != g->upto)
		h.flags &= (uint8_t)~FRAME_FIN;
	frame_tcp(out, &p, &h, known ? len : 0);
	p.data = out;
	p.len = header + len;
	t->headers = known ? 0 : 14 + (ip_is_v4(&p.src) ? 20 : 40) + header;
	frame_send(&p, SIZE_MAX, take, t);
}

static void take_all(struct taken *t, struct flow *f, const struct segment *g, uint64_t from, bool after_fin)
{
	uint64_t mss = conn_mss(f->conn);
	uint64_t upto = g->kind == SEG_DATA ? MAX(g->upto, from) : from;

	if (!t->n->capture->frame)
		return;
	do {
		uint64_t end = MIN(from + mss, upto);
		take_segment(t, f, g, from, end, after_fin);
		from = end;
	} while (from < upto);
}

static void report_tcp(struct flow *f, enum traffic_stage stage, enum traffic_kind what, uint64_t from, uint64_t upto)
{
	struct conn *c = f->conn;
	const unsigned side = side_of(f);
	struct capture_traffic t = {VIA_TCP, stage, what, CAPTURE_TCP_KEY(c->number), side, conn_node(c, side), conn_node(c, !side),
				    .port = c->who[1].port, .upto = upto, .end_at = f->end_at, .len = (size_t)(upto - from)};
	char *data;

	if (!c->net->capture->traffic)
		return;
	data = arena_alloc(c->net->k->arena, t.len + 1);
	if (t.len && stage != TRAFFIC_DROPPED && payload(f, from, upto, (uint8_t *)data))
		t.data = data;
	c->net->capture->traffic(c->net, &t);
	arena_release(c->net->k->arena, data, t.len + 1);
}

static void report_segment(struct flow *f, enum traffic_stage stage, const struct segment *g, uint64_t from)
{
	if (g->kind == SEG_SYN)
		report_tcp(f, stage, TRAFFIC_CONNECT, 0, 0);
	if (g->kind == SEG_RESET)
		report_tcp(f, stage, side_of(f) && !f->conn->answered ? TRAFFIC_REFUSAL : TRAFFIC_RESET, 0, 0);
	if (g->kind == SEG_DATA && g->upto > from)
		report_tcp(f, stage, TRAFFIC_DATA, stage == TRAFFIC_SENT ? from : g->upto, g->upto);
	if (g->kind == SEG_DATA && g->fin)
		report_tcp(f, stage, TRAFFIC_CLOSE, 0, 0);
}

void capture_tcp_written(struct flow *f, size_t n, bool is_forged)
{
	report_tcp(f, is_forged ? TRAFFIC_FORGED : TRAFFIC_WRITTEN, TRAFFIC_DATA, f->written - n, f->written);
}

void capture_tcp_dropped(struct flow *f, uint64_t from, uint64_t upto)
{
	report_tcp(f, TRAFFIC_DROPPED, TRAFFIC_DATA, from, upto);
}

void capture_tcp_closed(struct flow *f)
{
	report_tcp(f, TRAFFIC_WRITTEN, TRAFFIC_CLOSE, 0, 0);
}

void capture_tcp_read(struct flow *f)
{
	report_tcp(f, TRAFFIC_READ, TRAFFIC_DATA, f->read, f->read);
}

void capture_tcp_sent(struct flow *f, const struct segment *g, uint64_t from)
{
	struct net *n = f->conn->net;
	struct taken t = {.n = n, .node = conn_node(f->conn, side_of(f)), .at_ns = n->k->clock.now_ns};

	report_segment(f, TRAFFIC_SENT, g, from);
	take_all(&t, f, g, from, f->fin_sent && !(g->kind == SEG_DATA && g->fin));
}

void capture_tcp_arrived(struct flow *f, const struct segment *g)
{
	struct net *n = f->conn->net;
	unsigned side = side_of(f);
	struct taken t = {.n = n, .node = conn_node(f->conn, !side), .at_ns = n->k->clock.now_ns};

	report_segment(f, TRAFFIC_ARRIVED, g, f->arrived);
	if (node_index(t.node) == node_index(conn_node(f->conn, side)))
		return;
	take_all(&t, f, g, f->arrived, f->fin_arrived && !(g->kind == SEG_DATA && g->fin));
}

void capture_tcp_again(struct flow *f, const struct segment *g, int64_t at_ns)
{
	struct net *n = f->conn->net;
	struct taken t = {.n = n, .node = conn_node(f->conn, side_of(f)), .at_ns = MAX(at_ns, n->k->clock.now_ns), .owner = f};

	take_all(&t, f, g, f->arrived, f->fin_arrived && !(g->kind == SEG_DATA && g->fin));
}

void capture_tcp_forged(struct flow *f, bool reset)
{
	struct net *n = f->conn->net;
	struct taken t = {.n = n, .node = conn_node(f->conn, !side_of(f)), .at_ns = n->k->clock.now_ns};
	const struct flow *back = &f->conn->flow[!side_of(f)];
	struct segment g = {.kind = reset ? SEG_RESET : SEG_DATA, .upto = f->arrived, .fin = !reset, .ack = back->arrived,
			    .ack_fin = back->fin_arrived, .edge = back->edge_told};

	report_segment(f, TRAFFIC_FORGED, &g, f->arrived);
	take_all(&t, f, &g, f->arrived, f->fin_arrived);
}

/* ---- Unix streams ---- */

/* connect(2) makes the server's socket, so the client's is the older one. */
void capture_unix(const struct sock *from, const struct sock *to, enum traffic_kind what, const void *data, size_t len)
{
	const struct capture_traffic t = {VIA_UNIX, TRAFFIC_SENT, what, 2 * MIN(from->id, to->id) + 1, from->id > to->id,
					  from->node, to->node, .data = data, .len = len};

	if (from->net->capture->traffic && from->type == K_SOCK_STREAM)
		from->net->capture->traffic(from->net, &t);
}

/* ---- UDP ---- */

static void report_udp(struct net *n, const struct node *at, const struct capture_datagram *d)
{
	struct capture_traffic t = {VIA_UDP, TRAFFIC_SENT, TRAFFIC_DATA, d->ident, 0, d->from_node, d->to_node,
				    .data = d->data, .len = d->len};

	if (node_index(at) == node_index(d->from_node))
		n->capture->traffic(n, &t);
	t.stage = TRAFFIC_ARRIVED;
	if (node_index(at) == node_index(d->to_node))
		n->capture->traffic(n, &t);
}

/* An answer quotes the datagram that it is about, as far as 576 bytes go (RFC 1812), or 1280 (RFC 4443). */
static size_t quote(uint8_t *out, const struct capture_datagram *d)
{
	struct packet about = packet_of(&d->to, &d->from, K_IPPROTO_UDP);
	uint8_t *ip = out + FRAME_ICMP_HEADER, *udp;
	size_t head = frame_ip(ip, &about, FRAME_UDP_HEADER + d->len);

	udp = ip + head;
	memcpy(udp + FRAME_UDP_HEADER, d->data, d->len);
	frame_udp(udp, &about, d->to.port, d->from.port, d->len);
	return MIN(head + FRAME_UDP_HEADER + d->len, (size_t)(ip_is_v4(&about.src) ? 576 - 28 : 1280 - 48));
}

void capture_udp(struct net *n, const struct node *at, const struct capture_datagram *d)
{
	struct taken t = {.n = n, .node = at, .at_ns = n->k->clock.now_ns};
	struct packet p = packet_of(&d->from, &d->to, d->refused ? K_IPPROTO_ICMP : K_IPPROTO_UDP);
	uint8_t *out = n->capture->scratch;

	if (n->capture->traffic && !d->refused)
		report_udp(n, at, d);
	if (!n->capture->frame)
		return;
	p.hops = d->refused ? 64 : d->hops;
	p.tclass = d->refused ? 0 : d->tclass;
	p.ident = d->ident;
	p.data = out;
	if (d->refused) {
		p.len = quote(out, d);
		p.len += frame_icmp_refused(out, &p, p.len);
	} else {
		memcpy(out + FRAME_UDP_HEADER, d->data, d->len);
		p.len = d->len + frame_udp(out, &p, d->from.port, d->to.port, d->len);
	}
	frame_send(&p, mtu_between(&d->from, &d->to), take, &t);
}
