/*
 * TCP, as far as programs can see it: connections made by a handshake that takes the links' latency, bytes that arrive
 * once and in order, windows, half close, resets, TIME_WAIT.
 *
 * A connection is one object that both ends share; they may be one socket. It has two flows, one per direction. A flow holds
 * the bytes that its sender wrote and its receiver has not read yet, once, however far they got; numbers say how far:
 *
 *     read <= arrived <= sent <= written,  acked <= arrived,  sent <= edge
 *
 * Segments on their way carry numbers only. A flow's segments arrive in the order they were sent.
 */
#ifndef NETSIM_TCP_H
#define NETSIM_TCP_H

#include "netsim/bytes.h"
#include "netsim/capture.h"
#include "netsim/link.h"
#include "netsim/sock.h"

/* The numbers that TCP_INFO and /proc/net/tcp show (include/net/tcp_states.h). */
enum tcp_state {
	TCP_ESTABLISHED = 1,
	TCP_SYN_SENT,
	TCP_SYN_RECV,
	TCP_FIN_WAIT1,
	TCP_FIN_WAIT2,
	TCP_TIME_WAIT,
	TCP_CLOSE,
	TCP_CLOSE_WAIT,
	TCP_LAST_ACK,
	TCP_LISTEN,
	TCP_CLOSING,
};

/* What connect(2) goes by, besides the state (enum socket_state of include/uapi/linux/net.h). */
enum tcp_attempt { ATTEMPT_NONE, ATTEMPT_UNDER_WAY, ATTEMPT_CONNECTED, ATTEMPT_BROKEN };

struct tcp;
struct conn;

enum segment_kind { SEG_SYN, SEG_SYN_ACK, SEG_HANDSHAKE_ACK, SEG_DATA, SEG_ACK, SEG_RESET, SEG_PROBE, SEG_PROBE_ACK };

/* On its way. */
struct segment {
	struct list link;
	int64_t sent_ns, at_ns;
	enum segment_kind kind;
	bool fin;       /* DATA: the stream ends here */
	uint64_t upto;  /* DATA: sequence number behind it */
	uint64_t ack;   /* everything before has arrived, */
	bool ack_fin;   /* and the end too */
	uint64_t edge;  /* the window. Acknowledgements are what ACKs tell; those of DATA are for captures, but for a handshake's end */
};

struct flow {
	struct bytes buf;           /* [read, written) */
	uint64_t written, sent, arrived, read, acked;
	uint64_t edge;              /* the receiver's window, as the sender knows it: nothing is sent beyond */
	uint64_t edge_told;         /* as the receiver told it last */
	uint64_t end_at;            /* where something between the ends told the receiver that the stream ends; UINT64_MAX: nowhere */
	bool fin_queued, fin_sent, fin_arrived, fin_acked;
	struct list segments;       /* on their way, struct segment */
	struct timer timer;         /* the next arrival */
	struct conn *conn;
	struct link_waiter held;    /* while a clogged link holds what is on its way */
	unsigned lost;              /* times in a row that the first segment was lost */
	int64_t lost_since_ns;      /* when it was lost first */
	int64_t unacked_since_ns;   /* when the sender's retransmission timer last started */
	bool is_stalled;            /* see tcp_is_stalled() */
	uint32_t messages;          /* see tcp_message.h */
	uint64_t *late, late_from;  /* a fault holds the data from this byte on, and counts there; NULL: none does */
	uint64_t cut_at;            /* a fault ends the connection when this many bytes have arrived; 0: none does */
	uint64_t *cuts;             /* it counts that there, unless this is NULL */
};

struct conn {
	struct net *net;
	struct flow flow[2];  /* flow[i]: sent by end[i] */
	struct tcp *end[2];   /* [0] the one that connected; NULL: it is gone, or not there yet */
	struct node *node[2]; /* of an end that is not there; see conn_node() */
	bool delivering;      /* a flow is being delivered: not to be freed now */
	bool answered;        /* a SYN+ACK was sent */
	uint64_t number;      /* of the run's connections */
	uint64_t *silenced;   /* a fault drops all its packets, and counts them there; NULL: none does */
	struct gateway *gateway; /* see gateway/gateway.h; NULL before the first message */
	bool is_repeat;       /* of gateway/repeat.h: its writes are no messages */
	struct endpoint who[2]; /* also when they are gone */
};

