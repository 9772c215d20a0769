/* MySQL and MariaDB: "Client/Server Protocol" in their documentation. */
#include "protocol/decoder.h"

#include "base/array.h"
#include "base/mix.h"
#include "protocol/cursor.h"
#include "protocol/text/sql.h"
#include "protocol/translation.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { HEADER = 4, PACKET_MAX = 0xffffff, VALUES_MAX = 64, STATEMENTS_MAX = 1024, OPEN_MAX = 1024 };
enum { COMPRESS = 1 << 5, SSL = 1 << 11, DEPRECATE_EOF = 1 << 24, ZSTD = 1 << 26, QUERY_ATTRIBUTES = 1 << 27 };
enum { QUIT = 1, INIT_DB, QUERY, PING = 14, CHANGE_USER = 17, PREPARE = 22, EXECUTE, LONG_DATA, CLOSE };
enum {
	IS_MYSQL = 1,
	EXTENDED_METADATA = 1 << 3,
	BULK_EXECUTE = 250
}; /* MariaDB lacks the first, and adds the others */
enum { OK = 0, NULL_VALUE = 0xfb, END = 0xfe, ERROR = 0xff };
enum { TINY = 1, SHORT, LONG, FLOAT, DOUBLE, TIMESTAMP = 7, LONGLONG, INT24, DATE, TIME, DATETIME, YEAR };
enum { UNSIGNED = 0x8000 }; /* with a type */

/* The types of parameters or of columns. */
struct types {
	uint64_t n;
	uint16_t v[VALUES_MAX]; /* of the first ones */
};

struct prepared {
	struct buf sql; /* its beginning */
	bool is_secret;
	struct types parameters, columns;
};

struct command {
	unsigned code;
	uint32_t statement, exchange;
	bool is_secret;
};

struct mysql {
	enum { GREETING, LOGIN, AUTHENTICATION, COMMANDS } phase;
	uint32_t capabilities, mariadb_capabilities;
	struct map statements; /* by their id */
	struct prepared next;  /* the statement whose id the server has yet to give */
	uint32_t last_id;
	struct command *open; /* those without a reply */
	size_t nopen;
	/* The current reply. */
	struct command answered;
	enum { RESULT, DEFINITIONS, COLUMNS, END_OF_COLUMNS, ROWS } expects;
	unsigned sequence; /* of its latest packet */
	uint64_t column;
	struct types columns;
};

static void forget(struct mysql *m, uint32_t id)
{
	struct prepared *p = map_del(&m->statements, id);

	if (p)
		buf_clear(&p->sql);
	free(p);
}

static void free_mysql(void *own)
{
	struct mysql *m = own;

	map_each(&m->statements, i) {
		buf_clear(&((struct prepared *)m->statements.vals[i])->sql);
		free(m->statements.vals[i]);
	}
	map_clear(&m->statements);
	buf_clear(&m->next.sql);
	free(m->open);
	free(m);
}

/* ---- values ---- */

