/* PostgreSQL: "Message Formats" in its manual. An exchange lasts up to a ReadyForQuery. */
#include "protocol/decoder.h"

#include "base/mix.h"
#include "protocol/cursor.h"
#include "protocol/text/sql.h"
#include "protocol/text/statements.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <xxhash.h>

enum { PG_STARTUP, PG_ASKED_FOR_TLS, PG_MESSAGES };

struct postgres {
	struct statements statements;
	struct request_operation parsed; /* by the latest Parse */
	bool awaits_sync;                /* the client's next message belongs to the current exchange */
	bool is_extended;                /* a Sync has ended the latest request */
	bool is_described;               /* the client's incomplete message has its record */
};

static void free_postgres(void *own)
{
	statements_clear(&((struct postgres *)own)->statements);
	free(own);
}

static struct postgres *state_of(struct decoder *d)
{
	d->free_own = free_postgres;
	return d->own = d->own ?: xnew(struct postgres);
}

/*
 * Fields: s a string, q SQL, e the fields of an error, z the state of the transaction. Routine messages have no name.
 * pg_request() and pg_reply() read the messages that depend on prepared statements.
 */
static const struct pg_message {
	char side, type;
	const char *name, *fields;
} pg_messages[] = {
	{0, 'Q', "Query", "q"},
	{0, 'P', "Parse", ""},
	{0, 'B', "Bind", ""},
	{0, 'E', "Execute", ""},
	{0, 'S', "Sync", ""},
	{0, 'X', "Terminate", ""},
	{0, 'p', "Password ***", ""},
	{0, 'd', "CopyData", ""},
	{1, 'd', "CopyData", ""},
	{1, 'R', "Authentication", ""},
	{1, 'D', "Row", ""},
	{1, 'C', "", "s"},
	{1, 'E', "", "e"},
	{1, 'N', "", "e"},
	{1, 'Z', "Ready", "z"},
	{1, 'A', "Notification", ""},
};

static void pg_string(struct decoder_stream *s, struct cursor *c, bool shown)
{
	const struct cursor text = take(c, strnlen(c->p, c->n));

	if (shown && text.n)
		decoder_value(s, text.p, text.n, DECODED_MAX);
	take(c, 1);
}

/* Returns the masked text, which is valid until the message grows. */
static const char *pg_sql(struct decoder_stream *s, struct cursor *c)
{
	const struct cursor sql = take(c, strnlen(c->p, c->n));
	const size_t start = s->message.len + (sql.n > 0);

	take(c, 1);
	buf_adds(&s->message, sql.n ? " " : "");
	if (!s->skips_values)
		sql_add_masked(sql.p, sql.n, SQL_POSTGRES, TOKEN_MAX, &s->message);
	*buf_reserve(&s->message, 1) = 0;
	return s->message.data + start;
}

static uint64_t take_name(struct cursor *c)
{
	const struct cursor name = take(c, strnlen(c->p, c->n));

	take(c, 1);
	return name.n ? XXH3_64bits(name.p, name.n) : 0;
}

static uint64_t bit(uint32_t i)
{
	return i < 64 ? (uint64_t)1 << i : 0;
}

/* A bit for each binary value. A single code applies to all. */
static uint64_t take_formats(struct cursor *c)
{
	const uint32_t count = take_number(c, 2);
	uint64_t binary = 0;

	for (uint32_t i = 0; i < count && c->n; i++)
		binary |= take_number(c, 2) ? bit(i) : 0;
	return count == 1 && binary ? UINT64_MAX : binary;
}

/* A bit for each integer in a list of types or columns. */
static uint64_t take_types(struct cursor *c, bool of_columns)
{
	enum { INT8_OID = 20, INT2_OID = 21, INT4_OID = 23, BEFORE_TYPE = 6, AFTER_TYPE = 8 };
	uint64_t integers = 0;

	for (uint32_t i = 0, count = take_number(c, 2), type; i < count && c->n; i++) {
		take(c, of_columns ? strnlen(c->p, c->n) + 1 + BEFORE_TYPE : 0);
		type = take_number(c, 4);
		take(c, of_columns ? AFTER_TYPE : 0);
		integers |= type == INT8_OID || type == INT2_OID || type == INT4_OID ? bit(i) : 0;
	}
	return integers;
}

static int64_t integer_in(struct cursor v)
{
	uint64_t value = *v.p & 0x80 ? UINT64_MAX : 0;

	while (v.n)
		value = value << 8 | take_number(&v, 1);
	return (int64_t)value;
}

