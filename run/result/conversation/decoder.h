/*
 * Turns the bytes of a connection into short, readable text without secrets. It follows the framing of the protocols
 * in protocols.c, so the result does not depend on how messages are split over writes.
 */
#ifndef CONVERSATION_DECODER_H
#define CONVERSATION_DECODER_H

#include "run/result/conversation/mask.h"
#include "run/result/conversation/statements.h"

#include <stdint.h>

enum {
	DECODED_MAX = 240,  /* bytes of the text of one write, without a final "..." */
	TOKEN_MAX = 1024,   /* bytes that are examined of a value whose length is known */
	PENDING_MAX = 65536 /* bytes of a line */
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

enum decoder_token { TOKEN_HTTP_START, TOKEN_RESP_LIST, TOKEN_RESP_STRING, TOKEN_POSTGRES };

/* All zero is a new connection. */
struct decoder {
	struct decoder_stream side[2]; /* [0]: what the client sends */
	bool hides_values;             /* an SQL statement has named a secret */
	struct statements statements;
	struct buf text; /* of the current write */
	/* May be NULL. It sees tokens unmasked, and an incomplete one again with each write. */
	void (*on_token)(void *ctx, enum decoder_token token, const char *p, size_t n);
	void *ctx;
};

/*
 * Appends the messages that these bytes complete, as printable UTF-8; nothing if they complete none. `data` is NULL if
 * the bytes are not known. The connection then shows no further text.
 */
void decoder_feed(struct decoder *d, unsigned side, const char *data, size_t n, struct buf *out);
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
};

/* The last row has no openings, and shows any bytes. */
extern const struct protocol protocols[];
/* It shows no bytes. */
extern const struct protocol protocol_opaque;

/* Adds a blank and a value to the current message. After a secret's label, all further values are masked. */
void decoder_value(struct decoder_stream *s, const char *p, size_t n, size_t width);
/* Moves the current message to the text of the write. */
void decoder_flush(struct decoder *d, struct decoder_stream *s);
/* The same, and the masking ends. */
void decoder_end_message(struct decoder *d, struct decoder_stream *s);

#endif
