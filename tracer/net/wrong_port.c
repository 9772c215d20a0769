#include "tracer/net/wrong_port.h"

#include "base/mem.h"
#include "netsim/sock.h"
#include "tracer/core/sim.h"

#include <limits.h>
#include <string.h>

enum { PORTS = 1 << 16, LISTENERS_SHOWN = 6 };

struct endpoint {
	unsigned node; /* its index */
	uint16_t port;
};

/* A supervisor executes one run. */
static struct {
	uint8_t listened[PORTS / CHAR_BIT];
	struct endpoint listeners[LISTENERS_SHOWN];
	unsigned nports;
	struct endpoint refused; /* the client's node, and the port that it wanted; port 0: none */
	bool has_gone_on;        /* that node has begun another connection since */
} seen;

static unsigned node_of(const struct sock *sock)
{
	return sock->node ? sock->node->index : 0;
}

static bool had_listener(uint16_t port)
{
	return seen.listened[port / CHAR_BIT] & 1U << port % CHAR_BIT;
}

void wrong_port_listens(const struct sock *sock)
{
	const uint16_t port = sock->local.port;

	if (sock->family == K_AF_UNIX || had_listener(port))
		return;
	seen.listened[port / CHAR_BIT] |= 1U << port % CHAR_BIT;
	if (seen.nports < LISTENERS_SHOWN)
		seen.listeners[seen.nports] = (struct endpoint){node_of(sock), port};
	seen.nports++;
}

void wrong_port_connects(const struct sock *client)
{
	seen.has_gone_on |= client->family != K_AF_UNIX && node_of(client) == seen.refused.node;
}

/* The driver's mistake says more than that of a server which looks for its peers. */
void wrong_port_refused(const struct sock *client)
{
	const bool has_one_of_driver = seen.refused.port && !seen.refused.node && !had_listener(seen.refused.port);

	if (had_listener(client->remote.port) || (has_one_of_driver && node_of(client)))
		return;
	seen.refused = (struct endpoint){node_of(client), client->remote.port};
	seen.has_gone_on = false;
}

static bool has_wrong_port(void)
{
	return seen.refused.port && !had_listener(seen.refused.port) && seen.nports;
}

bool wrong_port_was_last(const struct sim *s)
{
	return has_wrong_port() && !seen.has_gone_on && !strcmp(s->nodes[seen.refused.node]->name, s->res->node);
}

/* After set-up, only the last connection of the node that has failed counts: a test may expect a refusal. */
void wrong_port_hint(struct sim *s)
{
	const char *client = s->nodes[seen.refused.node]->name;
	struct buf ports = {0};

	if (s->res->cls == CLASS_SETUP ? !has_wrong_port() : !wrong_port_was_last(s))
		return;
	for (unsigned i = 0; i < MIN(seen.nports, (unsigned)LISTENERS_SHOWN); i++)
		buf_addf(&ports, "%s%s %son %u", i ? ", " : "", s->nodes[seen.listeners[i].node]->name,
			 i ? "" : "listened ", seen.listeners[i].port);
	sim_hint(s, "%s connected to port %u, on which nothing ever listened; %s%s", client, seen.refused.port,
		 ports.data, seen.nports > LISTENERS_SHOWN ? ", ..." : "");
	buf_clear(&ports);
}
