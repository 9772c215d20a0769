/*
 * /proc/PID/net and /sys/class/net: the interfaces of the process's machine. Formats: net/core/net-procfs.c,
 * net/ipv4/fib_trie.c, net/ipv4/igmp.c, net/ipv6/addrconf.c, net/ipv6/mcast.c, net/core/net-sysfs.c
 */
#include "tracer/procfs/procfs_rows.h"

#include "base/mem.h"
#include "netsim/group.h"
#include "netsim/machine.h"
#include "tracer/core/sim.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

static unsigned ifaces(struct procctx *x, struct iface out[IFACES_MAX])
{
	const struct proc *p = x->proc ? x->proc : x->sim->kern.current->proc; /* /sys is the caller's */

	return machine_ifaces(machine_of(x->sim->net, sim_node_of(x->sim, p)), out);
}

void procfs_show_net_dev(struct procctx *x, struct buf *out)
{
	struct iface f[IFACES_MAX];
	unsigned n = ifaces(x, f);

	buf_adds(out, "Inter-|   Receive                                                |  Transmit\n"
		      " face |bytes    packets errs drop fifo frame compressed multicast|"
		      "bytes    packets errs drop fifo colls carrier compressed\n");
	for (unsigned i = 0; i < n; i++)
		buf_addf(out, "%6s:       0       0    0    0    0     0          0         0        0       0    0    0    0     0"
			      "       0          0\n", f[i].name);
}

void procfs_show_net_route(struct procctx *x, struct buf *out)
{
	struct iface f[IFACES_MAX];
	unsigned n = ifaces(x, f);

	buf_addf(out, "%-127s\n", "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT");
	for (unsigned i = 0; i < n; i++) {
		struct ip netmask;
		uint32_t mask;
		if (f[i].loopback || !f[i].naddrs || !ip_is_v4(&f[i].addr[0].ip))
			continue;
		netmask = iface_netmask(&f[i].addr[0]);
		mask = ip_v4(&netmask);
		buf_addf(out, "%s\t%08X\t00000000\t0001\t0\t0\t0\t%08X\t0\t0\t0\n", f[i].name,
			 htonl(ip_v4(&f[i].addr[0].ip) & mask), htonl(mask));
	}
}

void procfs_show_if_inet6(struct procctx *x, struct buf *out)
{
	struct iface f[IFACES_MAX];
	unsigned n = ifaces(x, f);

	for (unsigned i = 0; i < n; i++)
		for (unsigned k = 0; k < f[i].naddrs; k++) {
			if (ip_is_v4(&f[i].addr[k].ip))
				continue;
			for (int b = 0; b < 16; b++)
				buf_addf(out, "%02x", f[i].addr[k].ip.b[b]);
			buf_addf(out, " %02x %02x %02x 80 %8s\n", f[i].index, f[i].addr[k].prefix, f[i].loopback ? 0x10 : 0,
				 f[i].name);
		}
}

/* ---- multicast groups ---- */

/* A group that an interface is in, and how many have joined it. */
struct joined {
	struct ip group;
	unsigned users;
};

static void join(struct joined *g, size_t *n, const struct ip *group)
{
	size_t i = 0;

	while (i < *n && !ip_equal(&g[i].group, group))
		i++;
	if (i == *n)
		g[(*n)++] = (struct joined){.group = *group};
	g[i].users++;
}

/* Those of the interface by itself, then those of sockets, oldest first. *out is the caller's. */
static size_t joined_groups(struct procctx *x, const struct iface *f, bool v4, struct joined **out)
{
	const struct machine *m = machine_of(x->sim->net, sim_node_of(x->sim, x->proc));
	struct ip all = ip4(0xe0000001), node = {{0xff, 1, [15] = 1}}, link = {{0xff, 2, [15] = 1}};
	struct ip solicited = {{0xff, 2, [11] = 1, 0xff}}; /* and the last three bytes of an address: RFC 4291, 2.7.1 */
	struct joined *g;
	size_t n = 3 + IFACE_ADDRS_MAX;

	list_each(ms, &m->groups, struct membership, in_machine)
		n++;
	g = xnewn(struct joined, n);
	n = 0;
	join(g, &n, v4 ? &all : &node);
	if (!v4)
		join(g, &n, &link);
	for (unsigned i = 0; !v4 && !f->loopback && i < f->naddrs; i++) {
		memcpy(solicited.b + 13, f->addr[i].ip.b + 13, 3);
		if (!ip_is_v4(&f->addr[i].ip))
			join(g, &n, &solicited);
	}
	list_each(ms, &m->groups, struct membership, in_machine)
		if (ms->iface == f->index && ip_is_v4(&ms->group) == v4)
			join(g, &n, &ms->group);
	*out = g;
	return n;
}

