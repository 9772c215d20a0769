/*
 * Gives each write to a TCP connection its records and its text: the plaintext of TLS, and the translation of HTTP/2
 * and MySQL. Triggers, error replies, the hunt's log and the conversation share it, so none of them changes what
 * another one gets.
 *
 * A run reads all its connections from the start, or none. It stops when it is sure not to need the text any more.
 */
#ifndef TRACER_FAULT_MESSAGE_READER_H
#define TRACER_FAULT_MESSAGE_READER_H

#include "base/err.h"
#include "run/config/plan/message_log.h"
#include "tracer/tls/session.h"

struct sim;

/* It is valid until the next write. */
struct message_reading {
	struct message_view view;
	const char *text;     /* of view.text_size bytes */
	struct tls_write tls; /* if view.is_tls */
	bool is_decoded;      /* then, as in struct decoded_write: */
	struct records records;
	struct request_operation operation;
};

/* How far the client's latest request is. */
struct https_state {
	bool is_asking;           /* its latest write is part of a request */
	uint64_t reply_at;        /* where a reply since then begins in the server's stream; or 0 */
	enum reply_status status; /* the worst that those replies have stated */
};

/* Before the sandbox hides the host's libraries. 0, or -1 if the plan needs one that is missing. */
int message_reader_begin(struct sim *s, struct err *e);
/* Of the write that is entering its stream, or of the error reply that is. NULL if the run does not read. */
const struct message_reading *message_reader_latest(const struct sim *s, bool is_forged);
/* NULL unless the connection is decrypted, and has HTTP or no data yet. */
const struct https_state *message_reader_https(const struct sim *s, uint64_t connection);
/* Whether a hunt reads the messages of this run. */
bool message_log_is_wanted(const struct sim *s);

#endif
