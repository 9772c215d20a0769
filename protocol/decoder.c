#include "protocol/decoder.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/utf8.h"

#include <ctype.h>
#include <string.h>

void decoder_value(struct decoder_stream *s, const char *p, size_t n, size_t width)
{
	const bool full = s->message.len > DECODED_MAX;
	char line[TOKEN_MAX];

	if (s->message.len)
		mask_add(&s->mask, " ", 1, !full, &s->message);
	n = MIN(n, sizeof line);
	for (size_t i = 0; i < n; i++)
		line[i] = isspace((unsigned char)p[i]) ? ' ' : p[i];
	mask_add(&s->mask, line, n, full ? 0 : width, &s->message);
}

void decoder_flush(struct decoder *d, struct decoder_stream *s)
{
	if (s->message.len && d->text.len <= DECODED_MAX) {
		buf_adds(&d->text, d->text.len ? "; " : "");
		buf_add(&d->text, s->message.data, s->message.len);
	}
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

void decoder_report(const struct decoder *d, enum decoder_token token, const char *p, size_t n)
{
	if (d->on_token)
		d->on_token(d->ctx, token, p, n);
}

size_t decoder_width(const char *p, size_t n, size_t of_text)
{
	for (size_t i = 0; i < MIN(n, of_text); i++)
		if (iscntrl((unsigned char)p[i]) && !isspace((unsigned char)p[i]))
			return BINARY_WIDTH;
	return of_text;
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
			*certain &= same < first->len;
			at += n + (at[n] == '|');
		}
	return &protocol_unknown;
}

static void read_tokens(struct decoder *d, struct decoder_stream *s)
{
	size_t at = 0;

	while (s->skip < s->pending.len - at) {
		int64_t length;

		at += s->skip;
		s->skip = 0;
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

static void add_escaped(const struct buf *text, struct buf *out)
{
	const size_t limit = out->len + DECODED_MAX - strlen("\\uffff");
	size_t i = 0;

	for (size_t n; i < text->len && out->len <= limit; i += n) {
		n = MAX(utf8_decode(text->data + i, text->len - i, NULL), (size_t)1);
		if (text->data[i] == '\t')
			buf_adds(out, "\\x09");
		else
			printable_add(out, text->data + i, n);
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
	else
		buf_add(&d->text, data, n);
	if (side) {
		mask_add(&client->mask, client->pending.data, client->pending.len, 0, &client->message);
		buf_clear(&client->pending);
	}
}

bool decoder_feed(struct decoder *d, unsigned side, const char *data, size_t n, struct buf *out)
{
	struct decoder_stream *s = &d->side[side];
	bool is_routine;

	if (!data) {
		d->side[0].protocol = d->side[1].protocol = &protocol_opaque;
	} else if (n) {
		buf_add(&s->pending, data, n);
		if (!s->protocol)
			choose_protocol(d, side, data, n);
		if (s->protocol)
			read_tokens(d, s);
	}
	is_routine = !d->text.len && d->routine.len;
	if (is_routine)
		buf_addf(&d->text, "(%s)", d->routine.data);
	add_escaped(&d->text, out);
	buf_clear(&d->text);
	buf_clear(&d->routine);
	return is_routine;
}

void decoder_datagram(const char *data, size_t n, struct buf *out)
{
	struct buf text = {0};

	if (data)
		mask_add(&(struct mask){0}, data, n, decoder_width(data, n, DECODED_MAX), &text);
	add_escaped(&text, out);
	buf_clear(&text);
}

/* Only MySQL goes on where it was. The others begin again, with a login. */
void decoder_begin_tls(struct decoder *d)
{
	if (d->side[0].protocol != &protocol_mysql)
		decoder_clear(d);
}

void decoder_clear(struct decoder *d)
{
	for (size_t i = 0; i < ARRAY_LEN(d->side); i++) {
		buf_clear(&d->side[i].pending);
		buf_clear(&d->side[i].message);
	}
	if (d->own)
		d->free_own(d->own);
	statements_clear(&d->statements);
	*d = (struct decoder){0};
}