struct tcp {
	struct sock sock;
	enum tcp_state state;
	enum tcp_attempt attempt;
	struct conn *conn;
	unsigned side;             /* conn->end[side] == this */
	bool self;                 /* connected to itself: both ends, and one flow */
	bool addr_chosen;          /* by bind(): kept by a disconnect */
	bool done;                 /* the other end's FIN came: reading ends with 0 */
	bool nospace;              /* a writer found no room and wants to be told */
	struct timer timer;        /* SYN retries, or the end of FIN_WAIT2 and TIME_WAIT */
	struct timer keep;         /* SO_KEEPALIVE: the next probe */
	unsigned probes;           /* that were sent since something came */
	int64_t heard_ns;          /* when something came last */
	int64_t data_arrived_ns; /* wall-clock time of the latest data, which queued data share: tcp_try_coalesce() */
	struct timer uncork;       /* what is held back goes out */
	struct timer closed;       /* the other end's window has been closed for as long as TCP_USER_TIMEOUT allows */
	struct timer unanswered_data; /* see tcp_watch_acks() */
	uint64_t small_end;        /* behind the last segment that was less than a full one */
	unsigned syn_retries;
	bool unanswered; /* nobody had the address when the SYN was to be sent */
	int64_t connect_started_ns;
	/* Listening. */
	int backlog;
	unsigned nqueued;          /* in queue */
	unsigned nembryos;
	struct list queue;         /* struct tcp.in_listener: established, to be accepted, in order */
	struct list embryos;       /* struct tcp.in_listener: handshake not finished */
	/* An end that a listener made and nobody has accepted yet. */
	struct tcp *listener;
	bool queued;               /* in its queue, else among its embryos */
	struct list in_listener;
	uint64_t bytes_in, bytes_out; /* for TCP_INFO */
};

enum { TCP_MSS = 65483, TCP_MSS_ETHERNET = 1448 }; /* of a loopback device with its MTU of 65,536, and of others */
enum { TCP_WINDOW = 512 * 1024 };  /* receive window when the program did not set SO_RCVBUF */
enum { TCP_SNDBUF_CONNECTED = 2626560, TCP_SNDBUF = 16384, TCP_RCVBUF = 131072 }; /* what a 6.x kernel shows */
#define TCP_FIN_TIMEOUT_NS (60 * NS_PER_S)   /* net.ipv4.tcp_fin_timeout */
#define TCP_TIME_WAIT_NS (60 * NS_PER_S)     /* TCP_TIMEWAIT_LEN */
#define TCP_SYN_RTO_NS (1 * NS_PER_S)        /* TCP_TIMEOUT_INIT; doubles with every try */
#define TCP_ARP_NS (3 * NS_PER_S)            /* three requests, a second each: mcast_solicit, retrans_time_ms of arp(7) */
#define TCP_NEIGHBOUR_NS (38 * NS_PER_S)     /* a known one is missed: base_reachable_time, delay_first_probe_time, ucast_solicit */
#define TCP_RTO_MIN_NS (200 * NS_PER_MS)     /* TCP_RTO_MIN; doubles with every try */
#define TCP_CORK_NS TCP_RTO_MIN_NS           /* nothing is held back for longer: tcp_probe_timer() */
#define TCP_RTO_MAX_NS (120 * NS_PER_S)
enum { TCP_RETRIES2 = 15, TCP_ORPHAN_RETRIES = 8 }; /* net.ipv4.tcp_retries2, tcp_orphan_retries as 0 is understood */
enum { TCP_SYN_RETRIES = 6 };                /* net.ipv4.tcp_syn_retries: gives up after 127 s */

static inline struct tcp *tcp_of(struct sock *s)
{
	return container_of(s, struct tcp, sock);
}
static inline struct flow *tcp_out(struct tcp *t)
{
	return &t->conn->flow[t->side];
}
static inline struct flow *tcp_in(struct tcp *t)
{
	return &t->conn->flow[t->self ? t->side : !t->side];
}
struct tcp *tcp_from_sock(struct sock *s); /* NULL: not TCP */

/* What TCP_INFO is made of. */
struct tcp_facts {
	enum tcp_state state;
	uint64_t bytes_in, bytes_out, unacked, notsent;
	unsigned nqueued, backlog, mss;
	int64_t rtt_ns, heard_ns;
};
void tcp_facts(struct sock *s, struct tcp_facts *out); /* s is TCP */
struct tcp *tcp_alloc(struct net *n, struct node *node, const struct sock_cred *cred, int family);
void tcp_tell(struct tcp *t, const char *what); /* net.connection */
void tcp_set_buffers(struct tcp *t); /* connected: sizes grow unless the program set them */

