/*
 * Priority queues with unique values. Larger values never matter to a smaller one, so values are placed in ascending order:
 * each comes out at the first moment at which no smaller value is inside, and goes in as late as it may. That keeps it inside
 * for the shortest time possible: whatever any order of the operations does, a value is inside at least so long, so a
 * value for which no moment is left has none in any order. Empty results come last, as what is larger than all values.
 *
 * A moment is the gap after the call of an operation, by the operation's number: between two calls nothing becomes possible.
 * Within a gap come first the values that leave, in ascending order, each with its insertion if that is not over before, then the
 * insertions that can wait no longer.
 */
#include "checker/monitor/monitor.h"

#include "base/map.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum { NIL = UINT32_MAX };

struct entry {
	uint32_t put, take; /* lops; take NIL: it stays inside; put NIL: an empty result */
	uint32_t in, out;   /* gaps; out NIL: never */
};

struct heap {
	const struct part *p;
	struct found *f;
	struct reason *r;
	struct entry *entry;
	uint32_t n;
	uint32_t *next;  /* by gap: the first one from here on that may be free (path halving) */
};

/* The first gap whose call is not before the position; `equal`: and not at it. */
static uint32_t gap_after(const struct part *p, uint32_t position, bool equal)
{
	uint32_t lo = 0, hi = p->n;

	while (lo < hi) {
		uint32_t mid = (lo + hi) / 2;
		if (p->ops[mid].call < position || (equal && p->ops[mid].call == position))
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

/* Lop i can take effect in the gaps from first_gap to last_gap. */
static uint32_t first_gap(const struct part *p, uint32_t i)
{
	return p->realtime ? gap_after(p, p->ops[i].call, false) : 0;
}

static uint32_t last_gap(const struct part *p, uint32_t i)
{
	return p->realtime && p->ops[i].ret != NEVER ? gap_after(p, p->ops[i].ret, true) - 1 : p->n - 1;
}

static bool add_insertions(struct heap *q, struct map *at)
{
	const struct part *p = q->p;

	for (uint32_t i = 0; i < p->n; i++) {
		if (p->ops[i].code != C_INSERT)
			continue;
		if (map_get(at, p->ops[i].a))
			return false;
		q->entry[q->n] = (struct entry){.put = i, .take = NIL, .in = last_gap(p, i), .out = NIL};
		map_put(at, p->ops[i].a, (void *)(uintptr_t)(++q->n));
	}
	return true;
}

/* False: decided, or not to be decided here. */
static bool pair(struct heap *q)
{
	const struct part *p = q->p;
	struct map at = {0};
	bool ok = p->initial == VAL_NONE && add_insertions(q, &at);

	for (uint32_t i = 0; i < p->n && ok; i++) {
		const struct lop *l = &p->ops[i];
		struct entry *x;
		if (l->code != C_DELETE_MIN)
			continue;
		if (l->out == VAL_NONE) { /* it may have taken anything */
			ok = false;
		} else if (l->out == VAL_NULL) {
			q->entry[q->n++] = (struct entry){.put = NIL, .take = i, .out = NIL};
		} else if (!map_get(&at, l->out)) {
			NOT_LIN(q->f, q->r, WHY_NEVER_WRITTEN, l->out, i);
			ok = false;
		} else if ((x = &q->entry[(uintptr_t)map_get(&at, l->out) - 1])->take != NIL) {
			NOT_LIN(q->f, q->r, WHY_TWICE, l->out, x->take, i);
			ok = false;
		} else {
			x->take = i;
		}
	}
	map_clear(&at);
	return ok;
}

static _Thread_local const struct part *sorting;

static int by_value(const void *a, const void *b)
{
	const struct entry *x = a, *y = b;

	if (x->put == NIL || y->put == NIL)
		return x->put == y->put ? (x->take > y->take) - (x->take < y->take) : x->put == NIL ? 1 : -1;
	return val_compare(sorting->h->v, sorting->ops[x->put].a, sorting->ops[y->put].a);
}

/* Sorted; false: two values are equal in order, and which comes out first is a matter of when they went in. */
static bool sort_entries(struct heap *q)
{
	sorting = q->p;
	if (q->n)
		qsort(q->entry, q->n, sizeof *q->entry, by_value);
	for (uint32_t i = 1; i < q->n; i++)
		if (q->entry[i].put != NIL && !by_value(&q->entry[i - 1], &q->entry[i]))
			return false;
	return true;
}

static uint32_t free_gap(struct heap *q, uint32_t g)
{
	while (q->next[g] != g) {
		q->next[g] = q->next[q->next[g]];
		g = q->next[g];
	}
	return g;
}

static void cannot_leave(struct heap *q, const struct entry *x, uint32_t first)
{
	const struct lop *l = &q->p->ops[x->take];
	uint32_t inside = NIL, last = last_gap(q->p, x->take);

	for (const struct entry *e = q->entry; e < x; e++)
		if (e->put != NIL && e->in < first && (e->out == NIL || e->out > last))
			inside = e->put;
	if (x->put != NIL && first > last)
		NOT_LIN(q->f, q->r, WHY_TOO_EARLY, l->out, x->take, x->put);
	else if (inside == NIL)
		not_linearizable(q->f, q->r, WHY_SEARCH, VAL_NONE, 0, NULL); /* one after the other was inside */
	else
		NOT_LIN(q->f, q->r, x->put == NIL ? WHY_NOT_EMPTY : WHY_SMALLER, q->p->ops[inside].a, x->take, inside);
}

/* When each value comes out. False: not linearizable. */
static bool place(struct heap *q)
{
	const struct part *p = q->p;

	q->next = xnewn(uint32_t, p->n + 1);
	for (uint32_t g = 0; g <= p->n; g++)
		q->next[g] = g;
	for (uint32_t i = 0; i < q->n; i++) {
		struct entry *x = &q->entry[i];
		if (x->take != NIL) {
			uint32_t first = first_gap(p, x->take);
			if (x->put != NIL)
				first = MAX(first, first_gap(p, x->put));
			x->out = free_gap(q, first);
			if (x->out > last_gap(p, x->take)) {
				cannot_leave(q, x, first);
				return false;
			}
		} else if (p->ops[x->put].unknown) {
			continue; /* it did not happen */
		}
		if (x->put == NIL)
			continue;
		for (uint32_t g = free_gap(q, x->in + 1); g < MIN(x->out, p->n); g = free_gap(q, g))
			q->next[g] = g + 1;
	}
	return true;
}

struct step {
	uint32_t gap, rank, lop; /* rank: of the value, then of insertions that could wait no longer */
	bool second;
};

static int by_gap(const void *a, const void *b)
{
	const struct step *x = a, *y = b;

	if (x->gap != y->gap)
		return x->gap < y->gap ? -1 : 1;
	if (x->rank != y->rank)
		return x->rank < y->rank ? -1 : 1;
	return x->second - y->second;
}

static void witness(struct heap *q)
{
	struct step *s = xnewn(struct step, q->p->n + 1);
	uint32_t n = 0;

	for (uint32_t i = 0; i < q->n; i++) {
		const struct entry *x = &q->entry[i];
		bool waits = x->put != NIL && x->out != NIL && x->in >= x->out;
		if (x->take != NIL)
			s[n++] = (struct step){.gap = x->out, .rank = i, .lop = x->take, .second = true};
		if (x->put != NIL && (x->take != NIL || !q->p->ops[x->put].unknown))
			s[n++] = (struct step){.gap = waits ? x->out : x->in, .rank = waits ? i : q->n + i, .lop = x->put};
	}
	if (n)
		qsort(s, n, sizeof *s, by_gap);
	q->f->order = xnewn(uint32_t, n + 1);
	for (uint32_t i = 0; i < n; i++)
		q->f->order[i] = s[i].lop;
	q->f->norder = n;
	q->f->verdict = LINEARIZABLE;
	free(s);
}

void monitor_heap(const struct part *p, struct found *f, struct reason *r)
{
	struct heap q = {.p = p, .f = f, .r = r};

	q.entry = xnewn(struct entry, p->n + 1);
	if (pair(&q) && sort_entries(&q) && place(&q))
		witness(&q);
	free(q.entry);
	free(q.next);
}
