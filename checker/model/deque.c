/*
 * Deques: which states cannot lead to the results that are yet to come? Where values are unique and it is known who took
 * each, two elements that are in the deque together tell: the left one leaves by the front before the right one does, and so on.
 * Without that, a search would learn only much later that two pushes belonged the other way round. Much of it is known
 * before the search begins (deque_narrow).
 */
#include "checker/model/persist.h"

#include "base/map.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum {
	LOOKED_AT = 256, /* elements next to a new one */
	ROUNDS = 100,    /* of narrowing */
	MAX_PAIRS = 200000000, MAX_KNOWN = 4000000 /* looked at, and found: what follows from them is enough */
};

static uint32_t *taker_slot(const struct machine *m, val x)
{
	uint32_t k = x * 2654435761u & m->taker_mask;

	while (m->target[k] != NEVER && m->part->ops[m->target[k]].out != x)
		k = (k + 1) & m->taker_mask;
	return &m->target[k];
}

static int by_value(const void *a, const void *b)
{
	val x = *(const val *)a, y = *(const val *)b;

	return x < y ? -1 : x > y;
}

static bool values_unique(const struct part *p)
{
	val *put = xnewn(val, p->n + 1);
	uint32_t n = 0;
	bool unique = p->initial == VAL_NONE;

	for (uint32_t i = 0; i < p->n; i++)
		if (p->ops[i].code == C_PUSH_FRONT || p->ops[i].code == C_PUSH_BACK)
			put[n++] = p->ops[i].a;
	if (n)
		qsort(put, n, sizeof *put, by_value);
	for (uint32_t i = 1; i < n; i++)
		unique &= put[i] != put[i - 1];
	free(put);
	return unique;
}

/* Who takes each element; false: that is not known. */
static bool find_takers(struct machine *m)
{
	const struct part *p = m->part;

	m->taker_mask = 63;
	while (m->taker_mask < 2 * p->n)
		m->taker_mask = m->taker_mask * 2 + 1;
	m->target = xmalloc((m->taker_mask + 1) * sizeof *m->target);
	memset(m->target, 0xff, (m->taker_mask + 1) * sizeof *m->target);
	if (!p->realtime || !values_unique(p))
		return false;
	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *l = &p->ops[i];
		uint32_t *slot;
		if ((l->code != C_POP_FRONT && l->code != C_POP_BACK) || l->out == VAL_NULL)
			continue;
		slot = l->out == VAL_NONE ? NULL : taker_slot(m, l->out);
		if (!slot || *slot != NEVER)
			return false;
		*slot = i;
	}
	return true;
}

/* Does operation i come before k in any order? */
static bool certainly(const struct machine *m, uint32_t i, uint32_t k)
{
	return m->part->ops[i].ret < m->part->ops[k].call || map_get(&m->known, (uint64_t)i << 32 | k);
}

/* May a be left of b? */
static bool may_be_left(const struct machine *m, val a, val b)
{
	uint32_t i = *taker_slot(m, a), k = *taker_slot(m, b);
	const struct lop *x = i == NEVER ? NULL : &m->part->ops[i], *y = k == NEVER ? NULL : &m->part->ops[k];

	if (x && x->code == C_POP_BACK) /* b must have left before, by the back */
		return y && y->code == C_POP_BACK && !certainly(m, i, k);
	if (y && y->code == C_POP_FRONT) /* a must have left before, by the front */
		return x && !certainly(m, k, i);
	return true;
}

bool deque_doomed(struct machine *m, state_t s, const struct lop *l)
{
	uint32_t n = seq_len(&m->st, s);

	if (!m->target)
		m->takers_known = find_takers(m);
	if (!m->takers_known)
		return false;
	if (l->code == C_PUSH_FRONT) {
		for (uint32_t i = 1; i < n && i <= LOOKED_AT; i++)
			if (!may_be_left(m, l->a, seq_get(&m->st, s, i)))
				return true;
	} else if (l->code == C_PUSH_BACK) {
		for (uint32_t i = n - 1; i-- > 0 && i + LOOKED_AT >= n;)
			if (!may_be_left(m, seq_get(&m->st, s, i), l->a))
				return true;
	}
	return false;
}

/*
 * What follows for any order: of two operations that overlap one may have to come first, because of the other operations on
 * the same two values. Intervals become narrower, and the rest becomes edges.
 */
struct pushed {
	uint32_t push, pop; /* lops; pop NEVER: nobody takes it */
};

struct narrowing {
	struct machine *m;
	struct part *p;
	struct pushed *of; /* by lop: its value's */
	bool changed;
};

static bool before(struct narrowing *w, uint32_t a, uint32_t b)
{
	struct lop *x = &w->p->ops[a], *y = &w->p->ops[b];
	uint64_t pair = (uint64_t)a << 32 | b;

	if (x->ret >= y->call && !map_get(&w->m->known, pair)) {
		map_put(&w->m->known, pair, w);
		w->changed = true;
	}
	if (y->call < x->call || x->ret > y->ret) {
		y->call = MAX(y->call, x->call);
		x->ret = MIN(x->ret, y->ret);
		w->changed = true;
	}
	return x->call <= x->ret && y->call <= y->ret;
}