/* tcp_flow.c: segments and bytes */
struct conn *conn_new(struct net *n, struct tcp *client);
void conn_leave(struct tcp *t); /* t is no end any more; frees the connection with the last one */
struct node *conn_node(const struct conn *c, unsigned side);
uint64_t conn_mss(const struct conn *c); /* the bytes of a full segment */
void conn_delivered(struct conn *c); /* c->delivering is over */
void tcp_send_syn(struct tcp *client, struct machine *m, struct node *to);
void tcp_send_syn_ack(struct tcp *server);
void tcp_send_handshake_ack(struct tcp *client);
void tcp_send_reset(struct conn *c, unsigned side); /* by that side */
void tcp_push(struct tcp *t, bool more);   /* sends what the window allows, and the FIN behind it. more: MSG_MORE */
void tcp_push_all(struct tcp *t);          /* also what Nagle's algorithm or TCP_CORK would hold back */
void tcp_drop_unsent(struct tcp *t);       /* what is on its way still arrives */
void tcp_window_update(struct tcp *t);     /* the program has read */
size_t tcp_room(struct tcp *t);            /* bytes that fit into the send buffer */
size_t tcp_take_room(struct tcp *t, size_t want); /* of a write of so many */
void tcp_room_changed(struct tcp *t);      /* the send buffer is larger now */
uint64_t tcp_readable(struct tcp *t);      /* bytes that have arrived */
void tcp_took(struct tcp *t, size_t n);    /* the program has read so many */
bool tcp_writeable(struct tcp *t);         /* as poll(2) sees it */
bool tcp_is_choked(struct tcp *t);         /* a send or a poll found no room, and a fault has taken some */

void tcp_send_probe(struct tcp *t);
bool tcp_awaits_ack(struct tcp *t);        /* it will send something before long: see tcp_loss.c */
void tcp_watch_window(struct tcp *t);      /* that of the other end, after it was looked whether there is something to send */

/* tcp_keep.c: keepalive. An end that hears nothing for a while asks; if it hears nothing then either, it ends. */
void tcp_keep_begin(struct tcp *t);        /* the connection stands */
void tcp_keep_option(struct tcp *t, enum sock_opt opt); /* was set */
void tcp_keep_end(struct tcp *t);
bool tcp_has_other_end(const struct tcp *t); /* false: t->conn is half open */
static inline void tcp_keep_heard(struct tcp *t)
{
	t->heard_ns = t->sock.net->k->clock.now_ns;
	t->probes = 0;
}

/* tcp_begin.c: how connections begin */
void tcp_start_connect(struct tcp *t);
void tcp_syn_timeout(struct tcp *t);       /* the SYN was not answered yet */
void tcp_on_syn(struct conn *c);
void tcp_on_syn_ack(struct tcp *t);
void tcp_on_handshake_ack(struct tcp *t);
/* Would g end a handshake that may not end yet? It has to come again then: tcp_check_req(), tcp_v4_syn_recv_sock(). */
bool tcp_drops(struct tcp *t, const struct segment *g);

/* tcp_state.c: how they end */
void tcp_arm(struct tcp *t, int64_t rel_ns); /* t->timer */
void tcp_send_fin(struct tcp *t);
void tcp_on_fin(struct tcp *t);
void tcp_on_fin_acked(struct tcp *t);
void tcp_on_reset(struct tcp *t);
void tcp_on_timeout(struct tcp *t, int err); /* what it sent was never acknowledged */
void tcp_give_up(struct tcp *t);           /* the same, and it says so */
void tcp_break(struct conn *c);            /* something between the ends resets both */
bool tcp_end(struct tcp *t);               /* something tells t that the other end has ended; false: it knows */
void tcp_cut(struct tcp *t);               /* flow.cut_at is reached: t reads EOF there, and the other end is reset */
bool tcp_refuses_data(const struct tcp *t); /* nobody will read what arrives */
void tcp_reset_both(struct tcp *t);        /* answers with a reset and fails itself */
void tcp_finish(struct tcp *t);            /* to CLOSE; frees when closed by the program */
void tcp_disconnect(struct tcp *t);        /* to a fresh socket; a reset goes out where one is due */
bool tcp_lingers(struct sock *s);
void tcp_close(struct sock *s);
int tcp_shutdown(struct sock *s, int how);
void tcp_destroy(struct sock *s);
void tcp_vanish(struct sock *s);

#endif
