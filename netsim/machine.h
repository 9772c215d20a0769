/*
 * Machines: what has interfaces, addresses and ports. Nodes without an address of their own, and the driver, are programs of
 * one machine, whose loopback they share; so a script in which everything talks over 127.0.0.1 works as it is. A node that
 * was given an address is a machine of its own: it has its own loopback, its own ports and an Ethernet interface with that
 * address. Then the shared machine has one, too, so that clients in the driver's tree can be answered.
 *
 * All machines are in one LAN, whatever their addresses. There is no way out of it.
 */
#ifndef NETSIM_MACHINE_H
#define NETSIM_MACHINE_H

#include "netsim/net.h"

enum { MACHINE_NAME_MAX = 64 };

struct machine {
	struct list in_net;
	uint32_t number;   /* of its space of ports; 0: the shared one */
	struct node *node; /* that packets to it cross a link to; NULL: the driver, or a node that was not started yet */
	char name[MACHINE_NAME_MAX];
	bool dark;         /* without power: it answers nothing */
	bool has[2];       /* by ip_is_v4() */
	struct ip ip[2];
	unsigned moves;    /* by machine_move() */
	bool found_by_name, found_by_number; /* by some program: tracer/fault/fault_address.c */
	struct list groups; /* struct membership.in_machine */
	struct list aliases;   /* struct machine_alias */
	struct list published; /* private to machine.c */
};

struct machine_alias {
	struct list link;
	char name[MACHINE_NAME_MAX];
};

struct machine *machine_new(struct net *n, const char *name);
void machine_free(struct net *n, struct machine *m);
/* The machine of that name, made when there is none. */
struct machine *machine_get(struct net *n, const char *name);
/* Gives it an address instead of the one of that family that it had. -EADDRINUSE when another machine has it already (not the
 * shared one: that takes another address), -EINVAL when no machine can have it. *shared_changed: the shared machine has
 * got an address, or another one. */
int machine_set_ip(struct net *n, struct machine *m, const struct ip *ip, bool *shared_changed);
/* Gives it other addresses in the same networks. False: none is free. */
bool machine_move(struct net *n, struct machine *m);
/* No network's own or broadcast address, nor one with a meaning of its own. */
bool machine_may_have(const struct ip *ip);
/* The machine with that address; NULL: none. Loopback addresses belong to nobody. */
struct machine *machine_at(struct net *n, const struct ip *ip);
/* The machine on which a node's programs run. */
struct machine *machine_of(struct net *n, const struct node *node);
/* Where packets from `from` to dst go; NULL: nobody is there. */
struct machine *machine_reached(struct net *n, struct machine *from, const struct ip *dst);
enum { LO_MTU = 65536, ETHERNET_MTU = 1500 };
/* Of the interface by which packets for that address leave. */
unsigned machine_mtu(const struct machine *m, const struct ip *to);
bool machine_is_own(const struct machine *m, const struct ip *ip); /* one of its addresses, loopback included */

/* Gives it another name. False: it has that name already. */
bool machine_add_alias(struct net *n, struct machine *m, const char *name);

/* --- published ports --- */

/* TCP connections to the port `outer` of the shared machine go to the port `inner` of `m`, which has an address. Returns the
 * machine that has published `outer`: another one than `m` means that nothing was changed. */
struct machine *machine_publish(struct net *n, struct machine *m, uint16_t outer, uint16_t inner);
/* As machine_reached(), for a TCP connection. For a published port, it rewrites both addresses to those that the server sees. */
struct machine *machine_connected(struct net *n, struct machine *from, struct netaddr *src, struct netaddr *dst);

/* --- interfaces --- */

enum { IFACE_LO = 1, IFACE_ETH = 2, IFACES_MAX = 2, IFACE_ADDRS_MAX = 2 };

struct iface {
	int index;
	const char *name;
	bool loopback;
	uint32_t mtu;
	uint8_t mac[6];
	unsigned naddrs;
	struct iface_addr {
		struct ip ip;
		unsigned prefix; /* of 32 bits, or of 128 */
	} addr[IFACE_ADDRS_MAX];
};

struct ip machine_address(const struct machine *m, int iface, bool v4); /* the interface has one */
unsigned machine_ifaces(const struct machine *m, struct iface out[IFACES_MAX]);
struct ip iface_netmask(const struct iface_addr *a);   /* IPv4 */
struct ip iface_broadcast(const struct iface_addr *a); /* IPv4 */

#endif
