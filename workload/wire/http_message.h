/* Requests and responses of HTTP/1.1, for the clients of http:// and etcd://. */
#ifndef WORKLOAD_WIRE_HTTP_MESSAGE_H
#define WORKLOAD_WIRE_HTTP_MESSAGE_H

#include "workload/wire/wire.h"

struct http_response {
	unsigned status;
	struct cursor location;
	struct buf body;    /* followed by a NUL; the caller clears it */
	bool ends_by_close; /* so a crash may have cut the body */
};

/* Sets a->message. a->credentials is the value of Authorization. */
void http_request(struct attempt *a, const char *method, const char *path, const char *body);
/* Parses a->reply, and sets a->why and a->closes. */
struct http_response http_response(struct attempt *a);
/* Appends the body's part of a->reply to the text of a->stream. Returns false if the response has ended or is invalid.
 */
bool http_take_stream(struct attempt *a);

#endif
