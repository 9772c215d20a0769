#include "run/result/conversation/compare.h"

#include "base/duration.h"
#include "base/parse/json_get.h"
#include "base/parse/line_template.h"
#include "base/map.h"
#include "base/mem.h"
#include "run/result/conversation/exchanges.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum {
	ERRORS_SHOWN = 12,
	OF_EACH_KIND = 2,
	USUAL_LINES = 24,
	SHORT_REPLY = 24,
	SHAPE_BYTES = 64,
	BACKOFF_S = 3, /* a correct client may wait so long before it tries again */
	HABIT = 4,     /* so many requests make a period */
};

/*
 * Two writes of one row may differ only in masked values, and in their source lines. And a fault changes later times
 * and ids, so messages that are not equal are also compared by their shape.
 */
enum likeness { EQUAL_WITH_SOURCE, EQUAL, SAME_SHAPE, LIKENESSES };

struct item {
	const struct turn *turn;
	json_t *event;
	const char *text;
	int64_t ns;
	uint64_t route, key[LIKENESSES];
	bool is_request, is_reply, is_write;
	bool is_needed;                /* in the excerpt */
	struct item *other;            /* a request's first reply, or a reply's request */
	struct item *twin;             /* in the other run */
	struct item *next[LIKENESSES]; /* the next request with the same key */
};

struct side {
	struct exchanges x;
	struct item *v, *end;                            /* one for each turn before the failure */
	struct map first[LIKENESSES], count[LIKENESSES]; /* of the requests, by key */
};

struct comparison {
	struct side found, control;
	int64_t fault_ns, failure_ns;
	int64_t calm_ns; /* the last start or end of a fault before the failure */
	int64_t from_ns; /* from then on, neither run has omitted events */
	const char *failed_node;
	struct map shown;     /* shapes */
	struct map uncounted; /* routes on which the numbers of requests are not known */
};

#define each_item(i, side) for (struct item *i = (side)->v; i < (side)->end; i++)

static bool is_kind(const json_t *event, const char *kind)
{
	return !strcmp(json_text_at(event, "kind"), kind);
}

static json_t *first_of_kind(const json_t *events, const char *kind)
{
	for (size_t i = 0; i < json_array_size(events); i++)
		if (is_kind(json_array_get(events, i), kind))
			return json_array_get(events, i);
	return NULL;
}

static uint64_t hash_of(const char *text, uint64_t seed)
{
	return XXH3_64bits_withSeed(text, strlen(text), seed);
}

/* It has no '=', as the padding of base64 tells only the length of a value. */
static uint64_t shape_of(const char *text, uint64_t seed)
{
	char shape[2 * SHAPE_BYTES];
	size_t n = 0;

	line_template(shape, sizeof shape, text);
	for (const char *at = shape; *at && n < SHAPE_BYTES - 1; at++)
		if (*at != '=')
			shape[n++] = *at;
	return XXH3_64bits_withSeed(shape, n, seed);
}

/* ---- matching ---- */

static void index_requests(struct side *s, int64_t from_ns)
{
	for (size_t at = (size_t)(s->end - s->v); at-- > 0;) {
		struct item *i = &s->v[at];

		i->is_request &= i->ns >= from_ns;
		for (int k = 0; k < LIKENESSES && i->is_request; k++) {
			i->next[k] = map_get(&s->first[k], i->key[k]);
			map_put(&s->first[k], i->key[k], i);
			map_increment(&s->count[k], i->key[k]);
		}
	}
}

