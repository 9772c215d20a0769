/* Marks the events around the faults and before the failure, of which excerpt.c shows the most relevant. */
#include "run/result/conversation/conversation.h"

#include "base/mem.h"
#include "protocol/pairing.h"

#include <stdlib.h>
#include <string.h>

enum {
	USUAL_LINES = 24, /* a longer excerpt is chosen again, with less of its earlier faults */
	FAULTS_SHOWN = 4,
	BEFORE_FAULT = 4,
	AFTER_FAULT = 4,
	OPEN_REQUESTS = 2,
	VICTIM_WITHIN = 30,
	AFTER_VICTIM = 4,
	MEANWHILE = 3,
	BEFORE_FAILURE = 4,
	WITHOUT_FAULTS = 12,
	WAITS_OF_NODE = 2,
	AWAITS_OF_NODE = 4, /* a stuck chain looks like those that wait for timers */
	WAITS_SHOWN = 6,
	REACH = 200, /* events that one scan examines */
};

struct scan {
	size_t at; /* the event there is not examined */
	int step;
	const char *nodes;   /* as fault_span.target; empty: all */
	uint64_t connection; /* 0: all */
	unsigned seen;
};

static bool is_hit(const struct talk_event *e, const char *nodes)
{
	if (!*nodes)
		return true;
	if (strpbrk(nodes, ">|") && !strchr(nodes, '*'))
		return talk_names(nodes, e->from) && talk_names(nodes, e->to);
	return talk_names(nodes, e->from) || talk_names(nodes, e->to);
}

static bool are_on_same_route(const struct talk_event *a, const struct talk_event *b)
{
	return !strcmp(a->from, b->from) && !strcmp(a->to, b->to);
}

static bool are_alike(const struct talk_event *a, const struct talk_event *b)
{
	return a->kind == b->kind && are_on_same_route(a, b) && !strcmp(a->text, b->text);
}

static bool is_between_nodes(const struct talk_event *e)
{
	return talk_is_traffic(e) && strcmp(e->from, e->to) != 0;
}

/* The event before or after this one on its connection, or NULL. */
static struct talk_event *neighbour(struct conversation *c, const struct talk_event *e, int step)
{
	for (size_t i = (size_t)(e - c->v + step); e->connection && i < c->n && c->v[i].kind != TALK_OMITTED;
	     i += (size_t)step)
		if (c->v[i].connection == e->connection && !c->v[i].is_routine)
			return &c->v[i];
	return NULL;
}

static bool is_request(const struct talk_event *e)
{
	return e && e->kind == TALK_DATA && e->from_client && e->connection;
}

static bool is_reply(const struct talk_event *e)
{
	return e && e->kind == TALK_DATA && !e->from_client;
}

/* A close that follows a close or a timely reply, and a connect that succeeds at once. */
static bool is_routine(struct conversation *c, const struct talk_event *e)
{
	const struct talk_event *other;

	if (e->is_routine)
		return !talk_is_late(e);
	if (e->kind == TALK_CLOSE)
		return (other = neighbour(c, e, -1)) &&
		       (other->kind == TALK_CLOSE || (e->from_client && is_reply(other) && !talk_is_late(other)));
	return e->kind == TALK_CONNECT && !talk_is_late(e) && (other = neighbour(c, e, 1)) && other->kind == TALK_DATA;
}

/* The next event that the scan is about, or NULL. */
static struct talk_event *advance(struct conversation *c, struct scan *s)
{
	while ((s->at += (size_t)s->step) < c->n && s->seen < REACH) {
		struct talk_event *e = &c->v[s->at];

		if (e->kind == TALK_FAILURE || e->kind == TALK_OMITTED)
			break;
		if (is_between_nodes(e) && is_hit(e, s->nodes) && (!s->connection || e->connection == s->connection)) {
			s->seen++;
			return e;
		}
	}
	return NULL;
}

