/* MongoDB: "MongoDB Wire Protocol" in its manual, and bsonspec.org. A reply has the id of its request. */
#include "protocol/decoder.h"

#include "protocol/cursor.h"
#include "protocol/text/span.h"

#include <inttypes.h>
#include <stdio.h>

enum { OP_REPLY = 1, OP_QUERY = 2004, OP_COMPRESSED = 2012, OP_MSG = 2013 };
enum { HAS_CHECKSUM = 1, MORE_TO_COME = 2 };
enum { DOUBLE = 1, STRING, DOCUMENT, ARRAY, BINARY, UNDEFINED, OBJECT_ID, BOOLEAN, DATE, NIL, REGEX };
enum { CODE = 13, SYMBOL, SCOPED_CODE, INT32, TIMESTAMP, INT64, DECIMAL, MAX_KEY = 127, MIN_KEY = 255 };
enum { HEADER = 16, OPEN_MAX = 64, DEPTH_MAX = 8, SEQUENCES_MAX = 8 };

/* Drivers and servers add these to most messages. */
static const char unshown[] = " $db $clustertime $readpreference lsid operationtime optime electionid ordered"
			      " topologyversion postbatchresumetoken apiversion ";

/* One of the latest OPEN_MAX, at the index of its exchange. */
struct request {
	uint32_t id, exchange;
	bool is_routine, is_secret;
};

struct element {
	unsigned type;
	char name[NAME_SIZE];
	struct cursor whole_name, value; /* of a document: its elements */
};

struct body {
	struct cursor command;
	uint32_t flags;
	struct cursor sequences[SEQUENCES_MAX]; /* each is a name, and the documents that the command has under it */
	size_t nsequences;
};

/* ---- BSON ---- */

static struct cursor take_terminated(struct cursor *c)
{
	const struct cursor text = take(c, strnlen(c->p, c->n));

	take(c, 1);
	return text;
}

/* What follows a length that counts itself. */
static struct cursor take_sized(struct cursor *c)
{
	const size_t size = take_little_endian(c, 4);

	return take(c, size - MIN(size, (size_t)4));
}

/* False at the end of the document, and at a type whose length is not known. */
static bool take_element(struct cursor *c, struct element *e)
{
	static const unsigned char widths[] = {[DOUBLE] = 8, [OBJECT_ID] = 12, [BOOLEAN] = 1, [DATE] = 8,
					       [INT32] = 4,  [TIMESTAMP] = 8,  [INT64] = 8,   [DECIMAL] = 16};

	e->type = take_number(c, 1);
	e->whole_name = take_terminated(c);
	snprintf(e->name, sizeof e->name, "%.*s", (int)e->whole_name.n, e->whole_name.p);
	e->value = take(c, e->type < ARRAY_LEN(widths) ? widths[e->type] : 0);
	if (e->type == STRING || e->type == CODE || e->type == SYMBOL || e->type == BINARY) {
		e->value = take(c, take_little_endian(c, 4) + (e->type == BINARY));
		e->value.n -= e->value.n > 0;
	} else if (e->type == DOCUMENT || e->type == ARRAY || e->type == SCOPED_CODE) {
		e->value = take_sized(c);
	} else if (e->type == REGEX) {
		e->value = take_terminated(c);
		take_terminated(c);
	} else {
		return e->value.n || e->type == NIL || e->type == UNDEFINED || e->type == MAX_KEY || e->type == MIN_KEY;
	}
	return true;
}

/* Its type is 0 if there is none. */
static struct element member(struct cursor document, const char *name)
{
	struct element e;

	while (take_element(&document, &e))
		if (!strcmp(e.name, name))
			return e;
	return (struct element){.value = {"", 0}};
}

static double number_of(struct element e)
{
	const union {
		uint64_t bits;
		double as_double;
	} v = {take_little_endian(&e.value, 8)};

	return e.type == DOUBLE ? v.as_double : e.type == INT32 ? (int32_t)v.bits : (double)(int64_t)v.bits;
}

/* ---- text ---- */

static void add_mark(struct decoder_stream *s, const char *mark)
{
	mask_add(&s->mask, mark, strlen(mark), DECODED_MAX, &s->message);
}

