/* HTTP/1, RESP, PostgreSQL and the records of TLS. The list of all protocols is at the end. */
#include "run/result/conversation/decoder.h"

#include "base/mem.h"
#include "run/result/conversation/cursor.h"
#include "run/result/conversation/sql_text.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <xxhash.h>

/* The length of the first line with its end, or 0. *text is that without its end. */
static size_t line_length(const char *p, size_t n, size_t *text)
{
	const char *end = memchr(p, '\n', n);

	*text = end ? (size_t)(end - p) - (end > p && end[-1] == '\r') : 0;
	return end ? (size_t)(end - p) + 1 : 0;
}

static uint32_t number_in(const char *p, size_t n, int base)
{
	char digits[16] = "";

	memcpy(digits, p, MIN(n, sizeof digits - 1));
	return (uint32_t)strtoul(digits, NULL, base);
}

static bool starts_with(const char *p, size_t n, const char *prefix)
{
	return n >= strlen(prefix) && !strncasecmp(p, prefix, strlen(prefix));
}

static int64_t step_opaque(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	return (int64_t)n;
}

/* ---- HTTP/1: RFC 9112 ---- */

enum { HTTP_START, HTTP_HEADERS, HTTP_BODY, HTTP_CHUNK_SIZE, HTTP_TRAILERS };

void decoder_header(const char *p, size_t n, struct buf *out)
{
	static const char *const shown[] = {"connection: close", "keep-alive:", "retry-after:",    "upgrade:",
					    "authorization:",    "expect:",     "idempotency-key:"};

	for (size_t i = 0; i < ARRAY_LEN(shown) && out->len <= DECODED_MAX; i++)
		if (starts_with(p, n, shown[i])) {
			buf_adds(out, ", ");
			mask_add(&(struct mask){0}, p, n, VALUE_WIDTH, out);
		}
}

static void http_header(struct decoder_stream *s, const char *p, size_t n)
{
	static const char length[] = "content-length:";

	if (starts_with(p, n, length))
		s->left = number_in(p + strlen(length), n - strlen(length), 10);
	s->chunked |= starts_with(p, n, "transfer-encoding:");
	decoder_header(p, n, &s->message);
}

static int64_t http_start(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	static const char version[] = "HTTP/1.";
	const size_t suffix = strlen(" HTTP/1.1");
	const bool is_request = s == d->side;
	size_t text, line = line_length(p, n, &text);

	if (line && !text)
		return (int64_t)line;
	if (*p != '\r' && (is_request ? !isupper((unsigned char)*p) : memcmp(p, version, MIN(n, strlen(version))) != 0))
		return STEP_OTHER;
	if (!line)
		return STEP_MORE;
	if (is_request && (text <= suffix || !starts_with(p + text - suffix + 1, suffix - 1, version)))
		return STEP_OTHER;
	decoder_end_message(d, s);
	decoder_report(d, TOKEN_HTTP_START, p, text);
	decoder_value(s, p, is_request ? text - suffix : text, DECODED_MAX / 2);
	s->state = HTTP_HEADERS;
	s->left = s->chunked = 0;
	return (int64_t)line;
}

static int64_t step_http1(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	size_t text, line;

	/* The response to HEAD announces a body that it does not have. */
	if (s->state == HTTP_START || (s != d->side && starts_with(p, n, "HTTP/1.")))
		return http_start(d, s, p, n);
	if (s->state == HTTP_BODY) {
		n = MIN(n, s->left);
		s->left -= n;
		s->state = s->left ? HTTP_BODY : s->chunked ? HTTP_CHUNK_SIZE : HTTP_START;
		mask_add(&s->mask, p, n, decoder_width(p, n, DECODED_MAX), &s->message);
		decoder_flush(d, s);
		return (int64_t)n;
	}
	line = line_length(p, n, &text);
	if (!line)
		return STEP_MORE;
	if (s->state == HTTP_HEADERS && text) {
		http_header(s, p, text);
	} else if (s->state == HTTP_HEADERS) {
		decoder_end_message(d, s);
		s->state = s->chunked ? HTTP_CHUNK_SIZE : s->left ? HTTP_BODY : HTTP_START;
	} else if (s->state == HTTP_CHUNK_SIZE && text) {
		s->left = number_in(p, text, 16);
		s->state = s->left ? HTTP_BODY : HTTP_TRAILERS;
	} else if (s->state == HTTP_TRAILERS && !text) {
		s->state = HTTP_START;
	}
	return (int64_t)line;
}

/* ---- RESP 2 and 3. `left` counts the elements that the message still lacks. ---- */

static int64_t step_resp(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	size_t text, length = line_length(p, n, &text);
	const size_t count = text ? number_in(p + 1, text - 1, 10) : 0;
	const bool is_bulk = *p && strchr("$=!", *p), is_list = *p && strchr("*%~>|", *p);

	if (!length)
		return STEP_MORE;
	if (*p == '_' || ((is_bulk || is_list) && p[1] == '-')) {
		decoder_value(s, "(nil)", strlen("(nil)"), VALUE_WIDTH);
	} else if ((is_bulk || is_list) && !isdigit((unsigned char)p[1])) {
		return STEP_OTHER;
	} else if (is_bulk) {
		const size_t head = MIN(count, (size_t)TOKEN_MAX);

		decoder_report(d, TOKEN_RESP_STRING, p + length, MIN(head, n - length));
		if (n < length + head)
			return STEP_MORE;
		decoder_value(s, count ? p + length : "\"\"", count ? head : 2,
			      decoder_width(p + length, head, VALUE_WIDTH));
		length += count + strlen("\r\n");
	} else if (is_list) {
		decoder_report(d, TOKEN_RESP_LIST, p, text);
		s->left = MAX(s->left, 1) + (*p == '%' || *p == '|' ? 2 * count : count);
		if (!count)
			decoder_value(s, "(empty)", strlen("(empty)"), VALUE_WIDTH);
	} else {
		decoder_value(s, p, text, DECODED_MAX / 2);
	}
	if (!s->left || !--s->left)
		decoder_end_message(d, s);
	return (int64_t)length;
}

