/*
 * Single messages and single connections, for faults. A message is what one write puts into a TCP connection.
 * Callers name a connection by its number, because it can be freed at any time.
 */
#ifndef NETSIM_TCP_TCP_MESSAGE_H
#define NETSIM_TCP_TCP_MESSAGE_H

#include "base/buf.h"
#include "netsim/net.h"

struct conn;
struct tcp;

struct message_place {
	uint64_t connection;
	uint64_t offset, end; /* in its direction's stream */
	uint32_t from, to;    /* indices of nodes */
	uint32_t position;    /* among the messages of its direction, from 1 */
	bool from_server;     /* the sender has accepted the connection */
	uint8_t fates; /* if it begins a request, a bit for each possible enum request_fate (gateway/exchange.h) */
};

/* The data of the TLS records that a write completes. */
struct plaintext {
	const char *data;
	size_t size;
	size_t skip; /* bytes of the write before the first of those records; SIZE_MAX if that began earlier */
};

struct plaintext_ops {
	/* Sees each write first. Returns whether it has filled *out, for an error reply. */
	bool (*read)(struct net *n, const struct message_place *m, const void *data, size_t size,
		     struct plaintext *out);
	/* Sees each error reply. With TLS, makes it the server's next record, or replaces its latest write; may fail.
	 */
	bool (*seal)(struct net *n, uint64_t connection, bool replaces_write, struct buf *text);
	void (*forget)(struct net *n, uint64_t connection);
};

/* Reports a write to net.message before it enters the stream, or with size 0 a close. */
void tcp_note_message(struct tcp *t, const void *data, size_t size);

/* Returns when the node `server` last wrote to a connection that it had accepted from the node `client`; 0: never. */
int64_t tcp_last_reply_ns(const struct net *n, uint32_t server, uint32_t client);

bool connection_is_open(struct net *n, const struct message_place *m);
/* The connection, if all of the message is still on its way to an open socket. Otherwise NULL. */
struct conn *connection_of_unarrived(struct net *n, const struct message_place *m);
/* These three return false if the connection is gone, or already has such a fault. They count packets in *count. */
bool connection_hold_from(struct net *n, const struct message_place *m, uint64_t *count);
bool connection_silence(struct net *n, const struct message_place *m, uint64_t *count);
bool connection_reset(struct net *n, const struct message_place *m);
/* Only `bytes` of the message arrive, at most all but one; 0 stands for half. False if that is not possible. */
bool connection_cut(struct net *n, const struct message_place *m, uint64_t bytes, uint64_t *count);
/* Ends connection_hold_from(). */
void connection_release(struct net *n, const struct message_place *m);

#endif
