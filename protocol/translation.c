#include "protocol/translation.h"

struct translating {
	const struct decoder *decoder;
	struct translation *out;
};

static void take_token(void *ctx, enum decoder_token token, const char *p, size_t n)
{
	const struct translating *t = ctx;

	if (token != TOKEN_TRANSLATION)
		return;
	if (t->out->lines.len < TOKEN_MAX) {
		buf_adds(&t->out->lines, t->out->lines.len ? "\n" : "");
		buf_add(&t->out->lines, p, n);
	}
	if (t->decoder->stream)
		t->out->streams |= (uint64_t)1 << t->decoder->stream / 2 % 64;
}

void translate_write(struct translator *t, unsigned side, const char *data, size_t n, struct translation *out)
{
	struct decoder *d = &t->decoder;
	struct translating ctx = {d, out};
	const struct protocol *protocol;
	struct buf shown = {0};

	buf_reset(&out->lines);
	*out = (struct translation){.lines = out->lines};
	if (t->is_needless)
		return;
	d->on_token = take_token;
	d->ctx = &ctx;
	out->is_routine = decoder_feed(d, side, data, n, &shown);
	d->ctx = NULL;
	protocol = d->side[side].protocol;
	out->is_translated = protocol == &protocol_http2 || protocol == &protocol_mysql;
	t->is_needless = protocol && !out->is_translated;
	if (t->is_needless)
		decoder_clear(d);
	buf_clear(&shown);
}

void translator_clear(struct translator *t)
{
	decoder_clear(&t->decoder);
	t->is_needless = false;
}
