/* tcp_keepalive_timer() of net/ipv4/tcp_timer.c. */
#include "netsim/tcp/tcp.h"

#include "base/mem.h"

static void keep_fire(struct timer *timer);

static struct vclock *clock_of(const struct tcp *t)
{
	return &t->sock.net->k->clock;
}

static void arm(struct tcp *t, int64_t rel_ns)
{
	t->sock.net->nkeep += !timer_armed(&t->keep);
	timer_arm(clock_of(t), &t->keep, vclock_add(clock_of(t)->now_ns, MAX(rel_ns, 0)), keep_fire);
}

static int64_t idle_ns(const struct tcp *t)
{
	return t->sock.opt[OPT_TCP_KEEPIDLE] * NS_PER_S;
}

static bool connected(const struct tcp *t)
{
	return t->conn && t->state != TCP_CLOSE && t->state != TCP_LISTEN && t->state != TCP_SYN_SENT && t->state != TCP_SYN_RECV;
}

static bool gives_up(const struct tcp *t, int64_t silent_ns)
{
	int64_t user_ns = t->sock.opt[OPT_TCP_USER_TIMEOUT] * NS_PER_MS;

	if (user_ns)
		return silent_ns >= user_ns && t->probes;
	return t->probes >= (unsigned)t->sock.opt[OPT_TCP_KEEPCNT];
}

static void keep_fire(struct timer *timer)
{
	struct tcp *t = container_of(timer, struct tcp, keep);
	int64_t silent_ns = clock_of(t)->now_ns - t->heard_ns;

	t->sock.net->nkeep--;
	/* What waits to be acknowledged is sent again, and that is enough. */
	if (tcp_awaits_ack(t)) {
		arm(t, idle_ns(t));
	} else if (silent_ns < idle_ns(t)) {
		arm(t, idle_ns(t) - silent_ns);
	} else if (gives_up(t, silent_ns)) {
		tcp_give_up(t);
	} else {
		t->probes++;
		arm(t, t->sock.opt[OPT_TCP_KEEPINTVL] * NS_PER_S);
		tcp_send_probe(t);
	}
}

void tcp_keep_begin(struct tcp *t)
{
	tcp_keep_heard(t);
	if (t->sock.opt[OPT_KEEPALIVE])
		arm(t, idle_ns(t));
}

/* tcp_set_keepalive() and tcp_sock_set_keepidle_locked(). */
void tcp_keep_option(struct tcp *t, enum sock_opt opt)
{
	if (!connected(t))
		return;
	if (!t->sock.opt[OPT_KEEPALIVE])
		tcp_keep_end(t);
	else if (opt == OPT_KEEPALIVE && !timer_armed(&t->keep))
		arm(t, idle_ns(t));
	else if (opt == OPT_TCP_KEEPIDLE)
		arm(t, idle_ns(t) - (clock_of(t)->now_ns - t->heard_ns));
}

void tcp_keep_end(struct tcp *t)
{
	t->sock.net->nkeep -= timer_armed(&t->keep);
	timer_cancel(clock_of(t), &t->keep);
}

bool tcp_has_other_end(const struct tcp *t)
{
	const struct tcp *other = t->conn->end[!t->side];

	return other && other->state != TCP_CLOSE && !t->conn->silenced;
}

size_t net_idle_timers(const struct net *n)
{
	if (!n->nkeep || n->shaped || n->dark || !list_empty(&n->link_faults))
		return 0;
	return net_keepalive_timers(n);
}

size_t net_keepalive_timers(const struct net *n)
{
	list_each(s, &n->socks, struct sock, in_net) {
		struct tcp *t = tcp_from_sock(s);
		if (t && timer_armed(&t->keep) && (!tcp_has_other_end(t) || tcp_in(t)->late || tcp_out(t)->late))
			return 0;
	}
	return n->nkeep;
}
