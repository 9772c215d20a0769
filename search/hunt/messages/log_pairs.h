/* The requests and replies of a run's log of messages (protocol/pairing.h). */
#ifndef SEARCH_HUNT_MESSAGES_LOG_PAIRS_H
#define SEARCH_HUNT_MESSAGES_LOG_PAIRS_H

#include "base/map.h"
#include "run/config/plan/message_log.h"

/* The links between the writes of one log. It points into that log. */
struct log_pairs {
	struct map links;
};

enum log_link { LINK_REQUEST, LINK_REPLY, LINK_HEAD, LINK_REST }; /* the links of struct paired_write */

struct log_pairs log_pairs_of(const struct buf *log);
/*
 * Returns the write to a socket that is related to `m` as `link` says: its request, its reply, or the previous or next
 * part of the same message. Returns NULL if there is none.
 */
const struct sent_message *log_linked(const struct log_pairs *pairs, const struct sent_message *m, enum log_link link);
/* Returns whether both writes belong to one request or its reply. */
bool log_same_exchange(const struct log_pairs *pairs, const struct sent_message *a, const struct sent_message *b);
void log_pairs_clear(struct log_pairs *pairs);

#endif