static void add_scalar(struct decoder_stream *s, struct element e)
{
	char text[32] = "?";

	if (e.type == STRING || e.type == REGEX) {
		decoder_value(s, e.value.n ? e.value.p : "\"\"", e.value.n ?: 2, DECODED_MAX / 2);
		return;
	}
	if (e.type == DOUBLE || e.type == INT32)
		snprintf(text, sizeof text, "%.15g", number_of(e));
	else if (e.type == INT64 || e.type == DATE)
		snprintf(text, sizeof text, "%" PRId64, (int64_t)take_little_endian(&e.value, 8));
	else if (e.type == BOOLEAN || e.type == NIL)
		snprintf(text, sizeof text, "%s", e.type == NIL ? "null" : *e.value.p ? "true" : "false");
	else if (e.type == BINARY)
		snprintf(text, sizeof text, "(%zu bytes)", e.value.n);
	if (e.type == TIMESTAMP) {
		const uint64_t bits = take_little_endian(&e.value, 8);

		snprintf(text, sizeof text, "%u:%u", (uint32_t)(bits >> 32), (uint32_t)bits);
	}
	for (size_t i = 0; e.type == OBJECT_ID && e.value.n; i += 2)
		snprintf(text + i, sizeof text - i, "%02x", take_number(&e.value, 1));
	decoder_value(s, text, strlen(text), VALUE_WIDTH);
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void add_elements(struct decoder_stream *s, struct cursor c, unsigned type, unsigned depth)
{
	struct element e;

	add_mark(s, !depth ? "" : type == ARRAY ? " [" : " {");
	for (unsigned n = 0; s->message.len <= DECODED_MAX && take_element(&c, &e);) {
		if (depth <= 1 && is_among(e.name, unshown))
			continue;
		add_mark(s, n++ ? "," : "");
		if (type != ARRAY) {
			decoder_value(s, e.whole_name.p, e.whole_name.n, VALUE_WIDTH);
			add_mark(s, ":");
		}
		if ((e.type == DOCUMENT || e.type == ARRAY) && depth < DEPTH_MAX)
			add_elements(s, e.value, e.type, depth + 1);
		else
			add_scalar(s, e);
	}
	add_mark(s, !depth ? "" : type == ARRAY ? " ]" : " }");
}

static void add_sequence(struct decoder_stream *s, struct cursor c)
{
	const struct cursor name = take_terminated(&c);

	add_mark(s, ",");
	decoder_value(s, name.p, name.n, VALUE_WIDTH);
	add_mark(s, ":");
	while (c.n && s->message.len <= DECODED_MAX)
		add_elements(s, take_sized(&c), DOCUMENT, 2);
}

/* ---- messages ---- */

static struct body body_of(uint32_t opcode, struct cursor c)
{
	struct body b = {{"", 0}, .flags = (uint32_t)take_little_endian(&c, 4)};

	if (opcode != OP_MSG) {
		take(&c, opcode == OP_QUERY ? strnlen(c.p, c.n) + 1 + 8 : 16);
		return (struct body){.command = take_sized(&c)};
	}
	while (c.n > (b.flags & HAS_CHECKSUM ? 4 : 0)) {
		const bool is_sequence = take_number(&c, 1);
		const struct cursor section = take_sized(&c);

		if (!is_sequence)
			b.command = section;
		else if (b.nsequences < SEQUENCES_MAX)
			b.sequences[b.nsequences++] = section;
	}
	return b;
}

static bool command_writes(const char *name, struct cursor command)
{
	struct cursor stages = member(command, "pipeline").value;
	struct element stage;

	while (take_element(&stages, &stage))
		if (member(stage.value, "$out").type || member(stage.value, "$merge").type)
			return true;
	return is_among(name,
			" insert update delete findandmodify bulkwrite committransaction create createindexes drop"
			" dropindexes dropdatabase renamecollection collmod createuser updateuser dropuser ");
}

/* The first element has the command's name, and as a rule its collection. */
static void describe_command(struct decoder *d, struct element first, struct cursor rest, bool is_login)
{
	const struct cursor of = first.type == STRING ? first.value : member(rest, "collection").value;
	struct request_operation op = {OPERATION_COMMAND, .changes = command_writes(first.name, rest)};
	char verb[NAME_SIZE], collection[NAME_SIZE];

	take_name(&(struct span){first.name, first.name + strlen(first.name)}, verb);
	take_name(&(struct span){of.p, of.p + (is_login ? 0 : of.n)}, collection);
	op.key = mix_text(mix_text(0, verb), collection);
	snprintf(op.name, sizeof op.name, "%.24s%s%.38s", verb, *collection ? " " : "", collection);
	snprintf(op.regex, sizeof op.regex, "%.24s%s%s", verb, *collection ? ".*" : "", collection);
	decoder_operation(d, &op);
}

static void show_request(struct decoder *d, struct decoder_stream *s, struct request *r, struct body b)
{
	struct cursor rest = b.command;
	struct element first;

	take_element(&rest, &first);
	r->is_routine = is_among(first.name, " hello ismaster ");
	r->is_secret =
		is_among(first.name, " saslstart saslcontinue authenticate getnonce createuser updateuser usersinfo ");
	decoder_begin(s,
		      r->is_routine            ? DECODED_ROUTINE
		      : b.flags & MORE_TO_COME ? DECODED_PUSH
					       : DECODED_REQUEST,
		      r->exchange);
	describe_command(d, first, rest, r->is_secret);
	if (r->is_routine) {
		decoder_routine(d, "hello");
	} else if (r->is_secret || s->skips_values) {
		buf_addf(&s->message, "%s ***", first.name);
	} else {
		add_elements(s, b.command, DOCUMENT, 0);
		for (size_t i = 0; i < b.nsequences; i++)
			add_sequence(s, b.sequences[i]);
		/* The values of a field may come back without its name, also in the replies to getMore. */
		r->is_secret = mask_finds_label(b.command.p, b.command.n);
		d->hides_values |= r->is_secret;
		r->is_secret |= d->hides_values && is_among(first.name, " getmore ");
	}
}

static enum reply_status status_of(struct cursor reply)
{
	const struct element ok = member(reply, "ok");
	char code[NAME_SIZE];

	if (member(reply, "writeConcernError").type || member(member(reply, "errorLabels").value, "0").type)
		return REPLY_TRY_AGAIN;
	if (!ok.type || number_of(ok) != 0)
		return member(reply, "writeErrors").type ? REPLY_CLIENT_ERROR : REPLY_PLAIN;
	snprintf(code, sizeof code, "%g", number_of(member(reply, "code")));
	/* The network, a time limit, a conflict, a shutdown, or another primary. */
	if (is_among(code, " 6 7 50 89 91 112 189 262 9001 10107 11600 11602 13435 13436 "))
		return REPLY_TRY_AGAIN;
	return is_among(code, " 1 8 ") ? REPLY_SERVER_ERROR : REPLY_CLIENT_ERROR;
}

static void show_reply(struct decoder *d, struct decoder_stream *s, const struct request *r, struct body b)
{
	const enum reply_status status = status_of(b.command);

	decoder_begin(s, r->is_routine && !status ? DECODED_ROUTINE : DECODED_REPLY, r->exchange);
	s->record.status = status;
	if (s->record.role == DECODED_ROUTINE)
		decoder_routine(d, "hello");
	else if (r->is_secret || s->skips_values)
		buf_adds(&s->message, status ? "error ***" : "ok ***");
	else
		add_elements(s, b.command, DOCUMENT, 0);
}

static int64_t step_mongodb(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	struct cursor c = {p, n};
	const size_t length = take_little_endian(&c, 4), head = MIN(length, (size_t)PENDING_MAX);
	const uint32_t id = (uint32_t)take_little_endian(&c, 4), answers = (uint32_t)take_little_endian(&c, 4);
	const uint32_t opcode = (uint32_t)take_little_endian(&c, 4);
	struct request *open = d->own = d->own ?: xnewn(struct request, OPEN_MAX);
	struct request unknown = {.is_secret = true}, *r = &unknown;

	d->free_own = free;
	if (n < HEADER)
		return STEP_MORE;
	if (length < HEADER ||
	    (opcode != OP_MSG && opcode != OP_COMPRESSED && opcode != (s == d->side ? OP_QUERY : OP_REPLY)))
		return STEP_OTHER;
	if (n < head)
		return STEP_MORE;
	c.n = head - HEADER;
	if (s == d->side) {
		r = &open[++d->asked % OPEN_MAX];
		*r = (struct request){id, d->asked, .is_secret = true};
	}
	for (size_t i = 0; s != d->side && i < OPEN_MAX; i++)
		if (open[i].id == answers && open[i].exchange > r->exchange)
			r = &open[i];
	if (opcode == OP_COMPRESSED) {
		decoder_begin(s, DECODED_OPAQUE, r->exchange);
		buf_addf(&s->message, "compressed, %zu bytes", length);
	} else if (s == d->side) {
		show_request(d, s, r, body_of(opcode, c));
	} else {
		const struct body b = body_of(opcode, c);

		show_reply(d, s, r, b);
		if (b.flags & MORE_TO_COME) /* the next reply answers this one */
			r->id = id;
	}
	decoder_end_message(d, s);
	return (int64_t)length;
}

const struct protocol protocol_mongodb = {"...0....0000\335\a00|...0....0000\324\a00", step_mongodb,
					  .otherwise = &protocol_opaque};
