#include "run/result/conversation/exchanges.h"

#include "base/map.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/prefix.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>

bool turn_is(const struct turn *t, const char *kind)
{
	return t && t->kind && !strcmp(t->kind, kind);
}

bool turn_asks(const struct turn *t)
{
	return t && (t->is_request || turn_is(t, "connect"));
}

static void join(struct turn *t, struct turn *previous)
{
	t->previous = previous;
	previous->next = t;
	t->request = t->is_request ? NULL : turn_asks(previous) ? previous : previous->request;
	if (!t->request || strcmp(t->from, t->request->to) != 0 || (!t->is_reply && t->request->answer))
		return;
	for (struct turn *open = t->request; turn_asks(open) && !open->answer; open = open->previous)
		open->answer = t;
}

void exchanges_index(struct exchanges *x, const json_t *events)
{
	struct map latest = {0};
	json_t *e;

	*x = (struct exchanges){0};
	x->v = x->end = xnewn(struct turn, json_array_size(events) + 1);
	for (size_t i = 0; (e = json_array_get(events, i)); i++) {
		const uint64_t connection = (uint64_t)json_count_at(e, "connection");
		struct turn *t = x->end++, *previous;

		*t = (struct turn){e,
				   json_text_at(e, "kind"),
				   json_text_at(e, "from"),
				   json_text_at(e, "to"),
				   json_text_at(e, "text"),
				   .ns = json_count_at(e, "time_ns")};
		if (json_flag_at(e, "routine")) /* a ticket of TLS, for example, answers no request */
			continue;
		t->is_reply = turn_is(t, "data") && connection && json_flag_at(e, "reply");
		t->is_request = turn_is(t, "data") && !t->is_reply;
		if (turn_is(t, "omitted"))
			map_clear(&latest);
		if (!connection || !*t->to || turn_is(t, "missing"))
			continue;
		if ((previous = map_get(&latest, connection)))
			join(t, previous);
		map_put(&latest, connection, t);
		if (t->is_request && strcmp(t->from, t->to) != 0 && !strvec_has(&x->servers, t->to))
			strvec_add(&x->servers, t->to);
	}
	map_clear(&latest);
}

void exchanges_clear(struct exchanges *x)
{
	free(x->v);
	strvec_clear(&x->servers);
}

bool turn_is_redirected(const struct turn *request)
{
	const char *reply = request->answer ? request->answer->text : "";

	return !fnmatch("HTTP/1.? 30[12378]*", reply, 0) || text_after(reply, "-MOVED ") || text_after(reply, "-ASK ");
}

/* The decoders write a newline as \n, and a version or a status is not the value that it looks like. */
static bool has_word(const char *text, const char *word, size_t n)
{
	if (text_after(text, "HTTP/"))
		text += strcspn(text, ",;");
	for (const char *at = text; n && (at = memmem(at, strlen(at), word, n)); at++) {
		const bool follows_escape = at > text + 1 && at[-2] == '\\' && strchr("nrt", at[-1]);

		if ((at == text || !isalnum((unsigned char)at[-1]) || follows_escape) && !isalnum((unsigned char)at[n]))
			return true;
	}
	return false;
}

/* A server may write the head and the body of a reply separately. */
static bool answer_has_word(const struct turn *request, const char *word, size_t n)
{
	const struct turn *answer = request->answer;

	return answer && answer->is_reply &&
	       (has_word(answer->text, word, n) ||
		(answer->next && answer->next->is_reply && has_word(answer->next->text, word, n)));
}

bool exchange_has_word(const struct turn *request, const char *word, size_t n)
{
	return has_word(request->text, word, n) || answer_has_word(request, word, n);
}

static unsigned fit(const struct turn *request, const json_t *operation)
{
	const char *key = json_text_at(operation, "key"), *in = json_text_at(operation, "input");
	const char *out = json_text_at(operation, "output");

	return 1U + has_word(request->text, key, strlen(key)) + has_word(request->text, in, strlen(in)) +
	       answer_has_word(request, out, strlen(out));
}

struct turn *exchange_of_operation(const struct exchanges *x, const json_t *operation)
{
	const int64_t call_ns = json_count_at(operation, "call_ns"), return_ns = json_count_at(operation, "return_ns");
	struct turn *best = NULL;
	unsigned best_fit = 0;
	bool is_unique = false;

	each_turn(t, x) {
		unsigned own_fit;

		if (!t->is_request || t->ns < call_ns || !t->answer || t->answer->ns > return_ns ||
		    strvec_has(&x->servers, t->from) || turn_is_redirected(t) ||
		    (own_fit = fit(t, operation)) < best_fit)
			continue;
		is_unique = own_fit > best_fit || (is_unique && !strcmp(best->to, t->to));
		best = t;
		best_fit = own_fit;
	}
	return is_unique ? best : NULL;
}
