#include "run/result/conversation/quote.h"

#include "base/parse/json_get.h"
#include "run/result/conversation/exchanges.h"

#include <string.h>

enum { HEAD_BYTES = 30, QUOTE_BYTES = 60 };

/* Cuts between characters. */
static void add_cut(struct buf *out, const char *text, size_t most)
{
	size_t n = strnlen(text, most);

	while (n && (text[n] & 0xc0) == 0x80)
		n--;
	buf_addf(out, "%.*s%s", (int)n, text, text[n] ? "..." : "");
}

/* A body that has a write of its own says little without its method and path. */
static void add_message(const struct turn *t, struct buf *out)
{
	const struct decoded_message *record = records_main(&t->records);

	if (t->head && record && record->exchange) {
		add_cut(out, *record->operation.name ? record->operation.name : t->head->text, HEAD_BYTES);
		buf_adds(out, "; ");
	}
	add_cut(out, t->text, QUOTE_BYTES);
}

const json_t *conversation_quote_trigger(const json_t *events, const char *fault, struct buf *out)
{
	struct exchanges x;
	size_t at = 0;
	bool is_readable;

	while (at < json_array_size(events) && strcmp(json_text_at(json_array_get(events, at), "triggers"), fault) != 0)
		at++;
	if (at == json_array_size(events))
		return NULL;
	exchanges_index(&x, events);
	is_readable = turn_is_readable(&x.v[at]) && !event_has_only_noise(x.v[at].event);
	if (is_readable)
		add_message(&x.v[at], out);
	exchanges_clear(&x);
	return is_readable ? json_array_get(events, at) : NULL;
}
