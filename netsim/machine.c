#include "netsim/machine.h"

#include "kernel/abi.h"

#include <stdio.h>
#include <string.h>

struct forwarded_port {
	struct list link;
	uint16_t outer, inner;
};

/* A network of the private ranges is one LAN as a whole (RFC 1918), others as far as they usually are. */
static unsigned prefix_of(const struct ip *ip)
{
	uint32_t a = ip_v4(ip);

	if (!ip_is_v4(ip))
		return 64;
	return a >> 24 == 10 ? 8 : a >> 20 == 0xac1 ? 12 : a >> 16 == 0xc0a8 ? 16 : 24;
}

static bool same_network(const struct ip *a, const struct ip *b)
{
	unsigned bits = prefix_of(a) + (ip_is_v4(a) ? 96 : 0);

	if (ip_is_v4(a) != ip_is_v4(b) || memcmp(a->b, b->b, bits / 8))
		return false;
	return !(bits % 8) || a->b[bits / 8] >> (8 - bits % 8) == b->b[bits / 8] >> (8 - bits % 8);
}

static uint32_t mask_of(unsigned prefix)
{
	return prefix >= 32 ? UINT32_MAX : ~(UINT32_MAX >> prefix);
}

struct ip iface_netmask(const struct iface_addr *a)
{
	return ip4(mask_of(a->prefix));
}

struct ip iface_broadcast(const struct iface_addr *a)
{
	return ip4(ip_v4(&a->ip) | ~mask_of(a->prefix));
}

struct machine *machine_new(struct net *n, const char *name)
{
	struct machine *m = arena_new_of(n->k->arena, struct machine);

	if (!list_empty(&n->machines))
		m->number = list_entry(n->machines.prev, struct machine, in_net)->number + 1;
	snprintf(m->name, sizeof m->name, "%s", name);
	list_init(&m->groups);
	list_init(&m->aliases);
	list_init(&m->published);
	list_add_tail(&n->machines, &m->in_net);
	return m;
}

void machine_free(struct net *n, struct machine *m)
{
	list_each_safe(a, next, &m->aliases, struct machine_alias, link)
		arena_release_of(n->k->arena, a);
	list_each_safe(p, next, &m->published, struct forwarded_port, link)
		arena_release_of(n->k->arena, p);
	list_del(&m->in_net);
	arena_release_of(n->k->arena, m);
}

struct machine *machine_get(struct net *n, const char *name)
{
	list_each(m, &n->machines, struct machine, in_net)
		if (!strcmp(m->name, name))
			return m;
	return machine_new(n, name);
}

struct machine *machine_at(struct net *n, const struct ip *ip)
{
	bool v4 = ip_is_v4(ip);

	list_each(m, &n->machines, struct machine, in_net)
		if (m->has[v4] && ip_equal(&m->ip[v4], ip))
			return m;
	return NULL;
}

struct machine *machine_of(struct net *n, const struct node *node)
{
	return node && node->machine ? node->machine : n->shared;
}

bool machine_is_own(const struct machine *m, const struct ip *ip)
{
	bool v4 = ip_is_v4(ip);

	return ip_is_loopback(ip) || (m->has[v4] && ip_equal(&m->ip[v4], ip));
}

unsigned machine_mtu(const struct machine *m, const struct ip *to)
{
	return machine_is_own(m, to) ? LO_MTU : ETHERNET_MTU;
}

struct machine *machine_reached(struct net *n, struct machine *from, const struct ip *dst)
{
	return machine_is_own(from, dst) ? from : machine_at(n, dst);
}

/* The last address of the first machine's network that is free: …254, or …:fffe. */
static void give_shared(struct net *n, const struct ip *like)
{
	bool v4 = ip_is_v4(like);
	struct ip ip = *like;

	if (!v4)
		memset(ip.b + 8, 0, 6);
	ip.b[14] = v4 ? ip.b[14] : 0xff;
	for (ip.b[15] = 254; machine_at(n, &ip) && ip.b[15] > 1;)
		ip.b[15]--;
	n->shared->has[v4] = true;
	n->shared->ip[v4] = ip;
}

bool machine_may_have(const struct ip *ip)
{
	uint32_t a = ip_v4(ip), host = ~mask_of(prefix_of(ip));

	if (ip_is_any(ip) || ip_is_loopback(ip) || ip_is_multicast(ip))
		return false;
	if (!ip_is_v4(ip))
		return !(ip->b[0] == 0xfe && (ip->b[1] & 0xc0) == 0x80); /* link-local: needs a scope */
	return a >> 24 && a >> 28 != 15 && (a & host) && (a & host) != host;
}

int machine_set_ip(struct net *n, struct machine *m, const struct ip *ip, bool *shared_changed)
{
	bool v4 = ip_is_v4(ip);
	struct machine *other = machine_at(n, ip);

	*shared_changed = false;
	if (!machine_may_have(ip))
		return -EINVAL;
	if (other && other != m && other != n->shared)
		return -EADDRINUSE;
	m->has[v4] = true;
	m->ip[v4] = *ip;
	if (!n->shared->has[v4] || other == n->shared) {
		give_shared(n, ip);
		*shared_changed = true;
	}
	return 0;
}

