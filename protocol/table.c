#include "protocol/decoder.h"

extern const struct protocol protocol_http1, protocol_resp, protocol_postgres;

static int64_t step_opaque(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	return (int64_t)n;
}

const struct protocol protocol_opaque = {.step = step_opaque};

const struct protocol *const protocols[] = {
	&protocol_http1, &protocol_resp, &protocol_postgres, &protocol_http2, &protocol_mysql, &protocol_tls, NULL};
