/*
 * What faults do to packets between nodes. A fault is put into the network by whoever decides on it, says by a function which
 * directions it is about, and has what it does counted. Nothing here decides when.
 *
 * Packets within a node are never touched.
 */
#ifndef NETSIM_LINK_H
#define NETSIM_LINK_H

#include "base/rng.h"
#include "netsim/net.h"

#include <stdbool.h>
#include <stdint.h>

struct sock;

enum link_does {
	LINK_CUTS,       /* nothing arrives */
	LINK_CLOGS,      /* nothing arrives before the fault ends; then all of it does, in order */
	LINK_LOSES,      /* `chance`: not this one. TCP sends it again */
	LINK_LOSES_SYN,  /* only those that open a connection */
	LINK_DELAYS,     /* delay_ns, up to jitter_ns more, and what bytes_per_s makes of its size */
	LINK_DUPLICATES, /* datagrams; `chance` */
	LINK_REORDERS,   /* datagrams: `chance` to come later by up to delay_ns */
	LINK_CORRUPTS,   /* datagrams: `chance` of a flipped bit */
	LINK_RESETS,     /* the first `left` connections whose data reach byte `bytes` are reset there */
	LINK_ENDS,       /* their receivers read the end of the stream there, and their senders are told nothing */
	LINK_REFUSES,    /* new connections; `chance` */
	LINK_OVERFLOWS,  /* listeners have room for `bytes` connections that wait to be accepted */
	LINK_FILLS,      /* send buffers of TCP hold no more than `bytes` */
	LINK_SPOILS,     /* TCP: `chance` of a flipped bit in what arrives at once */
};

struct link_fault {
	struct list in_net;
	enum link_does does;
	bool (*covers)(const struct link_fault *lf, const struct node *from, const struct node *to);
	void *ctx;          /* of covers() */
	uint32_t chance;    /* millionths */
	uint32_t burst;     /* mean number of packets in a row that it happens to, if more than 1 */
	struct list bursts; /* struct burst: how each direction fares just now */
	int64_t delay_ns, jitter_ns;
	uint64_t bytes_per_s; /* 0: no bound */
	uint64_t bytes, left;
	int64_t busy_until_ns;
	struct rng *rng;
	uint64_t *count;    /* packets, or connections */
	bool datagrams_only;
};

void link_fault_add(struct net *n, struct link_fault *lf);
/* What it held goes on. */
void link_fault_remove(struct net *n, struct link_fault *lf);

/* At most `max` connections between nodes that covers() says yes to are reset at once, the eldest first; how many. */
unsigned link_reset_connections(struct net *n, const struct link_fault *lf, unsigned max);

/* The receivers of at most `max` connections are told the end of the stream. */
unsigned link_end_connections(struct net *n, const struct link_fault *lf, unsigned max);

/* The node at the other end of a socket, or the one that would be reached at `a` (NULL: where it is connected to). NULL:
 * nobody. Draws nothing. */
struct node *net_peer_node(struct sock *s, const struct netaddr *a);
/* The same, but it tells a socket without a node, which is the driver's, from nobody: false. */
bool net_find_peer(struct sock *s, const struct netaddr *a, struct node **peer);

/* --- for the protocols --- */

/* Something that waits for a clog to end. */
struct link_waiter {
	struct list in_net;
	void (*go)(struct link_waiter *w);
	uint64_t *count; /* of the fault that held it: for what waited behind it */
};

enum link_fate { LINK_PASSES, LINK_LOST, LINK_HELD };
enum link_packet { PACKET_SYN, PACKET_TCP, PACKET_DATAGRAM };
/* A packet arrives: does it? HELD: `w` waits, and go() is called when it is worth another look. */
enum link_fate link_arrives(struct net *n, const struct node *from, const struct node *to, enum link_packet kind,
			    struct link_waiter *w);
/* Returns whether a fault now stops every TCP packet in this direction. It counts nothing and uses no random number. */
bool link_is_blocked(const struct net *n, const struct node *from, const struct node *to);
/* How much later something of so many bytes, sent now, arrives. */
int64_t link_delay(struct net *n, const struct node *from, const struct node *to, size_t bytes);
/* A datagram is sent: what happens to it on its way besides. */
struct link_datagram {
	bool twice;
	int64_t later_ns;
	int64_t flip_bit; /* < 0: none */
};
struct link_datagram link_datagram(struct net *n, const struct node *from, const struct node *to, size_t len);
/* Data up to `upto` arrive in a connection: the byte at which it is to be reset (or its receiver to be told the end, by
 * `does`), or UINT64_MAX. */
uint64_t link_stops_at(struct net *n, enum link_does does, const struct node *from, const struct node *to, uint64_t upto);
/* A connection is asked for. */
bool link_refuses(struct net *n, const struct node *from, const struct node *to);
/* Has a listener with so many connections no room for one more? */
bool link_overflows(struct net *n, const struct node *from, const struct node *to, unsigned waiting);
/* The size of a send buffer that would be `size`; `wants`: a write that is held up by that counts. */
uint64_t link_buffer(struct net *n, const struct node *from, const struct node *to, uint64_t size, bool wants);
/* Of len bytes that arrive, the bit that is flipped, or -1. */
int64_t link_spoils(struct net *n, const struct node *from, const struct node *to, uint64_t len);

#endif
