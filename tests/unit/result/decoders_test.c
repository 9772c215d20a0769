/* Connections of HTTP/2, MySQL and unknown protocols, write by write. Each secret has a '~', and nothing else does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <string.h>

#include "base/printable.h"
#include "base/rng.h"
#include "protocol/translation.h"
#include "tests/unit/result/connections.h"

static void writes_are_readable(void **state)
{
	for (const struct connection *c = connections; c < connections + ARRAY_LEN(connections); c++) {
		struct translator translator = {0};
		struct translation t = {0};
		struct decoder d = {0};

		for (const struct write *w = c->writes; w->text; w++) {
			struct buf data = write_bytes(w), text = {0};

			decoder_feed(&d, w->side, data.data, data.len, &text);
			buf_addc(&text, 0);
			assert_string_equal(text.data, w->text);
			translate_write(&translator, w->side, data.data, data.len, &t);
			buf_addc(&t.lines, 0);
			if (w->translation)
				assert_string_equal(t.lines.data, w->translation);
			buf_clear(&text);
			buf_clear(&data);
		}
		buf_clear(&t.lines);
		translator_clear(&translator);
		decoder_clear(&d);
	}
}

/* `damaged` is the write in which a random byte changes. A server's greeting, and MongoDB's first header, must come in
 * one piece. */
static void decode(const struct connection *c, size_t piece, const struct write *damaged, struct rng *rng,
		   struct buf *text)
{
	struct decoder d = {0};

	buf_reset(text);
	for (const struct write *w = c->writes; w->text; w++) {
		struct buf data = write_bytes(w);
		const size_t most = w == c->writes && (w->side || !strcmp(c->name, "MongoDB")) ? data.len : piece;

		if (w == damaged)
			data.data[rng_below(rng, data.len)] = (char)rng_below(rng, 256);
		for (size_t at = 0; at < data.len; at += most)
			decoder_feed(&d, w->side, data.data + at, MIN(most, data.len - at), text);
		buf_clear(&data);
	}
	decoder_clear(&d);
}

/* Without framing, only a piece of at most 8 bytes is known to be part of a message. */
static void no_split_shows_a_secret(void **state)
{
	struct buf text = {0};

	for (const struct connection *c = connections; c < connections + ARRAY_LEN(connections); c++)
		for (size_t piece = 1; piece <= (c->is_framed ? 100 : 8); piece++) {
			decode(c, piece, NULL, NULL, &text);
			if (memchr(text.data, '~', text.len))
				fail_msg("%s in pieces of %zu bytes: %s", c->name, piece, text.data);
		}
	buf_clear(&text);
}

static void damaged_connections_stay_printable(void **state)
{
	struct buf text = {0};
	struct rng rng;

	rng_init(&rng, 1, "damage");
	for (size_t i = 0; i < 3000; i++) {
		const struct connection *c = &connections[i % ARRAY_LEN(connections)];
		struct buf escaped = {0};
		size_t n = 0;

		while (c->writes[n].text)
			n++;
		decode(c, 1 + rng_below(&rng, 99), c->writes + rng_below(&rng, n), &rng, &text);
		printable_add(&escaped, text.data, text.len);
		assert_int_equal(escaped.len, text.len);
		buf_clear(&escaped);
	}
	buf_clear(&text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(writes_are_readable),
		cmocka_unit_test(no_split_shows_a_secret),
		cmocka_unit_test(damaged_connections_stay_printable),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
