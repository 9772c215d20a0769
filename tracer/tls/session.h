/*
 * Follows the records of one connection of TLS 1.2 (RFC 5246) or 1.3 (RFC 8446) with AES-GCM. It takes no part in the
 * handshake: when a record needs a new key, it asks for one that opens it.
 */
#ifndef TRACER_TLS_SESSION_H
#define TRACER_TLS_SESSION_H

#include "base/buf.h"
#include "run/config/plan/message_log.h"
#include "tracer/tls/key_search.h"

/* What a direction's sender uses for one record. */
struct tls_sealing {
	struct aes_key key; /* its size is 0 if that is not known */
	uint8_t nonce[GCM_NONCE];
	uint64_t number; /* of the record, among those with this key */
};

struct tls_direction {
	struct buf pending;      /* the beginning of a record */
	struct buf held;         /* encrypted records that no key has opened yet */
	uint64_t records;        /* encrypted ones; in TLS 1.2, since the change of cipher */
	struct tls_sealing last; /* of the latest record that was opened */
	unsigned futile_searches;
	bool is_encrypted, is_past_handshake, has_data;
};

/* Set the first three members, and leave the others zero. */
struct tls_session {
	/* Tries the keys that the sender of this side and its peer have. */
	bool (*find_key)(void *ctx, unsigned side, const struct key_test *test);
	void *ctx;
	enum opacity opacity;

	size_t key_size; /* 0 before the ServerHello */
	bool is_1_3;
	struct tls_direction side[2]; /* [0]: what the client sends */
	struct tls_sealing replaced;  /* of the first record of the server's latest write */
};

/* What the records that one write completes have held. */
struct tls_write {
	struct buf plain;
	size_t skip;        /* its bytes before the first record of `plain`; SIZE_MAX if that began earlier */
	const char *others; /* "handshake" or "alert", if it has such records; or NULL */
	bool has_unread;    /* some may be data, but were not opened */
};

/* Whether a client's write begins with a ClientHello. */
bool tls_begins(const uint8_t *data, size_t n);
/* Empties *out first. */
void tls_read(struct tls_session *t, unsigned side, const uint8_t *data, size_t n, struct tls_write *out);
/*
 * Appends the record with which the server would send this text next, or in place of its latest write. The client can
 * then read none of the server's own. False if the key and the nonce are not known.
 */
bool tls_seal(struct tls_session *t, bool replaces_write, const void *text, size_t n, struct buf *out);
void tls_clear(struct tls_session *t);

#endif