/* igmp_mc_seq_show(); the newest group comes first. */
void procfs_show_igmp(struct procctx *x, struct buf *out)
{
	struct iface f[IFACES_MAX];
	unsigned nifaces = ifaces(x, f);

	buf_adds(out, "Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter\n");
	for (unsigned i = 0; i < nifaces; i++) {
		struct joined *g;
		size_t n = joined_groups(x, &f[i], true, &g);
		buf_addf(out, "%d\t%-10s: %5zu      V3\n", f[i].index, f[i].name, n);
		while (n--)
			buf_addf(out, "\t\t\t\t%08X %5u 0:00000000\t\t0\n", htonl(ip_v4(&g[n].group)), g[n].users);
		free(g);
	}
}

/* igmp6_mc_seq_show() */
void procfs_show_igmp6(struct procctx *x, struct buf *out)
{
	enum { MAF_LOADED = 4, MAF_NOREPORT = 8 };
	struct iface f[IFACES_MAX];
	unsigned nifaces = ifaces(x, f);

	for (unsigned i = 0; i < nifaces; i++) {
		struct joined *g;
		for (size_t n = joined_groups(x, &f[i], false, &g); n--;) {
			const uint8_t *b = g[n].group.b;
			bool beyond = (b[1] & 0xf) >= 2; /* the machine itself: to be loaded into the interface */
			bool everybody = !memcmp(b, (const uint8_t[16]){0xff, 2, [15] = 1}, 16);
			buf_addf(out, "%-4d %-15s ", f[i].index, f[i].name);
			for (int k = 0; k < 16; k++)
				buf_addf(out, "%02x", b[k]);
			buf_addf(out, " %5u %08X 0\n", g[n].users,
				 (beyond ? (unsigned)MAF_LOADED : 0) | (!beyond || everybody ? (unsigned)MAF_NOREPORT : 0));
		}
		free(g);
	}
}

/* ---- /sys/class/net ---- */

/* That of the directory's name: lo, or eth with a number. False: the machine has no such interface. */
static bool named(struct procctx *x, struct iface *out)
{
	struct iface f[IFACES_MAX];
	unsigned n = ifaces(x, f);

	for (unsigned i = 0; i < n; i++)
		if (f[i].loopback == (x->node->num[0] < 0)) {
			*out = f[i];
			return true;
		}
	return false;
}

bool procfs_has_eth(struct sim *s, int number)
{
	const struct synth node = {.num = {number, -1, -1}};
	struct procctx x = {.sim = s, .node = &node};
	struct iface f;

	return number == 0 && s->kern.current && named(&x, &f);
}

static void show_mac(struct procctx *x, struct buf *out)
{
	struct iface f;

	for (int i = 0; named(x, &f) && i < 6; i++)
		buf_addf(out, "%02x%c", f.mac[i], i < 5 ? ':' : '\n');
}

static void show_mtu(struct procctx *x, struct buf *out)
{
	struct iface f;

	if (named(x, &f))
		buf_addf(out, "%u\n", f.mtu);
}

static void show_index(struct procctx *x, struct buf *out)
{
	struct iface f;

	if (named(x, &f))
		buf_addf(out, "%d\n", f.index);
}

static void show_uevent(struct procctx *x, struct buf *out)
{
	struct iface f;

	if (named(x, &f))
		buf_addf(out, "INTERFACE=%s\nIFINDEX=%d\n", f.name, f.index);
}

#define COUNTERS(dir)                                                                                                \
	PROC_TEXT(dir "statistics/rx_bytes", "0\n"), PROC_TEXT(dir "statistics/tx_bytes", "0\n"),                    \
		PROC_TEXT(dir "statistics/rx_packets", "0\n"), PROC_TEXT(dir "statistics/tx_packets", "0\n"),        \
		PROC_TEXT(dir "statistics/rx_errors", "0\n"), PROC_TEXT(dir "statistics/tx_errors", "0\n"),          \
		PROC_TEXT(dir "statistics/rx_dropped", "0\n"), PROC_TEXT(dir "statistics/tx_dropped", "0\n")

#define INTERFACE(dir, flags, type, state, broadcast)                                                                 \
	PROC_FILE(dir "address", show_mac), PROC_TEXT(dir "addr_len", "6\n"), PROC_TEXT(dir "broadcast", broadcast),   \
		PROC_TEXT(dir "carrier", "1\n"), PROC_TEXT(dir "flags", flags), PROC_FILE(dir "ifindex", show_index),  \
		PROC_FILE(dir "iflink", show_index), PROC_FILE(dir "mtu", show_mtu), PROC_TEXT(dir "operstate", state), \
		PROC_TEXT(dir "tx_queue_len", "1000\n"), PROC_TEXT(dir "type", type), PROC_FILE(dir "uevent", show_uevent)

const struct procrow procfs_net_rows[] = {
	INTERFACE("/sys/class/net/lo/", "0x9\n", "772\n", "unknown\n", "00:00:00:00:00:00\n"),
	COUNTERS("/sys/class/net/lo/"),
	INTERFACE("/sys/class/net/eth#/", "0x1003\n", "1\n", "up\n", "ff:ff:ff:ff:ff:ff\n"),
	COUNTERS("/sys/class/net/eth#/"),
};
const size_t procfs_net_nrows = ARRAY_LEN(procfs_net_rows);
