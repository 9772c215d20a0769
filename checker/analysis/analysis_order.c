/* The order of operations, as far as the history gives one: real time with edges (was_before), and edges alone. */
#include "checker/analysis/analysis.h"

#include "base/mem.h"

#include <stdlib.h>

enum { MAX_STEPS = 1 << 28 };

struct walk {
	const struct order_graph *g;
	uint32_t *at;    /* by operation: its first edge; g->edges are in order of `to` */
	uint32_t *topo;  /* operations, each behind those that came before it */
	uint32_t *rank;  /* its place there */
	uint32_t *own;   /* 1 + what the operation itself is in the group, 0: not of it */
	uint32_t *best;  /* 1 + the furthest before it */
	uint64_t steps;
};

static struct walk begin(const struct history *h, const struct order_graph *g)
{
	struct walk w = {.g = g, .at = xnewn(uint32_t, h->n + 2), .topo = xnewn(uint32_t, h->n + 1), .rank = xnewn(uint32_t, h->n + 1),
	                 .own = xnewn(uint32_t, h->n + 1), .best = xnewn(uint32_t, h->n + 1)};

	for (size_t i = 0; i < g->n; i++)
		w.at[g->edges[i].to + 1]++;
	for (uint32_t i = 0; i < h->n; i++) {
		w.at[i + 1] += w.at[i];
		w.topo[i] = g->finished[h->n - 1 - i];
		w.rank[w.topo[i]] = i;
	}
	return w;
}

static uint32_t further(const struct reached *m, uint32_t a, uint32_t b)
{
	return !a || (b && m[b - 1].place > m[a - 1].place) ? b : a;
}

/* m[0] to m[n - 1] are one group. */
static void walk_group(struct walk *w, const struct reached *m, uint32_t n)
{
	uint32_t first = UINT32_MAX, last = 0;

	for (uint32_t k = 0; k < n; k++) {
		w->own[m[k].op] = k + 1;
		first = MIN(first, w->rank[m[k].op]);
		last = MAX(last, w->rank[m[k].op]);
	}
	for (uint32_t r = first; r <= last; r++) {
		uint32_t i = w->topo[r];
		w->best[i] = 0;
		for (uint32_t e = w->at[i]; e < w->at[i + 1]; e++) {
			uint32_t p = w->g->edges[e].from;
			if (w->rank[p] >= first)
				w->best[i] = further(m, further(m, w->best[i], w->own[p]), w->best[p]);
		}
		w->steps += 1 + w->at[i + 1] - w->at[i];
	}
	for (uint32_t k = 0; k < n; k++)
		w->own[m[k].op] = 0;
}

static int by_group(const void *a, const void *b)
{
	const struct reached *x = a, *y = b;

	if (x->group != y->group)
		return x->group < y->group ? -1 : 1;
	if (x->op != y->op)
		return x->op < y->op ? -1 : 1;
	return x->place < y->place ? -1 : x->place > y->place;
}

void furthest_before(struct analyst *x, struct reached *m, size_t n,
                     void (*pair)(void *arg, const struct reached *before, const struct reached *after), void *arg)
{
	struct walk w;

	if (!x->order.n || !n)
		return;
	w = begin(x->h, &x->order);
	qsort(m, n, sizeof *m, by_group);
	for (size_t i = 0, j; i < n && w.steps < MAX_STEPS; i = j) {
		for (j = i + 1; j < n && m[j].group == m[i].group;)
			j++;
		if (j == i + 1)
			continue;
		walk_group(&w, m + i, (uint32_t)(j - i));
		for (size_t k = i; k < j; k++)
			if (w.best[m[k].op])
				pair(arg, &m[i + w.best[m[k].op] - 1], &m[k]);
	}
	if (w.steps >= MAX_STEPS)
		buf_addf(&x->a->note, "%sthe order that \"after\" gives is too large to check completely", x->a->note.len ? "; " : "");
	free(w.at);
	free(w.topo);
	free(w.rank);
	free(w.own);
	free(w.best);
}
