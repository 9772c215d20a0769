/*
 * Registers and append-only lists.
 *
 * Versions form a tree: a node per observed state, its parent the state just before its write where that is known (the
 * list without its last element; the old value of a successful cas). A plain write starts an epoch of its own. A node
 * with two children, or a write needed at two nodes, is a violation. Otherwise each epoch is a path: its operations
 * (write, reads, next write, reads, …) have a fixed order inside the epoch, checked by one sweep, and the epochs are
 * blocks with zones [earliest finish, latest start]: the history is linearizable exactly when forward zones are disjoint
 * and no backward zone lies inside a forward one (Gibbons and Korach 1997, for blocks). A completed write that nobody
 * observed is a block of one operation; an unknown one is left out.
 */
#include "checker/monitor/zones.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum { MAX_ASSIGNMENTS = 128 };

/* Some operation that observed the node or a descendant. */
static uint32_t observer(const struct zones *z, uint32_t node)
{
	while (node != NIL) {
		if (z->nodes[node].reads != NIL)
			return z->nodes[node].reads;
		if (z->nodes[node].child == NIL)
			return z->nodes[node].writer;
		node = z->nodes[node].child;
	}
	return NIL;
}

static bool no_branches(struct zones *z)
{
	for (uint32_t i = 0; i < z->nnodes; i++) {
		uint32_t a = z->nodes[i].child, b = a == NIL ? NIL : z->nodes[a].sibling;
		if (b == NIL)
			continue;
		if (!z->list)
			NOT_LIN(z->f, z->r, WHY_TWO_CAS, z->nodes[i].label, z->nodes[b].writer, z->nodes[a].writer);
		else
			NOT_LIN(z->f, z->r, WHY_INCOMPATIBLE, z->nodes[i].label, observer(z, b), observer(z, a));
		return false;
	}
	return true;
}

/* Give every node of a list its writer. Returns the number of ways, 0: none; `which` picks one. */
static uint32_t assign(struct zones *z, uint32_t which)
{
	uint32_t ways = 1;

	for (uint32_t i = 0; i < z->p->n; i++)
		z->node_of_writer[i] = NIL;
	for (uint32_t i = 1; i < z->nnodes; i++) {
		struct node *n = &z->nodes[i];
		uint32_t free_writers = 0, pick, w;
		for (w = version_first_writer(z, n->label); w != NIL; w = z->next_writer[w]) {
			if (version_is_put(z, w) != n->head)
				continue;
			free_writers += z->node_of_writer[w] == NIL;
		}
		if (!free_writers) {
			uint32_t o = observer(z, i);
			NOT_LIN(z->f, z->r, WHY_TWICE, n->label, o);
			return 0;
		}
		pick = which % free_writers;
		which /= free_writers;
		ways = MIN(ways * free_writers, MAX_ASSIGNMENTS + 1);
		for (w = version_first_writer(z, n->label);; w = z->next_writer[w])
			if (version_is_put(z, w) == n->head && z->node_of_writer[w] == NIL && !pick--)
				break;
		n->writer = w;
		z->node_of_writer[w] = i;
	}
	return ways;
}

/* One operation of a block's path: must not have ended before one earlier in the path started. */
static bool sweep(struct zones *z, uint32_t op, uint32_t *max_start, uint32_t *max_op)
{
	if (*max_op != NIL && lop_finish(z->p, op) < *max_start) {
		NOT_LIN(z->f, z->r, WHY_STALE, VAL_NONE, op, *max_op);
		return false;
	}
	return true;
}

static void widen(struct zones *z, struct block *b, uint32_t op, uint32_t *max_start, uint32_t *max_op)
{
	uint32_t s = lop_start(z->p, op), f = lop_finish(z->p, op);

	if (*max_op == NIL || s > *max_start) {
		*max_start = s;
		*max_op = op;
	}
	f = f == NEVER ? NEVER : f + 1;
	if (f < b->lo) {
		b->lo = f;
		b->lo_op = op;
	}
	if (b->hi_op == NIL || s + 1 > b->hi) {
		b->hi = s + 1;
		b->hi_op = op;
	}
}

