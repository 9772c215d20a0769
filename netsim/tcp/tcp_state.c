/* How TCP connections end, and what their sockets do by the clock. The names of the kernel's functions are given where their
 * order of checks is kept. */
#include "netsim/capture.h"
#include "netsim/tcp/tcp.h"

#include "base/err.h"
#include "base/mem.h"
#include "netsim/machine.h"
#include "netsim/port.h"
#include "netsim/tcp/tcp_message.h"

#include <string.h>

static void tcp_timer(struct timer *timer);

static struct kern *tcp_kern(const struct tcp *t)
{
	return t->sock.net->k;
}

void tcp_arm(struct tcp *t, int64_t rel_ns)
{
	struct vclock *clock = &tcp_kern(t)->clock;

	timer_arm(clock, &t->timer, vclock_add(clock->now_ns, rel_ns), tcp_timer);
}

/* The program has closed it (or never had it): nobody will look at it again. */
static bool orphan(const struct tcp *t)
{
	return !t->sock.file && !t->listener;
}

void tcp_tell(struct tcp *t, const char *what)
{
	if (t->sock.net->connection && t->conn && !t->side)
		t->sock.net->connection(&t->sock, what);
}

static void count_end(struct tcp *t, enum net_count how)
{
	if (!t->sock.counted)
		return;
	t->sock.counted = false;
	tcp_tell(t, how == NET_CLOSED ? "closed" : t->sock.err == ETIMEDOUT ? "timed out" : "reset");
	net_count(t->sock.net, t->sock.node, NET_OPEN, -1);
	net_count(t->sock.net, t->sock.node, how, 1);
}

static void stop_timers(struct tcp *t)
{
	timer_cancel(&tcp_kern(t)->clock, &t->timer);
	timer_cancel(&tcp_kern(t)->clock, &t->uncork);
	timer_cancel(&tcp_kern(t)->clock, &t->closed);
	timer_cancel(&tcp_kern(t)->clock, &t->unanswered_data);
	tcp_keep_end(t);
}

/* ---- ends ---- */

static void leave_listener(struct tcp *t)
{
	struct tcp *l = t->listener;

	if (!l)
		return;
	list_del(&t->in_listener);
	if (t->queued)
		l->nqueued--;
	else
		l->nembryos--;
	t->listener = NULL;
}

static void tcp_free(struct tcp *t)
{
	struct arena *a = sock_arena(&t->sock);

	ENSURE(!t->nqueued && !t->nembryos);
	count_end(t, NET_CLOSED);
	leave_listener(t);
	stop_timers(t);
	conn_leave(t);
	sock_fini(&t->sock);
	arena_release_of(a, t);
}

void tcp_destroy(struct sock *s)
{
	struct tcp *t = tcp_of(s);

	list_each_safe(child, tmp, &t->queue, struct tcp, in_listener)
		leave_listener(child);
	list_each_safe(child, tmp, &t->embryos, struct tcp, in_listener)
		leave_listener(child);
	tcp_free(t);
}

void tcp_finish(struct tcp *t)
{
	stop_timers(t);
	count_end(t, NET_CLOSED);
	t->state = TCP_CLOSE;
	t->sock.has_peer = false;
	t->sock.shut = SOCK_SHUT_BOTH;
	if (!t->sock.port_locked)
		port_release(&t->sock);
	if (orphan(t) || (t->listener && !t->queued)) {
		tcp_free(t);
		return;
	}
	sock_notify(&t->sock, 0);
}

/* tcp_need_reset() of net/ipv4/tcp.c. */
static bool other_end_knows(const struct tcp *t)
{
	return t->state == TCP_ESTABLISHED || t->state == TCP_CLOSE_WAIT || t->state == TCP_FIN_WAIT1 ||
	       t->state == TCP_FIN_WAIT2 || t->state == TCP_SYN_RECV;
}

/* Tells the other end that this one is gone. The caller decides what becomes of t. */
static void send_reset(struct tcp *t)
{
	count_end(t, NET_RESET);
	tcp_drop_unsent(t);
	tcp_send_reset(t->conn, t->side);
}

void tcp_reset_both(struct tcp *t)
{
	t->sock.err = ECONNRESET;
	send_reset(t);
	tcp_finish(t);
}

static void tcp_stop_listening(struct tcp *t)
{
	t->sock.listening = false;
	while (!list_empty(&t->queue)) {
		struct tcp *child = list_first(&t->queue, struct tcp, in_listener);
		if (other_end_knows(child))
			send_reset(child);
		tcp_free(child);
	}
	/* Clients hear of it when they say something. */
	while (!list_empty(&t->embryos))
		tcp_free(list_first(&t->embryos, struct tcp, in_listener));
}

/* The connection has ended, here first: what remains holds the port for a while, in an object of its own, since the
 * program's socket is free for something else (tcp_time_wait() of net/ipv4/tcp_minisocks.c). */
