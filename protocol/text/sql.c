#include "protocol/text/sql.h"

#include "base/mem.h"
#include "protocol/decoder.h"
#include "protocol/text/span.h"

#include <stdio.h>

bool sql_verb_writes(const char *verb)
{
	return is_among(verb,
			" insert update delete merge replace upsert commit call do truncate create drop alter rename"
			" grant revoke refresh load notify ");
}

/* Within a statement, most verbs are names of columns or functions. FOR UPDATE only locks. */
static bool word_writes(const char *previous, const char *word)
{
	if (!*previous)
		return sql_verb_writes(word);
	return is_among(word, " insert update delete merge stdin ") && !is_among(previous, " for key ");
}

static void name_statement(struct span s, enum sql_dialect dialect, struct request_operation *op)
{
	struct buf masked = {0};

	sql_add_masked(s.at, (size_t)(s.end - s.at), dialect, TOKEN_MAX, &masked);
	buf_addc(&masked, 0);
	sql_summary(masked.data, op->name, sizeof op->name);
	op->name[strcspn(op->name, ";'")] = 0;
	buf_clear(&masked);
}

struct request_operation sql_operation(const char *sql, size_t n, enum sql_dialect dialect)
{
	struct request_operation op = {.kind = OPERATION_SQL};
	struct span s = {sql, sql + MIN(n, (size_t)TOKEN_MAX)}, named = {s.end, s.end};
	char name[NAME_SIZE], previous[NAME_SIZE] = "";

	while (s.at < s.end) {
		const char *start = s.at;

		if (is_in_name(*s.at)) {
			take_name(&s, name);
			if (!op.changes && ((op.changes = word_writes(previous, name)) || named.at == s.end))
				named.at = start;
			if (!strpbrk(name, "0123456789") && !is_among(name, " null true false default e ") &&
			    !(n >= TOKEN_MAX && s.at == s.end))
				op.key = mix_text(op.key, name);
			memcpy(previous, name, sizeof previous);
		} else if (take_text(&s, "'")) {
			skip_past(&s, "'");
		} else if (dialect == SQL_MYSQL && take_text(&s, "\"")) {
			skip_past(&s, "\"");
		} else if (take_text(&s, "/*")) {
			skip_past(&s, "*/");
		} else if (take_text(&s, "--")) {
			skip_past(&s, "\n");
		} else if (take_text(&s, "::")) { /* each value of a list may have a cast */
			take_name(&s, name);
		} else if (*s.at++ == ';') {
			*previous = 0;
		}
	}
	name_statement(mask_finds_label(sql, (size_t)(named.at - sql)) ? (struct span){sql, s.end} : named, dialect,
		       &op);
	return op;
}

enum reply_status sql_status(const char *state, size_t n)
{
	char class[3] = "";

	memcpy(class, state, MIN(n, sizeof class - 1));
	/* A lost connection, a rollback, a lack of resources, and a shutdown or cancellation. */
	if (is_among(class, " 08 40 53 57 "))
		return REPLY_TRY_AGAIN;
	return !n || is_among(class, " 58 f0 hy xx ") ? REPLY_SERVER_ERROR : REPLY_CLIENT_ERROR;
}
