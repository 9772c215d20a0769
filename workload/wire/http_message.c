#include "workload/wire/http_message.h"

#include <string.h>

static const char *content_type(const char *body)
{
	if (*body == '{' || *body == '[' || *body == '"')
		return "application/json";
	return strchr(body, '=') ? "application/x-www-form-urlencoded" : "text/plain";
}

void http_request(struct attempt *a, const char *method, const char *path, const char *body)
{
	buf_addf(&a->message, "%s %s%s HTTP/1.1\r\nHost: %s\r\n", method, *path == '/' ? "" : "/", path,
		 a->url->authority);
	if (a->credentials->len)
		buf_addf(&a->message, "Authorization: %s\r\n", a->credentials->data);
	if (*body)
		buf_addf(&a->message, "Content-Type: %s\r\n", content_type(body));
	if (*body || strcmp(method, "GET") != 0)
		buf_addf(&a->message, "Content-Length: %zu\r\n", strlen(body));
	buf_addf(&a->message, "\r\n%s", body);
}

static bool is_token(struct cursor c, const char *token)
{
	return c.n == strlen(token) && !strncasecmp(c.p, token, c.n);
}

static void take_header(struct attempt *a, struct http_response *r, struct cursor line)
{
	const struct cursor name = wire_take_until(&line, ':');
	struct cursor value = wire_take_until(&line, '\r');

	while (value.n && (*value.p == ' ' || *value.p == '\t'))
		take(&value, 1);
	while (value.n && (value.p[value.n - 1] == ' ' || value.p[value.n - 1] == '\t'))
		value.n--;
	if (is_token(name, "location"))
		r->location = value;
	else if (is_token(name, "connection"))
		a->closes = !is_token(value, "keep-alive");
}

bool http_take_stream(struct attempt *a)
{
	struct framing *f = &a->stream->framing;
	struct cursor rest = a->reply;

	f->is_reply = true;
	while (rest.n && !f->has_ended && f->state != FRAMING_LOST) {
		const uint64_t line_end = f->is_chunked ? MIN(f->skip, strlen("\r\n")) : 0;
		const size_t body = f->state == FRAMING_UNTIL_CLOSE ? rest.n : (size_t)MIN(f->skip - line_end, rest.n);
		const struct cursor part = take(&rest, body ?: 1);

		buf_add(&a->stream->text, part.p, body);
		framing_feed(f, part.p, part.n);
	}
	return !f->has_ended && f->state != FRAMING_LOST;
}

/* It feeds the framing again, line by line, whose state then says what each piece is. */
struct http_response http_response(struct attempt *a)
{
	struct framing f = {.is_reply = true};
	struct http_response r = {0};
	struct cursor rest = a->reply, version = a->reply;

	a->closes = !wire_take_prefix(&version, "HTTP/1.1");
	while (rest.n) {
		const char *start = rest.p;

		if (f.skip || f.state == FRAMING_UNTIL_CLOSE) {
			const struct cursor part = take(&rest, f.skip ? f.skip : rest.n);

			buf_add(&r.body, part.p, part.n - (f.is_chunked ? MIN(part.n, strlen("\r\n")) : 0));
		} else {
			const struct cursor line = wire_take_until(&rest, '\n');

			if (f.state == FRAMING_HEADERS)
				take_header(a, &r, line);
		}
		framing_feed(&f, start, (size_t)(rest.p - start));
	}
	*buf_reserve(&r.body, 1) = 0;
	r.status = f.status;
	r.ends_by_close = f.state == FRAMING_UNTIL_CLOSE;
	wire_end(a, WIRE_DONE, "status %u %s", r.status, r.body.data);
	return r;
}