/* A reply says little without its request, nor does a refusal without its connect. */
static void choose(struct conversation *c, struct talk_event *e)
{
	struct talk_event *before = e->kind == TALK_REFUSED ? neighbour(c, e, -1) : e->request;

	e->in_excerpt = true;
	if (before && before->from_client)
		before->in_excerpt = true;
}

/* Retries and polls are chosen once. Different requests often have the same reply. */
static bool repeats(const struct talk_event *a, const struct talk_event *b)
{
	return are_alike(a, b) && (!a->request || !b->request || are_alike(a->request, b->request));
}

static void choose_next(struct conversation *c, struct scan s, unsigned count)
{
	const struct talk_event *chosen[WITHOUT_FAULTS];
	struct talk_event *e;

	for (unsigned n = 0; n < count && (e = advance(c, &s));) {
		bool skipped = is_routine(c, e);

		for (unsigned k = 0; k < n && !skipped; k++)
			skipped = repeats(chosen[k], e);
		if (s.step < 0 && s.seen > count + count / 2)
			return;
		if (skipped)
			continue;
		choose(c, e);
		chosen[n++] = e;
		/* The last reply shows for how long the connection had been idle. */
		if (s.step < 0 && e->kind == TALK_CLOSE && is_reply(e = neighbour(c, e, -1)))
			choose(c, e);
	}
}

/* Whether the client has read the server's reply before `later`, and then that to a further request. */
static bool has_gone_on(const struct talk_event *request, const struct talk_event *later)
{
	unsigned answered = 0;
	bool is_open = true;

	for (const struct talk_event *e = request; e < later && answered < 2; e++) {
		if (e->connection != request->connection || e->kind != TALK_DATA)
			continue;
		if (e->is_forged || e->awaits_read || e->read_ns > later->time_ns)
			return false;
		answered += is_open && !e->from_client;
		is_open = e->from_client;
	}
	return answered == 2;
}

/* A text with hidden strings shows the framing instead, so only texts of one form can be compared. */
static bool is_same_request(const struct talk_event *a, const struct talk_event *b)
{
	const struct decoded_message *x = records_main(&a->records), *y = records_main(&b->records);

	if (a->bytes != b->bytes || !are_on_same_route(a, b))
		return false;
	if (!x || !y)
		return are_alike(a, b);
	return x->strings_key == y->strings_key && (x->hides_strings != y->hides_strings || are_alike(a, b));
}

/* The same request once more after the fault, and its reply. */
static void choose_retry(struct conversation *c, const struct talk_event *request, const struct talk_event *fault)
{
	struct scan s = {(size_t)(MAX(request, fault) - c->v), 1, .nodes = request->from};
	struct talk_event *e;

	while (*request->text && (e = advance(c, &s)))
		if (is_request(e) && e->connection != request->connection && is_same_request(e, request)) {
			if (has_gone_on(request, e))
				return;
			e->in_excerpt = true;
			e->repeats = request->connection;
			if (e->reply)
				e->reply->in_excerpt = true;
			return;
		}
}

/* Whether the connection of `e` is closed or reset between the two. */
static bool ends_before(struct conversation *c, const struct talk_event *e, const struct talk_event *later)
{
	while ((e = neighbour(c, e, 1)) && e < later)
		if (e->kind != TALK_DATA)
			return true;
	return false;
}

/* The latest write stands for its request. */
static bool is_open_at(struct conversation *c, const struct talk_event *e, const struct talk_event *now)
{
	return is_request(e) && !e->request && (!e->rest || e->rest > now) && (!e->reply || e->reply > now) &&
	       !ends_before(c, e, now);
}

/* The requests that still wait for their replies when the scan begins. */
static void choose_open_requests(struct conversation *c, struct scan s)
{
	const struct talk_event *now = &c->v[s.at];
	struct talk_event *e;

	for (unsigned n = 0; n < OPEN_REQUESTS && (e = advance(c, &s));)
		if (is_open_at(c, e, now)) {
			e->in_excerpt = true;
			if (now->kind == TALK_FAULT && (!e->reply || ends_before(c, e, e->reply)))
				choose_retry(c, e, now);
			n++;
		}
}

