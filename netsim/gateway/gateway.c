#include "netsim/gateway/gateway.h"

#include "base/err.h"
#include "base/mem.h"
#include "netsim/capture.h"
#include "netsim/gateway/repeat.h"
#include "netsim/tcp/tcp.h"

enum { PIECE = 4096, COPY_MAX = 16 << 20 };

/* An order under way. */
struct job {
	struct gateway_order order;
	struct framing framing;
	uint64_t begin, at; /* in the client's stream: the first byte, and the next one */
	unsigned left;      /* requests that have not arrived in full */
	uint64_t replies;   /* that the server had sent before */
	struct bytes text;  /* the error, or the copy of the request */
	struct netaddr server;
};

struct gateway {
	struct exchange exchange;
	struct job *job;
};

static struct arena *arena_of(const struct conn *c)
{
	return c->net->k->arena;
}

static void end_job(struct conn *c)
{
	bytes_clear(arena_of(c), &c->gateway->job->text);
	arena_release_of(arena_of(c), c->gateway->job);
	c->gateway->job = NULL;
}

void gateway_free(struct conn *c)
{
	if (c->gateway && c->gateway->job)
		end_job(c);
	arena_release_of(arena_of(c), c->gateway);
}

bool gateway_reply_has_no_length(const struct conn *c)
{
	return c->gateway && c->gateway->exchange.reply.state == FRAMING_UNTIL_CLOSE;
}

static bool replaces_request(enum request_fate fate)
{
	return fate != FATE_504 && fate != FATE_REPEATED;
}

static bool is_ending(const struct flow *f)
{
	return f->cut_at || f->end_at != UINT64_MAX;
}

static void prepare_error(struct conn *c, struct job *j, size_t size)
{
	char *request = arena_alloc(arena_of(c), size);
	struct buf reply = {0};

	bytes_peek_at(&c->flow[0].buf, j->begin - c->flow[0].read, request, size);
	j->left = exchange_error_reply(j->order.fate, request, size, &reply);
	ENSURE(j->left);
	bytes_put(arena_of(c), &j->text, reply.data, reply.len);
	buf_clear(&reply);
	arena_release(arena_of(c), request, size);
}

bool gateway_take(struct net *n, const struct message_place *m, const struct gateway_order *order)
{
	struct conn *c = connection_of_unarrived(n, m);
	struct job *j;

	if (!c || !(m->fates >> order->fate & 1) || !c->end[0] || c->gateway->job || is_ending(&c->flow[0]) ||
	    is_ending(&c->flow[1]) || (replaces_request(order->fate) && c->flow[0].read != m->offset))
		return false;
	j = c->gateway->job = arena_new_of(arena_of(c), struct job);
	*j = (struct job){.order = *order,
			  .framing.is_resp = c->gateway->exchange.request.is_resp,
			  .begin = m->offset,
			  .at = m->offset,
			  .left = 1,
			  .replies = c->gateway->exchange.replies,
			  .server = c->end[0]->sock.remote};
	if (order->fate != FATE_REPEATED)
		prepare_error(c, j, m->end - m->offset);
	return true;
}

/* The server may have closed the connection meanwhile, or begun a reply of its own. */
static bool can_answer(const struct conn *c)
{
	const struct exchange *x = &c->gateway->exchange;

	return (c->end[1]->state == TCP_ESTABLISHED || c->end[1]->state == TCP_CLOSE_WAIT) && !c->flow[1].cut_at &&
	       x->replies == c->gateway->job->replies && framing_is_between_messages(&x->reply);
}

static void answer(struct conn *c)
{
	struct job *j = c->gateway->job;
	struct flow *out = &c->flow[1];
	const size_t size = j->text.len;
	char *text = arena_alloc(arena_of(c), size);

	bytes_peek(&j->text, text, size);
	exchange_feed(&c->gateway->exchange, true, text, size);
	bytes_put(arena_of(c), &out->buf, text, size);
	arena_release(arena_of(c), text, size);
	out->written += size;
	if (c->net->capture)
		capture_tcp_written(out, size, true);
	if (!j->framing.is_resp)
		out->cut_at = out->written;
	tcp_push_all(c->end[1]);
	++*j->order.count;
	end_job(c);
}

unsigned gateway_on_write(struct conn *c, bool from_server, const void *data, size_t size)
{
	unsigned fates;

	if (!c->gateway)
		c->gateway = arena_new_of(arena_of(c), struct gateway);
	/* A 504 has waited for the response, which now comes after the connection's end. */
	if (from_server && c->gateway->job && !c->gateway->job->left && can_answer(c))
		answer(c);
	fates = from_server ? 0 : exchange_fates(&c->gateway->exchange, data, size);
	exchange_feed(&c->gateway->exchange, from_server, data, size);
	return fates;
}

static void read_requests(struct conn *c, struct job *j)
{
	struct flow *in = &c->flow[0];
	char piece[PIECE];

	while (j->left && j->at < in->arrived) {
		size_t n = MIN(sizeof piece, in->arrived - j->at);

		bytes_peek_at(&in->buf, j->at - in->read, piece, n);
		n = framing_feed(&j->framing, piece, n);
		j->at += n;
		j->left -= j->framing.has_ended;
		if (j->order.fate == FATE_REPEATED)
			bytes_put(arena_of(c), &j->text, piece, n);
		if (!replaces_request(j->order.fate))
			continue;
		bytes_drop(arena_of(c), &in->buf, n);
		in->read += n;
		if (c->net->capture)
			capture_tcp_dropped(in, in->read - n, in->read);
		if (j->framing.expects_continue && j->framing.state != FRAMING_HEADERS) /* no body will come */
			j->left = 0;
	}
}

bool gateway_on_arrival(struct conn *c)
{
	struct job *j = c->gateway ? c->gateway->job : NULL;

	if (!j || !j->left)
		return true;
	if (c->flow[0].end_at != UINT64_MAX) {
		end_job(c);
		return true;
	}
	read_requests(c, j);
	if (j->framing.state == FRAMING_LOST || j->text.len > COPY_MAX ||
	    (j->order.fate != FATE_REPEATED && !j->left && !can_answer(c))) {
		const bool has_taken_bytes = replaces_request(j->order.fate);

		*j->order.count += has_taken_bytes;
		end_job(c);
		return !has_taken_bytes;
	}
	if (j->left)
		return true;
	if (j->order.fate == FATE_REPEATED) {
		repeat_request(c, &j->server, &j->text, framing_is_one_of(&j->framing, " HEAD "), &j->order);
		end_job(c);
		return true;
	}
	if (!j->framing.is_resp) /* RFC 9112, section 9.6: no request is processed after "Connection: close" */
		c->flow[0].end_at = j->at;
	if (!j->framing.is_resp && c->net->capture)
		capture_tcp_dropped(&c->flow[0], j->at, c->flow[0].written);
	if (replaces_request(j->order.fate))
		answer(c);
	return true;
}
