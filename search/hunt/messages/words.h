/*
 * The first words of a message, found without a parser. They tell classes apart, and become the expression of data=.
 * Finds, plans and pins show that, so it ends before anything that may be a secret.
 */
#ifndef HUNT_MESSAGES_WORDS_H
#define HUNT_MESSAGES_WORDS_H

#include "run/config/plan/message_log.h"

enum { WORDS_MAX = 4, ROUTE_WORDS_MAX = 8, WORD_LENGTH_MAX = 24 };

struct message_words {
	uint64_t first, all; /* hashes of the first and of all words; 0 without words, as with TLS */
	char regex[(ROUTE_WORDS_MAX + 1) * (WORD_LENGTH_MAX + 2)]; /* matches the words; empty if none may be shown */
};

struct message_words message_words(const struct sent_message *m);
/* Appends an expression for the method and path of an HTTP request, without ids. For other messages it does nothing. */
void message_http_regex(const struct sent_message *m, struct buf *out);

#endif
