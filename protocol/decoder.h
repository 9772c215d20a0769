/*
 * Turns the bytes of a connection into short, readable text without secrets. It follows the framing of the protocols
 * in protocols.c, so the result does not depend on how messages are split over writes.
 */
#ifndef PROTOCOL_DECODER_H
#define PROTOCOL_DECODER_H

#include "protocol/text/mask.h"
#include "protocol/text/statements.h"

#include <stdint.h>

enum {
	DECODED_MAX = 240,   /* bytes of the text of one write, without a final "..." */
	TOKEN_MAX = 1024,    /* bytes that are examined of a value whose length is known */
	PENDING_MAX = 65536, /* bytes of a line */
	VALUE_WIDTH = 48,
	BINARY_WIDTH = 16,
	LOGIN_MESSAGES = 4, /* a client's first ones may have a password without a label */
};

struct protocol;

/* One direction. */
struct decoder_stream {
	const struct protocol *protocol; /* NULL: not known yet */
	struct buf pending;              /* the beginning of a token */
	uint64_t skip;                   /* bytes to discard before the next token */
	struct buf message;              /* the text of the current message; masked, but not escaped */
	struct mask mask;
	/* These belong to the protocol. */
	int state;
	uint64_t left;
	bool chunked;
};

enum decoder_token {
	TOKEN_HTTP_START,
	TOKEN_RESP_LIST,
	TOKEN_RESP_STRING,
	TOKEN_POSTGRES,
	TOKEN_TRANSLATION, /* a line of translation.h, which comes only once */
};

/* How far a connection of an unknown protocol is. */
struct decoder_login {
	unsigned messages; /* that the client has sent since a login may have begun */
	bool is_binary;
	unsigned last_side;
	size_t last_size;
};

/* All zero is a new connection. */
struct decoder {
	struct decoder_stream side[2]; /* [0]: what the client sends */
	bool hides_values;             /* an SQL statement has named a secret */
	struct statements statements;
	struct decoder_login login;
	uint32_t stream; /* of HTTP/2's latest token */
	void *own;       /* the protocol's further state */
	void (*free_own)(void *own);
	struct buf text;    /* of the current write */
	struct buf routine; /* is shown, in parentheses, only if the write has no other text */
	/* May be NULL. It sees tokens unmasked, and an incomplete one again with each write. */
	void (*on_token)(void *ctx, enum decoder_token token, const char *p, size_t n);
	void *ctx;
};

/*
 * Appends the messages that these bytes complete, as printable UTF-8; nothing if they complete none. `data` is NULL if
 * the bytes are not known. The connection then shows no further text. Returns whether all messages are routine.
 */
bool decoder_feed(struct decoder *d, unsigned side, const char *data, size_t n, struct buf *out);
/* The same for a datagram, which needs no decoder. */
void decoder_datagram(const char *data, size_t n, struct buf *out);
/* The following bytes are the plaintext of TLS. */
void decoder_begin_tls(struct decoder *d);
void decoder_clear(struct decoder *d);

/* ---- for the protocols ---- */

enum { STEP_MORE = 0, STEP_OTHER = -1 };

struct protocol {
	/* How a client begins. '|' separates alternatives, '.' is any byte, '0' is a zero byte, and '9' is a digit. */
	const char *openings;
	/*
	 * Reads one token of the n > 0 bytes. Returns its length, which may exceed n; STEP_MORE if it needs more bytes;
	 * or STEP_OTHER if they are not of this protocol.
	 */
	int64_t (*step)(struct decoder *d, struct decoder_stream *s, const char *p, size_t n);
	const struct protocol *otherwise; /* that follows STEP_OTHER */
	const char *greetings;            /* how the first write begins, if it is the server's */
};

/* Those with openings or greetings. NULL ends the list. */
extern const struct protocol *const protocols[];
extern const struct protocol protocol_http2, protocol_mysql, protocol_tls;
/* The first shows any bytes, and the second none. */
extern const struct protocol protocol_unknown, protocol_opaque;

/* Adds a blank and a value to the current message. After a secret's label, all further values are masked. */
void decoder_value(struct decoder_stream *s, const char *p, size_t n, size_t width);
/* Moves the current message to the text of the write. */
void decoder_flush(struct decoder *d, struct decoder_stream *s);
/* The same, and the masking ends. */
void decoder_end_message(struct decoder *d, struct decoder_stream *s);
/* Notes a message that only keeps the protocol going, such as a ping. */
void decoder_routine(struct decoder *d, const char *name);
void decoder_report(const struct decoder *d, enum decoder_token token, const char *p, size_t n);
/* `of_text`, or BINARY_WIDTH if the bytes begin like binary data. */
size_t decoder_width(const char *p, size_t n, size_t of_text);
/* Appends the line "name: value" of an HTTP header, if it can explain a failure. */
void decoder_header(const char *p, size_t n, struct buf *out);
/* Appends the readable strings of binary data. False if it has none. */
bool decoder_strings(struct mask *m, const char *p, size_t n, struct buf *out);

#endif
