/* A client without a process: it sends the copy of an HTTP request on a new connection, and discards the response. */
#ifndef NETSIM_GATEWAY_REPEAT_H
#define NETSIM_GATEWAY_REPEAT_H

#include "netsim/bytes.h"
#include "netsim/gateway/gateway.h"

/* The copy comes from the node of the connection's client. This takes the bytes, and leaves *request empty. */
void repeat_request(const struct conn *c, const struct netaddr *server, struct bytes *request, bool is_head,
		    const struct gateway_order *order);

#endif
