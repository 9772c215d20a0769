#include "run/result/conversation/excerpt.h"

#include "base/array.h"
#include "base/parse/line_template.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/result/conversation/conversation.h"
#include "run/result/conversation/exchanges.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum {
	USUAL_MESSAGES = 10,
	FOR_FURTHER_FAULT = 2,
	DECIDING_BEYOND = 4, /* deciding messages may exceed the room by so many */
	RARE = 6,            /* a word in more exchanges than this identifies none */
	HITS_OF_FAULT = 3,   /* of more, the first and the last are shown */
	HITS_SHOWN = 20,
	NAMED_SHOWN = 3,
	HABIT = 8, /* so many requests of one shape are routine */
	SHAPE_BYTES = 64,
	EXCHANGE_TURNS = 5,
	ONE_WRITE_NS = 1000000, /* pieces of one message are no further apart */
};

struct mark {
	enum relevance offered, taken;
	bool is_named;
	bool is_operation; /* of the symptom's example */
	bool is_to_the_point;
	struct turn *follows;
	size_t line;
};

struct chooser {
	struct exchanges x;
	struct mark *marks;
	struct turn *failure; /* or the first message of a later test */
	struct turn *first_fault;
	const char *failed_node;
	struct map shapes; /* the number of requests with each shape, from any node to any node */
	struct map peers;  /* routes */
	size_t room, used;
	bool has_named;           /* the symptom names an exchange */
	const json_t *operations; /* of the symptom's example; or NULL */
};

static struct mark *mark_of(const struct chooser *c, const struct turn *t)
{
	return &c->marks[t - c->x.v];
}

static bool is_candidate(const struct turn *t)
{
	return json_flag_at(t->event, "excerpt");
}

static bool is_remarked(const struct turn *t)
{
	return *json_text_at(t->event, "note") || *json_text_at(t->event, "difference");
}

static void offer(const struct chooser *c, const struct turn *t, enum relevance relevance)
{
	if (t)
		mark_of(c, t)->offered = MAX(mark_of(c, t)->offered, relevance);
}

/* ---- peers ---- */

static uint64_t hash_of(const char *text, uint64_t seed)
{
	return XXH3_64bits_withSeed(text, strlen(text), seed);
}

/* That of its request, if it has one. */
static uint64_t shape_of(const struct turn *t)
{
	char shape[SHAPE_BYTES];

	line_template(shape, sizeof shape, t->request ? t->request->text : t->text);
	return hash_of(shape, 0);
}

static uint64_t route_of(const char *from, const char *to)
{
	return hash_of(from, hash_of(to, 0));
}

static bool is_between_peers(const struct chooser *c, const struct turn *t)
{
	return map_count(&c->peers, route_of(t->from, t->to)) || map_count(&c->peers, route_of(t->to, t->from));
}

/* Two servers are peers if each sends requests to the other, or one sends a request to the other and to a third. */
static void find_peers(struct chooser *c)
{
	struct map routes = {0}, sent = {0};

	each_turn(t, &c->x) {
		const struct turn *same;
		uint64_t key;

		if (!t->is_request || !strvec_has(&c->x.servers, t->from) || !strvec_has(&c->x.servers, t->to))
			continue;
		key = hash_of(t->text, hash_of(t->from, 0));
		same = map_get(&sent, key);
		map_increment(&c->shapes, shape_of(t));
		map_increment(&routes, route_of(t->from, t->to));
		map_put(&sent, key, t);
		if (same && strcmp(same->to, t->to) != 0 && t->ns - same->ns < TALK_LATE_NS) {
			map_increment(&c->peers, route_of(t->from, same->to));
			map_increment(&c->peers, route_of(t->from, t->to));
		} else if (map_count(&routes, route_of(t->to, t->from))) {
			map_increment(&c->peers, route_of(t->from, t->to));
		}
	}
	map_clear(&routes);
	map_clear(&sent);
}

/* ---- the candidates ---- */

static bool is_in_reordered_pair(const struct chooser *c, const struct turn *t)
{
	bool is = t->overtaken_by_us >= 0;

	each_turn(other, &c->x)
		is |= other->overtaken_by_us == t->ns / 1000;
	return is;
}

/* Whether it is a retry, or the request that one repeats. */
static bool is_repeated(const struct chooser *c, const struct turn *t)
{
	for (const struct turn *later = t; later < c->failure; later++)
		if (later->repeats &&
		    (later == t || (!strcmp(later->text, t->text) &&
				    later->repeats == (uint64_t)json_count_at(t->event, "connection"))))
			return true;
	return false;
}