/* The length of the words of `a` that `b` has too. */
static size_t likeness(const char *a, const char *b)
{
	size_t shared = 0;

	for (size_t n; (n = strcspn(a += strspn(a, " ;"), " ;")); a += n)
		shared += memmem(b, strlen(b), a, n) ? n : 0;
	return shared;
}

/*
 * What another client gets done while one is delayed is the other half of a race. Chooses the exchange that is most
 * like the delayed one, and those around it.
 */
static void choose_meanwhile(struct conversation *c, const struct talk_event *delayed, const struct talk_event *own)
{
	struct scan s = {(size_t)(delayed - c->v), 1, .nodes = ""};
	struct talk_event *e, *request, *best = NULL;

	while ((e = advance(c, &s)) && e->time_ns < MAX(delayed->arrived_ns, delayed->read_ns))
		if (is_reply(e) && !talk_is_late(e) && is_request(request = e->request) &&
		    (!best || likeness(own->text, request->text) > likeness(own->text, best->text)))
			best = request;
	if (!best)
		return;
	s = (struct scan){(size_t)(best - c->v), 1, .nodes = "", .connection = best->connection};
	choose_next(c, s, MEANWHILE);
	s.step = -1;
	choose_next(c, s, 1);
}

/* Follows the connection of the first message that the fault has delayed or lost. Returns whether there is one. */
static bool choose_victim(struct conversation *c, struct scan s)
{
	const struct talk_event *fault = &c->v[s.at];
	struct talk_event *e;

	/* That message may be the trigger, or still on its way. */
	if (s.at > 1 && (fault[-1].time_ns == fault->time_ns ||
			 (fault[-1].arrived_ns > fault->time_ns && fault->time_ns - fault[-1].time_ns < TALK_LATE_NS)))
		s.at -= 2;
	while ((e = advance(c, &s)) && s.seen < VICTIM_WITHIN)
		if (talk_is_late(e)) {
			const struct talk_event *request = is_reply(e) ? e->request : e;

			choose(c, e);
			if (is_request(request)) {
				choose_meanwhile(c, e, request);
				choose_retry(c, request, fault);
			}
			s.connection = e->connection;
			choose_next(c, s, AFTER_VICTIM);
			return true;
		}
	return false;
}

/* Of several faults, the last is nearest to the failure, and gets most of the room. Returns their number. */
static unsigned choose_around_faults(struct conversation *c, size_t failure, bool terse)
{
	const struct talk_event *later = NULL;
	unsigned faults = 0;

	for (size_t i = failure; i-- > 0 && faults < FAULTS_SHOWN;) {
		struct talk_event *e = &c->v[i];
		const struct scan back = {i, -1, .nodes = e->from}, forward = {i, 1, .nodes = e->from};

		if (terse && later && (e->kind == TALK_FAULT_END || are_alike(e, later)))
			continue;
		e->in_excerpt |=
			e->kind == TALK_FAULT || e->kind == TALK_FAULT_END || (e->kind == TALK_RESTART && !later);
		if (e->kind != TALK_FAULT)
			continue;
		later = e;
		if (faults++) {
			choose_next(c, back, 1);
			choose_next(c, forward, terse ? 0 : 1);
			continue;
		}
		choose_next(c, back, BEFORE_FAULT);
		choose_open_requests(c, back);
		choose_next(c, forward, choose_victim(c, forward) ? 1 : AFTER_FAULT);
	}
	return faults;
}