static void read_side(struct comparison *c, struct side *s, const json_t *events)
{
	struct map gaps = {0}; /* texts that have lacked a source: a later source would match the wrong occurrence */
	json_t *e;

	exchanges_index(&s->x, events);
	s->v = s->end = xnewn(struct item, json_array_size(events) + 1);
	for (size_t at = 0; (e = json_array_get(events, at)) && !is_kind(e, "failure"); at++) {
		struct item *i = s->end++;

		*i = (struct item){&s->x.v[at], e, s->x.v[at].text, .ns = s->x.v[at].ns};
		if (at && is_kind(i[-1].event, "omitted"))
			c->from_ns = MAX(c->from_ns, i->ns + 1);
		if (is_kind(e, "fault") || is_kind(e, "fault_end"))
			c->calm_ns = MAX(c->calm_ns, i->ns);
		if (!is_kind(e, "data") || json_flag_at(e, "routine") ||
		    !strcmp(json_text_at(e, "from"), json_text_at(e, "to")))
			continue;
		i->route = hash_of(json_text_at(e, "from"), hash_of(json_text_at(e, "to"), 0));
		i->key[EQUAL] = hash_of(i->text, i->route);
		if (!strcmp(json_text_at(e, "source"), TALK_SOURCE_OMITTED))
			map_increment(&gaps, i->key[EQUAL]);
		if (*json_text_at(e, "source") && !map_count(&gaps, i->key[EQUAL]))
			i->key[EQUAL_WITH_SOURCE] = hash_of(json_text_at(e, "source"), i->key[EQUAL]);
		i->key[SAME_SHAPE] = shape_of(i->text, i->route);
		i->is_reply = i->turn->is_reply;
		i->is_request = !i->is_reply && turn_is_readable(i->turn);
		i->is_write = i->is_request && i->turn->writes;
	}
	each_item(i, s) {
		const struct turn *other = i->is_reply ? i->turn->request : i->turn->reply;

		if (i->route && turn_is(other, "data") && other - s->x.v < s->end - s->v)
			i->other = s->v + (other - s->x.v);
	}
	map_clear(&gaps);
}

static void side_clear(struct side *s)
{
	for (int k = 0; k < LIKENESSES; k++) {
		map_clear(&s->first[k]);
		map_clear(&s->count[k]);
	}
	free(s->v);
	exchanges_clear(&s->x);
}

static unsigned count_like(const struct side *s, const struct item *i, enum likeness k)
{
	return (unsigned)map_count(&s->count[k], i->key[k]);
}

static bool is_first(const struct side *s, const struct item *i, enum likeness k)
{
	return i->is_request && map_get(&s->first[k], i->key[k]) == i;
}

/* In the order of sending. The repetition of "order-1" must not pass for "order-2". */
static void match(struct comparison *c, enum likeness k)
{
	each_item(first, &c->found) {
		struct item *twin = is_first(&c->found, first, k) ? map_get(&c->control.first[k], first->key[k]) : NULL;

		if (!first->key[k])
			continue;
		for (struct item *i = first; i && twin; i = i->next[k]) {
			if (i->twin || (k == SAME_SHAPE && count_like(&c->control, i, EQUAL)))
				continue;
			while (twin && twin->twin)
				twin = twin->next[k];
			i->twin = twin;
			if (twin)
				twin->twin = i;
		}
	}
}

/*
 * Notes the routes on which TCP has joined or split the writes of this run otherwise than those of the other run. A
 * request may then be inside another event, or be counted once for each of its pieces.
 */
static void find_uncounted(struct comparison *c, const struct side *s)
{
	each_item(i, s)
		if (i->route && !i->is_reply && json_flag_at(i->event, "regrouped") && i->ns >= c->fault_ns &&
		    i->ns < c->failure_ns &&
		    (!i->twin || json_count_at(i->twin->event, "bytes") != json_count_at(i->event, "bytes")))
			map_increment(&c->uncounted, i->route);
}

static bool is_counted(const struct comparison *c, const struct item *i)
{
	return i->is_request && !map_count(&c->uncounted, i->route);
}

/* ---- differences ---- */

static void need(struct item *i)
{
	if (!i)
		return;
	i->is_needed = true;
	json_object_set_new(i->event, "excerpt", json_true());
}

/* Takes over `difference`, which may be NULL. */
static void show(struct item *i, json_t *difference)
{
	need(i);
	need(i->other);
	json_object_set_new(i->event, "difference", difference);
}

/* Of the reply's nth message; 0 unless that is an error. The shape alone would lose a status or an SQLSTATE. */
static uint64_t error_key(const struct item *i, size_t nth)
{
	const struct decoded_message *m = &i->turn->records.v[nth];
	char error[4 * SHAPE_BYTES];

	if (!i->is_reply || m->status < REPLY_CLIENT_ERROR || !m->text_size)
		return 0;
	snprintf(error, sizeof error, "%.*s", (int)m->text_size, i->text + m->text_at);
	return shape_of(error, XXH3_64bits(error, strnlen(error, strlen("HTTP/1.1 500"))));
}