static void time_wait(struct tcp *t)
{
	struct sock *s = &t->sock;
	struct tcp *rest;

	if (s->port) {
		rest = tcp_alloc(s->net, s->node, &s->cred, s->family);
		memcpy(rest->sock.opt, s->opt, sizeof s->opt);
		rest->sock.machine = s->machine;
		rest->sock.local = s->local;
		rest->sock.remote = s->remote;
		rest->sock.time_wait_ns = tcp_kern(t)->clock.now_ns;
		rest->state = TCP_TIME_WAIT;
		port_inherit(&rest->sock, s);
		tcp_arm(rest, TCP_TIME_WAIT_NS);
	}
	tcp_finish(t);
}

void tcp_send_fin(struct tcp *t)
{
	if (t->state == TCP_ESTABLISHED || t->state == TCP_SYN_RECV)
		t->state = TCP_FIN_WAIT1;
	else if (t->state == TCP_CLOSE_WAIT)
		t->state = TCP_LAST_ACK;
	else
		return;
	tcp_out(t)->fin_queued = true;
	tcp_push(t, false);
}

/* ---- ending ---- */

/* tcp_fin() of net/ipv4/tcp_input.c. */
void tcp_on_fin(struct tcp *t)
{
	t->sock.shut |= SOCK_SHUT_RCV;
	t->done = true;
	switch (t->state) {
	case TCP_ESTABLISHED:
		t->state = TCP_CLOSE_WAIT;
		break;
	case TCP_FIN_WAIT1:
		t->state = TCP_CLOSING;
		break;
	case TCP_FIN_WAIT2:
		time_wait(t);
		return;
	default:
		break;
	}
	sock_notify(&t->sock, 0);
}

/* The program has closed it, the other end has not: how long that may take, or TCP_LINGER2 says that it may not. */
static void await_fin(struct tcp *t)
{
	int s = t->sock.opt[OPT_TCP_LINGER2];

	if (s >= 0) {
		tcp_arm(t, s * NS_PER_S);
		return;
	}
	send_reset(t);
	tcp_free(t);
}

void tcp_on_fin_acked(struct tcp *t)
{
	switch (t->state) {
	case TCP_FIN_WAIT1:
		t->state = TCP_FIN_WAIT2;
		if (orphan(t))
			await_fin(t);
		else
			sock_notify(&t->sock, 0);
		break;
	case TCP_CLOSING:
		time_wait(t);
		break;
	case TCP_LAST_ACK:
		tcp_finish(t);
		break;
	default:
		break;
	}
}

/* tcp_reset() of net/ipv4/tcp_input.c. */
void tcp_on_reset(struct tcp *t)
{
	switch (t->state) {
	case TCP_CLOSE:
		return;
	case TCP_SYN_SENT:
		t->sock.err = ECONNREFUSED;
		tcp_tell(t, "refused");
		break;
	case TCP_CLOSE_WAIT:
		t->sock.err = EPIPE;
		break;
	default:
		t->sock.err = ECONNRESET;
	}
	count_end(t, NET_RESET);
	tcp_finish(t);
}

/* tcp_write_err() of net/ipv4/tcp_timer.c. */
void tcp_on_timeout(struct tcp *t, int err)
{
	t->sock.err = err;
	count_end(t, NET_RESET);
	tcp_finish(t);
}

/* tcp_send_active_reset(): it may yet reach somebody. */
void tcp_give_up(struct tcp *t)
{
	send_reset(t);
	tcp_on_timeout(t, ETIMEDOUT);
}

void tcp_break(struct conn *c)
{
	bool outer = !c->delivering;

	c->delivering = true;
	for (int i = 0; i < 2; i++) {
		if (c->net->capture && c->end[i])
			capture_tcp_forged(&c->flow[!i], true);
		if (c->end[i])
			tcp_on_reset(c->end[i]);
	}
	if (outer)
		conn_delivered(c);
}

bool tcp_end(struct tcp *t)
{
	struct flow *in = tcp_in(t);

	if (t->state != TCP_ESTABLISHED || in->end_at != UINT64_MAX)
		return false;
	in->end_at = in->arrived;
	if (t->conn->net->capture)
		capture_tcp_forged(in, false);
	tcp_on_fin(t);
	return true;
}

void tcp_cut(struct tcp *t)
{
	struct flow *in = tcp_in(t);
	struct tcp *sender = t->conn->end[!t->side];

	ENSURE(t->conn->delivering && sender != t);
	in->end_at = MIN(in->end_at, in->cut_at);
	in->cut_at = 0;
	if (in->cuts)
		++*in->cuts;
	if (t->conn->net->capture) {
		capture_tcp_forged(in, false);
		capture_tcp_forged(tcp_out(t), true);
	}
	if (sender)
		tcp_on_reset(sender);
}

bool tcp_refuses_data(const struct tcp *t)
{
	return (t->sock.shut & SOCK_SHUT_RCV) && (t->state == TCP_FIN_WAIT1 || t->state == TCP_FIN_WAIT2);
}

