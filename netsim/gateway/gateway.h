/*
 * Acts like a gateway just before a connection's server: it answers a request with an error, or sends it again. The
 * request and the error cross the link as usual, so other faults and captures apply to them.
 *
 * An HTTP error ends the connection. Otherwise the server's idle timeout would run from an earlier request than the
 * client's, and a server without keep-alive would hold an idle connection. Over TLS, it is also why no later
 * record needs another number. Redis's errors end no connection, so there are none over TLS.
 */
#ifndef NETSIM_GATEWAY_GATEWAY_H
#define NETSIM_GATEWAY_GATEWAY_H

#include "netsim/gateway/exchange.h"
#include "netsim/tcp/tcp_message.h"

struct conn;

struct gateway_order {
	enum request_fate fate;
	uint64_t *count; /* of the requests that met it */
	/* Only for FATE_REPEATED. The copy is dropped unless may_repeat() holds after the delay. */
	int64_t delay_ns;
	bool (*may_repeat)(const struct net *n);
};

/* Applies to the request that the message begins. False if that is not possible. */
bool gateway_take(struct net *n, const struct message_place *m, const struct gateway_order *order);

/* ---- for TCP ---- */

/* Sees a write before it enters the stream. `plain` may be NULL. Returns its exchange_fates(). */
unsigned gateway_on_write(struct conn *c, bool from_server, const void *data, size_t size,
			  const struct plaintext *plain);
/* More of the client's bytes have arrived. False: the connection must be reset. */
bool gateway_on_arrival(struct conn *c);
/* Whether the server is sending a response that only the connection's end delimits. */
bool gateway_reply_has_no_length(const struct conn *c);
void gateway_free(struct conn *c);

#endif
