/* Segments that do not arrive, or may not be sent: what is sent again and when, and who gives up. */
#include "netsim/tcp/tcp_flow.h"

#include "base/mem.h"
#include "netsim/machine.h"
#include "netsim/path.h"

enum { DUPLICATE_ACKS = 3 };

static void drop_first(struct flow *f)
{
	struct segment *g = list_first(&f->segments, struct segment, link);

	list_del(&g->link);
	arena_release_of(flow_arena(f), g);
}

static bool has_data(const struct flow *f)
{
	list_each(g, &f->segments, struct segment, link)
		if (g->kind == SEG_DATA)
			return true;
	return false;
}

static int64_t user_timeout_ns(const struct tcp *t)
{
	return (int64_t)t->sock.opt[OPT_TCP_USER_TIMEOUT] * NS_PER_MS;
}

/* The time of so many retries, and of the wait for an answer to the last: tcp_model_timeout(). */
static int64_t retries_ns(unsigned retries)
{
	int64_t sum = 0;

	for (unsigned i = 0; i <= retries; i++)
		sum += MIN(TCP_RTO_MIN_NS << i, TCP_RTO_MAX_NS);
	return sum;
}

/* How long t goes on trying. By TCP_USER_TIMEOUT never without a second try: tcp_clamp_rto_to_user_timeout(). */
static int64_t patience_ns(const struct tcp *t)
{
	unsigned most = t->sock.file || t->listener ? TCP_RETRIES2 : TCP_ORPHAN_RETRIES;
	int64_t user_ns = user_timeout_ns(t);

	return user_ns ? MAX(user_ns, TCP_RTO_MIN_NS) : retries_ns(most);
}

static int64_t end_deadline_ns(const struct flow *f, const struct tcp *t)
{
	return vclock_add(f->lost_since_ns, patience_ns(t));
}

/* t has tried for long enough: tcp_write_timeout() of net/ipv4/tcp_timer.c. */
static bool gives_up(const struct flow *f, const struct tcp *t)
{
	return f->conn->net->k->clock.now_ns >= end_deadline_ns(f, t);
}

/* That ARP has failed meanwhile ends no connection, but is told in place of the time-out: sk_err_soft in tcp_write_err(). */
static int timeout_error(const struct flow *f, const struct tcp *t)
{
	const struct node *other = conn_node(f->conn, !t->side);
	bool gone = other && other->machine && other->machine->dark;

	return gone && f->conn->net->k->clock.now_ns - f->lost_since_ns >= TCP_NEIGHBOUR_NS ? EHOSTUNREACH : ETIMEDOUT;
}

/* It will send something before long: what is not acknowledged again, or a probe of the closed window. */
bool tcp_awaits_ack(struct tcp *t)
{
	const struct flow *out = tcp_out(t);

	return out->acked < out->written || (out->fin_queued && !out->fin_acked);
}

/* The other end has given up, and with it went what it had acknowledged: t sends again, and hears of it. */
static void send_to_nobody(struct tcp *t)
{
	struct flow *out = tcp_out(t);
	struct segment *g = flow_send(out, SEG_DATA, 0);

	g->upto = out->sent;
	g->fin = out->fin_sent;
	if (t->conn->net->capture) {
		flow_acknowledge(t, g);
		capture_tcp_sent(out, g, out->sent);
	}
}

/* Whoever waits for an acknowledgement that cannot come any more. True: somebody gave up, and f is empty. */
static bool time_out(struct flow *f)
{
	struct conn *c = f->conn;
	unsigned from = f == &c->flow[0] ? 0 : 1;
	struct tcp *sender = c->end[from], *receiver = c->end[!from];

	if (has_data(f) && (!sender || gives_up(f, sender))) {
		flow_drop_segments(f);
		if (sender)
			tcp_on_timeout(sender, timeout_error(f, sender));
		if (c->end[!from] && tcp_awaits_ack(c->end[!from]))
			send_to_nobody(c->end[!from]);
		return true;
	}
	if (receiver && tcp_awaits_ack(receiver) && gives_up(f, receiver)) {
		flow_drop_segments(f);
		tcp_on_timeout(receiver, timeout_error(f, receiver));
		/* The sender's data went with f. It must send again, or it would wait without end. */
		if (c->net->resends_dropped_data && c->end[from] && tcp_awaits_ack(c->end[from]))
			send_to_nobody(c->end[from]);
		return true;
	}
	return false;
}

/* When one of the ends has waited for an acknowledgement for as long as it wants to. */
static int64_t deadline_ns(const struct flow *f)
{
	struct conn *c = f->conn;
	unsigned from = f == &c->flow[0] ? 0 : 1;
	struct tcp *sender = c->end[from], *receiver = c->end[!from];
	int64_t at = sender && has_data(f) ? end_deadline_ns(f, sender) : VCLOCK_NEVER;

	return receiver && tcp_awaits_ack(receiver) ? MIN(at, end_deadline_ns(f, receiver)) : at;
}