static uint64_t take_count(struct cursor *c)
{
	const uint32_t first = take_number(c, 1);

	return first <= NULL_VALUE ? first : take_little_endian(c, first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
}

static struct cursor take_string(struct cursor *c)
{
	return take(c, take_count(c));
}

static void add_text(struct decoder_stream *s, struct cursor v)
{
	decoder_value(s, v.n ? v.p : "''", v.n ? v.n : 2, decoder_width(v.p, v.n, VALUE_WIDTH));
}

static void print_date(struct cursor v, char *text, size_t size)
{
	const unsigned year = (unsigned)take_little_endian(&v, 2);
	unsigned part[5];

	for (size_t i = 0; i < ARRAY_LEN(part); i++)
		part[i] = take_number(&v, 1);
	snprintf(text, size, "%04u-%02u-%02u %02u:%02u:%02u", year, part[0], part[1], part[2], part[3], part[4]);
}

static struct cursor take_binary(struct cursor *c, unsigned flagged_type, char *text, size_t size)
{
	static const unsigned char widths[] = {[TINY] = 1,  [SHORT] = 2, [YEAR] = 2,     [LONG] = 4,
					       [INT24] = 4, [FLOAT] = 4, [LONGLONG] = 8, [DOUBLE] = 8};
	const unsigned type = flagged_type & 0xff, width = type < ARRAY_LEN(widths) ? widths[type] : 0;
	const union {
		uint64_t bits;
		float as_float;
		double as_double;
	} v = {take_little_endian(c, width)};

	if (type == DATE || type == DATETIME || type == TIMESTAMP)
		print_date(take_string(c), text, size);
	else if (!width)
		return take_string(c);
	else if (type == FLOAT || type == DOUBLE)
		snprintf(text, size, "%g", type == FLOAT ? v.as_float : v.as_double);
	else if (flagged_type & UNSIGNED)
		snprintf(text, size, "%" PRIu64, v.bits);
	else
		snprintf(text, size, "%" PRId64, (int64_t)(v.bits << (64 - 8 * width)) >> (64 - 8 * width));
	return (struct cursor){text, strlen(text)};
}

/* The bits of `nulls` begin at `first`. `s` may be NULL. */
static void take_values(struct decoder_stream *s, struct cursor *c, const struct types *t, struct cursor nulls,
			size_t first)
{
	for (size_t i = 0; i < MIN(t->n, (uint64_t)VALUES_MAX) && (first + i) / 8 < nulls.n; i++) {
		char text[40];
		const bool is_null = nulls.p[(first + i) / 8] >> (first + i) % 8 & 1;
		const struct cursor v =
			is_null ? (struct cursor){"NULL", strlen("NULL")} : take_binary(c, t->v[i], text, sizeof text);

		if (s)
			add_text(s, v);
	}
}

/* The types are sent only when they change. */
static void take_parameters(struct decoder_stream *s, struct cursor *c, struct types *t, bool with_names)
{
	const struct cursor nulls = take(c, (t->n + 7) / 8);
	const bool has_types = t->n && take_number(c, 1);

	for (uint64_t i = 0; has_types && i < t->n && c->n; i++) {
		const uint16_t type = (uint16_t)take_little_endian(c, 2);

		if (i < VALUES_MAX)
			t->v[i] = type;
		if (with_names)
			take_string(c);
	}
	take_values(s, c, t, nulls, 0);
}

/* ---- the client ---- */

/* Returns whether its values may be secret. */
static bool show_statement(struct decoder *d, struct decoder_stream *s, unsigned code, struct cursor sql)
{
	const char *keyword = code == QUERY ? "QUERY" : code == PREPARE ? "PREPARE" : "EXECUTE";
	struct request_operation op = sql_operation(sql.p, sql.n, SQL_MYSQL);
	struct buf line = {0};

	op.key = mix_word(op.key, (uint64_t)*keyword);
	op.changes &= code != PREPARE;
	decoder_operation(d, &op);
	buf_addf(&line, "%s %.*s", keyword, (int)MIN(sql.n, (size_t)TOKEN_MAX), sql.p);
	if (d->translation && !(code == BULK_EXECUTE && d->translation->is_narrow))
		translation_add(d->translation, 0, line.data, line.len);
	buf_clear(&line);
	buf_adds(&s->message, code == QUERY ? "Query " : code == PREPARE ? "Prepare " : "Execute ");
	if (s->skips_values)
		return true;
	sql_add_masked(sql.p, sql.n, SQL_MYSQL, DECODED_MAX, &s->message);
	return mask_finds_label(sql.p, sql.n) || sql.n > PENDING_MAX / 2; /* a long one may have been cut */
}

static void show_query(struct decoder *d, struct decoder_stream *s, struct cursor c, struct command *command)
{
	const struct mysql *m = d->own;

	if (m->capabilities & QUERY_ATTRIBUTES) {
		struct types attributes = {.n = take_count(&c)};

		take_count(&c);
		take_parameters(NULL, &c, &attributes, true);
	}
	command->is_secret = show_statement(d, s, QUERY, c);
	/* EXECUTE and CALL return the rows of a statement that was given earlier. */
	d->hides_values |= command->is_secret;
	command->is_secret |= d->hides_values && !sql_is_on_tables(c.p, c.n);
}

/* Each value of a batch follows a byte that says whether it is there. */
static void show_batch(struct decoder_stream *s, struct cursor c, struct types *t, bool has_types)
{
	enum { HAS_VALUE, IS_NULL };

	if (!t->n || t->n > VALUES_MAX)
		return;
	for (size_t i = 0; has_types && i < t->n; i++)
		t->v[i] = (uint16_t)take_little_endian(&c, 2);
	for (size_t i = 0; c.n && s->message.len <= DECODED_MAX; i++) {
		const uint32_t indicator = take_number(&c, 1);
		const char *absent = indicator == IS_NULL ? "NULL" : "DEFAULT";
		char text[40];

		buf_adds(&s->message, i && i % t->n == 0 ? "," : "");
		add_text(s, indicator == HAS_VALUE ? take_binary(&c, t->v[i % t->n], text, sizeof text)
						   : (struct cursor){absent, strlen(absent)});
	}
}

static void show_execute(struct decoder *d, struct decoder_stream *s, struct cursor c, struct command *command)
{
	enum { HAS_COUNT = 8, HAS_TYPES = 128 };
	struct mysql *m = d->own;
	const uint32_t id = (uint32_t)take_little_endian(&c, 4), flags = take_number(&c, 1);
	const bool with_names = m->capabilities & QUERY_ATTRIBUTES;
	struct prepared *p;

	/* MariaDB's clients need not wait for the id. */
	command->statement = id == UINT32_MAX ? m->last_id : id;
	p = id == UINT32_MAX && m->next.sql.len ? &m->next : map_get(&m->statements, command->statement);
	command->is_secret = !p || p->is_secret;
	if (!p) {
		buf_addf(&s->message, "Execute statement %u", id);
		return;
	}
	show_statement(d, s, command->code, (struct cursor){p->sql.data, p->sql.len});
	take(&c, command->code == BULK_EXECUTE ? 1 : 4);
	if (with_names && (p->parameters.n || flags & HAS_COUNT))
		p->parameters.n = take_count(&c);
	if (p->parameters.n)
		buf_adds(&s->message, p->is_secret ? " with ***" : " with");
	if (command->code == EXECUTE)
		take_parameters(p->is_secret ? NULL : s, &c, &p->parameters, with_names);
	else if (!p->is_secret)
		show_batch(s, c, &p->parameters, flags & HAS_TYPES);
	command->code = EXECUTE; /* their replies are alike */
}

static void show_command(struct decoder *d, struct decoder_stream *s, struct cursor c)
{
	struct mysql *m = d->own;
	struct command command = {.code = take_number(&c, 1)};

	if (command.code == CLOSE)
		decoder_begin(s, DECODED_ROUTINE, 0);
	else /* a long parameter is the beginning of its Execute */
		decoder_begin(s, DECODED_REQUEST, command.code == LONG_DATA ? d->asked + 1 : ++d->asked);
	command.exchange = d->asked;
	if (command.code == QUERY) {
		show_query(d, s, c, &command);
	} else if (command.code == PREPARE) {
		buf_clear(&m->next.sql);
		m->next = (struct prepared){.is_secret = show_statement(d, s, PREPARE, c)};
		buf_addf(&m->next.sql, "%.*s", (int)MIN(c.n, (size_t)TOKEN_MAX), c.p);
		command.is_secret = m->next.is_secret;
	} else if (command.code == EXECUTE || command.code == BULK_EXECUTE) {
		show_execute(d, s, c, &command);
	} else if (command.code == CLOSE) {
		forget(m, (uint32_t)take_little_endian(&c, 4));
		decoder_routine(d, "Close statement");
	} else if (command.code == INIT_DB) {
		buf_adds(&s->message, "Use");
		add_text(s, c);
	} else if (command.code == QUIT || command.code == PING) {
		buf_adds(&s->message, command.code == QUIT ? "Quit" : "Ping");
	} else if (command.code == CHANGE_USER) {
		buf_adds(&s->message, "Change user");
		m->phase = AUTHENTICATION;
		return;
	} else {
		buf_addf(&s->message, "Command %u", command.code);
		command.is_secret = true;
	}
	if (command.code != CLOSE && command.code != LONG_DATA)
		ARRAY_APPEND(m->open, m->nopen, command);
}

static void show_login(struct mysql *m, struct decoder_stream *s, struct cursor c)
{
	enum { BEFORE_MARIADB = 24 };
	const uint32_t wanted = (uint32_t)take_little_endian(&c, 4);

	take(&c, BEFORE_MARIADB);
	m->mariadb_capabilities &= (uint32_t)take_little_endian(&c, 4);
	if (!c.n && wanted & SSL) {
		buf_adds(&s->message, "SSLRequest");
		s->state = SSL;
		return;
	}
	buf_adds(&s->message, "Login");
	add_text(s, take(&c, strnlen(c.p, c.n)));
	m->capabilities &= wanted;
	m->phase = AUTHENTICATION;
}

/* ---- the server ---- */

static void show_greeting(struct mysql *m, struct decoder_stream *s, struct cursor c)
{
	enum { BEFORE_CAPABILITIES = 14, BETWEEN_CAPABILITIES = 3, BEFORE_MARIADB = 7 };

	take(&c, 1);
	buf_adds(&s->message, "MySQL");
	add_text(s, take(&c, strnlen(c.p, c.n)));
	take(&c, BEFORE_CAPABILITIES);
	m->capabilities = (uint32_t)take_little_endian(&c, 2);
	take(&c, BETWEEN_CAPABILITIES);
	m->capabilities |= (uint32_t)take_little_endian(&c, 2) << 16;
	take(&c, BEFORE_MARIADB);
	m->mariadb_capabilities = m->capabilities & IS_MYSQL ? 0 : (uint32_t)take_little_endian(&c, 4);
	m->phase = LOGIN;
}

/* An error quotes the values of its statement. */
static void show_error(struct mysql *m, struct decoder_stream *s, struct cursor c)
{
	enum { PROGRESS = 0xffff, SQLSTATE = 5, TOO_MANY_CLIENTS = 1040, LOCK_TIMEOUT = 1205 };
	const unsigned code = (unsigned)take_little_endian(&c, 2);
	struct cursor state = {"", 0};
	const char *quote;

	if (code == PROGRESS)
		return;
	buf_addf(&s->message, "ERROR %u", code);
	if (c.n && *c.p == '#' && take(&c, 1).n)
		add_text(s, state = take(&c, SQLSTATE));
	s->record.status =
		code == TOO_MANY_CLIENTS || code == LOCK_TIMEOUT ? REPLY_TRY_AGAIN : sql_status(state.p, state.n);
	quote = m->answered.is_secret ? memchr(c.p, '\'', c.n) : NULL;
	decoder_value(s, c.p, quote ? (size_t)(quote - c.p) : c.n, DECODED_MAX);
	buf_adds(&s->message, quote ? "***" : "");
	m->expects = RESULT;
}

static void note_prepared(struct mysql *m, struct cursor c)
{
	m->last_id = (uint32_t)take_little_endian(&c, 4);
	m->columns.n = take_little_endian(&c, 2);
	m->next.parameters.n = take_little_endian(&c, 2);
	m->expects = DEFINITIONS;
	m->answered.statement = m->last_id;
	m->column = -m->next.parameters.n; /* their definitions come first */
	forget(m, m->last_id);
	for (size_t i = 0; i < m->nopen; i++)
		if (m->open[i].code == PREPARE) /* it has replaced this statement's text */
			return;
	if (m->statements.len < STATEMENTS_MAX && m->next.sql.len) {
		map_put(&m->statements, m->last_id, memcpy(xnew(struct prepared), &m->next, sizeof m->next));
		m->next = (struct prepared){0};
	}
}

static void note_column(struct mysql *m, struct cursor c)
{
	enum { NAMES = 6, BEFORE_TYPE = 7, UNSIGNED_FLAG = 32 };
	struct prepared *p = map_get(&m->statements, m->answered.statement);
	unsigned type;

	for (int i = 0; i < NAMES; i++) {
		const struct cursor name = take_string(&c);

		m->answered.is_secret = m->answered.is_secret || mask_finds_label(name.p, name.n);
	}
	if (m->mariadb_capabilities & EXTENDED_METADATA)
		take_string(&c);
	take(&c, BEFORE_TYPE);
	type = take_number(&c, 1);
	if (m->column < VALUES_MAX)
		m->columns.v[m->column] = (uint16_t)(type | (take_number(&c, 1) & UNSIGNED_FLAG ? UNSIGNED : 0));
	m->column++;
	if (p) {
		p->columns = m->columns;
		p->is_secret |= m->answered.is_secret;
	}
}

static void show_row(struct mysql *m, struct decoder_stream *s, struct cursor c)
{
	buf_adds(&s->message, m->answered.is_secret ? "Row ***" : "Row");
	if (m->answered.is_secret)
		return;
	if (m->answered.code == EXECUTE) {
		const struct cursor nulls = take(&c, 1 + (m->columns.n + 9) / 8);

		take_values(s, &c, &m->columns, nulls, 10); /* after the header, and two unused bits */
		return;
	}
	while (c.n)
		if ((unsigned char)*c.p == NULL_VALUE && take(&c, 1).n)
			add_text(s, (struct cursor){"NULL", strlen("NULL")});
		else
			add_text(s, take_string(&c));
}

static void begin_result(struct mysql *m, struct decoder_stream *s, struct cursor c)
{
	const struct prepared *p = map_get(&m->statements, m->answered.statement);
	const uint64_t first = take_count(&c);
	uint64_t rows;

	if (first == OK && m->answered.code == PREPARE) {
		buf_adds(&s->message, "Prepared");
		note_prepared(m, c);
	} else if (first == OK) {
		rows = take_count(&c);
		buf_addf(&s->message, rows ? "OK, %" PRIu64 " row%s" : "OK", rows, rows == 1 ? "" : "s");
	} else if (first != NULL_VALUE && (m->answered.code == QUERY || m->answered.code == EXECUTE)) {
		const bool is_cached = c.n == 1 && !*c.p; /* the definitions are those of the last result */

		m->columns = is_cached && p ? p->columns : (struct types){.n = first};
		m->column = 0;
		m->expects = !is_cached ? COLUMNS : m->capabilities & DEPRECATE_EOF ? ROWS : END_OF_COLUMNS;
	}
}

/* Of an OK or EOF packet. */
static bool says_in_transaction(struct cursor c, bool is_ok)
{
	enum { IN_TRANSACTION = 1 };

	take(&c, is_ok ? 1 : 3);
	for (int i = 0; is_ok && i < 2; i++) /* the number of rows, and the last id */
		take_count(&c);
	return take_number(&c, 1) & IN_TRANSACTION;
}

static void show_reply(struct decoder *d, struct decoder_stream *s, unsigned sequence, struct cursor c)
{
	struct mysql *m = d->own;
	const unsigned first = c.n ? (unsigned char)*c.p : END;

	/* The numbers of a long result's packets wrap around. */
	if (sequence == 1 && (m->sequence || m->expects <= DEFINITIONS)) {
		m->answered = m->nopen ? *m->open : (struct command){.is_secret = true};
		if (m->nopen)
			memmove(m->open, m->open + 1, --m->nopen * sizeof *m->open);
		m->expects = RESULT;
	}
	m->sequence = sequence;
	if (m->phase == COMMANDS)
		decoder_begin(s, m->answered.exchange ? DECODED_REPLY : DECODED_PUSH, m->answered.exchange);
	if (m->expects == RESULT ? first == OK && m->answered.code != PREPARE : m->expects == ROWS && first == END)
		d->in_transaction = says_in_transaction(c, first == OK || m->capabilities & DEPRECATE_EOF);
	if (first == ERROR) {
		take(&c, 1);
		show_error(m, s, c);
	} else if (m->expects == RESULT) {
		begin_result(m, s, c);
	} else if (m->expects == DEFINITIONS || m->expects == COLUMNS) {
		if (first != END)
			note_column(m, c);
		if (m->expects == COLUMNS && m->column == m->columns.n)
			m->expects = m->capabilities & DEPRECATE_EOF ? ROWS : END_OF_COLUMNS;
	} else if (m->expects == END_OF_COLUMNS) {
		m->expects = ROWS;
	} else if (first == END) {
		buf_adds(&s->message, "End of rows");
		m->expects = RESULT;
	} else {
		show_row(m, s, c);
	}
}

/* False if compression follows. */
static bool show_server(struct decoder *d, struct decoder_stream *s, unsigned sequence, struct cursor c)
{
	struct mysql *m = d->own;
	const unsigned first = c.n ? (unsigned char)*c.p : END;

	if (m->phase == COMMANDS || first == ERROR) {
		show_reply(d, s, sequence, c);
	} else if (m->phase == GREETING) {
		show_greeting(m, s, c);
	} else if (first == OK && m->phase == AUTHENTICATION) {
		m->phase = COMMANDS;
		buf_adds(&s->message, m->capabilities & (COMPRESS | ZSTD) ? "OK, compression follows" : "OK");
		return !(m->capabilities & (COMPRESS | ZSTD));
	} else {
		buf_adds(&s->message, "Authentication");
	}
	return true;
}

static int64_t step_mysql(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	struct cursor c = {p, n};
	const size_t length = take_little_endian(&c, 3), head = MIN(length, (size_t)PENDING_MAX - HEADER);
	const unsigned sequence = take_number(&c, 1);
	struct mysql *m = d->own = d->own ? d->own : xnew(struct mysql);

	d->free_own = free_mysql;
	if (n < HEADER)
		return STEP_MORE;
	if (s->state == SSL && m->phase == LOGIN && sequence != 2) { /* it is not decrypted */
		decoder_switch(d, &protocol_tls);
		return protocol_tls.step(d, s, p, n);
	}
	if (length == PACKET_MAX || m->nopen == OPEN_MAX) {
		d->side[s == d->side].protocol = &protocol_opaque;
		return STEP_OTHER;
	}
	if (c.n < head)
		return STEP_MORE;
	c.n = head;
	d->asked = MAX(d->asked, 1U); /* the login */
	if (m->phase == GREETING)
		decoder_begin(s, DECODED_PUSH, 0);
	else if (m->phase != COMMANDS || s == d->side)
		decoder_begin(s, s == d->side ? DECODED_REQUEST : DECODED_REPLY, d->asked);
	if (s != d->side) {
		if (!show_server(d, s, sequence, c))
			decoder_switch(d, &protocol_opaque);
	} else if (m->phase == LOGIN) {
		show_login(m, s, c);
	} else if (m->phase != COMMANDS) {
		buf_adds(&s->message, "Password ***");
	} else if (!sequence && !s->left) {
		show_command(d, s, c);
	} else { /* the file of LOAD DATA LOCAL, which an empty packet ends */
		s->left = length;
	}
	decoder_end_message(d, s);
	return (int64_t)(HEADER + length);
}

/* The greeting has the protocol's version and the server's. A server that has too many clients sends an error. */
const struct protocol protocol_mysql = {
	NULL, step_mysql, &protocol_opaque, ".000\n9|.000\xff.\x04", .is_translated = true, .continues_in_tls = true};