/* Scripts number their nodes upwards, so this counts down. An address recurs only after all others. */
static bool find_free(struct net *n, struct ip *ip)
{
	enum { HIGHEST = 253, CHOICES = 200 };
	unsigned moves = 0;

	list_each(m, &n->machines, struct machine, in_net)
		moves += m->moves;
	for (unsigned i = 0; i < CHOICES; i++) {
		ip->b[15] = (uint8_t)(HIGHEST - (moves + i) % CHOICES);
		if (!machine_at(n, ip))
			return true;
	}
	return false;
}

bool machine_move(struct net *n, struct machine *m)
{
	struct ip ip[2] = {m->ip[0], m->ip[1]};

	for (int v4 = 0; v4 < 2; v4++)
		if (m->has[v4] && !find_free(n, &ip[v4]))
			return false;
	memcpy(m->ip, ip, sizeof ip);
	m->moves++;
	return true;
}

struct ip machine_address(const struct machine *m, int iface, bool v4)
{
	if (iface == IFACE_LO)
		return v4 ? ip4(0x7f000001) : ip6_loopback();
	return m->ip[v4];
}

unsigned machine_ifaces(const struct machine *m, struct iface out[IFACES_MAX])
{
	struct iface *eth = &out[1];
	uint32_t a = ip_v4(&m->ip[m->has[1]]);

	out[0] = (struct iface){.index = IFACE_LO, .name = "lo", .loopback = true, .mtu = LO_MTU, .naddrs = 2,
				.addr = {{ip4(0x7f000001), 8}, {ip6_loopback(), 128}}};
	if (!m->has[0] && !m->has[1])
		return 1;
	/* Locally administered, from the address: the same in every run. */
	*eth = (struct iface){.index = IFACE_ETH, .name = "eth0", .mtu = ETHERNET_MTU,
			      .mac = {2, 0, (uint8_t)(a >> 24), (uint8_t)(a >> 16), (uint8_t)(a >> 8), (uint8_t)a}};
	for (int v4 = 1; v4 >= 0; v4--)
		if (m->has[v4])
			eth->addr[eth->naddrs++] = (struct iface_addr){m->ip[v4], prefix_of(&m->ip[v4])};
	return 2;
}

bool machine_add_alias(struct net *n, struct machine *m, const char *name)
{
	struct machine_alias *added;

	if (!strcmp(m->name, name))
		return false;
	list_each(a, &m->aliases, struct machine_alias, link)
		if (!strcmp(a->name, name))
			return false;
	added = arena_new_of(n->k->arena, struct machine_alias);
	snprintf(added->name, sizeof added->name, "%s", name);
	list_add_tail(&m->aliases, &added->link);
	return true;
}

/* ---- published ports ---- */

static struct forwarded_port *find_published(struct net *n, uint16_t outer, struct machine **owner)
{
	list_each(m, &n->machines, struct machine, in_net)
		list_each(p, &m->published, struct forwarded_port, link)
			if (p->outer == outer) {
				*owner = m;
				return p;
			}
	return NULL;
}

struct machine *machine_publish(struct net *n, struct machine *m, uint16_t outer, uint16_t inner)
{
	struct machine *owner = m;
	struct forwarded_port *p = find_published(n, outer, &owner);

	if (!p) {
		p = arena_new_of(n->k->arena, struct forwarded_port);
		p->outer = outer;
		list_add_tail(&m->published, &p->link);
	}
	if (owner == m)
		p->inner = inner;
	return owner;
}

struct machine *machine_connected(struct net *n, struct machine *from, struct netaddr *src, struct netaddr *dst)
{
	struct machine *m = machine_reached(n, from, &dst->ip);
	const struct forwarded_port *p = m == n->shared ? find_published(n, dst->port, &m) : NULL;
	bool v4 = ip_is_v4(&dst->ip);

	if (!p)
		return m;
	/* "localhost" may be ::1 for a node that has only an IPv4 address. */
	v4 = m->has[v4] ? v4 : !v4;
	dst->ip = m->ip[v4];
	dst->port = p->inner;
	src->ip = (from->has[v4] ? from : n->shared)->ip[v4];
	return m;
}

/* ---- routes ---- */

bool net_address_is_local(const struct net *n, const struct machine *m, const struct ip *ip)
{
	(void)n;
	return ip_is_any(ip) || machine_is_own(m, ip);
}

/* Some machine's network: whoever is asked for is looked for there. */
static bool on_lan(struct net *n, const struct ip *dst)
{
	bool v4 = ip_is_v4(dst);

	list_each(m, &n->machines, struct machine, in_net)
		if (m->has[v4] && same_network(&m->ip[v4], dst))
			return true;
	return false;
}

int net_route(struct net *n, const struct machine *m, const struct ip *dst, struct ip *src)
{
	bool v4 = ip_is_v4(dst);

	if (ip_is_loopback(dst)) {
		/* The local table's preferred source: 127.0.0.1 for all of 127.0.0.0/8. */
		*src = v4 ? ip4(0x7f000001) : ip6_loopback();
		return 0;
	}
	if (machine_is_own(m, dst)) {
		*src = *dst;
		return 0;
	}
	if (!m->has[v4] || !on_lan(n, dst))
		return -ENETUNREACH;
	*src = m->ip[v4];
	return 0;
}
