#include "protocol/text/guess.h"

#include "base/mem.h"
#include "protocol/text/http.h"
#include "protocol/text/json_body.h"
#include "protocol/text/span.h"

bool guess_writes(const char *p, size_t n)
{
	struct span s = {p, p + MIN(n, (size_t)TOKEN_MAX)};
	char verb[NAME_SIZE] = "";

	while (s.at < s.end && strlen(verb) < strlen("set")) {
		s.at += !is_in_name(*s.at);
		take_name(&s, verb);
	}
	for (const struct protocol *const *known = protocols; *known; known++)
		if ((*known)->verb_writes && (*known)->verb_writes(verb))
			return true;
	return is_among(verb, " pub hpub add prepend cas ack "); /* of memcached and simple queues */
}

static enum reply_status status_of(struct span s)
{
	if (take_text(&s, "SERVER_ERROR") || take_text(&s, "FATAL "))
		return REPLY_SERVER_ERROR;
	if (take_text(&s, "CLIENT_ERROR") || take_text(&s, "ERR"))
		return REPLY_CLIENT_ERROR;
	if (s.end - s.at > 3 && *s.at == '-' && isupper((unsigned char)s.at[1]) && isupper((unsigned char)s.at[2]))
		return REPLY_CLIENT_ERROR;
	return http_status(http_code_in(s.at, (size_t)(s.end - s.at)));
}

/* The first bytes of a binary message do not identify it. */
static bool shows_framing(const struct buf *text)
{
	enum { COMMAND_BYTES = 10 };

	return decoder_width(text->data, text->len, COMMAND_BYTES) == BINARY_WIDTH;
}

void guess_record(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	decoder_begin(s,
		      shows_framing(&s->message) ? DECODED_OPAQUE
		      : s == d->side             ? DECODED_REQUEST
						 : DECODED_REPLY,
		      0);
	if (s == d->side)
		s->record.operation.changes = guess_writes(p, n);
	else
		s->record.status = status_of((struct span){p, p + n});
	json_body_describe(d, s, p, n);
}
