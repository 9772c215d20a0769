#include "checker/txn/topo.h"

#include <stdlib.h>

void topo_init(struct topo *g, uint32_t nodes, const struct gedge *edges, uint32_t nedges)
{
	*g = (struct topo){.n = nodes};
	g->out_at = xnewn(uint32_t, nodes + 1);
	g->in_at = xnewn(uint32_t, nodes + 1);
	g->pos = xnewn(uint32_t, nodes + 1);
	g->out = xnewn(uint32_t, nedges + 1);
	g->out_key = xnewn(uint32_t, nedges + 1);
	g->out_kind = xnewn(uint8_t, nedges + 1);
	g->in = xnewn(uint32_t, nedges + 1);
	for (uint32_t i = 0; i < nedges; i++) {
		g->out_at[edges[i].from]++;
		g->in_at[edges[i].to]++;
	}
	for (uint32_t v = 0; v < nodes; v++) {
		g->out_at[v + 1] += g->out_at[v];
		g->in_at[v + 1] += g->in_at[v];
	}
	for (uint32_t i = nedges; i-- > 0;) {
		uint32_t k = --g->out_at[edges[i].from];
		g->out[k] = edges[i].to;
		g->out_key[k] = edges[i].key;
		g->out_kind[k] = edges[i].kind;
		g->in[--g->in_at[edges[i].to]] = edges[i].from;
	}
}

void topo_prepare(struct topo *g)
{
	g->node = xnewn(struct topo_node, g->n + 1);
	for (uint32_t v = 0; v < g->n; v++)
		g->node[v].first_out = g->node[v].first_in = NIL;
}

void topo_clear(struct topo *g)
{
	free(g->out_at);
	free(g->out);
	free(g->out_key);
	free(g->out_kind);
	free(g->in_at);
	free(g->in);
	free(g->pos);
	free(g->node);
	free(g->added.at);
	free(g->moved.at);
	free(g->queue.at);
	free(g->postponed.at);
	free(g->sorted.at);
}

static void start_search(struct topo *g)
{
	if (++g->visit)
		return;
	for (uint32_t v = 0; v < g->n; v++)
		g->node[v].visit = 0;
	g->visit = 1;
}

static inline void visit(struct topo *g, uint32_t v, uint32_t parent, uint32_t via)
{
	struct topo_node *node = &g->node[v];

	if (node->visit == g->visit)
		return;
	node->visit = g->visit;
	node->parent = parent;
	node->via = via;
	*ARRAY_ADD(g->queue) = v;
}

/* Breadth first. An added edge is taken only when the fixed ones are exhausted, so that a path needs few choices. */
bool topo_reaches(struct topo *g, uint32_t from, uint32_t to, uint32_t limit)
{
	uint32_t bound = g->pos[to], head = 0, taken = 0;

	if (g->pos[from] > bound)
		return false;
	start_search(g);
	g->queue.n = g->postponed.n = 0;
	visit(g, from, NIL, NIL);
	while (g->node[to].visit != g->visit) {
		uint32_t v;
		if (head == g->queue.n) {
			if (taken == g->postponed.n)
				return false;
			v = g->postponed.at[taken++];
			visit(g, g->added.at[v].edge.to, g->added.at[v].edge.from, v);
			continue;
		}
		v = g->queue.at[head++];
		g->steps += 1 + g->out_at[v + 1] - g->out_at[v];
		for (uint32_t k = g->out_at[v]; k < g->out_at[v + 1]; k++)
			if (g->pos[g->out[k]] <= bound)
				visit(g, g->out[k], v, NIL);
		for (uint32_t k = g->node[v].first_out; k != NIL; k = g->added.at[k].next_out, g->steps++)
			if (g->added.at[k].choice < limit && g->pos[g->added.at[k].edge.to] <= bound)
				*ARRAY_ADD(g->postponed) = k;
	}
	return true;
}