/* A fault follows the message that triggers it. offer_hits() has those that suffer it. */
static bool is_trigger(const struct turn *t)
{
	return turn_is(t, "data") && !*json_text_at(t->event, "hit_by") && turn_is(t + 1, "fault") && t[1].ns == t->ns;
}

static bool is_request_later(const struct turn *t)
{
	while (t && !t->is_request)
		t = t->next;
	return t;
}

/* Whether a client sends nothing more before the failure. */
static bool is_at_end(const struct chooser *c, const struct turn *t)
{
	for (; t < c->failure; t++)
		if (turn_asks(t) && !is_between_peers(c, t))
			return false;
	return true;
}

/* A connect matters if it leads to nothing. A close matters if it cuts something short, or a fault has caused it. */
static bool says_nothing(const struct chooser *c, const struct turn *t)
{
	if (json_flag_at(t->event, "routine"))
		return !is_remarked(t);
	if (turn_is(t, "connect"))
		return !is_remarked(t) && (turn_is(t->next, "data") || is_between_peers(c, t));
	if (!turn_is(t, "close") && !turn_is(t, "reset"))
		return false;
	if (is_between_peers(c, t) || turn_is(t->previous, "close") || turn_is(t->previous, "reset"))
		return !is_remarked(t) || is_at_end(c, t);
	if (is_remarked(t) || is_request_later(t) || (t->request && t->request->answer == t) || turn_is(t, "reset"))
		return false;
	return is_at_end(c, t) || !(t > c->x.v && turn_is(t - 1, "fault") && t[-1].ns == t->ns);
}

/* That reads have changed their order, or that a request is the last of its kind, is often chance. */
static bool is_weak_hint(const struct chooser *c, const struct turn *t)
{
	return t->is_request && (t->is_abandoned || (!t->writes && is_in_reordered_pair(c, t)));
}

static enum relevance relevance_of(const struct chooser *c, const struct turn *t)
{
	const bool of_peers = is_between_peers(c, t);

	if (is_trigger(t))
		return RELEVANCE_DECIDING;
	if (says_nothing(c, t) || (of_peers && !is_remarked(t) && map_count(&c->shapes, shape_of(t)) >= HABIT))
		return RELEVANCE_NONE;
	if (c->has_named && is_weak_hint(c, t))
		return RELEVANCE_NONE;
	if (!of_peers && turn_is(t, "data") && (is_repeated(c, t) || is_in_reordered_pair(c, t)))
		return RELEVANCE_DECIDING;
	if (is_remarked(t) || (turn_is(t, "refused") && !of_peers))
		return RELEVANCE_UNUSUAL;
	if (t->is_request && !of_peers && t->writes)
		return RELEVANCE_WRITE;
	return c->first_fault && t < c->first_fault ? RELEVANCE_EARLY : RELEVANCE_NEAR;
}

/* Of peers' messages, one of each shape is enough. */
static void offer_candidates(const struct chooser *c)
{
	struct map offered = {0};

	each_turn(t, &c->x)
		if (mark_of(c, t)->is_named)
			map_increment(&offered, shape_of(t));
	for (int remarked = 1; remarked >= 0; remarked--)
		for (struct turn *t = c->x.v; t < c->failure; t++) {
			const enum relevance relevance = *t->to && is_candidate(t) && is_remarked(t) == remarked
								 ? relevance_of(c, t)
								 : RELEVANCE_NONE;

			if (relevance && (relevance == RELEVANCE_DECIDING || !is_between_peers(c, t) ||
					  map_increment(&offered, shape_of(t)) == 1))
				offer(c, t, relevance);
		}
	map_clear(&offered);
}

/* ---- what the symptom names ---- */

/* Marks the clients' exchanges with this word if it is rare, and the first in which a peer passes it on. */
static void name_word(const struct chooser *c, const char *word, size_t n)
{
	struct turn *hits[RARE], *passed_on = NULL;
	size_t nhits = 0, requests = 0;

	for (struct turn *t = c->x.v; t < c->failure; t++) {
		const bool of_peers = t->is_request && is_between_peers(c, t);

		if (!t->is_request || turn_is_redirected(t))
			continue;
		requests += !of_peers;
		if (!exchange_has_word(t, word, n))
			continue;
		if (of_peers)
			passed_on = passed_on ?: t;
		else if (nhits == RARE)
			return;
		else
			hits[nhits++] = t;
	}
	if (!nhits || 2 * nhits > requests)
		return;
	for (size_t i = 0; i < nhits; i++)
		mark_of(c, hits[i])->is_named = true;
	if (passed_on)
		mark_of(c, passed_on)->is_named = true;
}