static bool block_of(struct zones *z, uint32_t root, uint32_t *reached)
{
	struct block *b = &z->blocks[z->nblocks];
	uint32_t max_start = 0, max_op = NIL;

	*b = (struct block){.lo = root ? NEVER : 0, .lo_op = NIL, .hi_op = NIL, .node = root};
	for (uint32_t n = root; n != NIL; n = z->nodes[n].child) {
		uint32_t w = z->nodes[n].writer;
		++*reached;
		if (w != NIL) {
			if (!sweep(z, w, &max_start, &max_op))
				return false;
			widen(z, b, w, &max_start, &max_op);
		}
		for (uint32_t i = z->nodes[n].reads; i != NIL; i = z->next_read[i])
			if (!sweep(z, i, &max_start, &max_op))
				return false;
		for (uint32_t i = z->nodes[n].reads; i != NIL; i = z->next_read[i])
			widen(z, b, i, &max_start, &max_op);
	}
	if (b->hi_op != NIL)
		z->nblocks++;
	return true;
}

static int by_lo(const void *a, const void *b)
{
	const struct block *x = a, *y = b;

	return x->lo != y->lo ? (x->lo < y->lo ? -1 : 1) : x->node < y->node ? -1 : x->node > y->node;
}

static int by_place(const void *a, const void *b)
{
	const struct block *x = a, *y = b;

	if (x->at != y->at)
		return x->at < y->at ? -1 : 1;
	if ((x->lo < x->hi) != (y->lo < y->hi)) /* a backward zone at a forward one's beginning comes before it */
		return x->lo < x->hi ? 1 : -1;
	return x->hi != y->hi ? (x->hi < y->hi ? -1 : 1) : x->lo_op < y->lo_op ? -1 : x->lo_op > y->lo_op;
}

static void interleaved(struct zones *z, const struct block *a, const struct block *b)
{
	uint32_t w = z->nodes[0].label;

	if (a->lo_op == NIL) /* the initial state was seen after another value had been */
		NOT_LIN(z->f, z->r, WHY_STALE, w, b->lo_op, a->hi_op);
	else
		NOT_LIN(z->f, z->r, WHY_INTERLEAVED, VAL_NONE, a->lo_op, b->hi_op, b->lo_op, a->hi_op);
}

/* Place the blocks; false: some two conflict. */
static bool place(struct zones *z)
{
	struct block *fwd = xnewn(struct block, z->nblocks + 1);
	uint32_t n = 0;
	bool ok = true;

	for (uint32_t i = 0; i < z->nblocks; i++)
		if (z->blocks[i].lo < z->blocks[i].hi)
			fwd[n++] = z->blocks[i];
	qsort(fwd, n, sizeof *fwd, by_lo);
	for (uint32_t i = 0; i + 1 < n && ok; i++)
		if (fwd[i + 1].lo < fwd[i].hi) {
			interleaved(z, &fwd[i], &fwd[i + 1]);
			ok = false;
		}
	for (uint32_t i = 0; i < z->nblocks && ok; i++) {
		struct block *b = &z->blocks[i];
		uint32_t l = 0, r = n;
		b->at = b->lo < b->hi ? b->lo : b->hi;
		if (b->lo < b->hi)
			continue;
		while (l < r) { /* the last forward zone that begins before b's latest start */
			uint32_t mid = (l + r) / 2;
			if (fwd[mid].lo < b->hi)
				l = mid + 1;
			else
				r = mid;
		}
		if (!l || fwd[l - 1].hi <= b->hi)
			continue;
		b->at = fwd[l - 1].hi;
		if (b->at > b->lo) {
			interleaved(z, &fwd[l - 1], b);
			ok = false;
		}
	}
	free(fwd);
	return ok;
}

