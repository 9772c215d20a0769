/*
 * The connections that a fault has left behind. One is abandoned if a fault hit an exchange on it, and its client then
 * neither used, awaited nor closed it. Another stays in a transaction, and so keeps its locks. A close after the
 * client's last request to anyone is taken for its exit, and does not count if the client had gone on without the
 * connection.
 */
#include "run/result/conversation/conversation.h"

#include "base/array.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/mix.h"

#include <inttypes.h>
#include <stdlib.h>

enum { IDLE_NS = 1000000000 };

struct life {
	const struct talk_event *connect, *request, *reply; /* the last of each */
	const struct talk_event *hit;                       /* the last event that a fault has affected */
	const struct talk_event *ended_by_server;
	bool has_written; /* in its current transaction; some clients always idle in one that only reads */
};

struct lives {
	struct map by_connection;
	struct map last_request; /* by node */
	const struct talk_event *first_fault, *last_fault, *failure;
};

static bool is_affected(const struct lives *all, const struct talk_event *e)
{
	if (e->hit_by || !all->last_fault)
		return e->hit_by;
	return e->kind == TALK_DATA ? talk_is_late(e) : !e->from_client && e->time_ns == all->last_fault->time_ns;
}

static bool is_in_transaction(const struct talk_event *reply)
{
	return reply && reply->records.n && reply->records.v[reply->records.n - 1].in_transaction;
}

static void note_writes(struct life *l, const struct talk_event *request)
{
	if (l->request && l->reply && l->reply > l->request && !is_in_transaction(l->reply))
		l->has_written = false;
	for (size_t i = 0; i < request->records.n; i++)
		l->has_written |= request->records.v[i].operation.changes;
}

static void follow(struct lives *all, struct talk_event *e)
{
	struct life *l = map_get(&all->by_connection, e->connection);

	if (!l)
		map_put(&all->by_connection, e->connection, l = xnew(struct life));
	if (e->kind == TALK_DATA && e->from_client)
		note_writes(l, e);
	if (e->kind == TALK_CONNECT)
		l->connect = e;
	else if (e->kind == TALK_DATA)
		*(e->from_client ? &l->request : &l->reply) = e;
	else if (!e->from_client && !l->ended_by_server)
		l->ended_by_server = e;
	if (e == l->request && !e->is_buffered)
		map_put(&all->last_request, mix_text(0, e->from), e);
	/* A write after one that never arrives is a use, and no further hit. */
	if (is_affected(all, e) && !(l->hit && l->hit->arrived_ns == TALK_NEVER))
		l->hit = e;
}

/* For how long it has been open since that time; 0 if it was closed before the end. */
static int64_t open_for(const struct lives *all, const struct life *l, int64_t since_ns, int64_t closed_ns)
{
	const struct talk_event *last = map_get(&all->last_request, mix_text(0, l->connect->from));

	if (!closed_ns || closed_ns >= all->failure->time_ns)
		return all->failure->time_ns - since_ns;
	return last && last->time_ns <= closed_ns && last->time_ns - since_ns >= IDLE_NS ? closed_ns - since_ns : 0;
}

static bool is_abandoned(const struct life *l)
{
	return l->hit && l->connect->watch != WATCH_THREAD && l->request->time_ns - l->hit->time_ns < TALK_LATE_NS &&
	       (!l->reply || l->reply < l->request || l->reply->awaits_read || l->reply->cut_after);
}

/* The text of its event, or NULL. */
static char *describe(const struct lives *all, const struct life *l)
{
	const struct talk_event *c = l->connect;
	const int64_t ended_ns = c->server_closed_ns ?: l->ended_by_server ? l->ended_by_server->time_ns : 0;
	int64_t ns;

	if (is_in_transaction(l->reply) && (l->hit || l->has_written || l->reply > all->first_fault) &&
	    (ns = open_for(all, l, l->reply->time_ns, ended_ns)) >= IDLE_NS)
		return xasprintf("connection #%" PRIu64
				 " of %s to %s is still in a transaction, %.1f s after its last reply",
				 c->connection, c->from, c->to, (double)ns / 1e9);
	if (!is_abandoned(l) || (ns = open_for(all, l, l->request->time_ns, c->closed_ns)) < IDLE_NS)
		return NULL;
	if (c->watch == WATCH_EVENT_LOOP)
		return xasprintf("connection #%" PRIu64 " of %s to %s is still open, %.1f s after its last request",
				 c->connection, c->from, c->to, (double)ns / 1e9);
	return xasprintf("connection #%" PRIu64 " of %s to %s is still open, and unused for %.1f s", c->connection,
			 c->from, c->to, (double)ns / 1e9);
}

static void forget(struct lives *all)
{
	map_each(&all->by_connection, i)
		free(all->by_connection.vals[i]);
	map_clear(&all->by_connection);
}

void conversation_add_left_behind(struct conversation *c)
{
	struct conversation left = {0};
	struct lives all = {0};

	for (struct talk_event *e = c->v; e < c->v + c->n && !all.failure; e++) {
		if (e->kind == TALK_FAILURE)
			all.failure = e;
		else if (e->kind == TALK_FAULT)
			all.last_fault = e;
		else if (e->kind == TALK_OMITTED) /* it may have been used meanwhile */
			forget(&all);
		else if (e->tcp_key)
			follow(&all, e);
		all.first_fault = all.first_fault ?: all.last_fault;
	}
	for (const struct talk_event *e = c->v; all.first_fault && all.failure && e < all.failure; e++) {
		const struct life *l = e->kind == TALK_CONNECT ? map_get(&all.by_connection, e->connection) : NULL;
		char *text = l && l->connect && l->request ? describe(&all, l) : NULL;

		if (text)
			ARRAY_APPEND(
				left.v, left.n,
				(struct talk_event){.kind = TALK_LEFT,
						    .time_ns = all.failure->time_ns,
						    .from = e->from,
						    .to = "",
						    .text = text,
						    .source = l->request->source ? xstrdup(l->request->source) : NULL});
	}
	for (size_t i = 0; i < left.n; i++)
		ARRAY_APPEND(c->v, c->n, left.v[i]);
	forget(&all);
	map_clear(&all.last_request);
	free(left.v);
}