/* Appends to the queue the nodes after position `bound` that reach v. */
static void collect_ancestors(struct topo *g, uint32_t v, uint32_t bound)
{
	uint32_t head = g->queue.n;

	visit(g, v, NIL, NIL);
	while (head < g->queue.n) {
		v = g->queue.at[head++];
		g->steps += 1 + g->in_at[v + 1] - g->in_at[v];
		for (uint32_t k = g->in_at[v]; k < g->in_at[v + 1]; k++)
			if (g->pos[g->in[k]] > bound)
				visit(g, g->in[k], NIL, NIL);
		for (uint32_t k = g->node[v].first_in; k != NIL; k = g->added.at[k].next_in, g->steps++)
			if (g->pos[g->added.at[k].edge.from] > bound)
				visit(g, g->added.at[k].edge.from, NIL, NIL);
	}
}

static int ascending(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return x < y ? -1 : x > y;
}

static void sort(uint64_t *x, uint32_t n)
{
	if (n > 32) {
		qsort(x, n, sizeof *x, ascending);
		return;
	}
	for (uint32_t i = 1; i < n; i++) {
		uint64_t item = x[i];
		uint32_t k = i;
		for (; k && x[k - 1] > item; k--)
			x[k] = x[k - 1];
		x[k] = item;
	}
}

/* The queue holds `descendants` nodes and then the ancestors. The ancestors get the lowest of all their positions. */
static void reorder(struct topo *g, uint32_t descendants)
{
	uint32_t n = g->queue.n, d = 0, a = descendants;
	uint64_t *x;

	g->sorted.n = 0;
	for (uint32_t i = 0; i < n; i++)
		*ARRAY_ADD(g->sorted) = (uint64_t)g->pos[g->queue.at[i]] << 32 | g->queue.at[i];
	x = g->sorted.at;
	sort(x, descendants);
	sort(x + descendants, n - descendants);
	for (uint32_t i = 0; i < n; i++) {
		uint32_t v = (uint32_t)x[(i + descendants) % n];
		g->pos[v] = (uint32_t)(x[a == n || (d < descendants && x[d] < x[a]) ? d++ : a++] >> 32);
		*ARRAY_ADD(g->moved) = v;
	}
	g->steps += 8 * (uint64_t)n;
}

bool topo_add(struct topo *g, struct gedge edge, uint32_t choice)
{
	struct topo_node *from = &g->node[edge.from], *to = &g->node[edge.to];

	g->moved.n = 0;
	if (g->pos[edge.from] >= g->pos[edge.to]) {
		uint32_t descendants;
		if (topo_reaches(g, edge.to, edge.from, NIL))
			return false;
		descendants = g->queue.n;
		collect_ancestors(g, edge.from, g->pos[edge.to]);
		reorder(g, descendants);
	}
	*ARRAY_ADD(g->added) = (struct added_edge){edge, choice, from->first_out, to->first_in};
	from->first_out = to->first_in = g->added.n - 1;
	return true;
}

void topo_undo(struct topo *g, uint32_t choice)
{
	while (g->added.n && g->added.at[g->added.n - 1].choice >= choice) {
		const struct added_edge *e = &g->added.at[--g->added.n];
		g->node[e->edge.from].first_out = e->next_out;
		g->node[e->edge.to].first_in = e->next_in;
	}
}

/* Of parallel fixed edges, the one whose kind the most levels forbid in a cycle. */
struct gedge topo_path_edge(const struct topo *g, uint32_t v)
{
	struct gedge best = {.from = g->node[v].parent, .to = v, .kind = UINT8_MAX};

	if (g->node[v].via != NIL)
		return g->added.at[g->node[v].via].edge;
	for (uint32_t k = g->out_at[best.from]; k < g->out_at[best.from + 1]; k++)
		if (g->out[k] == v && g->out_kind[k] < best.kind) {
			best.kind = g->out_kind[k];
			best.key = g->out_key[k];
		}
	return best;
}
