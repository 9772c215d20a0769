#include "tracer/scenario/op_server.h"

#include "netsim/tcp/tcp_message.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"

/*
 * Returns the only node that has replied to the client's node over TCP since a time, or NULL if several have. Without
 * any such reply, the store is either embedded in a client that can crash, or is the only other node.
 */
static const struct node *server_since(const struct sim *s, const struct node *client, int64_t since_ns)
{
	const struct node *replier = NULL, *other = NULL;
	unsigned repliers = 0, others = 0;

	for (unsigned i = 1; i < s->nnodes; i++) {
		if (s->nodes[i] == client)
			continue;
		other = s->nodes[i];
		others++;
		if (tcp_last_reply_ns(s->net, i, client->index) >= since_ns) {
			replier = other;
			repliers++;
		}
	}
	if (repliers)
		return repliers == 1 ? replier : NULL;
	if (client->index && node_host(client)->crashed_ns)
		return client;
	return others == 1 ? other : NULL;
}

static bool has_any_crashed(const struct sim *s)
{
	for (unsigned i = 1; i < s->nnodes; i++)
		if (node_host(s->nodes[i])->crashed_ns)
			return true;
	return false;
}

void op_server_note(const struct sim *s, const struct node *client, struct logged_op *op)
{
	const struct node *server = has_any_crashed(s) ? server_since(s, client, s->boot_ns + op->call_ns) : NULL;

	if (!server || !node_host(server)->crashed_ns)
		return;
	op->server = server->name;
	op->server_crashed_ns = node_host(server)->crashed_ns - s->boot_ns;
}
