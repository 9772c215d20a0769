#include "protocol/text/http.h"

#include "protocol/cursor.h"
#include "protocol/decoder.h"
#include "protocol/text/span.h"

#include <stdio.h>

enum { SHORT_SEGMENT = 3 }; /* such as v2 */

static bool is_id(struct span s)
{
	if (s.end - s.at <= SHORT_SEGMENT && take_text(&s, "v"))
		return false;
	while (s.at < s.end && !isdigit((unsigned char)*s.at))
		s.at++;
	return s.at < s.end;
}

bool http_method_writes(const char *method)
{
	return is_among(method, " post put patch delete ");
}

struct request_operation http_operation(const char *p, size_t n)
{
	struct request_operation op = {.kind = OPERATION_HTTP};
	struct span line = {p, p + n};
	struct buf name = {0}, masked = {0};
	char method[NAME_SIZE];

	take_name(&line, method);
	take_text(&line, " ");
	op.key = mix_text(0, method);
	op.changes = http_method_writes(method);
	buf_addf(&name, "%s ", method);
	for (struct span path = take_until(&line, " ?"); path.at < path.end;) {
		const struct span segment = take_until(&path, "/");

		op.key = mix_word(op.key, is_id(segment) ? 1 : mix_span(0, segment));
		if (is_id(segment))
			buf_adds(&name, "{id}");
		else
			buf_add(&name, segment.at, (size_t)(segment.end - segment.at));
		buf_adds(&name, segment.end < path.end ? "/" : "");
	}
	mask_add(&(struct mask){0}, name.data, name.len, sizeof op.name - sizeof "...", &masked);
	snprintf(op.name, sizeof op.name, "%.*s", (int)masked.len, masked.data);
	buf_clear(&name);
	buf_clear(&masked);
	return op;
}

bool http_may_be_status_line(const char *p, size_t n)
{
	return !memcmp(p, "HTTP/1.", MIN(n, strlen("HTTP/1.")));
}

unsigned http_code_in(const char *p, size_t n)
{
	return n >= HTTP_STATUS_BYTES && http_may_be_status_line(p, n) ? number_in(p + HTTP_STATUS_BYTES - 3, 3, 10)
								       : 0;
}

enum reply_status http_status(unsigned code)
{
	if (code == 503 || code == 504)
		return REPLY_TRY_AGAIN;
	if (code >= 400)
		return code >= 500 ? REPLY_SERVER_ERROR : REPLY_CLIENT_ERROR;
	return code > 300 && code != 304 ? REPLY_REDIRECT : REPLY_PLAIN;
}

void http_add_header(const char *p, size_t n, struct buf *out)
{
	static const char *const shown[] = {"connection: close", "keep-alive:", "retry-after:",    "upgrade:",
					    "authorization:",    "expect:",     "idempotency-key:"};

	for (size_t i = 0; i < ARRAY_LEN(shown) && out->len <= DECODED_MAX; i++)
		if (starts_with(p, n, shown[i])) {
			buf_adds(out, ", ");
			mask_add(&(struct mask){0}, p, n, VALUE_WIDTH, out);
		}
}
