/*
 * Which write answers which. Each exchange of a connection is followed by itself: a server's write answers the client's
 * latest write of that exchange, and the unanswered ones before it. A write with several exchanges can answer, or be
 * the request of, a write of each; its own links are those of its main record. Writes without a number are taken as one
 * exchange, so they pair with their neighbours.
 */
#ifndef PROTOCOL_PAIRING_H
#define PROTOCOL_PAIRING_H

#include "protocol/message.h"

/* All zero is an event that takes no part, so that the array can have the indexes of the caller's. */
struct paired_write {
	uint64_t connection;
	bool from_server;
	bool is_gap; /* it stands for writes that are not known */
	struct records records;
	/* The results. Each may be NULL. */
	struct paired_write *request;     /* of a reply or a cancellation: the last write of its request */
	struct paired_write *reply;       /* of a request: the first write of its reply */
	struct paired_write *head, *rest; /* the previous and the next write of its message */
	bool is_guess;                    /* a reply without a number, while several requests may be open */
};

/* The writes are in the order of sending. One without records borrows the first of the next in its direction. */
void pair_writes(struct paired_write *v, size_t n);

#endif