void tcp_disconnect(struct tcp *t)
{
	struct sock *s = &t->sock;

	stop_timers(t);
	if (t->state == TCP_LISTEN) {
		tcp_stop_listening(t);
	} else if (other_end_knows(t)) {
		send_reset(t);
		s->err = ECONNRESET;
	} else if (t->state == TCP_SYN_SENT) {
		s->err = ECONNRESET;
	}
	count_end(t, NET_CLOSED);
	conn_leave(t);
	if (!s->port_locked && t->state != TCP_CLOSE)
		port_release(s);
	if (!t->addr_chosen)
		s->local.ip = s->family == K_AF_INET ? ip4(0) : ip_none;
	s->remote = (struct netaddr){0};
	s->has_peer = false;
	s->shut = 0;
	t->state = TCP_CLOSE;
	t->done = t->nospace = false;
	sock_notify(s, 0);
}

/* inet_shutdown() of net/ipv4/af_inet.c. */
int tcp_shutdown(struct sock *s, int how)
{
	struct tcp *t = tcp_of(s);
	unsigned bits = (unsigned)how + 1; /* SHUT_RD, SHUT_WR, SHUT_RDWR become the bits of SOCK_SHUT_* */
	int rc = 0;

	if (t->attempt == ATTEMPT_UNDER_WAY)
		t->attempt = t->state == TCP_SYN_SENT || t->state == TCP_CLOSE ? ATTEMPT_BROKEN : ATTEMPT_CONNECTED;
	switch (t->state) {
	case TCP_LISTEN:
		if (!(bits & SOCK_SHUT_RCV))
			break;
		/* fall through */
	case TCP_SYN_SENT:
		tcp_disconnect(t);
		t->attempt = ATTEMPT_NONE;
		break;
	case TCP_CLOSE:
		rc = -ENOTCONN;
		/* fall through */
	default:
		s->shut |= bits;
		if (bits & SOCK_SHUT_SND)
			tcp_send_fin(t);
		break;
	}
	sock_notify(s, 0);
	return rc;
}

/* sk_stream_closing() of net/core/stream.c. */
bool tcp_lingers(struct sock *s)
{
	struct tcp *t = tcp_of(s);

	if (!s->opt[OPT_LINGER] || !s->opt[OPT_LINGER_S] || !t->conn || t->state == TCP_CLOSE || t->state == TCP_SYN_SENT ||
	    tcp_readable(t))
		return false;
	s->shut = SOCK_SHUT_BOTH;
	tcp_send_fin(t);
	return t->state == TCP_FIN_WAIT1 || t->state == TCP_CLOSING || t->state == TCP_LAST_ACK;
}

/* __tcp_close() of net/ipv4/tcp.c. */
void tcp_close(struct sock *s)
{
	struct tcp *t = tcp_of(s);

	if (t->conn && s->net->capture)
		capture_tcp_closed(tcp_out(t));
	s->shut = SOCK_SHUT_BOTH;
	if (t->state == TCP_LISTEN) {
		tcp_stop_listening(t);
		tcp_free(t);
		return;
	}
	if (t->state == TCP_CLOSE || t->state == TCP_SYN_SENT) {
		tcp_free(t);
		return;
	}
	tcp_note_message(t, NULL, 0);
	/* Data that nobody will read, or SO_LINGER with no time: the other end gets a reset. */
	if (tcp_readable(t) || (s->opt[OPT_LINGER] && !s->opt[OPT_LINGER_S])) {
		if (other_end_knows(t) || tcp_readable(t))
			send_reset(t);
		tcp_free(t);
		return;
	}
	tcp_send_fin(t);
	if (t->state == TCP_FIN_WAIT2)
		await_fin(t);
}

void tcp_vanish(struct sock *s)
{
	struct tcp *t = tcp_of(s);

	if (t->conn && s->net->capture)
		capture_tcp_closed(tcp_out(t));
	if (t->listener)
		return; /* goes with its listener */
	while (!list_empty(&t->queue))
		tcp_free(list_first(&t->queue, struct tcp, in_listener));
	while (!list_empty(&t->embryos))
		tcp_free(list_first(&t->embryos, struct tcp, in_listener));
	if (t->conn)
		tcp_drop_unsent(t);
	count_end(t, NET_RESET);
	if (!s->file) {
		tcp_free(t);
		return;
	}
	s->listening = false;
	stop_timers(t);
	conn_leave(t);
	t->state = TCP_CLOSE;
	s->has_peer = false;
	s->shut = SOCK_SHUT_BOTH;
	port_release(s);
}

static void tcp_timer(struct timer *timer)
{
	struct tcp *t = container_of(timer, struct tcp, timer);

	switch (t->state) {
	case TCP_SYN_SENT:
		tcp_syn_timeout(t);
		break;
	case TCP_SYN_RECV: /* nothing was heard that ends the handshake */
		tcp_on_timeout(t, ETIMEDOUT);
		break;
	case TCP_FIN_WAIT2:
		tcp_finish(t);
		break;
	case TCP_TIME_WAIT:
		tcp_free(t);
		break;
	default:
		BUG("timer of a TCP socket in state %d", t->state);
	}
}

size_t net_closing_timers(const struct net *n)
{
	size_t count = 0;

	list_each(s, &n->socks, struct sock, in_net) {
		const struct tcp *t = tcp_from_sock(s);

		count += t && timer_armed(&t->timer) && (t->state == TCP_TIME_WAIT || t->state == TCP_FIN_WAIT2);
	}
	return count;
}
