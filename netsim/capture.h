/*
 * What a sniffer would see at each node: every packet that it sends, when it sends it, and every one that arrives, when it does.
 * A packet that is lost is in its sender's capture only. What stays within a node is there once, as on a loopback interface.
 * Nothing in the simulation depends on whether there is a capture.
 */
#ifndef NETSIM_CAPTURE_H
#define NETSIM_CAPTURE_H

#include "base/list.h"
#include "netsim/net.h"

#include <stddef.h>
#include <stdint.h>

struct flow;
struct machine;
struct segment;

/* Of a connection. It is even, and not 0. */
#define CAPTURE_TCP_KEY(number) (2 * ((number) + 1))

/* The same traffic as programs see it: without acknowledgements and retransmitted data, and with Unix streams. */
struct capture_traffic {
	enum { VIA_TCP, VIA_UNIX, VIA_UDP } via;
	/* Unix has only the first. TCP may send data long after the syscall that has written it. */
	enum traffic_stage { TRAFFIC_SENT, TRAFFIC_ARRIVED, TRAFFIC_READ, TRAFFIC_FORGED, TRAFFIC_WRITTEN, TRAFFIC_DROPPED } stage;
	enum traffic_kind { TRAFFIC_CONNECT, TRAFFIC_DATA, TRAFFIC_CLOSE, TRAFFIC_RESET, TRAFFIC_REFUSAL } what;
	uint64_t key;  /* of the connection, or of the datagram */
	unsigned side; /* of the sender; 0: the client */
	const struct node *from, *to;
	uint16_t port;    /* TCP: the server's */
	uint64_t upto;    /* TCP: the position in the stream after the data */
	uint64_t end_at;  /* TCP: flow.end_at */
	const char *data; /* that is sent; NULL if the bytes are not kept any more */
	size_t len;
};

struct capture {
	/* A frame of `node` (NULL: the driver). In the order of time. Either function may be NULL. */
	void (*frame)(struct capture *c, const struct node *node, int64_t at_ns, const uint8_t *data, size_t len, size_t full);
	void (*traffic)(struct net *n, const struct capture_traffic *t);
	struct list later; /* struct capture_later: what is known to be sent in the future, in order */
	uint8_t *scratch;  /* for a packet */
};

/* Before any socket is made; net_clear() releases what belongs to it. */
void capture_begin(struct net *n, struct capture *c);
/* The run is over: what was to be sent by now is handed out. */
void capture_end(struct net *n);

/* --- for the protocols; only when there is a capture --- */

struct endpoint {
	const struct machine *machine;
	struct ip ip;
	uint16_t port;
};

void capture_tcp_sent(struct flow *f, const struct segment *g, uint64_t from);
void capture_tcp_arrived(struct flow *f, const struct segment *g);
/* The first segment of f, which was lost, is sent again then; flow_forget: it is not. */
void capture_tcp_again(struct flow *f, const struct segment *g, int64_t at_ns);
void capture_forget(struct net *n, const void *owner);
/* Something between the ends made up a segment for the receiver of f: a reset, or the end of the stream. */
void capture_tcp_forged(struct flow *f, bool reset);
/* The last n bytes of the stream are a guest's write, or a fault's. */
void capture_tcp_written(struct flow *f, size_t n, bool is_forged);
/* A fault has taken these bytes out of the stream. */
void capture_tcp_dropped(struct flow *f, uint64_t from, uint64_t upto);
void capture_tcp_read(struct flow *f);
/* The sender of f gives up its socket, whether or not a segment says so: TRAFFIC_WRITTEN of a TRAFFIC_CLOSE. */
void capture_tcp_closed(struct flow *f);
void capture_unix(const struct sock *from, const struct sock *to, enum traffic_kind what, const void *data, size_t len);

struct capture_datagram {
	struct endpoint from, to;
	const struct node *from_node, *to_node;
	uint8_t hops, tclass;
	uint32_t ident;
	const void *data;
	size_t len;
	bool refused; /* an answer about a datagram from `to` to `from` with these data */
};
void capture_udp(struct net *n, const struct node *at, const struct capture_datagram *d);

#endif
