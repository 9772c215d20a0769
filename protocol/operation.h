/*
 * What a client's write asks for, without its values. Each write is decoded by itself, because a hunt knows neither the
 * rest of a long write nor what a connection has carried during set-up.
 */
#ifndef PROTOCOL_OPERATION_H
#define PROTOCOL_OPERATION_H

#include "base/map.h"

#include <stdbool.h>

enum operation_kind {
	OPERATION_UNKNOWN,
	OPERATION_REDIS, /* the commands and scripts, without their keys */
	OPERATION_HTTP,  /* the method and the path, without ids */
	OPERATION_SQL,   /* the statements, without literals */
	OPERATION_GRAPHQL,
	OPERATION_JSON_RPC,
	OPERATION_GRPC,
	OPERATION_KINDS,
};

struct request_operation {
	enum operation_kind kind;
	uint64_t key;   /* equal for equal operations; of an unknown one, 0 or that of the HTTP head before it */
	bool changes;   /* a guess from its verb: it changes the server's data */
	char regex[96]; /* for the trigger, if the first words do not name the operation; or empty */
};

/* One for each connection. All zero is a new one. */
struct operation_reader {
	struct map statements;         /* PostgreSQL's prepared ones, by the hash of their name */
	struct request_operation head; /* of an HTTP request that has no response yet */
};

/* `data` is the beginning of a write, or of its translation. The result for a server's is all zero. */
struct request_operation operation_read(struct operation_reader *r, bool from_server, const char *data, size_t n);
void operation_reader_clear(struct operation_reader *r);
/* The same guess as `changes`, for the text that the decoder gives a request. */
bool operation_text_changes(const char *text);

#endif