static void emit(struct zones *z)
{
	struct found *f = z->f;

	qsort(z->blocks, z->nblocks, sizeof *z->blocks, by_place);
	f->order = xnewn(uint32_t, z->p->n + 1);
	for (uint32_t i = 0; i < z->nblocks; i++) {
		const struct block *b = &z->blocks[i];
		if (b->node == NIL) {
			f->order[f->norder++] = b->lo_op;
			continue;
		}
		for (uint32_t n = b->node; n != NIL; n = z->nodes[n].child) {
			if (z->nodes[n].writer != NIL)
				f->order[f->norder++] = z->nodes[n].writer;
			for (uint32_t k = z->nodes[n].reads; k != NIL; k = z->next_read[k])
				f->order[f->norder++] = k;
		}
	}
	f->verdict = LINEARIZABLE;
}

/* With every node's writer known: blocks, zones, order. */
static bool decide(struct zones *z)
{
	const struct part *p = z->p;
	uint32_t reached = 0;

	z->nblocks = 0;
	for (uint32_t i = 0; i < z->nnodes; i++)
		if ((i == 0 || z->nodes[i].head) && !block_of(z, i, &reached))
			return false;
	if (reached < z->nnodes) {
		uint32_t i = 1;
		while (z->nodes[i].head || z->nodes[i].parent == 0)
			i++;
		NOT_LIN(z->f, z->r, WHY_CAS_CIRCLE, z->nodes[i].label, z->nodes[i].writer);
		return false;
	}
	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *l = &p->ops[i];
		if (l->readonly || l->unknown || z->node_of_writer[i] != NIL || (l->code == C_CAS && l->a == l->b))
			continue;
		z->blocks[z->nblocks++] = (struct block){
			.lo = lop_finish(p, i) == NEVER ? NEVER : lop_finish(p, i) + 1, .hi = lop_start(p, i) + 1,
			.lo_op = i, .hi_op = i, .node = NIL};
	}
	if (!place(z))
		return false;
	emit(z);
	return true;
}

static void run(struct zones *z)
{
	uint32_t ways = 1;

	if (z->list ? !versions_of_lists(z) : !versions_of_registers(z))
		return;
	if (!no_branches(z))
		return;
	for (uint32_t i = 0; i < ways && z->f->verdict != LINEARIZABLE; i++) {
		z->f->verdict = UNDECIDED;
		if (z->list && !(ways = assign(z, i)))
			return;
		if (ways > MAX_ASSIGNMENTS)
			return;
		decide(z);
	}
}

static void zones_clear(struct zones *z)
{
	free(z->nodes);
	free(z->next_read);
	free(z->next_writer);
	free(z->node_of_writer);
	free(z->blocks);
	map_clear(&z->writers);
	map_clear(&z->heads);
}

void monitor_zones(const struct part *p, struct found *f, struct reason *r)
{
	bool list = p->model == &model_append || p->model == &model_kv_append;

	if (list && p->initial != VAL_NONE && val_len(p->h->v, p->initial))
		return;
	for (int put_first = 1; put_first >= 0 && f->verdict == UNDECIDED; put_first--) {
		struct zones z = {.p = p, .f = f, .r = r, .list = list, .put_first = put_first};
		z.next_read = xnewn(uint32_t, p->n + 1);
		z.next_writer = xnewn(uint32_t, p->n + 1);
		z.node_of_writer = xmalloc((p->n + 1) * sizeof(uint32_t));
		memset(z.node_of_writer, 0xff, (p->n + 1) * sizeof(uint32_t));
		z.blocks = xnewn(struct block, p->n + 2);
		version_new(&z, NIL, VAL_NONE);
		if (!list) {
			struct machine m;
			machine_init(&m, p);
			z.nodes[0].label = p->model->initial(&m);
			machine_clear(&m);
		}
		versions_of_writers(&z);
		run(&z);
		if (f->verdict == NOT_LINEARIZABLE && z.guess)
			f->verdict = UNDECIDED;
		if (!z.guess)
			put_first = 0;
		zones_clear(&z);
	}
	if (f->verdict == LINEARIZABLE && !place_failed_cas(p, f)) {
		found_clear(f);
		f->verdict = UNDECIDED;
	}
}
