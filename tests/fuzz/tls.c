/*
 * The reader of TLS records. An input is a series of raw bytes, of records that a known key seals, and of error
 * replies.
 *
 * fuzz: tracer/tls/session.c tracer/tls/gcm.c
 */
#include "protocol/cursor.h"
#include "tracer/tls/session.h"

#include <assert.h>
#include <string.h>

enum { HEADER = 5, HELLO = 44, MEMORY_MAX = 1 << 17 };

static const struct aes_key key = {{1}, 16};

static bool find_key(void *ctx, unsigned side, const struct key_test *test)
{
	return test->key_size == key.size && test->fits(test->ctx, &key);
}

/* Of TLS 1.3. */
static struct cursor sealed(struct cursor text, uint8_t *record)
{
	const struct gcm_message m = {record, (const uint8_t *)text.p, HEADER, text.n};

	memcpy(record, (const uint8_t[]){23, 3, 3, 0, (uint8_t)(text.n + GCM_TAG)}, HEADER);
	gcm_seal(&key, &m, (const uint8_t[GCM_NONCE]){0}, record + HEADER);
	return (struct cursor){(const char *)record, HEADER + text.n + GCM_TAG};
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct cursor input = {(const char *)data, size};
	const bool is_old = take_number(&input, 1) & 1;
	uint8_t hello[HEADER + HELLO] = {22, 3, 3, 0, HELLO, 2}, record[UINT8_MAX];
	struct tls_session t = {.find_key = find_key};
	struct tls_write w = {0};

	memcpy(hello + HELLO, is_old ? (uint8_t[]){0xc0, 0x2f} : (uint8_t[]){0x13, 0x01}, 2);
	tls_read(&t, 1, hello, sizeof hello, &w);
	assert(t.key_size == key.size);
	while (input.n) {
		const uint32_t control = take_number(&input, 1), side = control & 1;
		struct cursor part = take(&input, 1 + (control >> 3));
		struct buf reply = {0};

		if (control & 4)
			tls_seal(&t, side, part.p, part.n, &reply);
		part = control & 2 ? sealed(part, record) : part;
		if (part.n)
			tls_read(&t, side, (const uint8_t *)part.p, part.n, &w);
		assert(t.side[side].pending.len + t.side[side].held.len < MEMORY_MAX);
		buf_clear(&reply);
	}
	buf_clear(&w.plain);
	tls_clear(&t);
	return 0;
}
