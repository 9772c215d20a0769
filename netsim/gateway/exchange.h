/* Follows the requests and replies of an HTTP/1 or Redis connection, and knows which errors a real server could send.
 */
#ifndef NETSIM_GATEWAY_EXCHANGE_H
#define NETSIM_GATEWAY_EXCHANGE_H

#include "base/buf.h"
#include "netsim/gateway/framing.h"

/* What can happen to a request. The errors are in the order of the setting error=. */
enum request_fate { FATE_503, FATE_429, FATE_504, FATE_LOADING, FATE_READONLY, FATE_REPEATED };

/* All zero is a new connection. */
struct exchange {
	struct framing request, reply;
	uint64_t requests, replies; /* that are complete */
	uint64_t heads;             /* bit n % 64: request n is a HEAD */
	bool has_begun, is_lost;
	bool in_multi, watches;
};

void exchange_feed(struct exchange *x, bool from_server, const char *data, size_t size);
/* A bit for each fate that is possible if the client writes this next. */
unsigned exchange_fates(const struct exchange *x, const char *data, size_t size);
/* Appends the replies to a write for which the error is possible. Returns how many requests they answer. */
unsigned exchange_error_reply(enum request_fate error, const char *data, size_t size, struct buf *out);

#endif
