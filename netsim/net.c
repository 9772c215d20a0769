#include "netsim/net.h"

#include "base/err.h"
#include "netsim/link.h"
#include "netsim/machine.h"
#include "netsim/path.h"
#include "netsim/sock.h"
#include "netsim/udp.h"


void net_init(struct net *n, struct kern *k, uint64_t seed)
{
	*n = (struct net){.k = k, .seed = seed};
	rng_init(&n->port_rng, seed, "network ports");
	list_init(&n->socks);
	list_init(&n->dgrams);
	list_init(&n->link_faults);
	list_init(&n->link_held);
	list_init(&n->machines);
	n->shared = machine_new(n, "driver");
}

void net_clear(struct net *n)
{
	n->connection = NULL; /* the run is over */
	while (!list_empty(&n->socks)) {
		struct sock *s = list_first(&n->socks, struct sock, in_net);
		if (s->file)
			s->file->obj = NULL;
		s->ops->destroy(s);
	}
	udp_drop_in_flight(n, NULL, true);
	while (!list_empty(&n->machines))
		machine_free(n, list_first(&n->machines, struct machine, in_net));
	map_each(&n->links, i)
		arena_release_of(n->k->arena, (struct link *)n->links.vals[i]);
	map_each(&n->counts, i)
		arena_release(n->k->arena, n->counts.vals[i], NET_COUNTS * sizeof(uint64_t));
	ENSURE(n->ports.len == 0 && n->names.len == 0);
	map_clear(&n->links);
	map_clear(&n->counts);
	map_clear(&n->replies);
	map_clear(&n->ports);
	map_clear(&n->names);
}

void net_reset_node(struct net *n, const struct node *node)
{
	udp_drop_in_flight(n, node, false);
	list_each_safe(s, tmp, &n->socks, struct sock, in_net) {
		/* Sockets that still have a descriptor are closed with their process; by then nobody is left to tell. */
		if (node_index(s->node) != node_index(node) || s->family == K_AF_UNIX)
			continue;
		const bool stays = s->file != NULL;
		if (s->ops->vanish)
			s->ops->vanish(s);
		if (stays) /* a listener frees the connections in its queue, and one of them may be next */
			tmp = list_entry(s->in_net.next, struct sock, in_net);
	}
}

bool net_power_lost(struct net *n, const struct node *node)
{
	if (!node->machine || node->machine->dark)
		return false;
	net_reset_node(n, node);
	node->machine->dark = true;
	n->dark++;
	return true;
}

void net_power_back(struct net *n, const struct node *node)
{
	if (!node->machine || !node->machine->dark)
		return;
	node->machine->dark = false;
	n->dark--;
}

static uint64_t *counts_of(const struct net *n, const struct node *node)
{
	return map_get(&n->counts, 1 + (uint64_t)node_index(node));
}

void net_count(struct net *n, const struct node *node, enum net_count what, int64_t by)
{
	uint64_t *c = counts_of(n, node);

	if (!c) {
		c = arena_alloc(n->k->arena, NET_COUNTS * sizeof *c);
		map_put(&n->counts, 1 + (uint64_t)node_index(node), c);
	}
	c[what] += (uint64_t)by;
}

uint64_t net_count_node_connections(const struct net *n, const struct node *node, enum net_count what)
{
	const uint64_t *c = counts_of(n, node);

	return c ? c[what] : 0;
}

void net_adopt(struct fdtab *t, const struct node *from, struct node *to)
{
	for (unsigned fd = 0; fd < t->cap; fd++) {
		struct sock *s = t->ent[fd].file ? sock_of(t->ent[fd].file) : NULL;
		if (s && node_index(s->node) == node_index(from))
			sock_set_node(s, to);
	}
}

int64_t net_arrival(struct net *n, const struct node *from, const struct node *to, size_t bytes)
{
	int64_t at = vclock_add(n->k->clock.now_ns, path_delay(n, from, to, bytes));

	return list_empty(&n->link_faults) ? at : vclock_add(at, link_delay(n, from, to, bytes));
}
