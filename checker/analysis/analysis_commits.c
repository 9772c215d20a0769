/*
 * The committed offsets of a log. A store may keep the last commit of a key or the highest, and a commit with an
 * unknown outcome may take effect late. So an offset has gone back only if its commit had ended before a higher one
 * began.
 */
#include "checker/analysis/analysis_log.h"

#include "base/mem.h"

#include <inttypes.h>
#include <stdlib.h>

/* The call or the return of an operation on committed offsets. */
struct event {
	uint32_t position, op;
	bool is_return;
};

struct commits {
	struct analyst *x;
	struct map first, last; /* by pair(key, offset): the commit that began first, and the one that ended last */
	struct map highest;     /* by key: the ended operation that has shown the highest offset so far */
};

static bool is_commit(const struct history *h, const struct op *o)
{
	return val_named(h->v, o->f, "commit_offsets");
}

/* Returns the offset that the operation has committed or listed; VAL_NULL: it listed none. */
static val offset_of(const struct history *h, const struct op *o)
{
	return is_commit(h, o) ? o->in : o->out;
}

static bool is_higher(const struct history *h, const struct op *a, const struct op *b)
{
	return offset_of(h, b) == VAL_NULL || h->v->nodes[offset_of(h, a)].i > h->v->nodes[offset_of(h, b)].i;
}

static uint32_t index_of(const struct commits *c, const struct op *o)
{
	return (uint32_t)(o - c->x->h->ops);
}

static void note_commit(struct commits *c, struct op *o)
{
	const struct order_graph *order = &c->x->order;
	const uint64_t what = pair(o->key, o->in);
	const struct op *first = map_get(&c->first, what), *last = map_get(&c->last, what);

	if (!first || order->call[index_of(c, o)] < order->call[index_of(c, first)])
		map_put(&c->first, what, o);
	if (!last || order->ret[index_of(c, o)] > order->ret[index_of(c, last)])
		map_put(&c->last, what, o);
}

static const struct op *first_commit(const struct commits *c, const struct op *o)
{
	return map_get(&c->first, pair(o->key, offset_of(c->x->h, o)));
}

/* Checks a list against the operations that had ended when it began. */
static void check_list(struct commits *c, const struct op *list)
{
	struct analyst *x = c->x;
	const struct history *h = x->h;
	const struct op *first = first_commit(c, list), *last = map_get(&c->last, pair(list->key, list->out));
	const struct op *highest = map_get(&c->highest, list->key);

	if (list->out != VAL_NULL && (!first || was_before(x, index_of(c, list), index_of(c, first))))
		found_wrong(x->a, "offset-invented", 1, (uint32_t[]){index_of(c, list)},
			    "the committed offset is %s on line %u, but no commit of it had begun, or that had failed",
			    show(h, list->out).text, list->ret_line);
	else if (highest && is_higher(h, highest, list) &&
		 (!last || was_before(x, index_of(c, last), index_of(c, first_commit(c, highest)))))
		found_wrong(
			x->a, "offset-lost", 2, (uint32_t[]){index_of(c, highest), index_of(c, list)},
			"process %s finds the committed offset %s on line %u, after process %s had %s %s on line %u",
			show(h, list->process).text, show(h, list->out).text, list->ret_line,
			show(h, highest->process).text, is_commit(h, highest) ? "committed" : "found",
			show(h, offset_of(h, highest)).text, highest->ret_line);
}

static void note_return(struct commits *c, struct op *o)
{
	const struct op *highest = map_get(&c->highest, o->key);

	if (first_commit(c, o) && (!highest || is_higher(c->x->h, o, highest)))
		map_put(&c->highest, o->key, o);
}

static int by_position(const void *a, const void *b)
{
	const struct event *x = a, *y = b;

	if (x->position != y->position)
		return x->position < y->position ? -1 : 1;
	if (x->is_return != y->is_return)
		return x->is_return ? 1 : -1;
	return x->op < y->op ? -1 : x->op > y->op;
}

/* Fills `events`, and returns their number, or -1 for an operation that is not the model's. */
static int64_t collect(struct commits *c, struct event *events)
{
	struct analyst *x = c->x;
	const struct history *h = x->h;
	int64_t n = 0;

	for (uint32_t i = 0; i < h->n; i++) {
		struct op *o = &h->ops[i];
		const bool is_list = o->status == OP_OK && val_named(h->v, o->f, "list_committed_offsets");

		if (!is_list && (o->status == OP_FAILED || !is_commit(h, o)))
			continue;
		if (!val_is_int(h->v, offset_of(h, o)) && !(is_list && o->out == VAL_NULL))
			return analyst_bad(x, o, offset_of(h, o), is_list ? "output" : "value",
					   "an integer (the offset)");
		o->reads = is_list;
		if (is_list)
			events[n++] = (struct event){x->order.call[i], i, false};
		else
			note_commit(c, o);
		if (o->status == OP_OK)
			events[n++] = (struct event){x->order.ret[i], i, true};
	}
	return n;
}

int log_commits(struct analyst *x)
{
	struct commits c = {.x = x};
	struct event *events = xnewn(struct event, 2 * (size_t)x->h->n + 1);
	const int64_t n = collect(&c, events);

	if (n > 0)
		qsort(events, (size_t)n, sizeof *events, by_position);
	for (int64_t i = 0; i < n; i++)
		if (events[i].is_return)
			note_return(&c, &x->h->ops[events[i].op]);
		else
			check_list(&c, &x->h->ops[events[i].op]);
	free(events);
	map_clear(&c.first);
	map_clear(&c.last);
	map_clear(&c.highest);
	return n < 0 ? -1 : 0;
}