static int64_t one_way_ns(const struct flow *f)
{
	struct conn *c = f->conn;
	unsigned from = f == &c->flow[0] ? 0 : 1;

	return net_link(c->net, conn_node(c, from), conn_node(c, !from))->latency_ns;
}

/* Data that is lost holds up what follows it anyway, so only data that has arrived without an acknowledgement counts here. */
bool tcp_is_stalled(struct tcp *t)
{
	struct flow *out = tcp_out(t);
	const struct conn *c = t->conn;

	if (!out->is_stalled && c->net->senders_await_ack && out->acked < out->arrived &&
	    c->net->k->clock.now_ns - out->unacked_since_ns >= TCP_RTO_MIN_NS + 2 * one_way_ns(out))
		out->is_stalled = link_is_blocked(c->net, conn_node(c, !t->side), conn_node(c, t->side));
	return out->is_stalled;
}

static bool is_held(const struct flow *f)
{
	return !list_empty(&f->held.in_net);
}

/* Times the connection out, unless a lost segment is being sent again: time_out() then decides. */
static void on_unanswered_data(struct timer *timer)
{
	struct tcp *t = container_of(timer, struct tcp, unanswered_data);
	struct flow *out = tcp_out(t), *in = tcp_in(t);
	struct vclock *clock = &out->conn->net->k->clock;

	if ((out->lost || in->lost) && !is_held(out) && !is_held(in)) {
		timer_arm(clock, timer, vclock_add(clock->now_ns, TCP_RTO_MIN_NS), on_unanswered_data);
		return;
	}
	if (out->lost) /* nobody sends that again; segments that are only late still arrive */
		flow_drop_segments(out);
	tcp_on_timeout(t, ETIMEDOUT);
}

/*
 * Arms or cancels the timeout for sent data whose acknowledgement is late, although no segment was lost. A sender cannot
 * tell the two apart. Without TCP_USER_TIMEOUT, only a fault that holds the segments can last long enough. `t` may be NULL.
 */
static void tcp_watch_acks(struct tcp *t)
{
	const struct flow *out;
	struct vclock *clock;
	int64_t wait_ns;

	if (!t || t->state == TCP_CLOSE || t->state == TCP_TIME_WAIT || !t->sock.net->times_out_without_loss)
		return;
	out = tcp_out(t);
	clock = &t->sock.net->k->clock;
	if ((out->acked >= out->sent && (!out->fin_sent || out->fin_acked)) ||
	    !(user_timeout_ns(t) || is_held(out) || is_held(tcp_in(t)))) {
		timer_cancel(clock, &t->unanswered_data);
		return;
	}
	wait_ns = MAX(patience_ns(t), TCP_RTO_MIN_NS + 2 * one_way_ns(out));
	timer_arm(clock, &t->unanswered_data, MAX(vclock_add(out->unacked_since_ns, wait_ns), clock->now_ns), on_unanswered_data);
}

/* Three segments behind it say that it is missing, and it is sent again after a round trip (RFC 5681, fast retransmit). */
static int64_t fast_retransmit_ns(const struct flow *f, const struct segment *g)
{
	unsigned behind = 0;

	if (!f->conn->net->shaped || g->kind != SEG_DATA)
		return 0;
	list_each(next, &f->segments, struct segment, link)
		behind += next != g && next->kind == SEG_DATA;
	return behind >= DUPLICATE_ACKS ? 2 * one_way_ns(f) : 0;
}

/* The segment did not arrive; it is sent again after the retransmission timeout, and nothing behind it is of use before. */
static void send_again(struct flow *f, struct segment *g, enum link_fate fate)
{
	struct vclock *clock = &f->conn->net->k->clock;
	int64_t rto = g->kind == SEG_SYN_ACK || g->kind == SEG_HANDSHAKE_ACK ? TCP_SYN_RTO_NS : TCP_RTO_MIN_NS;

	if (!f->lost++)
		f->lost_since_ns = clock->now_ns;
	if (time_out(f))
		return;
	if (f->lost == 1 && fast_retransmit_ns(f, g))
		rto = fast_retransmit_ns(f, g);
	g->at_ns = MIN(vclock_add(clock->now_ns, MIN(rto << MIN(f->lost - 1, 20u), TCP_RTO_MAX_NS)), deadline_ns(f));
	if (fate == LINK_LOST) /* otherwise the receiver has dropped it, as a hung server with a full backlog does */
		f->conn->net->retransmit_ns = MAX(f->conn->net->retransmit_ns, g->at_ns);
	if (f->conn->net->capture)
		capture_tcp_again(f, g, g->at_ns - one_way_ns(f));
	flow_schedule(f);
}

