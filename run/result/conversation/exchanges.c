#include "run/result/conversation/exchanges.h"

#include "base/map.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/prefix.h"
#include "protocol/pairing.h"
#include "run/result/conversation/records.h"

#include <ctype.h>
#include <stdlib.h>

bool turn_is(const struct turn *t, const char *kind)
{
	return t && t->kind && !strcmp(t->kind, kind);
}

bool turn_asks(const struct turn *t)
{
	return t && (t->is_request || turn_is(t, "connect"));
}

static struct turn turn_of(json_t *e)
{
	struct turn t = {e,
			 json_text_at(e, "kind"),
			 json_text_at(e, "from"),
			 json_text_at(e, "to"),
			 json_text_at(e, "text"),
			 .ns = json_count_at(e, "time_ns")};

	t.overtaken_by_us = json_object_get(e, "overtaken_by_ns") ? json_count_at(e, "overtaken_by_ns") / 1000 : -1;
	if (!turn_is(&t, "data") || json_flag_at(e, "routine")) /* a ticket of TLS, for example, answers no request */
		return t;
	t.is_reply = json_count_at(e, "connection") && json_flag_at(e, "reply");
	t.is_request = !t.is_reply;
	t.records = records_of_event(e);
	for (size_t i = 0; i < t.records.n; i++)
		t.writes |= t.records.v[i].operation.changes;
	t.repeats = (uint64_t)json_count_at(e, "repeats");
	t.is_abandoned = json_flag_at(e, "abandoned");
	return t;
}

static void pair_data(const struct exchanges *x)
{
	const size_t n = (size_t)(x->end - x->v);
	struct paired_write *v = xnewn(struct paired_write, n + 1);

	each_turn(t, x)
		v[t - x->v] = (struct paired_write){
			t->is_request || t->is_reply ? (uint64_t)json_count_at(t->event, "connection") : 0, t->is_reply,
			turn_is(t, "omitted"), .records = t->records};
	pair_writes(v, n);
	each_turn(t, x) {
		const struct paired_write *w = &v[t - x->v];

		t->request = w->request ? x->v + (w->request - v) : NULL;
		t->answer = t->reply = w->reply ? x->v + (w->reply - v) : NULL;
		t->head = w->head ? x->v + (w->head - v) : NULL;
		t->rest = w->rest ? x->v + (w->rest - v) : NULL;
		t->is_guess = w->is_guess;
	}
	free(v);
}

/* A server's first word answers the connect, and its end answers all that is open. */
static void join_to_connection(struct turn *t, struct turn *last_asked, struct turn *connect)
{
	if (!t->is_reply || last_asked == connect)
		t->request = last_asked;
	if (!last_asked || strcmp(t->from, last_asked->to) != 0)
		return;
	if (connect && !connect->answer)
		connect->answer = t;
	for (struct turn *open = last_asked; open && !t->is_reply; open = open->previous)
		if (open->is_request && !open->request && (!open->answer || open->answer > t))
			open->answer = t;
}

void exchanges_index(struct exchanges *x, const json_t *events)
{
	enum { ANY, ASKING, CONNECT, SORTS };
	struct map latest = {0}; /* of each sort on each connection */

	*x = (struct exchanges){0};
	x->v = x->end = xnewn(struct turn, json_array_size(events) + 1);
	for (size_t i = 0; i < json_array_size(events); i++)
		*x->end++ = turn_of(json_array_get(events, i));
	pair_data(x);
	each_turn(t, x) {
		const uint64_t key = SORTS * (uint64_t)json_count_at(t->event, "connection");

		if (turn_is(t, "omitted"))
			map_clear(&latest);
		if (!key || !*t->to || json_flag_at(t->event, "routine"))
			continue;
		if ((t->previous = map_get(&latest, key + ANY)))
			t->previous->next = t;
		map_put(&latest, key + ANY, t);
		if (turn_is(t, "connect"))
			map_put(&latest, key + CONNECT, t);
		if (turn_asks(t))
			map_put(&latest, key + ASKING, t);
		else
			join_to_connection(t, map_get(&latest, key + ASKING), map_get(&latest, key + CONNECT));
		if (t->is_request && strcmp(t->from, t->to) != 0 && !strvec_has(&x->servers, t->to))
			strvec_add(&x->servers, t->to);
	}
	map_clear(&latest);
}

void exchanges_clear(struct exchanges *x)
{
	each_turn(t, x)
		records_clear(&t->records);
	free(x->v);
	strvec_clear(&x->servers);
}

bool turn_is_readable(const struct turn *t)
{
	for (size_t i = 0; i < t->records.n; i++)
		if (t->records.v[i].role != DECODED_OPAQUE && t->records.v[i].text_size)
			return true;
	return false;
}

/* Returns the length of the longest word that does not mix upper and lower case. Digits count as either case. */
static size_t longest_plain_word(const char *text)
{
	size_t lower = 0, upper = 0, longest = 0;

	for (const unsigned char *c = (const unsigned char *)text; *c; c++) {
		const bool is_either = isdigit(*c) || strchr("._-/:", *c);

		lower = is_either || islower(*c) ? lower + 1 : 0;
		upper = is_either || isupper(*c) ? upper + 1 : 0;
		longest = MAX(longest, MAX(lower, upper));
	}
	return longest;
}

bool event_has_only_noise(const json_t *event)
{
	/*
	 * One random byte in six continues a word of a given case. A word counts if random data needs 40 times the
	 * message's size to have one as long; with both cases, at most one random message in 20 then has such a word.
	 */
	enum { BYTE_ODDS = 6, MESSAGE_ODDS = 40 };
	double bytes_needed = 1;

	if (!json_flag_at(event, "binary"))
		return false;
	for (size_t n = longest_plain_word(json_text_at(event, "text")); n; n--)
		bytes_needed *= BYTE_ODDS;
	return bytes_needed < MESSAGE_ODDS * (double)json_count_at(event, "bytes");
}

bool exchanges_all_answered(const struct exchanges *x, const char *node, int64_t ns)
{
	struct strvec clients = {0}; /* those with a later request */
	bool is_owed = false, has_request;

	for (const struct turn *t = x->end; t-- > x->v;) {
		bool is_last;

		if (!t->is_request || t->ns > ns || strcmp(t->to, node) != 0)
			continue;
		is_last = !strvec_has(&clients, t->from);
		if (is_last)
			strvec_add(&clients, t->from);
		/* A client that has closed the connection, and has gone on with another request, no longer waits. */
		if (!t->answer || t->answer->ns > ns)
			is_owed |= is_last || !t->next;
	}
	has_request = clients.n > 0;
	strvec_clear(&clients);
	return has_request && !is_owed;
}

bool turn_is_redirected(const struct turn *request)
{
	const struct decoded_message *reply = request->answer ? records_main(&request->answer->records) : NULL;

	return reply && reply->status == REPLY_REDIRECT;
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
	       (has_word(answer->text, word, n) || (answer->rest && has_word(answer->rest->text, word, n)));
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
