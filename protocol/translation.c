#include "protocol/translation.h"

void translation_add(struct translation *out, uint32_t stream, const char *line, size_t n)
{
	if (out && out->lines.len < TOKEN_MAX) {
		buf_adds(&out->lines, out->lines.len ? "\n" : "");
		buf_add(&out->lines, line, n);
	}
	if (out && stream)
		out->streams |= (uint64_t)1 << stream / 2 % 64;
}

static void reset(const struct translator *t, struct translation *out)
{
	buf_reset(&out->lines);
	*out = (struct translation){.lines = out->lines, .is_narrow = t->is_narrow};
}

const struct decoded_write *translate_write(struct translator *t, unsigned side, const char *data, size_t n,
					    struct translation *out)
{
	struct decoder *d = &t->decoder;
	const struct decoded_write *w;
	const struct protocol *protocol;
	struct buf shown = {0};

	reset(t, out);
	d->translation = out;
	w = decoder_feed(d, side, data, n, &shown);
	d->translation = NULL;
	buf_clear(&shown);
	if (t->has_ended) {
		reset(t, out);
		return w;
	}
	protocol = d->side[side].protocol;
	out->is_translated = protocol && protocol->is_translated;
	out->is_routine = out->is_translated && w->is_routine;
	t->has_ended = t->is_narrow && protocol && !out->is_translated;
	return w;
}

bool translator_has_decoder(const struct translator *t, unsigned side)
{
	const struct protocol *protocol = t->decoder.side[side].protocol;

	return protocol && protocol != &protocol_unknown && protocol != &protocol_opaque;
}

void translator_clear(struct translator *t)
{
	decoder_clear(&t->decoder);
	t->has_ended = false;
}
