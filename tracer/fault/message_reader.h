/*
 * Decodes each write to a TCP connection into records and text: the plaintext of TLS, and the translation of HTTP/2 and
 * MySQL. Triggers, error replies, the hunt's log and the conversation share this one reader, so none of them changes
 * what another one gets.
 *
 * A run decodes all its connections from the start, or none. Decoding stops once nothing can need the text any more.
 */
#ifndef TRACER_FAULT_MESSAGE_READER_H
#define TRACER_FAULT_MESSAGE_READER_H

#include "run/config/plan/message_log.h"
#include "tracer/tls/session.h"

struct sim;

/* The result of decoding one write. It is valid until the next write. */
struct message_reading {
	struct message_view view;
	const char *text;     /* of view.text_size bytes */
	struct tls_write tls; /* if view.is_tls */
	bool is_decoded;      /* `records` and `operation` are set, as in struct decoded_write */
	struct records records;
	struct request_operation operation;
};

/* The progress of the client's latest request on a decrypted HTTPS connection. */
struct https_state {
	bool is_asking;           /* the client's latest write is part of a request */
	uint64_t reply_at;        /* the offset in the server's stream of the first reply since the request; or 0 */
	enum reply_status status; /* the worst that those replies have stated */
};

/* Sets up the reader if the run may need it. */
void message_reader_begin(struct sim *s);
/*
 * Returns the decoding of the write that is being sent, or with `is_forged` that of the latest injected error reply.
 * Returns NULL if the run does not decode messages.
 */
const struct message_reading *message_reader_latest(const struct sim *s, bool is_forged);
/*
 * Returns the state of the connection's latest request. Returns NULL unless the connection is decrypted, and carries
 * HTTP or no data yet.
 */
const struct https_state *message_reader_https(const struct sim *s, uint64_t connection);
/* Returns whether a hunt will read this run's log of messages. */
bool message_log_is_wanted(const struct sim *s);

#endif
