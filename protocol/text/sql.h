/* What the protocols of SQL databases have in common. */
#ifndef PROTOCOL_TEXT_SQL_H
#define PROTOCOL_TEXT_SQL_H

#include "protocol/message.h"
#include "protocol/text/sql_text.h"

/* It examines the first TOKEN_MAX bytes. */
struct request_operation sql_operation(const char *sql, size_t n, enum sql_dialect dialect);
/* Whether a statement that begins with this word changes data. */
bool sql_verb_writes(const char *verb);
/* Of an error with this SQLSTATE. */
enum reply_status sql_status(const char *state, size_t n);

#endif
