#include "protocol/decoder.h"

#include "base/err.h"
#include "base/mem.h"
#include "base/mix.h"
#include "base/printable.h"
#include "base/parse/utf8.h"
#include "protocol/text/guess.h"
#include "protocol/text/json_body.h"

#include <ctype.h>
#include <string.h>

/* ---- records ---- */

void decoder_begin(struct decoder_stream *s, enum decoded_role role, uint32_t exchange)
{
	if (!exchange || exchange != s->record.exchange || role != s->record.role)
		s->record = (struct decoded_message){.role = role, .exchange = exchange};
	s->has_part = true;
}

void decoder_begin_in_order(struct decoder *d, struct decoder_stream *s)
{
	if (s == d->side)
		decoder_begin(s, DECODED_REQUEST, d->is_unpaired ? 0 : ++d->asked);
	else if (d->answered < d->asked)
		decoder_begin(s, DECODED_REPLY, d->answered + 1);
	else
		decoder_begin(s, d->is_unpaired ? DECODED_REPLY : DECODED_PUSH, 0);
}

void decoder_end_reply(struct decoder *d)
{
	d->answered = MAX(d->answered, d->side[1].record.exchange);
}

void decoder_operation(struct decoder *d, const struct request_operation *op)
{
	struct decoded_message *m = &d->side[0].record;
	struct request_operation *own = &m->operation, *all = &d->write.operation;
	const uint64_t key = mix_word(op->kind, op->key), before = own->key;

	if (!all->kind) /* its head may have been in an earlier write */
		all->key = before;
	all->kind = op->kind;
	all->key += map_increment(&d->keys, key) == 1 ? key : 0;
	if (own->kind != op->kind || (op->changes && !own->changes))
		*own = *op;
	own->key = before + (map_increment(&d->keys, mix_word(key, m->exchange)) == 1 ? key : 0);
	for (char *c = own->name; *c; c++)
		*c = isprint((unsigned char)*c) ? *c : '?';
}

/* The part's text is the last `size` bytes of the write's. */
static void add_record(struct decoder *d, struct decoder_stream *s, size_t size)
{
	s->record.text_at = (uint32_t)(d->text.len - size);
	s->record.text_size = (uint32_t)size;
	s->record.in_transaction = s != d->side && d->in_transaction;
	records_add(&d->write.records, &s->record);
	s->has_part = false;
}

static void end_records(struct decoder *d, struct decoder_stream *s)
{
	const struct request_operation all = d->write.operation;
	const struct decoded_message *main_record;

	if (s->has_part)
		add_record(d, s, 0);
	if (d->write.is_routine && !d->write.records.n)
		records_add(&d->write.records, &(struct decoded_message){.role = DECODED_ROUTINE});
	if ((main_record = records_main(&d->write.records)))
		d->write.operation = main_record->operation;
	if (all.kind) {
		d->write.operation.kind = all.kind;
		d->write.operation.key = all.key;
	}
	s->record.operation.kind = OPERATION_UNKNOWN;
	*s->record.operation.regex = 0;
	map_clear(&d->keys);
}

/* ---- text ---- */

void decoder_body(struct decoder *d, struct decoder_stream *s, struct mask *m, const char *p, size_t n)
{
	json_body_describe(d, s, p, n);
	if (!s->skips_values)
		mask_add(m, p, n, decoder_width(p, n, DECODED_MAX), &s->message);
}

void decoder_value(struct decoder_stream *s, const char *p, size_t n, size_t width)
{
	const bool full = s->message.len > DECODED_MAX;
	char line[TOKEN_MAX];

	if (s->skips_values) { /* a message without any text could pass for routine */
		buf_adds(&s->message, s->message.len ? "" : "?");
		return;
	}
	if (s->message.len)
		mask_add(&s->mask, " ", 1, !full, &s->message);
	n = MIN(n, sizeof line);
	for (size_t i = 0; i < n; i++)
		line[i] = isspace((unsigned char)p[i]) ? ' ' : p[i];
	mask_add(&s->mask, line, n, full ? 0 : width, &s->message);
}

void decoder_flush(struct decoder *d, struct decoder_stream *s)
{
	const bool is_shown = s->message.len && d->text.len <= DECODED_MAX;

	if (is_shown) {
		buf_adds(&d->text, d->text.len ? "; " : "");
		buf_add(&d->text, s->message.data, s->message.len);
	}
	if (s->message.len || s->has_part)
		add_record(d, s, is_shown ? s->message.len : 0);
	s->record.status = REPLY_PLAIN;
	buf_reset(&s->message);
}

void decoder_end_message(struct decoder *d, struct decoder_stream *s)
{
	decoder_flush(d, s);
	s->mask = (struct mask){0};
}

void decoder_routine(struct decoder *d, const char *name)
{
	if (!d->routine.len || !strstr(d->routine.data, name))
		buf_addf(&d->routine, "%s%s", d->routine.len ? ", " : "", name);
}

size_t decoder_width(const char *p, size_t n, size_t of_text)
{
	for (size_t i = 0; i < MIN(n, of_text); i++)
		if (iscntrl((unsigned char)p[i]) && !isspace((unsigned char)p[i]))
			return BINARY_WIDTH;
	return of_text;
}

/* ---- following a connection ---- */

static int64_t step_opaque(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	decoder_begin(s, DECODED_OPAQUE, 0);
	return (int64_t)n;
}

const struct protocol protocol_opaque = {.step = step_opaque};

void decoder_switch(struct decoder *d, const struct protocol *to)
{
	for (struct decoder_stream *s = d->side; s < d->side + ARRAY_LEN(d->side); s++) {
		s->protocol = to;
		s->state = 0;
		s->left = 0;
	}
}

