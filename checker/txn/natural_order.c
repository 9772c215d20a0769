/*
 * The first topological order. Transactions are taken in a natural order, each preceded by what it depends on. Often
 * the result is a witness. Otherwise the search starts from it and only has to make local repairs.
 */
#include "checker/txn/polygraph.h"

#include <stdlib.h>
#include <string.h>

enum natural {
	BY_COMPLETION, /* a snapshot is taken at the invocation */
	BY_INVOCATION, /* without times: the order of the file */
	BY_ID,
	BY_PROGRESS, /* the fraction of its process's transactions that precede it: for files grouped by process */
	NATURAL_ORDERS
};

struct placer {
	struct polygraph *p;
	uint32_t *pos, *order, n;
	uint32_t *missing; /* by node that is no transaction: predecessors without a position */
	uint32_t *cursor;  /* by node: the next incoming edge to follow; NIL: not visited */
	numbers stack;
};

/* Points in time and sets of readers get the earliest possible position. */
static void place(struct placer *x, uint32_t v)
{
	const struct topo *g = &x->p->g;
	uint32_t head = x->n;

	x->order[x->pos[v] = x->n++] = v;
	while (head < x->n) {
		v = x->order[head++];
		for (uint32_t k = g->out_at[v]; k < g->out_at[v + 1]; k++)
			if (g->out[k] >= x->p->txn_nodes && !--x->missing[g->out[k]])
				x->order[x->pos[g->out[k]] = x->n++] = g->out[k];
	}
}

static void found_cycle(struct polygraph *p, uint32_t from, uint32_t to)
{
	uint32_t k = p->g.out_at[from];

	while (p->g.out[k] != to)
		k++;
	p->closing = (struct gedge){from, to, p->g.out_kind[k], p->g.out_key[k]};
}

/* Places a node after its ancestors. Returns false if they have a cycle. */
static bool place_with_ancestors(struct placer *x, uint32_t root)
{
	const struct topo *g = &x->p->g;

	x->cursor[root] = g->in_at[root];
	*ARRAY_ADD(x->stack) = root;
	while (x->stack.n) {
		uint32_t v = x->stack.at[x->stack.n - 1], u;
		if (x->pos[v] != NIL || x->cursor[v] == g->in_at[v + 1]) {
			if (x->pos[v] == NIL)
				place(x, v);
			x->stack.n--;
			continue;
		}
		u = g->in[x->cursor[v]++];
		if (x->pos[u] != NIL)
			continue;
		if (x->cursor[u] != NIL) {
			found_cycle(x->p, u, v);
			return false;
		}
		x->cursor[u] = g->in_at[u];
		*ARRAY_ADD(x->stack) = u;
	}
	return true;
}

struct ranked {
	int64_t rank;
	uint32_t txn;
};

static int by_rank(const void *a, const void *b)
{
	const struct ranked *x = a, *y = b;

	if (x->rank != y->rank)
		return x->rank < y->rank ? -1 : 1;
	return x->txn < y->txn ? -1 : x->txn > y->txn;
}

static void list_by_rank(const struct polygraph *p, enum natural how, numbers *nodes)
{
	const struct history *h = p->a->t->h;
	struct ranked *r = xnewn(struct ranked, h->n + 1);
	uint32_t *total = xnewn(uint32_t, h->v->len + 1), *done = xnewn(uint32_t, h->v->len + 1);
	bool file_order = true;

	for (uint32_t i = 0; i < h->n; i++)
		total[h->ops[i].process]++;
	for (uint32_t i = 0; i < h->n; i++) {
		val process = h->ops[i].process;
		int64_t progress = ((2 * (int64_t)done[process]++ + 1) << 30) / total[process];
		r[i] = (struct ranked){how == BY_ID ? h->ops[i].id : progress, i};
		file_order &= !i || r[i - 1].rank <= r[i].rank;
	}
	if (!file_order) /* which has been tried */
		qsort(r, h->n, sizeof *r, by_rank);
	for (uint32_t i = 0; i < h->n && !file_order; i++)
		*ARRAY_ADD(*nodes) = commit_node(p, r[i].txn);
	free(r);
	free(total);
	free(done);
}

static void list_by_time(const struct polygraph *p, enum natural how, numbers *nodes)
{
	const struct history *h = p->a->t->h;
	uint32_t last = 0, *at;

	for (uint32_t i = 0; i < h->n; i++)
		last = MAX(last, h->ops[i].ret == NEVER ? h->ops[i].call : MAX(h->ops[i].call, h->ops[i].ret));
	at = nil_array(last);
	for (uint32_t i = 0; i < h->n; i++) {
		if (!committed(p->a->t, i)) /* placed when a reader needs it */
			continue;
		if (how == BY_INVOCATION || p->split)
			at[h->ops[i].call] = how == BY_INVOCATION ? commit_node(p, i) : start_node(p, i);
		if (how == BY_COMPLETION && h->ops[i].ret != NEVER)
			at[h->ops[i].ret] = commit_node(p, i);
	}
	for (uint32_t i = 0; i <= last; i++)
		if (at[i] != NIL)
			*ARRAY_ADD(*nodes) = at[i];
	free(at);
}