static void pg_values(struct decoder_stream *s, struct cursor *c, bool hidden, uint64_t binary_integers)
{
	const uint32_t count = take_number(c, 2);

	if (count && hidden)
		buf_adds(&s->message, " ***");
	for (uint32_t i = 0; i < count && c->n; i++) {
		const uint32_t length = take_number(c, 4);
		struct cursor v = length == UINT32_MAX ? (struct cursor){"NULL", strlen("NULL")} : take(c, length);
		char digits[24];

		if (binary_integers & bit(i) && v.n == length && (length == 2 || length == 4 || length == 8))
			v = (struct cursor){digits, (size_t)snprintf(digits, sizeof digits, "%" PRId64, integer_in(v))};
		if (!hidden)
			decoder_value(s, v.p, v.n, decoder_width(v.p, v.n, VALUE_WIDTH));
	}
}

static void pg_field(struct decoder_stream *s, char field, struct cursor *c)
{
	uint32_t code;

	if (field == 's')
		pg_string(s, c, true);
	else if (field == 'q')
		pg_sql(s, c);
	else if (field == 'z' && (code = take_number(c, 1)) != 'I')
		buf_adds(&s->message, code == 'T' ? " (in a transaction)" : " (in a failed transaction)");
	while (field == 'e' && (code = take_number(c, 1)))
		pg_string(s, c, code == 'S' || code == 'C' || code == 'M');
}

static int64_t pg_startup(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	enum { HEADER = 8, CANCEL = 80877102, TLS = 80877103, GSS = 80877104 };
	const uint32_t length = n < HEADER ? HEADER : big_endian(p, 4), code = n < HEADER ? 0 : big_endian(p + 4, 4);

	if (length < HEADER)
		return STEP_OTHER;
	if (n < length)
		return STEP_MORE;
	decoder_begin_in_order(d, s);
	if (code == TLS || code == GSS) {
		buf_adds(&s->message, code == TLS ? "SSLRequest" : "GSSENCRequest");
		d->side[1].state = PG_ASKED_FOR_TLS;
	} else {
		buf_adds(&s->message, code == CANCEL ? "CancelRequest" : "Startup");
		for (struct cursor c = {p + HEADER, length - HEADER}; c.n && code != CANCEL;)
			pg_string(s, &c, true);
		statements_request(&state_of(d)->statements, USE_SYNC, (struct statement_use){0});
		s->state = PG_MESSAGES;
	}
	decoder_end_message(d, s);
	return length;
}

static void pg_parse(struct decoder *d, struct decoder_stream *s, struct cursor c)
{
	struct cursor name = c;
	struct statement *statement = statements_prepare(&state_of(d)->statements, take_name(&name));

	statement->operation = state_of(d)->parsed;
	if (s->skips_values)
		return;
	statement->is_secret |= mask_finds_label(c.p, c.n) || c.n > PENDING_MAX / 2; /* a long one may have been cut */
	pg_string(s, &c, true);
	/* FETCH and EXECUTE return the rows of an earlier statement. */
	statement->is_secret |= d->hides_values && !sql_is_on_tables(c.p, c.n);
	sql_summary(pg_sql(s, &c), statement->summary, sizeof statement->summary);
	statement->integer_parameters = take_types(&c, false);
}

static void pg_bind(struct decoder *d, struct decoder_stream *s, struct cursor c)
{
	struct statements *all = &state_of(d)->statements;
	const struct statement *of;
	uint64_t binary;

	all->portal = take_name(&c);
	all->bound = statements_named(all, take_name(&c));
	binary = take_formats(&c);
	of = all->bound.of;
	if (of && *of->summary)
		buf_addf(&s->message, " (%s)", of->summary);
	pg_values(s, &c, of ? of->is_secret : d->hides_values, of ? of->integer_parameters & binary : 0);
	all->bound.binary_columns = take_formats(&c);
}

static void pg_request(struct decoder *d, struct decoder_stream *s, char type, struct cursor c)
{
	struct statements *all = &state_of(d)->statements;

	if (type == 'P')
		pg_parse(d, s, c);
	else if (type == 'B')
		pg_bind(d, s, c);
	else if (type == 'D' && take_number(&c, 1) == 'S')
		statements_request(all, USE_DESCRIBE, statements_named(all, take_name(&c)));
	else if (type == 'D' || type == 'E')
		statements_request(all, type == 'D' ? USE_DESCRIBE : USE_EXECUTE,
				   statements_of_portal(all, take_name(&c)));
	else if (strchr("SQF", type))
		statements_request(all, USE_SYNC, (struct statement_use){0});
}

