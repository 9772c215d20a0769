#include "netsim/gateway/gateway.h"

#include "base/err.h"
#include "base/mem.h"
#include "netsim/capture.h"
#include "netsim/gateway/repeat.h"
#include "netsim/tcp/tcp.h"

#include <string.h>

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
	bool is_tls, is_counted;
};

/* The latest request over TLS that can get an error. Positions are those in the client's stream. */
struct tls_request {
	uint64_t write, begin; /* the write may begin with the end of the handshake */
	uint64_t head_end;     /* from where the client awaits a reply; 0: not yet written */
	uint64_t end;          /* likewise, of the whole request */
	bool is_head;
};

struct gateway {
	struct exchange exchange;
	struct job *job;
	/* Only some runs know the plaintext, so it has an exchange of its own, on which only errors depend. */
	struct exchange plain;
	struct tls_request request;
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

static bool take_tls(struct conn *c, const struct gateway_order *order)
{
	struct gateway *g = c->gateway;
	const char *start = g->request.is_head ? "HEAD / HTTP/1.1\r\n" : "GET / HTTP/1.1\r\n";
	struct buf reply = {0};

	g->job = arena_new_of(arena_of(c), struct job);
	*g->job = (struct job){.order = *order, .left = 1, .replies = g->plain.replies, .is_tls = true};
	exchange_error_reply(order->fate, start, strlen(start), &reply);
	bytes_put(arena_of(c), &g->job->text, reply.data, reply.len);
	buf_clear(&reply);
	return true;
}

bool gateway_take(struct net *n, const struct message_place *m, const struct gateway_order *order)
{
	struct conn *c = connection_of_unarrived(n, m);
	struct job *j;

	if (!c || !(m->fates >> order->fate & 1) || !c->end[0] || c->gateway->job || is_ending(&c->flow[0]) ||
	    is_ending(&c->flow[1]))
		return false;
	if (c->gateway->plain.has_begun)
		return c->gateway->request.write == m->offset && take_tls(c, order);
	if (replaces_request(order->fate) && c->flow[0].read != m->offset)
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
	const struct exchange *x = c->gateway->job->is_tls ? &c->gateway->plain : &c->gateway->exchange;

	return (c->end[1]->state == TCP_ESTABLISHED || c->end[1]->state == TCP_CLOSE_WAIT) && !c->flow[1].cut_at &&
	       x->replies == c->gateway->job->replies && framing_is_between_messages(&x->reply);
}

/* False if TLS cannot encrypt the error yet. */
static bool answer(struct conn *c, bool replaces_write)
{
	struct job *j = c->gateway->job;
	struct flow *out = &c->flow[1];
	struct buf text = {0};

	bytes_peek(&j->text, buf_reserve(&text, j->text.len), j->text.len);
	text.len = j->text.len;
	if (c->net->plaintext && !c->net->plaintext->seal(c->net, c->number, replaces_write, &text)) {
		buf_clear(&text);
		return false;
	}
	exchange_feed(&c->gateway->exchange, true, text.data, text.len);
	bytes_put(arena_of(c), &out->buf, text.data, text.len);
	out->written += text.len;
	if (c->net->capture)
		capture_tcp_written(out, text.len, true);
	buf_clear(&text);
	if (!j->framing.is_resp)
		out->cut_at = out->written;
	tcp_push_all(c->end[1]);
	*j->order.count += !j->is_counted;
	end_job(c);
	return true;
}

static unsigned follow_plaintext(struct conn *c, bool from_server, size_t size, const struct plaintext *plain)
{
	enum { HTTP_ERRORS = 1U << FATE_503 | 1U << FATE_429 | 1U << FATE_504 };
	struct gateway *g = c->gateway;
	const struct framing *f = &g->plain.request;
	const uint64_t at = c->flow[0].written, requests = g->plain.requests;
	const bool may_begin = !from_server && plain->skip != SIZE_MAX && !g->job;
	const unsigned fates = may_begin ? exchange_fates(&g->plain, plain->data, plain->size) & HTTP_ERRORS : 0;

	exchange_feed(&g->plain, from_server, plain->data, plain->size);
	if (fates)
		g->request = (struct tls_request){at, at + plain->skip, .is_head = framing_is_one_of(f, " HEAD ")};
	if (from_server || g->request.end)
		return fates;
	if (g->plain.requests > requests || g->plain.is_lost)
		g->request.end = at + size;
	if (!g->request.head_end && (g->request.end || (f->expects_continue && f->state != FRAMING_HEADERS)))
		g->request.head_end = at + size;
	return fates;
}

unsigned gateway_on_write(struct conn *c, bool from_server, const void *data, size_t size,
			  const struct plaintext *plain)
{
	const struct job *j;
	unsigned fates;

	if (!c->gateway)
		c->gateway = arena_new_of(arena_of(c), struct gateway);
	j = c->gateway->job;
	/* A 504 has waited for the response, which now comes after the connection's end. Others have waited for a key.
	 */
	if (from_server && j && !j->left && can_answer(c) &&
	    (!j->is_tls || (plain && (plain->size || replaces_request(j->order.fate)))))
		answer(c, true);
	fates = from_server ? 0 : exchange_fates(&c->gateway->exchange, data, size);
	exchange_feed(&c->gateway->exchange, from_server, data, size);
	return plain ? follow_plaintext(c, from_server, size, plain) : fates;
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

/*
 * The server's key and nonce are known only from a record of its own. If it has sent none since the handshake, it gets
 * the end of the stream, and the error replaces the ticket or the alert that it writes then.
 */
static bool on_tls_arrival(struct conn *c, struct job *j)
{
	const struct tls_request *r = &c->gateway->request;
	const bool replaces = replaces_request(j->order.fate);
	const uint64_t end = replaces ? r->head_end : r->end;
	struct flow *in = &c->flow[0];

	if (!j->is_counted && in->end_at != UINT64_MAX) {
		end_job(c);
		return true;
	}
	if (replaces && !j->is_counted && in->arrived > r->begin) {
		in->end_at = r->begin;
		j->is_counted = true;
		++*j->order.count;
	}
	if (!end || in->arrived < end)
		return true;
	j->left = 0;
	if (!can_answer(c)) {
		end_job(c);
		return !replaces;
	}
	in->end_at = MIN(in->end_at, end);
	if (c->net->capture)
		capture_tcp_dropped(in, replaces ? r->begin : end, in->written);
	if (replaces && !answer(c, false) && c->end[1]->state == TCP_ESTABLISHED)
		tcp_on_fin(c->end[1]);
	return true;
}

bool gateway_on_arrival(struct conn *c)
{
	struct job *j = c->gateway ? c->gateway->job : NULL;

	if (!j || !j->left)
		return true;
	if (j->is_tls)
		return on_tls_arrival(c, j);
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
		answer(c, false);
	return true;
}