/* Lists nodes in a natural order. Returns false if the order does not apply to this history. */
static bool list_nodes(const struct polygraph *p, enum natural how, numbers *nodes)
{
	bool timed = p->a->t->h->ordered;

	nodes->n = 0;
	if (how <= BY_INVOCATION) {
		if (timed)
			list_by_time(p, how, nodes);
		return timed || how == BY_INVOCATION;
	}
	if (timed && p->orders & EDGE_REALTIME)
		return false;
	list_by_rank(p, how, nodes);
	return nodes->n > 0;
}

/* Nodes that are not listed follow in the order of the file. */
static bool place_all(struct placer *x, const numbers *nodes)
{
	const struct topo *g = &x->p->g;

	x->n = 0;
	memset(x->pos, 0xff, g->n * sizeof *x->pos);
	memset(x->cursor, 0xff, g->n * sizeof *x->cursor);
	for (uint32_t v = x->p->txn_nodes; v < g->n; v++)
		x->missing[v] = g->in_at[v + 1] - g->in_at[v];
	for (uint32_t i = 0; i < nodes->n + g->n; i++) {
		uint32_t v = i < nodes->n ? nodes->at[i] : i - nodes->n;
		if (x->pos[v] == NIL && !place_with_ancestors(x, v))
			return false;
	}
	return true;
}

/* Sorts the runs by key and position. Returns how many overlap their successor. */
static uint32_t sort_runs(const struct placer *x, const uint32_t *first_run, uint32_t *sorted)
{
	const struct polygraph *p = x->p;
	const struct write_run *run = p->runs.at;
	uint32_t nkeys = p->a->t->nkeys, *at = xnewn(uint32_t, nkeys + 1), overlapping = 0;

	for (uint32_t i = 0; i < p->runs.n; i++)
		at[run[i].key + 1]++;
	for (uint32_t k = 0; k < nkeys; k++)
		at[k + 1] += at[k];
	for (uint32_t i = 0; i < x->n; i++) {
		uint32_t v = x->order[i], txn = v >> p->split;
		if (v >= p->txn_nodes || v != commit_node(p, txn))
			continue;
		for (uint32_t r = first_run[txn]; r < p->runs.n && run[r].first == txn; r++)
			sorted[at[run[r].key]++] = r;
	}
	for (uint32_t i = 1; i < p->runs.n; i++) {
		const struct write_run *a = &run[sorted[i - 1]], *b = &run[sorted[i]];
		overlapping += a->key == b->key && overlap(p, a, b) >= 0;
	}
	free(at);
	return overlapping;
}

static void exchange(uint32_t **a, uint32_t **b)
{
	uint32_t *old = *a;

	*a = *b;
	*b = old;
}

uint32_t natural_order(struct polygraph *p)
{
	uint32_t n = p->g.n, fewest = NIL, *first_run = nil_array(p->a->t->h->n);
	uint32_t *best_pos = xnewn(uint32_t, n + 1), *sorted = xnewn(uint32_t, p->runs.n + 1);
	struct placer x = {.p = p, .order = nil_array(n), .missing = nil_array(n), .cursor = nil_array(n)};
	numbers nodes = {0};

	p->sorted = xnewn(uint32_t, p->runs.n + 1);
	for (uint32_t r = p->runs.n; r-- > 0;)
		first_run[p->runs.at[r].first] = r;
	for (enum natural how = 0; how < NATURAL_ORDERS && fewest; how++) {
		uint32_t overlapping;
		if (!list_nodes(p, how, &nodes))
			continue;
		x.pos = p->g.pos;
		if (!place_all(&x, &nodes))
			break;
		overlapping = sort_runs(&x, first_run, sorted);
		if (overlapping < fewest) {
			fewest = overlapping;
			exchange(&best_pos, &p->g.pos);
			exchange(&sorted, &p->sorted);
		}
	}
	exchange(&best_pos, &p->g.pos); /* all zero after a cycle */
	for (uint32_t i = 0; i < p->runs.n; i++)
		p->runs.at[p->sorted[i]].slot = i;
	free(best_pos);
	free(sorted);
	free(first_run);
	free(nodes.at);
	free(x.order);
	free(x.missing);
	free(x.cursor);
	free(x.stack.at);
	return fewest;
}