static bool fits(char pattern, char c)
{
	return pattern == '.' ||
	       (pattern == '9' ? isdigit((unsigned char)c) != 0 : c == (pattern == '0' ? 0 : pattern));
}

/* Sets *certain to false if further bytes could still complete an opening. */
static const struct protocol *recognise(const struct buf *first, bool is_greeting, bool *certain)
{
	*certain = true;
	for (const struct protocol *const *p = protocols; *p; p++)
		for (const char *at = is_greeting ? (*p)->greetings : (*p)->openings; at && *at;) {
			const size_t n = strcspn(at, "|");
			size_t same = 0;

			while (same < MIN(n, first->len) && fits(at[same], first->data[same]))
				same++;
			if (same == n) {
				*certain = true;
				return *p;
			}
			*certain &= same < first->len || *at == '.';
			at += n + (at[n] == '|');
		}
	return &protocol_unknown;
}

static void read_tokens(struct decoder *d, struct decoder_stream *s)
{
	size_t at = 0, rest = s->skip; /* of a token that an earlier write began */

	s->has_part = s->skip > 0;
	while (s->skip < s->pending.len - at) {
		int64_t length;

		at += s->skip;
		s->skip = 0;
		if (at && at == rest) /* the next token may begin another message */
			add_record(d, s, 0);
		rest = 0;
		length = s->protocol->step(d, s, s->pending.data + at, s->pending.len - at);
		if (length == STEP_OTHER) {
			s->protocol = s->protocol->otherwise;
		} else if (length != STEP_MORE) {
			s->skip = (uint64_t)length;
		} else if (s->pending.len - at > PENDING_MAX) {
			s->protocol = &protocol_opaque;
		} else {
			buf_drop(&s->pending, at);
			return;
		}
	}
	s->skip -= s->pending.len - at;
	buf_clear(&s->pending);
}

/* Moves the records with their text. */
static void add_escaped(const struct buf *text, const struct records *records, struct buf *out)
{
	const size_t limit = out->len + DECODED_MAX - strlen("\\uffff");
	uint32_t moved[DECODED_MAX + 1] = {(uint32_t)out->len};
	size_t i = 0;

	for (size_t n; i < text->len && out->len <= limit; i += n) {
		n = MAX(utf8_decode(text->data + i, text->len - i, NULL), (size_t)1);
		if (text->data[i] == '\t')
			buf_adds(out, "\\x09");
		else
			printable_add(out, text->data + i, n);
		ENSURE(i + n < ARRAY_LEN(moved));
		for (size_t k = 1; k <= n; k++)
			moved[i + k] = (uint32_t)out->len;
	}
	for (size_t k = 0; k < records->n; k++) {
		struct decoded_message *m = &records->v[k];
		const uint32_t end = moved[MIN((size_t)m->text_at + m->text_size, i)];

		m->text_at = moved[MIN((size_t)m->text_at, i)];
		m->text_size = end - m->text_at;
	}
	buf_adds(out, i < text->len ? "..." : "");
}

/* While the client's bytes may still be an opening, they are too few to hold a secret. */
static void choose_protocol(struct decoder *d, unsigned side, const char *data, size_t n)
{
	struct decoder_stream *client = &d->side[0];
	bool certain;
	const bool is_greeting = !client->pending.len;
	const struct protocol *p = recognise(&d->side[is_greeting].pending, is_greeting, &certain);

	if (certain || side)
		client->protocol = d->side[1].protocol = p;
	else if (!d->hides_unknown)
		buf_add(&d->text, data, n);
	if (side) {
		mask_add(&client->mask, client->pending.data, client->pending.len, 0, &client->message);
		buf_clear(&client->pending);
	}
}

const struct decoded_write *decoder_feed(struct decoder *d, unsigned side, const char *data, size_t n, struct buf *out)
{
	struct decoder_stream *s = &d->side[side];

	records_clear(&d->write.records);
	d->write = (struct decoded_write){0};
	s->skips_values = d->translation;
	if (!data) {
		d->side[0].protocol = d->side[1].protocol = &protocol_opaque;
	} else if (n) {
		buf_add(&s->pending, data, n);
		if (!s->protocol)
			choose_protocol(d, side, data, n);
		if (s->protocol)
			read_tokens(d, s);
	}
	d->write.is_routine = !d->text.len && d->routine.len;
	end_records(d, s);
	if (d->write.is_routine)
		buf_addf(&d->text, "(%s)", d->routine.data);
	add_escaped(&d->text, &d->write.records, out);
	buf_clear(&d->text);
	buf_clear(&d->routine);
	return &d->write;
}

struct decoded_message decoder_datagram(const char *data, size_t n, struct buf *out)
{
	struct decoded_message m = {0};
	struct buf text = {0};

	if (data) {
		const size_t width = decoder_width(data, n, DECODED_MAX);

		mask_add(&(struct mask){0}, data, n, width, &text);
		m.role = width == BINARY_WIDTH ? DECODED_OPAQUE : DECODED_REQUEST;
		m.operation.changes = guess_writes(data, n);
		m.text_size = (uint32_t)text.len;
	}
	add_escaped(&text, &(struct records){&m, 1}, out);
	buf_clear(&text);
	return m;
}

void decoder_begin_tls(struct decoder *d)
{
	const uint32_t asked = d->asked;

	if (d->side[0].protocol && d->side[0].protocol->continues_in_tls)
		return;
	decoder_clear(d);
	d->asked = d->answered = asked;
}

void decoder_clear(struct decoder *d)
{
	for (size_t i = 0; i < ARRAY_LEN(d->side); i++) {
		buf_clear(&d->side[i].pending);
		buf_clear(&d->side[i].message);
	}
	if (d->own)
		d->free_own(d->own);
	records_clear(&d->write.records);
	*d = (struct decoder){0};
}
