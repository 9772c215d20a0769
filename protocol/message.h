/*
 * The record of a message. Only a decoder decides these facts; their readers know no protocol, and never look for them
 * in the text. A message that takes several writes has a record in each.
 */
#ifndef PROTOCOL_MESSAGE_H
#define PROTOCOL_MESSAGE_H

#include <stddef.h>
#include <stdint.h>

enum operation_kind {
	OPERATION_UNKNOWN,
	OPERATION_REDIS, /* the commands and scripts, without their keys */
	OPERATION_HTTP,  /* the method and the path, without ids */
	OPERATION_SQL,   /* the statements, without literals */
	OPERATION_GRAPHQL,
	OPERATION_JSON_RPC,
	OPERATION_GRPC,
	OPERATION_COMMAND, /* of any other protocol: its name, and what it applies to */
	OPERATION_KINDS,
};

/* What a write has to do with a transaction of SQL. dialogue_follow() decides that. */
enum transaction_step {
	TRANSACTION_NONE,
	TRANSACTION_IS_OPEN, /* the write is a reply, and its request takes effect only at a later commit */
	TRANSACTION_COMMITS, /* the write commits a transaction that has changed data */
};

/* What a request asks for, without its values. Its later writes keep only `key`, `changes` and `name`. */
struct request_operation {
	enum operation_kind kind;
	bool changes;   /* a guess from its verb: it changes the server's data */
	uint64_t key;   /* equal for equal operations; 0: unknown */
	char name[64];  /* printable ASCII without secrets, such as "POST /charges" or "UPDATE orders"; or empty */
	char regex[96]; /* for a trigger, if the first words do not name the operation; or empty */
	enum transaction_step transaction;
};

enum decoded_role {
	DECODED_OPAQUE, /* its text does not tell it from others */
	DECODED_REQUEST,
	DECODED_REPLY,
	DECODED_PUSH,    /* it answers nothing and gets no reply, as a notification or a cancellation */
	DECODED_ROUTINE, /* it only keeps the protocol going */
};

enum reply_status { REPLY_PLAIN, REPLY_REDIRECT, REPLY_CLIENT_ERROR, REPLY_SERVER_ERROR, REPLY_TRY_AGAIN };

struct decoded_message {
	enum decoded_role role;
	uint32_t exchange;        /* the same in a request and its reply on one connection; 0: unknown */
	enum reply_status status; /* the part of a reply that states it has a record of its own */
	bool in_transaction;      /* the server's latest word is that the connection is in one */
	struct request_operation operation;
	uint32_t text_at, text_size; /* within the text of its write; the size is 0 if that lacks it */
	/* Of a binary message without a decoder. The key is not stored. */
	uint64_t strings_key; /* a hash of its text with the strings; or 0 */
	bool hides_strings;   /* because it may be a login */
};

enum { RECORDS_MAX = 64 };

/* Those of one write, in their order. There are none if it only begins a message. */
struct records {
	struct decoded_message *v;
	size_t n;
};

/* Extends the last record if this is a further part of it. A full list loses one of its later records. */
void records_add(struct records *all, const struct decoded_message *m);
void records_append(struct records *all, const struct records *more);
/* The one that stands for the write: the first with a status or that changes data, or else the first. May be NULL. */
const struct decoded_message *records_main(const struct records *all);
void records_clear(struct records *all);

#endif