static uint64_t with_request(const struct item *i, uint64_t error)
{
	return error ^ (i->other ? i->other->key[SAME_SHAPE] : i->route);
}

static void count_errors(const struct side *s, int64_t before_ns, struct map *counts)
{
	each_item(i, s)
		for (size_t k = 0; k < i->turn->records.n && i->ns < before_ns; k++)
			if (error_key(i, k)) {
				map_increment(counts, error_key(i, k));
				map_increment(counts, with_request(i, error_key(i, k)));
			}
}

/* A usual error is not new, but it is worth showing if it answers another request. */
static void show_errors(struct comparison *c)
{
	struct map usual = {0}, seen = {0};

	count_errors(&c->control, INT64_MAX, &usual);
	count_errors(&c->found, c->fault_ns, &usual);
	each_item(i, &c->found)
		for (size_t k = 0; k < i->turn->records.n && seen.len < ERRORS_SHOWN; k++) {
			const uint64_t key = error_key(i, k);

			if (key && !map_count(&usual, with_request(i, key)) &&
			    map_increment(&seen, key ^ i->route) == 1)
				show(i,
				     map_count(&usual, key) ? NULL : json_string("this error occurs only with faults"));
		}
	map_clear(&usual);
	map_clear(&seen);
}

static struct item *last_like(struct item *i)
{
	while (i->next[SAME_SHAPE])
		i = i->next[SAME_SHAPE];
	return i;
}

/* How often the control sends such a request; 0 if it does not do so regularly. */
static int64_t period_of(const struct comparison *c, const struct item *like)
{
	struct item *first = map_get(&c->control.first[SAME_SHAPE], like->key[SAME_SHAPE]);
	const unsigned count = count_like(&c->control, like, SAME_SHAPE);
	const int64_t period = count < HABIT ? 0 : (last_like(first)->ns - first->ns) / (count - 1);

	for (const struct item *i = first; period && i->next[SAME_SHAPE]; i = i->next[SAME_SHAPE])
		if ((i->next[SAME_SHAPE]->ns - i->ns) / 3 > period)
			return 0;
	return period < TALK_LATE_NS ? 0 : period;
}

/* Whether the run went on long enough, after that time and after its faults, to say that a request does not come. */
static bool has_waited(const struct comparison *c, int64_t since_ns, int64_t period_ns)
{
	const int64_t waited_ns = c->failure_ns - MAX(since_ns, c->calm_ns);

	return waited_ns / 1000000000 >= BACKOFF_S && waited_ns / HABIT >= period_ns;
}

/* Whether a later request may be this one with another body of JSON. */
static bool may_recur(const struct side *s, const struct item *last)
{
	const size_t head = strcspn(last->text, "{");

	for (const struct item *i = last + 1; head && i < s->end; i++)
		if (i->is_request && i->route == last->route && !strncmp(i->text, last->text, head + 1))
			return true;
	return false;
}

static void show_stopped(struct comparison *c)
{
	unsigned shown = 0;

	each_item(i, &c->found) {
		const int64_t period = is_counted(c, i) && !i->next[SAME_SHAPE] ? period_of(c, i) : 0;
		char text[32];

		if (!period || !has_waited(c, i->ns, period) || may_recur(&c->found, i))
			continue;
		/* A loop may simply have ended. */
		if (count_like(&c->found, i, SAME_SHAPE) >= count_like(&c->control, i, SAME_SHAPE))
			continue;
		map_increment(&c->shown, i->key[SAME_SHAPE]);
		duration_print(period / TALK_LATE_NS * TALK_LATE_NS, text, sizeof text);
		if (shown++ < OF_EACH_KIND)
			show(i, json_sprintf("never sent again; without faults, every %s", text));
	}
}

/* Returns the difference of a request that the run has `sent` times, and the run without faults `usual` times. */
static json_t *describe_surplus(unsigned sent, unsigned usual)
{
	if (!usual)
		return json_string("the run without faults does not send this");
	if (usual == 1)
		return json_sprintf("sent %u times; without faults, once", sent);
	return json_sprintf("sent %u times; without faults, %u times", sent, usual);
}

