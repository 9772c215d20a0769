/*
 * Names a write to a connection by what preceded it: a commit by its transaction, and a reply by its request. The
 * settings request= and reply-to= of stored plans depend on these names.
 */
#ifndef PROTOCOL_DIALOGUE_H
#define PROTOCOL_DIALOGUE_H

#include "protocol/message.h"

/* The state of one connection. All zero is a new one. */
struct dialogue {
	struct request_operation request;     /* the client's latest request */
	struct request_operation transaction; /* the name of the first uncommitted write, and a key for all of them */
};

/*
 * Completes *op, the operation that a decoder has found in one write with these records.
 *
 * - A commit becomes "COMMIT of UPDATE orders", with a key that depends on the transaction's writes. If there were
 * none, the commit changes nothing.
 * - The bare preparation of a write becomes "PREPARE UPDATE orders".
 * - A reply gets the name of the latest request, and says whether a transaction is open.
 */
void dialogue_follow(struct dialogue *d, bool from_server, const struct records *records, struct request_operation *op);

#endif
