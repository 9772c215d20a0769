/*
 * The decoders of conversations read whatever guests send. An input selects the beginning of a sample connection, and
 * goes on with writes of its own.
 *
 * fuzz: protocol/decoder.c protocol/message.c protocol/translation.c protocol/http1.c protocol/http2.c
 * fuzz: protocol/resp.c protocol/postgres.c protocol/mysql.c protocol/mongodb.c protocol/tls.c protocol/unknown.c
 * fuzz: protocol/text/hpack.c protocol/text/mask.c protocol/text/sql_text.c protocol/text/statements.c
 * fuzz: protocol/text/sql.c protocol/text/http.c protocol/text/json_body.c protocol/text/guess.c
 */
#include "protocol/cursor.h"
#include "protocol/translation.h"
#include "tests/unit/result/connections.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

struct readers {
	struct decoder decoder;
	struct translator translator;
};

static void feed(struct readers *r, unsigned side, const char *data, size_t n)
{
	struct buf text = {0};
	struct translation t = {0};
	const struct records *all = &decoder_feed(&r->decoder, side, data, n, &text)->records;

	assert(all->n <= RECORDS_MAX);
	for (size_t i = 0; i < all->n; i++)
		assert((size_t)all->v[i].text_at + all->v[i].text_size <= text.len);
	for (size_t i = 0; i < text.len; i++)
		assert(!iscntrl((unsigned char)text.data[i]));
	assert(text.len <= DECODED_MAX + strlen("..."));
	assert(r->decoder.side[side].pending.len <= PENDING_MAX);
	translate_write(&r->translator, side, data, n, &t);
	buf_clear(&t.lines);
	buf_clear(&text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct cursor input = {(const char *)data, size};
	const struct connection *c = &connections[take_number(&input, 1) % ARRAY_LEN(connections)];
	const struct write *w = c->writes;
	struct readers r = {0};

	/* A control byte has the side, whether the sample's next write is used, and a length. */
	while (input.n) {
		const uint32_t control = take_number(&input, 1);
		const bool uses_sample = control & 2 && w->text;
		struct buf bytes = uses_sample ? write_bytes(w) : (struct buf){0};
		const size_t at = uses_sample ? take_number(&input, 1) % bytes.len : 0;
		const struct cursor own = take(&input, uses_sample ? MIN(control >> 5, bytes.len - at) : control >> 2);

		if (uses_sample)
			memcpy(bytes.data + at, own.p, own.n);
		if (uses_sample || own.n)
			feed(&r, uses_sample ? w++->side : control & 1, uses_sample ? bytes.data : own.p,
			     uses_sample ? bytes.len : own.n);
		buf_clear(&bytes);
	}
	decoder_clear(&r.decoder);
	translator_clear(&r.translator);
	return 0;
}