static size_t word_length(const char *text)
{
	size_t n = 0;

	while (isalnum((unsigned char)text[n]) ||
	       (n && text[n] && strchr("_-", text[n]) && isalnum((unsigned char)text[n + 1])))
		n++;
	return n;
}

/*
 * Returns the latest candidate that a client had sent on another connection, and that still had no answer when
 * `request` was sent; or NULL. The two may have raced, as a query does with the cancellation of the query before it.
 */
static const struct turn *concurrent_request(const struct chooser *c, const struct turn *request)
{
	for (const struct turn *t = request; t-- > c->x.v;)
		if (t->is_request && is_candidate(t) && t->answer && t->answer > request &&
		    !strcmp(t->to, request->to) && !is_between_peers(c, t) &&
		    json_count_at(t->event, "connection") != json_count_at(request->event, "connection"))
			return t;
	return NULL;
}

static void offer_named(struct chooser *c, const json_t *symptom)
{
	const json_t *operations = json_object_get(json_object_get(symptom, "example"), "operations");
	const char *text = operations ? "" : json_text_at(symptom, "text");
	unsigned of_clients = 0, of_peers = 0;

	for (size_t i = 0; i < json_array_size(operations); i++) {
		const struct turn *request = exchange_of_operation(&c->x, json_array_get(operations, i));

		offer(c, request, RELEVANCE_DECIDING);
		if (request)
			mark_of(c, request)->is_operation = true;
	}
	c->operations = operations;
	for (size_t n; *text; text += MAX(n, (size_t)1))
		if ((n = word_length(text)) > 1)
			name_word(c, text, n);
	for (struct turn *t = c->failure; t-- > c->x.v;) {
		struct mark *m = mark_of(c, t);
		const struct turn *rival;

		if (m->is_named)
			m->is_named = is_between_peers(c, t) ? of_peers++ < 1 : of_clients++ < NAMED_SHOWN;
		if (m->is_named)
			offer(c, t, is_between_peers(c, t) ? RELEVANCE_UNUSUAL : RELEVANCE_DECIDING);
		rival = m->is_named && !is_between_peers(c, t) ? concurrent_request(c, t) : NULL;
		offer(c, rival, RELEVANCE_UNUSUAL);
		c->room += rival != NULL; /* so that it displaces no late message */
	}
}

/* The last request of the failed node, or to it; or else of any client. */
static struct turn *last_request(const struct chooser *c)
{
	const char *node = c->failed_node;
	struct turn *other = NULL;

	for (struct turn *t = c->failure; t-- > c->x.v;) {
		if (!(t->is_request || (turn_is(t, "connect") && !says_nothing(c, t))) || !strcmp(t->from, t->to))
			continue;
		if (!strcmp(t->from, node) || !strcmp(t->to, node))
			return t;
		other = other || strvec_has(&c->x.servers, t->from) ? other : t;
	}
	return other;
}

/* ---- what the faults have hit ---- */

/* The last other thing that a client asks of the server while its own write is still on the way. */
static const struct turn *overtaker_of(const struct chooser *c, const struct turn *late)
{
	const struct turn *last = NULL;

	for (const struct turn *t = late;
	     late->writes && t < c->failure && t->ns < json_count_at(late->event, "arrived_ns"); t++)
		if (t->is_request && route_of(t->from, t->to) == route_of(late->from, late->to) && t->reply &&
		    t->reply->ns < json_count_at(late->event, "arrived_ns"))
			last = t;
	return last;
}

static void offer_hits(const struct chooser *c)
{
	struct map total = {0}, seen = {0};
	unsigned shown = 0;

	for (struct turn *t = c->x.v; t < c->failure; t++)
		map_increment(&total, hash_of(json_text_at(t->event, "hit_by"), 0));
	for (struct turn *t = c->failure; t-- > c->x.v && shown < HITS_SHOWN;) {
		const char *fault = json_text_at(t->event, "hit_by");
		const uint64_t hits = map_count(&total, hash_of(fault, 0)),
			       nth = map_increment(&seen, hash_of(fault, 0));

		if (!*fault || (hits > HITS_OF_FAULT && nth != 1 && nth != hits))
			continue;
		offer(c, t, RELEVANCE_HIT);
		if (!shown++)
			offer(c, overtaker_of(c, t), RELEVANCE_DECIDING);
	}
	map_clear(&total);
	map_clear(&seen);
}

/* ---- the failed test ---- */

/* Whether a name such as "shop.py::test_pay[visa]" has the function. */
static bool names_function(const char *test, const char *function)
{
	for (size_t n; *test; test += MAX(n, (size_t)1))
		if ((n = word_length(test)) == strlen(function) && !strncmp(test, function, n))
			return true;
	return false;
}

