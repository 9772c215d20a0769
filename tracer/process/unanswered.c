#include "tracer/process/unanswered.h"

#include "base/array.h"
#include "base/mem.h"

#include <stdlib.h>

/* Returns whether the bytes are only frames of HTTP/2 with which a client manages its connection (RFC 9113, 6). */
static bool is_http2_control(const unsigned char *data, size_t size)
{
	enum { HEADER = 9, RST_STREAM = 3, SETTINGS = 4, PING = 6, GOAWAY = 7, WINDOW_UPDATE = 8 };
	size_t at = 0;

	while (at + HEADER <= size) {
		const unsigned char *frame = data + at, type = frame[3];

		if (frame[0] || frame[1] ||
		    (type != RST_STREAM && type != SETTINGS && type != PING && type != GOAWAY && type != WINDOW_UPDATE))
			return false;
		at += HEADER + frame[2];
	}
	return at == size;
}

static struct open_request *request_on(const struct unanswered *u, uint64_t connection)
{
	for (size_t i = u->n; i-- > 0;)
		if (u->v[i].place.connection == connection)
			return &u->v[i];
	return NULL;
}

static bool is_old(const struct open_request *request, int64_t now_ns)
{
	return now_ns - request->sent_ns >= UNANSWERED_SILENCE_NS;
}

void unanswered_note(struct unanswered *u, const struct exchange_event *event, int64_t now_ns)
{
	struct open_request *request = request_on(u, event->place->connection);
	const bool from_server = event->place->from_server;

	if (!request) {
		if (!from_server && event->size && !event->may_be_held && !is_http2_control(event->data, event->size))
			ARRAY_APPEND(u->v, u->n, (struct open_request){.place = *event->place, .sent_ns = now_ns});
	} else if (from_server) {
		/* A close is an answer too, unless the server has only noticed that its client has given up. */
		if (event->size || !request->is_abandoned)
			*request = u->v[--u->n];
	} else if (event->size) {
		request->is_one_way |= event->is_from_peer && is_old(request, now_ns);
	} else {
		request->is_abandoned = is_old(request, now_ns) && !event->may_be_held;
	}
}

bool unanswered_has_overdue(const struct unanswered *u, struct net *net, int64_t now_ns)
{
	for (size_t i = 0; i < u->n; i++) {
		const struct open_request *request = &u->v[i];

		if (!is_old(request, now_ns) || request->is_one_way || connection_of_unarrived(net, &request->place))
			continue;
		if (request->is_abandoned || connection_is_open(net, &request->place))
			return true;
	}
	return false;
}

void unanswered_clear(struct unanswered *u)
{
	free(u->v);
	*u = (struct unanswered){0};
}
