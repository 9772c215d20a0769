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

/* Takes a literal, a comment or a cast, if one begins here. Each value of a list may have a cast. */
static bool skip_value(struct span *s, enum sql_dialect dialect)
{
	const bool is_mysql = dialect == SQL_MYSQL;
	const char quote = *s->at;
	struct span rest = {s->at + 1, s->end};
	char name[NAME_SIZE], tag[NAME_SIZE + 2];

	if (quote == '\'' || (quote == '"' && is_mysql)) {
		while (rest.at < rest.end && *rest.at != quote)
			rest.at += *rest.at == '\\' && rest.at + 1 < rest.end ? 2 : 1;
		s->at = rest.at + (rest.at < rest.end);
	} else if (quote == '$') {
		take_name(&rest, name);
		snprintf(tag, sizeof tag, "$%s$", name);
		if (take_text(&rest, "$"))
			skip_past(&rest, tag);
		*s = rest;
	} else if (take_text(s, "/*")) {
		skip_past(s, "*/");
	} else if (take_text(s, "--") || (is_mysql && take_text(s, "#"))) {
		skip_past(s, "\n");
	} else if (take_text(s, "::")) {
		take_name(s, name);
	} else {
		return false;
	}
	return true;
}

/* The name is the first verb that writes, or else the first word, and the first table outside further parentheses. */
struct naming {
	char previous[NAME_SIZE]; /* empty at the beginning of a statement */
	int depth;                /* of parentheses since the verb */
	enum { BEFORE_TABLE, AT_TABLE, AFTER_DOT, AFTER_TABLE, NAMED } state;
};

static void read_word(struct request_operation *op, struct naming *g, const char *word)
{
	const bool is_first_write = !op->changes && word_writes(g->previous, word);
	const size_t n = strlen(op->name);

	op->changes |= is_first_write;
	if (!n || (is_first_write && !is_among(word, " stdin "))) {
		snprintf(op->name, sizeof op->name, "%s", word);
		*g = (struct naming){.state = is_among(word, " update copy truncate call ") ? AT_TABLE : BEFORE_TABLE};
	} else if (g->state == BEFORE_TABLE) {
		g->state = !g->depth && is_among(word, " from into table ") ? AT_TABLE : BEFORE_TABLE;
	} else if (g->state >= AFTER_TABLE || g->depth) {
		g->state = NAMED;
	} else if (!is_among(word, " if not exists only table ignore ")) {
		if (n + 1 + strlen(word) < sizeof op->name)
			stpcpy(stpcpy(op->name + n, g->state == AT_TABLE ? " " : "."), word);
		g->state = AFTER_TABLE;
	}
	memcpy(g->previous, word, strlen(word) + 1);
}

struct request_operation sql_operation(const char *sql, size_t n, enum sql_dialect dialect)
{
	struct request_operation op = {.kind = OPERATION_SQL};
	struct span s = {sql, sql + MIN(n, (size_t)TOKEN_MAX)};
	struct naming g = {0};
	char word[NAME_SIZE];

	while (s.at < s.end)
		if (is_in_name(*s.at)) {
			take_name(&s, word);
			if (n >= TOKEN_MAX && s.at == s.end) /* it may be cut */
				break;
			read_word(&op, &g, word);
			if (!strpbrk(word, "0123456789") && !is_among(word, " null true false default e "))
				op.key = mix_text(op.key, word);
		} else if (!skip_value(&s, dialect)) {
			const char c = *s.at++;

			g.depth += (c == '(') - (c == ')');
			if (c == ';')
				g = (struct naming){.state = NAMED};
			else if (c == '.' && g.state == AFTER_TABLE)
				g.state = AFTER_DOT;
		}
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
