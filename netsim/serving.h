/* Tells the sockets of servers from those of clients. Guests cannot observe any of it. */
#ifndef NETSIM_SERVING_H
#define NETSIM_SERVING_H

#include "netsim/addr.h"

struct proc;
struct sock;
struct sock_msg;

/* Who has spoken on a socket, and in which order. */
struct dialogue {
	bool accepted;        /* the server's end of a connection */
	bool has_read;        /* a message, or a byte of a stream */
	bool read_last;       /* it has sent nothing since then */
	bool has_asked;       /* it has sent a request */
	bool unanswered;      /* it has read nothing since its last request */
	int64_t sent_ns;      /* of that request */
	struct netaddr asked; /* of the first datagram, if that was a request */
};

/* What a program expects when it waits for input on a socket. */
enum sock_input {
	INPUT_OTHER,
	INPUT_CLIENT,  /* a new connection, or anybody's datagram */
	INPUT_REQUEST, /* on a connection that it has accepted */
	INPUT_REPLY,
};

/* `accepted` is the new socket that a listener has made for `client`. */
void serving_note_connection(const struct sock *client, struct sock *accepted);
void serving_note_sent(struct sock *sock, const struct sock_msg *m);
void serving_note_read(struct sock *sock);

/* A listener, or a datagram socket on a port that its program chose. */
bool sock_serves(const struct sock *sock);
bool sock_is_accepted(const struct sock *sock);
bool proc_has_socket(const struct proc *p, bool (*matches)(const struct sock *sock));
enum sock_input sock_expects(const struct sock *sock);
/* A Unix socket, or an end of a TCP connection that is not reset, half open or cut short by a fault. */
bool sock_is_reliable(struct sock *sock);
/* Of two Internet sockets, by their ports. */
bool socks_are_connected(const struct sock *a, const struct sock *b);
/* Whether the client's request may have gone there. Hosts are not compared. */
bool sock_may_answer(const struct sock *server, const struct sock *client);

#endif
