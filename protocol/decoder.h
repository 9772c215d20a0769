/*
 * Turns the bytes of a connection into records (message.h), and into short, readable text without secrets. It follows
 * the framing of the protocols in table.c, so the result does not depend on how messages are split over writes.
 */
#ifndef PROTOCOL_DECODER_H
#define PROTOCOL_DECODER_H

#include "base/map.h"
#include "protocol/message.h"
#include "protocol/text/mail_login.h"
#include "protocol/text/mask.h"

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
struct translation;

/* One direction. */
struct decoder_stream {
	const struct protocol *protocol; /* NULL: not known yet */
	struct buf pending;              /* the beginning of a token */
	uint64_t skip;                   /* bytes to discard before the next token */
	struct buf message;              /* the text of the current message; masked, but not escaped */
	struct mask mask;
	struct decoded_message record; /* of the current message */
	bool has_part;                 /* the write has a part of that message which its records lack */
	bool skips_values;             /* as decoder.translation is set */
	/* These belong to the protocol. */
	int state;
	uint64_t left;
	bool chunked;
};

/* How far a connection of an unknown protocol is. */
struct decoder_login {
	unsigned messages; /* that the client has sent since a login may have begun */
	bool is_binary;
	unsigned last_side;
	size_t last_size;
	struct mail_login mail;
};

struct decoded_write {
	struct records records;
	struct request_operation operation; /* of all its requests; a batch is a set, so its length does not matter */
	bool is_routine;                    /* all its messages are */
};

/* All zero is a new connection. */
struct decoder {
	struct decoder_stream side[2]; /* [0]: what the client sends */
	bool hides_values;             /* an SQL statement has named a secret */
	uint32_t asked, answered;      /* the numbers of the latest request, and of the latest complete reply */
	bool is_unpaired;              /* further requests and replies cannot be counted */
	bool in_transaction;
	struct decoder_login login;
	bool hides_unknown; /* of a protocol without a decoder, only the sizes are shown */
	void *own;          /* the protocol's further state */
	void (*free_own)(void *own);
	struct buf text;    /* of the current write */
	struct buf routine; /* is shown, in parentheses, only if the write has no other text */
	struct decoded_write write;
	struct map keys;                 /* of the write's operations */
	struct translation *translation; /* or NULL; with one, the text lacks values, which saves their masking */
};

/*
 * Appends the messages that these bytes complete, as printable UTF-8; nothing if they complete none. `data` is NULL if
 * the bytes are not known. The connection then shows no further text. The result is valid until the next call.
 */
const struct decoded_write *decoder_feed(struct decoder *d, unsigned side, const char *data, size_t n, struct buf *out);
/* The same for a datagram, which needs no decoder. */
struct decoded_message decoder_datagram(const char *data, size_t n, struct buf *out);
/* The following bytes are the plaintext of TLS. */
void decoder_begin_tls(struct decoder *d);
void decoder_clear(struct decoder *d);

/* ---- for the protocols ---- */

enum { STEP_MORE = 0, STEP_OTHER = -1 };

struct protocol {
	/* How a client begins. '|' separates alternatives, '.' is any byte, '0' is a zero byte, and '9' is a digit. One
	 * that begins with '.' must come in one write. */
	const char *openings;
	/*
	 * Reads one token of the n > 0 bytes. Returns its length, which may exceed n; STEP_MORE if it needs more bytes;
	 * or STEP_OTHER if they are not of this protocol.
	 */
	int64_t (*step)(struct decoder *d, struct decoder_stream *s, const char *p, size_t n);
	const struct protocol *otherwise;      /* that follows STEP_OTHER */
	const char *greetings;                 /* how the first write begins, if it is the server's */
	bool (*verb_writes)(const char *verb); /* for guesses about unknown protocols; may be NULL */
	bool is_translated;                    /* see translation.h */
	bool continues_in_tls;                 /* the others begin again there, with a login */
	bool is_http;
};

/* Those with openings or greetings. NULL ends the list. */
extern const struct protocol *const protocols[];
extern const struct protocol protocol_http2, protocol_tls;
/* The first shows any bytes, and the second none. */
extern const struct protocol protocol_unknown, protocol_opaque;

/* The token is part of a message with this role and exchange. A new one gets a new record. */
void decoder_begin(struct decoder_stream *s, enum decoded_role role, uint32_t exchange);
/* The same where replies keep the order of requests: a client's next request, or the reply to the oldest open one. */
void decoder_begin_in_order(struct decoder *d, struct decoder_stream *s);
/* That reply is complete. */
void decoder_end_reply(struct decoder *d);
/* Adds to the current request. An operation of another kind, as in the body of a POST, says what that really does. */
void decoder_operation(struct decoder *d, const struct request_operation *op);
/* Both directions go on in another protocol. */
void decoder_switch(struct decoder *d, const struct protocol *to);
/* Adds a part of a body to the current message. */
void decoder_body(struct decoder *d, struct decoder_stream *s, struct mask *m, const char *p, size_t n);
/* Adds a blank and a value to the current message. After a secret's label, all further values are masked. */
void decoder_value(struct decoder_stream *s, const char *p, size_t n, size_t width);
/* Moves the current message to the text and the records of the write. */
void decoder_flush(struct decoder *d, struct decoder_stream *s);
/* The same, and the masking ends. */
void decoder_end_message(struct decoder *d, struct decoder_stream *s);
/* Notes a message that only keeps the protocol going, such as a ping. */
void decoder_routine(struct decoder *d, const char *name);
/* `of_text`, or BINARY_WIDTH if the bytes begin like binary data. */
size_t decoder_width(const char *p, size_t n, size_t of_text);
/* Appends the readable strings of binary data. False if it has none. */
bool decoder_strings(struct mask *m, const char *p, size_t n, struct buf *out);

#endif
