/* HTTP/1: RFC 9112. */
#include "protocol/decoder.h"

#include "protocol/cursor.h"
#include "protocol/text/http.h"

#include <ctype.h>

/* The headers of a response 101 have states of their own. */
enum { HTTP_START, HTTP_BODY, HTTP_CHUNK_SIZE, HTTP_TRAILERS, HTTP_HEADERS, HTTP_SWITCHING, HTTP_SWITCHING_TO_2 };

static void http_header(struct decoder_stream *s, const char *p, size_t n)
{
	static const char length[] = "content-length:";

	if (starts_with(p, n, length))
		s->left = number_in(p + strlen(length), n - strlen(length), 10);
	s->chunked |= starts_with(p, n, "transfer-encoding:");
	if (s->state == HTTP_SWITCHING && starts_with(p, n, "upgrade:") && memmem(p, n, "h2c", strlen("h2c")))
		s->state = HTTP_SWITCHING_TO_2;
	http_add_header(p, n, &s->message);
}

static void describe_start(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	const unsigned code = http_code_in(p, n);

	decoder_begin_in_order(d, s);
	s->state = code == 101 ? HTTP_SWITCHING : HTTP_HEADERS;
	if (s == d->side) {
		const struct request_operation op = http_operation(p, n);

		decoder_operation(d, &op);
		return;
	}
	if (s->record.role == DECODED_PUSH) /* a fault has answered first */
		decoder_begin(s, DECODED_REPLY, d->asked);
	s->record.status = http_status(code);
	if (code >= 200)
		decoder_end_reply(d);
}

static int64_t http_start(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	static const char version[] = "HTTP/1.";
	const size_t suffix = strlen(" HTTP/1.1");
	const bool is_request = s == d->side;
	size_t text, line = line_length(p, n, &text);

	if (line && !text)
		return (int64_t)line;
	if (*p != '\r' && (is_request ? !isupper((unsigned char)*p) : !http_may_be_status_line(p, n)))
		return STEP_OTHER;
	if (!line)
		return STEP_MORE;
	if (is_request && (text <= suffix || !starts_with(p + text - suffix + 1, suffix - 1, version)))
		return STEP_OTHER;
	decoder_end_message(d, s);
	describe_start(d, s, p, text);
	decoder_value(s, p, is_request ? text - suffix : text, DECODED_MAX / 2);
	s->left = s->chunked = 0;
	return (int64_t)line;
}

static int64_t step_http1(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	size_t text, line;

	/* The response to HEAD announces a body that it does not have. */
	if (s->state == HTTP_START || (s != d->side && starts_with(p, n, "HTTP/1.")))
		return http_start(d, s, p, n);
	s->has_part = true;
	if (s->state == HTTP_BODY) {
		n = MIN(n, s->left);
		s->left -= n;
		s->state = s->left ? HTTP_BODY : s->chunked ? HTTP_CHUNK_SIZE : HTTP_START;
		decoder_body(d, s, &s->mask, p, n);
		decoder_flush(d, s);
		return (int64_t)n;
	}
	line = line_length(p, n, &text);
	if (!line)
		return STEP_MORE;
	if (s->state >= HTTP_HEADERS && text) {
		http_header(s, p, text);
	} else if (s->state == HTTP_SWITCHING_TO_2) {
		decoder_end_message(d, s);
		decoder_switch(d, &protocol_http2);
	} else if (s->state >= HTTP_HEADERS) {
		decoder_end_message(d, s);
		s->state = s->chunked ? HTTP_CHUNK_SIZE : s->left ? HTTP_BODY : HTTP_START;
	} else if (s->state == HTTP_CHUNK_SIZE && text) {
		s->left = number_in(p, text, 16);
		s->state = s->left ? HTTP_BODY : HTTP_TRAILERS;
	} else if (s->state == HTTP_TRAILERS && !text) {
		s->state = HTTP_START;
	}
	return (int64_t)line;
}

const struct protocol protocol_http1 = {"GET /|HEAD /|POST /|PUT /|PATCH /|DELETE /|OPTIONS ", step_http1,
					&protocol_unknown, .verb_writes = http_method_writes, .is_http = true};