/* The first message of the test after this one. NULL if there is none, or if tests overlap. */
static struct turn *next_test(const struct chooser *c, const char *test)
{
	struct turn *next = NULL;
	unsigned starts = 0;

	for (struct turn *t = c->x.v; t < c->failure; t++) {
		const char *function = json_text_at(t->event, "test");

		if (*function && names_function(test, function))
			starts++;
		else if (*function && starts && !next)
			next = t;
	}
	while (next && next > c->x.v && turn_is(next - 1, "connect"))
		next--;
	return starts == 1 && (!c->first_fault || (next && next > c->first_fault)) ? next : NULL;
}

/* A test acts, and then checks. What follows its last check is mostly the clean-up. */
static void focus_on_test(const struct chooser *c, struct turn *last)
{
	const struct turn *action = NULL;

	for (struct turn *t = c->first_fault ?: c->failure; t < c->failure; t++)
		if (t->is_request && t->writes && !strcmp(t->from, c->failed_node))
			action = t;
	offer(c, action, RELEVANCE_DECIDING);
	for (struct turn *t = last->answer ?: c->failure; t < c->failure; t++)
		if (c->first_fault && c->first_fault < last->answer && mark_of(c, t)->offered < RELEVANCE_DECIDING &&
		    !*json_text_at(t->event, "difference"))
			mark_of(c, t)->offered = RELEVANCE_NONE;
}

/* ---- taking them ---- */

/* Fills `turns` with the request of `t`, its answer, and `t`, in their order. Returns their number. */
static size_t exchange_around(const struct chooser *c, struct turn *t, struct turn *turns[EXCHANGE_TURNS])
{
	struct turn *request = t->request ?: turn_asks(t) ? t : NULL, *head, *answer;
	size_t n = 0;

	if (request && !request->is_request && request != t && !turn_is(t, "refused"))
		request = NULL;
	head = request ? request->head : NULL;
	answer = request ? request->answer : NULL;
	if (head && request->ns - head->ns < ONE_WRITE_NS && !head->head)
		turns[n++] = head;
	if (request)
		turns[n++] = request;
	if (answer && (answer->is_reply || (answer < c->failure && !says_nothing(c, answer))) &&
	    (request->is_request || !turn_is(request->next, "data")))
		turns[n++] = answer;
	if (answer && answer->is_reply && n && turns[n - 1] == answer && answer->rest &&
	    answer->rest->ns - answer->ns < ONE_WRITE_NS)
		turns[n++] = answer->rest;
	for (size_t i = 0; i < n; i++)
		if (turns[i] == t)
			return n;
	turns[n++] = t;
	if (n > 1 && turns[n - 2] > t) { /* the client has closed before the answer */
		turns[n - 1] = turns[n - 2];
		turns[n - 2] = t;
	}
	return n;
}

/* Returns whether the exchange of `t` has the key of an operation of the symptom's example. */
static bool has_failed_key(const struct chooser *c, const struct turn *t)
{
	for (size_t i = 0; i < json_array_size(c->operations); i++) {
		const char *key = json_text_at(json_array_get(c->operations, i), "key");

		if (!*key || exchange_has_word(t->request ?: t, key, strlen(key)))
			return true;
	}
	return false;
}

/*
 * Returns whether the exchange of `t` is about the key or the message that failed, or shows what a fault did. If the
 * symptom names no exchange, that holds for each one that can be read.
 */
static bool is_to_the_point(const struct chooser *c, const struct turn *t, enum relevance relevance)
{
	if (relevance == RELEVANCE_HIT || !turn_is(t, "data") || is_trigger(t) || mark_of(c, t)->is_operation ||
	    *json_text_at(t->event, "note"))
		return true;
	if (c->operations && c->has_named)
		return has_failed_key(c, t) &&
		       (relevance >= RELEVANCE_UNUSUAL || !c->first_fault || t > c->first_fault);
	return relevance >= RELEVANCE_UNUSUAL ||
	       (!c->has_named && turn_is_readable(t) && !event_has_only_noise(t->event));
}