static void choose_messages(struct conversation *c, size_t failure, bool terse)
{
	const struct scan back = {failure, -1, .nodes = ""};
	bool has_traffic = false;

	for (size_t i = 0; i < c->n; i++)
		c->v[i].in_excerpt = i < failure && (c->v[i].hit_by || c->v[i].triggers);
	choose_next(c, back, choose_around_faults(c, failure, terse) ? BEFORE_FAILURE : WITHOUT_FAULTS);
	choose_open_requests(c, back);
	c->v[failure].in_excerpt = true;
	for (size_t i = 0; i < failure; i++) {
		has_traffic |= c->v[i].in_excerpt && talk_is_traffic(&c->v[i]);
		if (i && c->v[i].kind != TALK_SYSCALL && c->v[i - 1].in_excerpt &&
		    c->v[i + 1].in_excerpt) /* a gap takes a line too */
			c->v[i].in_excerpt = true;
	}
	for (size_t i = 0; i <= failure && !has_traffic; i++)
		c->v[i].in_excerpt = false;
}

/* With those of its gaps. */
static size_t lines_of_excerpt(const struct conversation *c)
{
	size_t lines = 0;

	for (size_t i = 0; i < c->n; i++)
		if (c->v[i].in_excerpt)
			lines += lines && !c->v[i - 1].in_excerpt ? 2 : 1;
	return lines;
}

static bool took_part(const struct conversation *c, const char *node)
{
	for (const struct talk_event *e = c->v; e < c->v + c->n; e++)
		if (e->in_excerpt && talk_is_traffic(e) && (!strcmp(e->from, node) || !strcmp(e->to, node)))
			return true;
	return false;
}

/* Without messages that point to a node, its threads may wait for each other. A single one is probably idle. */
static bool may_be_stuck_alone(const struct conversation *c, const char *node)
{
	unsigned waits = 0;

	for (const struct talk_event *e = c->v; e < c->v + c->n; e++) {
		if (e->in_excerpt && talk_is_traffic(e))
			return false;
		waits += e->kind == TALK_WAIT && !strcmp(e->from, node);
	}
	return waits > 1 && strcmp(node, "driver") != 0;
}

static void choose_waits(struct conversation *c, size_t failure, bool of_all_nodes, bool with_messages)
{
	for (size_t i = failure, shown = 0; i < c->n && shown < WAITS_SHOWN; i++) {
		struct talk_event *e = &c->v[i];
		unsigned of_node = 0;

		if (e->kind != TALK_WAIT)
			continue;
		for (size_t k = i - 1; c->v[k].kind == TALK_WAIT; k--)
			of_node += !strcmp(c->v[k].from, e->from);
		e->in_excerpt =
			of_node < (e->is_await ? AWAITS_OF_NODE : WAITS_OF_NODE) &&
			(of_all_nodes || took_part(c, e->from) || (with_messages && may_be_stuck_alone(c, e->from)));
		shown += e->in_excerpt;
	}
}

static void pair_events(const struct conversation *c)
{
	struct paired_write *v = xnewn(struct paired_write, c->n + 1);

	for (const struct talk_event *e = c->v; e < c->v + c->n; e++)
		v[e - c->v] = (struct paired_write){e->kind == TALK_DATA && !e->is_routine ? e->connection : 0,
						    !e->from_client, e->kind == TALK_OMITTED, .records = e->records};
	pair_writes(v, c->n);
	for (size_t i = 0; i < c->n; i++) {
		c->v[i].request = v[i].request ? c->v + (v[i].request - v) : NULL;
		c->v[i].reply = v[i].reply ? c->v + (v[i].reply - v) : NULL;
		c->v[i].rest = v[i].rest ? c->v + (v[i].rest - v) : NULL;
	}
	free(v);
}

void conversation_choose(struct conversation *c, bool with_messages, bool is_stuck)
{
	pair_events(c);
	for (size_t i = 0; i < c->n; i++) {
		if (c->v[i].kind != TALK_FAILURE)
			continue;
		if (with_messages)
			choose_messages(c, i, false);
		if (lines_of_excerpt(c) > USUAL_LINES)
			choose_messages(c, i, true);
		choose_waits(c, i, is_stuck, with_messages);
	}
}
