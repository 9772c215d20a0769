#include "netsim/tcp/tcp_message.h"

#include "base/mem.h"
#include "netsim/gateway/gateway.h"
#include "netsim/tcp/tcp.h"

int64_t tcp_last_reply_ns(const struct net *n, uint32_t server, uint32_t client)
{
	return (int64_t)(intptr_t)map_get(&n->replies, (uint64_t)server << 32 | client);
}

void tcp_note_message(struct tcp *t, const void *data, size_t size)
{
	struct conn *c = t->conn;
	struct message_place m;
	struct plaintext plain;
	bool has_plaintext;

	if (!c || (!c->net->message && !c->net->plaintext))
		return;
	m = (struct message_place){.connection = c->number,
				   .offset = tcp_out(t)->written,
				   .from = node_index(conn_node(c, t->side)),
				   .to = node_index(conn_node(c, !t->side)),
				   .position = ++tcp_out(t)->messages,
				   .from_server = t->side};
	if (size && m.from_server && c->net->k->clock.now_ns)
		map_put(&c->net->replies, (uint64_t)m.from << 32 | m.to, (void *)(intptr_t)c->net->k->clock.now_ns);
	/* It reads a repeated request too, or the conversation would get the reading of an earlier write. */
	has_plaintext = size && c->net->plaintext && c->net->plaintext->read(c->net, &m, data, size, &plain);
	if (!c->net->message || c->is_repeat)
		return;
	m.fates = size ? (uint8_t)gateway_on_write(c, t->side, data, size, has_plaintext ? &plain : NULL) : 0;
	m.offset = tcp_out(t)->written; /* after an error reply that takes this write's place */
	m.end = m.offset + size;
	if (c->answered)
		c->net->message(c->net, &m, data, size);
}

/* NULL if both ends are closed. */
static struct conn *find(struct net *n, const struct message_place *m)
{
	list_each(s, &n->socks, struct sock, in_net) {
		const struct tcp *t = tcp_from_sock(s);

		if (t && t->conn && t->conn->number == m->connection && t->state != TCP_CLOSE)
			return t->conn;
	}
	return NULL;
}

bool connection_is_open(struct net *n, const struct message_place *m)
{
	return find(n, m);
}

struct conn *connection_of_unarrived(struct net *n, const struct message_place *m)
{
	struct conn *c = find(n, m);

	if (!c || !c->end[!m->from_server] || c->end[0] == c->end[1])
		return NULL;
	return c->flow[m->from_server].arrived <= m->offset && c->flow[m->from_server].written >= m->end ? c : NULL;
}

bool connection_cut(struct net *n, const struct message_place *m, uint64_t bytes, uint64_t *count)
{
	struct conn *c = connection_of_unarrived(n, m);
	const uint64_t size = m->end - m->offset;

	/* No client can tell that a response without a length is incomplete. */
	if (!c || size < 2 || c->flow[m->from_server].cut_at || (m->from_server && gateway_reply_has_no_length(c)))
		return false;
	c->flow[m->from_server].cut_at = m->offset + (bytes ? MIN(bytes, size - 1) : size / 2);
	c->flow[m->from_server].cuts = count;
	return true;
}

bool connection_hold_from(struct net *n, const struct message_place *m, uint64_t *count)
{
	struct conn *c = find(n, m);

	if (!c || c->flow[m->from_server].late)
		return false;
	c->flow[m->from_server].late = count;
	c->flow[m->from_server].late_from = m->offset;
	return true;
}

void connection_release(struct net *n, const struct message_place *m)
{
	struct conn *c = find(n, m);
	struct flow *f;

	if (!c)
		return;
	f = &c->flow[m->from_server];
	f->late = NULL;
	if (list_empty(&f->held.in_net))
		return;
	list_del(&f->held.in_net);
	f->held.go(&f->held);
}

bool connection_silence(struct net *n, const struct message_place *m, uint64_t *count)
{
	struct conn *c = find(n, m);

	if (!c || c->silenced)
		return false;
	c->silenced = count;
	return true;
}

bool connection_reset(struct net *n, const struct message_place *m)
{
	struct conn *c = find(n, m);

	if (!c)
		return false;
	c->silenced = NULL;
	tcp_break(c);
	return true;
}