static void take(struct chooser *c, struct turn *t, enum relevance relevance)
{
	struct turn *turns[EXCHANGE_TURNS];
	const size_t n = exchange_around(c, t, turns);
	size_t needed = 0;

	for (size_t i = 0; i < n; i++)
		needed += !mark_of(c, turns[i])->taken;
	if (relevance != RELEVANCE_HIT &&
	    c->used + needed > c->room + (relevance == RELEVANCE_DECIDING ? DECIDING_BEYOND : 0))
		return;
	c->used += relevance == RELEVANCE_HIT ? MIN(needed, (size_t)FOR_FURTHER_FAULT) : needed;
	for (size_t i = 0; i < n; i++) {
		struct mark *m = mark_of(c, turns[i]);

		m->taken = MAX(m->taken, relevance);
		m->is_named |= mark_of(c, t)->is_named;
		m->is_to_the_point |= is_to_the_point(c, t, relevance);
		if (i && !m->follows && turns[i - 1] < turns[i])
			m->follows = turns[i - 1];
	}
}

static struct turn *choose_messages(struct chooser *c, const json_t *symptom)
{
	struct turn *last;

	c->room = USUAL_MESSAGES;
	for (struct turn *t = c->x.v; t < c->failure; t++)
		if (turn_is(t, "fault")) {
			c->room += c->first_fault && is_candidate(t) ? FOR_FURTHER_FAULT : 0;
			c->first_fault = c->first_fault ?: t;
		}
	c->failed_node = *json_text_at(c->failure->event, "node") ? json_text_at(c->failure->event, "node") : "driver";
	c->failure = next_test(c, json_text_at(symptom, "test")) ?: c->failure;
	find_peers(c);
	offer_named(c, symptom);
	each_turn(t, &c->x)
		c->has_named |= mark_of(c, t)->offered == RELEVANCE_DECIDING;
	offer_candidates(c);
	offer(c, last = last_request(c), RELEVANCE_DECIDING);
	offer_hits(c);
	if (last && *json_text_at(symptom, "test"))
		focus_on_test(c, last);
	for (enum relevance relevance = RELEVANCE_HIT; relevance; relevance--)
		for (struct turn *t = c->x.end; t-- > c->x.v;)
			if (mark_of(c, t)->offered == relevance)
				take(c, t, relevance);
	return last;
}

/* A request that went to another server is not missing. */
static bool is_missed(const struct chooser *c, const struct turn *missing)
{
	each_turn(t, &c->x)
		if (t->is_request && strcmp(t->to, missing->to) != 0 && !strcmp(t->from, missing->from) &&
		    !strcmp(t->text, missing->text))
			return false;
	return !is_between_peers(c, missing) && (!c->failure || missing->ns < c->failure->ns);
}

static void add_line(const struct chooser *c, struct turn *t, struct excerpt *out)
{
	struct mark *m = mark_of(c, t);
	struct excerpt_line line = {t->event, m->taken, .is_aside = m->taken && !m->is_to_the_point,
				    .is_named = m->is_named};

	m->line = out->n;
	if (m->follows) {
		bool is_apart = false;

		line.follows = out->n - mark_of(c, m->follows)->line;
		for (size_t i = 1; i < line.follows; i++)
			is_apart |= !strcmp(json_text_at(out->v[out->n - i].event, "kind"), "data");
		line.request = is_apart && !is_between_peers(c, t) && t->is_reply && t->request == m->follows &&
					       !t->head && m->follows->is_request
				       ? m->follows->event
				       : NULL;
		out->v[out->n - line.follows].is_followed = true;
	}
	ARRAY_APPEND(out->v, out->n, line);
}

struct excerpt excerpt_choose(const json_t *events, const json_t *symptom)
{
	struct chooser c = {0};
	struct excerpt out = {0};
	const struct turn *last = NULL;

	exchanges_index(&c.x, events);
	c.marks = xnewn(struct mark, json_array_size(events) + 1);
	each_turn(t, &c.x)
		if (!c.failure && turn_is(t, "failure") && is_candidate(t))
			c.failure = t;
	if (c.failure)
		last = choose_messages(&c, symptom);
	out.test_end_ns = c.failure && !turn_is(c.failure, "failure") ? c.failure->ns : 0;
	out.last_server = last ? last->to : NULL;
	each_turn(t, &c.x)
		if (turn_is(t, "missing") ? is_missed(&c, t)
		    : *t->to              ? mark_of(&c, t)->taken != RELEVANCE_NONE
					  : is_candidate(t))
			add_line(&c, t, &out);
	free(c.marks);
	map_clear(&c.shapes);
	map_clear(&c.peers);
	exchanges_clear(&c.x);
	return out;
}

json_t *excerpt_events(json_t *events, const json_t *symptom)
{
	const struct excerpt excerpt = excerpt_choose(events, symptom);
	json_t *chosen = json_array();

	for (size_t i = 0; i < excerpt.n; i++)
		json_array_append(chosen, excerpt.v[i].event);
	free(excerpt.v);
	json_decref(events);
	return chosen;
}
