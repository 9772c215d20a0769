/* Version 3.0 of PostgreSQL's protocol: the login, and simple queries. */
#ifndef WORKLOAD_WIRE_POSTGRES_MESSAGE_H
#define WORKLOAD_WIRE_POSTGRES_MESSAGE_H

#include "workload/wire/wire.h"

/* All that the server sends until it waits for the client, or closes the connection after an error. */
struct postgres_reply {
	bool is_ready, in_transaction;
	bool has_error, has_warning;
	struct cursor sqlstate;
	struct cursor tag; /* of the last command that completed */
	size_t rows;
	struct cursor value; /* the first column of the last row; NULL is empty */
	uint32_t authentication;
	struct cursor challenge, signature;
};

enum reply_state postgres_frame(struct reply_reader *r, const struct buf *input, bool at_eof);
enum wire_step postgres_login(struct attempt *a);
/* After the login: the statements that follow each BEGIN, with their semicolons. */
const char *postgres_settings(const struct attempt *a);
/* Sets a->message. */
void postgres_query(struct attempt *a, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Parses a->reply. An error or a warning sets a->why. */
struct postgres_reply postgres_reply(struct attempt *a);
/* Returns false if the URL's path is no valid name. */
bool postgres_database(const struct url *url, char name[URL_PART_MAX]);

#endif