/* A longer run has more polls, which is no difference. */
static void show_surplus(struct comparison *c, bool writes, unsigned shown[2])
{
	each_item(i, &c->found) {
		const unsigned sent = count_like(&c->found, i, EQUAL), usual = count_like(&c->control, i, EQUAL);
		const bool is_new = !count_like(&c->control, i, SAME_SHAPE);

		if (!is_counted(c, i) || i->twin || i->is_write != writes || i->ns < c->fault_ns ||
		    shown[is_new] == OF_EACH_KIND || map_increment(&c->shown, i->key[SAME_SHAPE]) > 1 ||
		    (!writes && usual != 1 && period_of(c, i)))
			continue;
		shown[is_new]++;
		if (usual == 1 && writes)
			need(map_get(&c->found.first[EQUAL], i->key[EQUAL]));
		show(i, describe_surplus(sent, usual));
	}
}

/* A request is missing if its sender has gone past it. A node other than the failed one may also have stopped. */
static void add_missing(struct comparison *c, json_t *events)
{
	struct map reached = {0}; /* by sender: its last request that both runs have */
	unsigned shown = 0;

	each_item(i, &c->control)
		if (i->twin)
			map_put(&reached, hash_of(json_text_at(i->event, "from"), 0), i);
	for (int writes = 1; writes >= 0 && !shown; writes--)
		each_item(i, &c->control) {
			const char *from = json_text_at(i->event, "from");
			const struct item *last = map_get(&reached, hash_of(from, 0));
			const bool is_due =
				(last && i < last) || (strcmp(from, c->failed_node) != 0 && has_waited(c, i->ns, 0));

			if (!is_counted(c, i) || i->twin || i->is_write != writes || i->ns < c->fault_ns ||
			    i->ns >= c->failure_ns || !is_due || shown == OF_EACH_KIND ||
			    map_increment(&c->shown, i->key[SAME_SHAPE]) > 1 || (!writes && period_of(c, i)))
				continue;
			shown++;
			json_array_append_new(events, json_pack("{s:I, s:s, s:s, s:s, s:s, s:O*, s:s, s:b}", "time_ns",
								(json_int_t)i->ns, "kind", "missing", "from", from,
								"to", json_text_at(i->event, "to"), "text", i->text,
								"source", json_object_get(i->event, "source"),
								"difference", "not sent in this run", "excerpt", true));
		}
	map_clear(&reached);
}

/* The part of the reply's text that answers the request's nth message, which the caller frees. It may be empty. */
static char *reply_text(const struct item *request, size_t nth)
{
	const struct turn *reply = request->other->turn;
	const uint32_t exchange = request->turn->records.v[nth].exchange;
	struct buf text = {0};

	if (!exchange)
		return xstrdup(reply->is_guess ? "" : reply->text);
	for (size_t k = 0; k < reply->records.n; k++) {
		const struct decoded_message *m = &reply->records.v[k];

		if (m->exchange == exchange && m->text_size)
			buf_addf(&text, "%s%.*s", text.len ? "; " : "", (int)m->text_size, reply->text + m->text_at);
	}
	return text.data ?: xstrdup("");
}

/* Longer replies differ in times and ids. */
static void note_other_replies(struct comparison *c)
{
	each_item(i, &c->found) {
		if (!i->twin || i->twin->key[EQUAL] != i->key[EQUAL] || !i->twin->other || !i->other || i->turn->rest ||
		    !json_flag_at(i->other->event, "excerpt"))
			continue;
		for (size_t k = 0; k < MIN(i->turn->records.n, i->twin->turn->records.n); k++) {
			char *own = reply_text(i, k), *usual = reply_text(i->twin, k);

			if (*own && *usual && strlen(usual) <= SHORT_REPLY && strcmp(own, usual) != 0 &&
			    !*json_text_at(i->other->event, "difference"))
				show(i->other, json_sprintf("without faults, the reply is %s", usual));
			free(own);
			free(usual);
		}
	}
}

/* ---- the excerpt ---- */

/* A message that is there only because it is near a fault or the failure. */
static bool is_filler(const struct item *i)
{
	return !i->is_needed && !i->is_write && is_kind(i->event, "data") && !*json_text_at(i->event, "note");
}

