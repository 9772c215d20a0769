/* TLS (RFC 8446), unless it is decrypted: only the types of records. */
#include "protocol/decoder.h"

#include "protocol/cursor.h"

static int64_t step_tls(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	static const char *const types[] = {"cipher change", "alert", "handshake", "data"};
	enum { FIRST_TYPE = 20, HEADER = 5 };
	const uint32_t type = big_endian(p, 1) - FIRST_TYPE;

	if (type >= ARRAY_LEN(types))
		return STEP_OTHER;
	if (n < HEADER)
		return STEP_MORE;
	decoder_begin(s, DECODED_OPAQUE, 0);
	buf_addf(&s->message, "TLS %s, %u bytes", types[type], big_endian(p + 3, 2));
	decoder_end_message(d, s);
	return HEADER + big_endian(p + 3, 2);
}

const struct protocol protocol_tls = {"\x16\x03", step_tls, .otherwise = &protocol_opaque};
