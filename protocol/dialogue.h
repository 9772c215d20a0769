/*
 * Names a write to a connection by what preceded it: a commit by its transaction, and a reply by its request. The
 * settings request= and reply-to= of stored plans depend on these names.
 */
#ifndef PROTOCOL_DIALOGUE_H
#define PROTOCOL_DIALOGUE_H

#include "protocol/message.h"

enum { DIALOGUE_REQUESTS = 16 };

/* The first word of an operation's name, such as "UPDATE". */
struct operation_verb {
	char text[sizeof((struct request_operation){}).name];
};

/* The state of one connection. All zero is a new one. */
struct dialogue {
	/* A ring of the client's latest writes, because it may send several requests before it gets a reply. */
	struct dialogue_request {
		uint32_t exchange; /* of the write's main record; 0: unknown */
		bool changes;
		char name[sizeof((struct request_operation){}).name];
	} requests[DIALOGUE_REQUESTS];
	uint64_t nrequests;                   /* of all time */
	struct request_operation transaction; /* the name of the first uncommitted write, and a key for all of them */
};

/*
 * Completes *op, the operation that a decoder has found in one write with these records.
 *
 * - A commit becomes "COMMIT of UPDATE orders", with a key that depends on the transaction's writes. If there were
 * none, the commit changes nothing.
 * - The bare preparation of a write becomes "PREPARE UPDATE orders".
 * - A reply gets the name of its request, or of the latest one if its own is not known. Of the requests that one write
 *   answers, one that changes data is preferred. The reply also says whether a transaction is open.
 */
void dialogue_follow(struct dialogue *d, bool from_server, const struct records *records, struct request_operation *op);
struct operation_verb operation_verb(const struct request_operation *op);

#endif