static void pg_reply(struct decoder *d, struct decoder_stream *s, char type, struct cursor c)
{
	struct statements *all = &state_of(d)->statements;
	const struct statement_use use = statements_answered(all, type == 'D' ? USE_EXECUTE : USE_DESCRIBE);

	if (type == 'D') {
		pg_values(s, &c,
			  use.of ? use.of->is_secret || (d->hides_values && !use.of->has_columns) : d->hides_values,
			  use.of ? use.of->integer_columns & use.binary_columns : 0);
	} else if (type == 't' && use.of) {
		use.of->integer_parameters = take_types(&c, false);
	} else if (type == 'T' && use.of && !s->skips_values) {
		use.of->has_columns = true;
		use.of->is_secret |= mask_finds_label(c.p, c.n);
		use.of->integer_columns = take_types(&c, true);
	}
	if (strchr("TnCIsZ", type))
		statements_end_reply(all, type == 'Z' ? USE_SYNC : strchr("Tn", type) ? USE_DESCRIBE : USE_EXECUTE);
	all->is_lost |= type == 'G' || type == 'W'; /* during COPY, the server ignores a Sync */
}

/* It needs only the beginning, so that the first write of a long request has its operation. */
static void describe_request(struct decoder *d, struct decoder_stream *s, char type, struct cursor c)
{
	struct postgres *pg = state_of(d);
	const struct statement *of;
	struct request_operation op;

	if (strchr("pdcf", type)) { /* the server has asked for it, and has ignored the Sync before a COPY's data */
		decoder_begin(s, DECODED_REQUEST, d->asked);
		pg->awaits_sync |= pg->is_extended;
		return;
	}
	if (pg->awaits_sync)
		decoder_begin(s, DECODED_REQUEST, d->asked);
	else
		decoder_begin_in_order(d, s);
	pg->awaits_sync = !strchr("SQF", type);
	pg->is_extended = type == 'S';
	if (type == 'P' || type == 'B')
		take_name(&c);
	if (type == 'P' || type == 'Q')
		op = pg->parsed = sql_operation(c.p, strnlen(c.p, c.n), SQL_POSTGRES);
	else if (type == 'B' && (of = statements_named(&pg->statements, take_name(&c)).of))
		op = of->operation;
	else
		return;
	op.key = mix_word(op.key, (uint64_t)type);
	op.changes &= type != 'P'; /* only the Bind that follows makes the statement run */
	decoder_operation(d, &op);
}

static void describe_reply(struct decoder *d, struct decoder_stream *s, char type, struct cursor c)
{
	if (type == 'A')
		decoder_begin(s, DECODED_PUSH, 0);
	else
		decoder_begin_in_order(d, s);
	if (type == 'Z') {
		d->in_transaction = take_number(&c, 1) != 'I';
		decoder_end_reply(d);
	} else if (type == 'E') {
		while (c.n && take_number(&c, 1) != 'C')
			take_name(&c);
		s->record.status = sql_status(c.p, c.n);
	}
}

static int64_t step_postgres(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	enum { HEADER = 5, TLS_HANDSHAKE = 22 };
	const size_t length = n < HEADER ? HEADER : 1 + (size_t)big_endian(p + 1, 4);
	const size_t head = MIN(length, (size_t)PENDING_MAX);
	struct cursor body;

	if (s == d->side && s->state == PG_STARTUP && *p == TLS_HANDSHAKE) {
		decoder_switch(d, &protocol_tls);
		return protocol_tls.step(d, s, p, n);
	}
	if (s == d->side && s->state == PG_STARTUP)
		return pg_startup(d, s, p, n);
	if (s->state == PG_ASKED_FOR_TLS) {
		decoder_begin_in_order(d, s);
		decoder_end_reply(d);
		buf_adds(&s->message, *p == 'N' ? "no encryption" : "encryption follows");
		decoder_end_message(d, s);
		s->state = PG_MESSAGES;
		return 1;
	}
	if (length < HEADER || !isalnum((unsigned char)*p))
		return STEP_OTHER;
	if (n < MIN(head, (size_t)2 * TOKEN_MAX))
		return STEP_MORE;
	body = (struct cursor){p + HEADER, MIN(n, head) - HEADER};
	if (s == d->side) {
		if (!state_of(d)->is_described)
			describe_request(d, s, *p, body);
		state_of(d)->is_described = n < head;
		s->has_part = true;
	}
	if (n < head)
		return STEP_MORE;
	if (s != d->side)
		describe_reply(d, s, *p, body);
	/* For values whose statement is not known. 'T' has the names of a result's columns. */
	if ((*p == 'P' || *p == 'T') && !s->skips_values)
		d->hides_values |= mask_finds_label(body.p, body.n);
	for (const struct pg_message *m = pg_messages; m < pg_messages + ARRAY_LEN(pg_messages); m++) {
		if (m->type != *p || m->side != s - d->side)
			continue;
		buf_adds(&s->message, m->name);
		for (const char *field = m->fields; *field; field++)
			pg_field(s, *field, &body);
	}
	(s == d->side ? pg_request : pg_reply)(d, s, *p, body);
	decoder_end_message(d, s);
	return (int64_t)length;
}

const struct protocol protocol_postgres = {"00..0\x03"
					   "0|000.\x04\xd2\x16",
					   step_postgres, &protocol_opaque, .verb_writes = sql_verb_writes};