/* ---- PostgreSQL: "Message Formats" in its manual ---- */

enum { PG_STARTUP, PG_ASKED_FOR_TLS, PG_MESSAGES };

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
	if (code == TLS || code == GSS) {
		buf_adds(&s->message, code == TLS ? "SSLRequest" : "GSSENCRequest");
		d->side[1].state = PG_ASKED_FOR_TLS;
	} else {
		buf_adds(&s->message, code == CANCEL ? "CancelRequest" : "Startup");
		for (struct cursor c = {p + HEADER, length - HEADER}; c.n && code != CANCEL;)
			pg_string(s, &c, true);
		statements_request(&d->statements, USE_SYNC, (struct statement_use){0});
		s->state = PG_MESSAGES;
	}
	decoder_end_message(d, s);
	return length;
}

static void pg_parse(struct decoder *d, struct decoder_stream *s, struct cursor c)
{
	struct cursor name = c;
	struct statement *statement = statements_prepare(&d->statements, take_name(&name));

	statement->is_secret |= mask_finds_label(c.p, c.n) || c.n > PENDING_MAX / 2; /* a long one may have been cut */
	pg_string(s, &c, true);
	/* FETCH and EXECUTE return the rows of an earlier statement. */
	statement->is_secret |= d->hides_values && !sql_is_on_tables(c.p, c.n);
	sql_summary(pg_sql(s, &c), statement->summary, sizeof statement->summary);
	statement->integer_parameters = take_types(&c, false);
}

static void pg_bind(struct decoder *d, struct decoder_stream *s, struct cursor c)
{
	struct statements *all = &d->statements;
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
	struct statements *all = &d->statements;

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
	struct statements *all = &d->statements;
	const struct statement_use use = statements_answered(all, type == 'D' ? USE_EXECUTE : USE_DESCRIBE);

	if (type == 'D') {
		pg_values(s, &c,
			  use.of ? use.of->is_secret || (d->hides_values && !use.of->has_columns) : d->hides_values,
			  use.of ? use.of->integer_columns & use.binary_columns : 0);
	} else if (type == 't' && use.of) {
		use.of->integer_parameters = take_types(&c, false);
	} else if (type == 'T' && use.of) {
		use.of->has_columns = true;
		use.of->is_secret |= mask_finds_label(c.p, c.n);
		use.of->integer_columns = take_types(&c, true);
	}
	if (strchr("TnCIsZ", type))
		statements_end_reply(all, type == 'Z' ? USE_SYNC : strchr("Tn", type) ? USE_DESCRIBE : USE_EXECUTE);
	all->is_lost |= type == 'G' || type == 'W'; /* during COPY, the server ignores a Sync */
}

static int64_t step_postgres(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	enum { HEADER = 5, TLS_HANDSHAKE = 22 };
	const size_t length = n < HEADER ? HEADER : 1 + (size_t)big_endian(p + 1, 4);
	const size_t head = MIN(length, (size_t)PENDING_MAX);
	struct cursor body;

	if (s == d->side && s->state == PG_STARTUP && *p == TLS_HANDSHAKE) {
		d->side[1].protocol = s->protocol = &protocol_tls;
		return protocol_tls.step(d, s, p, n);
	}
	if (s == d->side && s->state == PG_STARTUP)
		return pg_startup(d, s, p, n);
	if (s->state == PG_ASKED_FOR_TLS) {
		buf_adds(&s->message, *p == 'N' ? "no encryption" : "encryption follows");
		decoder_end_message(d, s);
		s->state = PG_MESSAGES;
		return 1;
	}
	if (length < HEADER || !isalnum((unsigned char)*p))
		return STEP_OTHER;
	decoder_report(d, TOKEN_POSTGRES, p, MIN(n, head));
	if (n < head)
		return STEP_MORE;
	body = (struct cursor){p + HEADER, head - HEADER};
	/* For values whose statement is not known. 'T' has the names of a result's columns. */
	if (*p == 'P' || *p == 'T')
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

/* ---- TLS (RFC 8446), unless it is decrypted: only the types of records ---- */

static int64_t step_tls(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	static const char *const types[] = {"cipher change", "alert", "handshake", "data"};
	enum { FIRST_TYPE = 20, HEADER = 5 };
	const uint32_t type = big_endian(p, 1) - FIRST_TYPE;

	if (type >= ARRAY_LEN(types))
		return STEP_OTHER;
	if (n < HEADER)
		return STEP_MORE;
	buf_addf(&s->message, "TLS %s, %u bytes", types[type], big_endian(p + 3, 2));
	decoder_end_message(d, s);
	return HEADER + big_endian(p + 3, 2);
}

const struct protocol protocol_opaque = {.step = step_opaque};
const struct protocol protocol_tls = {"\x16\x03", step_tls, &protocol_opaque, NULL};
static const struct protocol http1 = {"GET /|HEAD /|POST /|PUT /|PATCH /|DELETE /|OPTIONS ", step_http1,
				      &protocol_unknown, NULL};
static const struct protocol resp = {"*9|PING\r", step_resp, &protocol_opaque, NULL};
static const struct protocol postgres = {"00..0\x03"
					 "0|000.\x04\xd2\x16",
					 step_postgres, &protocol_opaque, NULL};

const struct protocol *const protocols[] = {&http1,          &resp,         &postgres, &protocol_http2,
					    &protocol_mysql, &protocol_tls, NULL};