/* A lost acknowledgement, with nothing behind it but others, is told by whatever its sender sends next. */
void flow_hurry(struct flow *f)
{
	struct segment *first = list_first(&f->segments, struct segment, link);

	list_each(g, &f->segments, struct segment, link)
		if (g->kind != SEG_ACK && g->kind != SEG_PROBE && g->kind != SEG_PROBE_ACK)
			return;
	if (!first || !f->lost)
		return;
	first->at_ns = vclock_add(f->conn->net->k->clock.now_ns, one_way_ns(f));
	f->lost -= f->lost > 1; /* it does not count as one more try */
	timer_cancel(&f->conn->net->k->clock, &f->timer);
	flow_schedule(f);
}

void flow_supersede(struct flow *f)
{
	struct segment *first = list_first(&f->segments, struct segment, link);

	if (!first || first->kind != SEG_HANDSHAKE_ACK)
		return;
	drop_first(f);
	f->lost = 0;
	timer_cancel(&f->conn->net->k->clock, &f->timer);
	flow_schedule(f);
}

/* It is lost, and nobody sends it again: who sent a SYN or a probe tries again itself, and what follows the end of a handshake ends
 * it, too. A reset comes again only if it answers somebody who goes on sending. */
static bool lost_for_good(const struct flow *f, const struct segment *g)
{
	struct conn *c = f->conn;
	struct tcp *to = c->end[f == &c->flow[0] ? 1 : 0];

	switch (g->kind) {
	case SEG_SYN:
	case SEG_PROBE:
	case SEG_PROBE_ACK:
		return true;
	case SEG_HANDSHAKE_ACK:
		return !to || has_data(f);
	case SEG_RESET:
		return !(to && tcp_awaits_ack(to));
	default:
		return false;
	}
}

/* The first segment is there, but nobody takes it. Later nobody may be left who asks for the end of a handshake. */
static bool dropped(const struct flow *f, const struct segment *g)
{
	struct conn *c = f->conn;
	struct tcp *to = c->end[f == &c->flow[0] ? 1 : 0];

	return to ? tcp_drops(to, g) : f->lost && g->kind == SEG_HANDSHAKE_ACK;
}

static enum link_fate fate_of(struct flow *f, const struct segment *g)
{
	struct conn *c = f->conn;
	unsigned from = f == &c->flow[0] ? 0 : 1;

	if (c->silenced) {
		++*c->silenced;
		return LINK_LOST;
	}
	if (f->late && g->kind == SEG_DATA && g->upto > f->late_from) {
		++*f->late;
		f->held.count = f->late;
		list_add_tail(&c->net->link_held, &f->held.in_net);
		return LINK_HELD;
	}
	return link_arrives(c->net, conn_node(c, from), conn_node(c, !from), g->kind == SEG_SYN ? PACKET_SYN : PACKET_TCP, &f->held);
}

/* Does the first segment, which is due, arrive? If not it is gone, or comes later. */
bool flow_first_arrives(struct flow *f, struct segment *g)
{
	struct conn *c = f->conn;
	bool drop = dropped(f, g);
	enum link_fate fate;

	if (net_plain(c->net) && !f->lost && !drop && !f->late && !c->silenced)
		return true;
	if (f->lost && c->net->k->clock.now_ns >= deadline_ns(f) && time_out(f))
		return false;
	fate = fate_of(f, g);
	switch (fate) {
	case LINK_PASSES:
		if (drop)
			break;
		f->lost = 0;
		return true;
	case LINK_HELD:
		tcp_watch_acks(c->end[0]);
		tcp_watch_acks(c->end[1]);
		return false;
	case LINK_LOST:
		break;
	}
	if (fate == LINK_LOST && g->kind == SEG_SYN && c->end[0] && timer_armed(&c->end[0]->timer))
		c->net->retransmit_ns = MAX(c->net->retransmit_ns, c->end[0]->timer.at_ns);
	if (lost_for_good(f, g)) {
		drop_first(f);
		flow_schedule(f);
	} else {
		send_again(f, g, fate);
	}
	return false;
}

/* ---- a window that stays closed ---- */

static void closed_for_long(struct timer *timer)
{
	tcp_on_timeout(container_of(timer, struct tcp, closed), ETIMEDOUT);
}

/* tcp_probe_timer(): TCP_USER_TIMEOUT counts from the first probe on, whether the other end answers or not. */
void tcp_watch_window(struct tcp *t)
{
	const struct flow *out = tcp_out(t);
	struct vclock *clock = &out->conn->net->k->clock;
	int64_t user_ns = user_timeout_ns(t);

	tcp_watch_acks(t);
	if (!user_ns || out->written == out->sent || out->sent < out->edge || out->acked < out->sent)
		timer_cancel(clock, &t->closed);
	else if (!timer_armed(&t->closed))
		timer_arm(clock, &t->closed, vclock_add(clock->now_ns, TCP_RTO_MIN_NS + user_ns), closed_for_long);
}