/* Removes the filler that is farthest from any other line, if the excerpt is long. */
static bool trim(struct side *s)
{
	struct item *worst = NULL;
	size_t lines = 2;
	ptrdiff_t farthest = 1;

	each_item(i, s) {
		ptrdiff_t distance = s->end - i;

		if (!json_flag_at(i->event, "excerpt"))
			continue;
		lines += i > s->v && !json_flag_at(i[-1].event, "excerpt") ? 2 : 1;
		if (!is_filler(i) || (i->other && !is_filler(i->other)))
			continue;
		each_item(k, s)
			if (labs(k - i) < distance && json_flag_at(k->event, "excerpt") && !is_filler(k))
				distance = labs(k - i);
		if (distance > farthest) {
			farthest = distance;
			worst = i;
		}
	}
	if (lines <= USUAL_LINES || !worst)
		return false;
	json_object_del(worst->event, "excerpt");
	if (worst->other && worst->other->other == worst)
		json_object_del(worst->other->event, "excerpt");
	return true;
}

int64_t conversation_compared_until(const json_t *events)
{
	const json_t *failure = first_of_kind(events, "failure"), *fault = first_of_kind(events, "fault");
	const int64_t ns = json_count_at(failure, "time_ns");

	if (!json_flag_at(failure, "excerpt") || json_flag_at(failure, "compared"))
		return 0;
	return fault && json_count_at(fault, "time_ns") <= ns ? ns : 0;
}

void conversation_compare(json_t *events, const json_t *control)
{
	json_t *failure = first_of_kind(events, "failure");
	struct comparison c = {.fault_ns = json_count_at(first_of_kind(events, "fault"), "time_ns"),
			       .failure_ns = json_count_at(failure, "time_ns"),
			       .failed_node =
				       *json_text_at(failure, "node") ? json_text_at(failure, "node") : "driver"};
	unsigned surplus[2] = {0};
	bool differs = false;

	read_side(&c, &c.found, events);
	read_side(&c, &c.control, control);
	if (c.from_ns <= c.fault_ns) { /* otherwise the counts are not known */
		index_requests(&c.found, c.from_ns);
		index_requests(&c.control, c.from_ns);
		match(&c, EQUAL_WITH_SOURCE);
		match(&c, EQUAL);
		match(&c, SAME_SHAPE);
		find_uncounted(&c, &c.found);
		find_uncounted(&c, &c.control);
		show_stopped(&c);
		show_surplus(&c, true, surplus);
		show_surplus(&c, false, surplus);
		add_missing(&c, events);
	}
	show_errors(&c);
	note_other_replies(&c);
	each_item(i, &c.found)
		differs |= i->is_needed;
	while (differs && trim(&c.found))
		;
	json_object_set_new(failure, "compared", json_true());
	side_clear(&c.found);
	side_clear(&c.control);
	map_clear(&c.shown);
	map_clear(&c.uncounted);
}

/* An index will not do: a recording that has omitted a fault does not count the fault's end. */
static uint64_t identity_of(const json_t *e)
{
	const uint64_t place = hash_of(json_text_at(e, "from"), (uint64_t)json_count_at(e, "connection"));

	return hash_of(json_text_at(e, "text"),
		       hash_of(json_text_at(e, "node"), place) + (uint64_t)json_count_at(e, "time_ns"));
}

bool conversation_keep_comparison(json_t *events, const json_t *earlier)
{
	static const char *const members[] = {"excerpt", "difference", "overtaken_by_ns", "compared"};
	const size_t n = json_array_size(events);
	struct map known = {0};
	json_t *e;

	if (!json_flag_at(first_of_kind(earlier, "failure"), "compared"))
		return false;
	for (size_t i = 0; (e = json_array_get(earlier, i)); i++)
		if (is_kind(e, "missing"))
			json_array_append(events, e);
		else
			map_put(&known, identity_of(e), e);
	for (size_t i = 0; i < n; i++) {
		const json_t *same = map_get(&known, identity_of(e = json_array_get(events, i)));

		for (size_t k = 0; k < ARRAY_LEN(members); k++) {
			json_t *value = json_object_get(same, members[k]);

			json_object_del(e, members[k]);
			if (value)
				json_object_set(e, members[k], value);
		}
	}
	map_clear(&known);
	return true;
}