/* a is left of b: then which pop comes first may be certain. */
static bool left_of(struct narrowing *w, const struct pushed *a, const struct pushed *b)
{
	if (a->pop == NEVER || b->pop == NEVER)
		return true;
	if (w->p->ops[b->pop].code == C_POP_FRONT)
		return before(w, a->pop, b->pop);
	return w->p->ops[a->pop].code != C_POP_BACK || before(w, b->pop, a->pop);
}

/* What follows for value a from being pushed while b may be there. False: it is impossible. */
static bool push_beside(struct narrowing *w, const struct pushed *a, const struct pushed *b)
{
	bool front = w->p->ops[a->push].code == C_PUSH_FRONT;
	val x = w->p->ops[a->push].a, y = w->p->ops[b->push].a;
	bool may = front ? may_be_left(w->m, x, y) : may_be_left(w->m, y, x);
	bool there = certainly(w->m, b->push, a->push), stays = b->pop == NEVER || certainly(w->m, a->push, b->pop);

	if (there && stays)
		return may && (front ? left_of(w, a, b) : left_of(w, b, a));
	if (may)
		return true;
	if (there)
		return before(w, b->pop, a->push);
	return !stays || before(w, a->push, b->push);
}

/* An empty result, lop e: no value is inside then. */
static bool empty_beside(struct narrowing *w, uint32_t e, const struct pushed *a)
{
	bool there = certainly(w->m, a->push, e), stays = a->pop == NEVER || certainly(w->m, e, a->pop);

	if (there)
		return !stays && before(w, a->pop, e);
	return !stays || before(w, e, a->push);
}

static bool narrow_pair(struct narrowing *w, uint32_t i, uint32_t k)
{
	const struct pushed *a = &w->of[i], *b = &w->of[k];

	if (a->push == NEVER && b->push == NEVER)
		return true;
	if (a->push == NEVER)
		return w->p->ops[i].out != VAL_NULL || empty_beside(w, i, b);
	if (b->push == NEVER)
		return w->p->ops[k].out != VAL_NULL || empty_beside(w, k, a);
	return a->push == b->push || (push_beside(w, a, b) && push_beside(w, b, a));
}

/* The values of known pushes. False: one cannot have been taken. */
static bool find_values(struct narrowing *w)
{
	const struct part *p = w->p;
	bool possible = true;

	w->of = xnewn(struct pushed, p->n + 1);
	for (uint32_t i = 0; i < p->n; i++)
		w->of[i].push = NEVER;
	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *l = &p->ops[i];
		if ((l->code != C_PUSH_FRONT && l->code != C_PUSH_BACK) || l->unknown)
			continue;
		w->of[i] = (struct pushed){i, *taker_slot(w->m, l->a)};
		if (w->of[i].pop == NEVER)
			continue;
		w->of[w->of[i].pop] = w->of[i];
		possible = before(w, i, w->of[i].pop) && possible;
	}
	return possible;
}

/* All pairs of operations that overlap, until nothing follows anymore. */
static bool narrow_pairs(struct narrowing *w)
{
	const struct part *p = w->p;
	uint32_t *call = xnewn(uint32_t, p->n + 1);
	uint32_t pairs = 0;
	bool possible = true;

	for (uint32_t i = 0; i < p->n; i++)
		call[i] = p->ops[i].call;
	w->changed = true;
	for (int round = 0; possible && w->changed && round < ROUNDS; round++) {
		w->changed = false;
		for (uint32_t i = 0; i < p->n && possible && pairs < MAX_PAIRS && w->m->known.len < MAX_KNOWN; i++)
			for (uint32_t k = i + 1; k < p->n && call[k] <= p->ops[i].ret && possible; k++, pairs++)
				possible = narrow_pair(w, i, k);
	}
	free(call);
	return possible;
}

/* What is known of operations that still overlap becomes edges. */
static void add_edges(struct narrowing *w)
{
	struct part *p = w->p;

	p->edges = xrealloc(p->edges, (p->nedges + w->m->known.len + 1) * sizeof *p->edges);
	map_each(&w->m->known, i) {
		uint64_t pair = w->m->known.keys[i];
		if (p->ops[pair >> 32].ret >= p->ops[(uint32_t)pair].call)
			p->edges[p->nedges++] = (struct edge){.from = (uint32_t)(pair >> 32), .to = (uint32_t)pair};
	}
}

bool deque_narrow(struct machine *m, struct part *p)
{
	struct narrowing w = {.m = m, .p = p};
	bool possible = true;

	m->takers_known = find_takers(m);
	if (m->takers_known) {
		possible = find_values(&w) && narrow_pairs(&w);
		add_edges(&w);
	}
	free(w.of);
	return possible;
}
