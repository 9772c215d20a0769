#include "netsim/gateway/repeat.h"

#include "base/mem.h"
#include "netsim/machine.h"
#include "netsim/tcp/tcp.h"

enum { PIECE = 16384 };

/* A response may never end, and must not occupy the server for good. */
static const int64_t patience_ns = 60 * NS_PER_S;

struct repeat {
	struct net *net;
	struct node *node;
	struct netaddr server;
	struct gateway_order order;
	struct bytes request; /* what is not sent yet */
	struct framing response;
	struct file *file; /* NULL during the delay */
	struct waiter waiter;
	struct timer work, deadline;
};

static void finish(struct repeat *r)
{
	struct kern *k = r->net->k;

	timer_cancel(&k->clock, &r->work);
	timer_cancel(&k->clock, &r->deadline);
	if (r->file) {
		list_del(&r->waiter.link);
		file_unref(k, r->file);
	}
	bytes_clear(k->arena, &r->request);
	arena_release_of(k->arena, r);
}

static int64_t send_some(struct repeat *r, struct sock *s)
{
	char piece[PIECE];
	struct sock_msg m = {.data = piece, .len = MIN(sizeof piece, r->request.len)};
	int64_t n;

	bytes_peek(&r->request, piece, m.len);
	n = s->ops->send(s, &m);
	if (n > 0)
		bytes_drop(sock_arena(s), &r->request, (size_t)n);
	*r->order.count += !r->request.len;
	return n;
}

/* Returns 0 at the end of the response. */
static int64_t receive_some(struct repeat *r, struct sock *s)
{
	char piece[PIECE];
	const int64_t n = s->ops->recv(s, &(struct sock_msg){.data = piece, .len = sizeof piece});

	if (n > 0)
		framing_feed(&r->response, piece, (size_t)n);
	return r->response.has_ended || r->response.state == FRAMING_LOST ? 0 : n;
}

static void on_work(struct timer *t)
{
	struct repeat *r = container_of(t, struct repeat, work);
	int64_t n;

	do {
		n = r->request.len ? send_some(r, sock_of(r->file)) : -EAGAIN;
		if (n == -EAGAIN)
			n = receive_some(r, sock_of(r->file));
	} while (n > 0);
	if (n != -EAGAIN)
		finish(r);
}

/* TCP notifies in the middle of a delivery, so a timer does the work. */
static void on_ready(struct waiter *w, uint32_t events)
{
	struct repeat *r = container_of(w, struct repeat, waiter);
	struct vclock *clock = &r->net->k->clock;

	if (!timer_armed(&r->work))
		timer_arm(clock, &r->work, clock->now_ns, on_work);
}

static void on_deadline(struct timer *t)
{
	finish(container_of(t, struct repeat, deadline));
}

static void on_due(struct timer *t)
{
	struct repeat *r = container_of(t, struct repeat, work);
	struct vclock *clock = &r->net->k->clock;
	struct sock *s;

	if (!r->order.may_repeat(r->net) || machine_of(r->net, r->node)->dark ||
	    sock_create(r->net, r->node, &(struct sock_cred){0}, r->server.family, K_SOCK_STREAM, 0, 0, &r->file) < 0) {
		finish(r);
		return;
	}
	s = sock_of(r->file);
	s->opt[OPT_TCP_NODELAY] = 1;
	waitq_add(&r->file->wq, &r->waiter, on_ready);
	if (s->ops->connect(s, &r->server) != -EINPROGRESS) {
		finish(r);
		return;
	}
	tcp_of(s)->conn->is_repeat = true;
	timer_arm(clock, &r->deadline, vclock_add(clock->now_ns, patience_ns), on_deadline);
}

void repeat_request(const struct conn *c, const struct netaddr *server, struct bytes *request, bool is_head,
		    const struct gateway_order *order)
{
	struct kern *k = c->net->k;
	struct repeat *r = arena_new_of(k->arena, struct repeat);

	*r = (struct repeat){.net = c->net,
			     .node = conn_node(c, 0),
			     .server = *server,
			     .order = *order,
			     .request = *request,
			     .response = {.is_reply = true, .answers_head = is_head}};
	*request = (struct bytes){0};
	timer_arm(&k->clock, &r->work, vclock_add(k->clock.now_ns, order->delay_ns), on_due);
}
