/*
 * Causally consistent registers, by the bad patterns of Bouajjani, Enea, Guerraoui and Hamza (2017): a read of a value
 * that was not written, a cycle in the causal order, and a read of a value that its causal past has overwritten.
 * Replicas need not agree on the order of concurrent writes.
 */
#include "checker/weak/workload.h"

#include "checker/txn/causality.h"

#include <stdlib.h>

enum { STEPS_PER_CONFIGURATION = 64, EXAMPLES_TRIED = 16 };

struct registers {
	struct causality c;
	bool starts_at_zero; /* Jepsen's workload, which has read-init */
};

static bool is_initial(const struct analyst *x, const struct registers *r, val value)
{
	if (value == VAL_NULL || (x->h->native && value == VAL_EMPTY_STRING))
		return true;
	return x->opt->initial == VAL_NONE ? r->starts_at_zero && value == VAL_ZERO : value == x->opt->initial;
}

/* The writes of one value to one key. */
struct writers {
	uint32_t op; /* one that did not fail, if there is one */
	uint32_t n;  /* of those that did not fail */
};

static void add_read(struct analyst *x, struct registers *r, uint32_t read, const struct writers *w)
{
	const struct history *h = x->h;
	const struct op *o = &h->ops[read];
	bool initial = is_initial(x, r, o->out);
	uint32_t ops[] = {w ? w->op : NIL, read}, sources = (w ? w->n : 0) + initial;

	if (sources > 1) {
		cannot_decide(x, o->key,
			      "the read on line %u returned %s, which has several sources; write each value once",
			      o->ret_line, show(h, o->out).text);
	} else if (sources) {
		*ARRAY_ADD(r->c.reads) = (struct causal_read){read, r->c.nkeys, initial ? NIL : w->op};
		if (!initial)
			*ARRAY_ADD(r->c.edges) = (struct gedge){w->op, read, EDGE_WR, r->c.nkeys};
	} else if (w) {
		WRONG(x->a, "aborted", ops, "the read on line %u returned %s, whose write (line %u) failed",
		      o->ret_line, show(h, o->out).text, h->ops[w->op].line);
	} else {
		found_wrong(x->a, "unexpected", 1, &read, "the read on line %u returned %s, which no operation wrote",
			    o->ret_line, show(h, o->out).text);
	}
}

/* A write with an unknown outcome is in a read's past only if it was read. */
static int add_key(const struct key_ops *k, void *arg)
{
	struct registers *r = arg;
	struct writers *all = xnewn(struct writers, k->n);
	struct map by_value = {0};

	for (uint32_t i = 0; i < k->n; i++) {
		const struct op *o = key_op(k, i);
		struct writers *w;
		if (o->reads)
			continue;
		if (!(w = map_get(&by_value, o->in))) {
			map_put(&by_value, o->in, w = &all[i]);
			w->op = k->op[i];
		}
		if (o->status == OP_FAILED)
			continue;
		*w = (struct writers){k->op[i], w->n + 1};
		*ARRAY_ADD(r->c.writes) = (struct causal_write){k->op[i], r->c.nkeys};
	}
	for (uint32_t i = 0; i < k->n; i++)
		if (key_op(k, i)->reads && key_op(k, i)->status == OP_OK)
			add_read(k->x, r, k->op[i], map_get(&by_value, key_op(k, i)->out));
	r->c.nkeys++;
	map_clear(&by_value);
	free(all);
	return 0;
}

/* "after" edges from a write with an unknown outcome are left out: it need not have happened. */
static int add_order(struct analyst *x, struct causality *c)
{
	const struct op *ops = x->h->ops;
	struct order_graph g;
	int r = order_build(&g, x->h, ORDER_PROCESS | ORDER_EXPLICIT, x->e);

	for (size_t i = 0; i < g.n && !r; i++) {
		const struct edge *e = &g.edges[i];
		bool same = ops[e->from].process == ops[e->to].process && ops[e->to].process != VAL_NULL;
		if (ops[e->from].status == OP_OK || ops[e->from].status == OP_FAILED || ops[e->from].reads)
			*ARRAY_ADD(c->edges) = (struct gedge){e->from, e->to, same ? EDGE_PROCESS : EDGE_REALTIME, NIL};
	}
	order_clear(&g);
	return r;
}

/* Appends the heads of the edges. */
static void add_path(numbers *ops, const edge_list *path)
{
	for (uint32_t i = 0; i < path->n; i++)
		*ARRAY_ADD(*ops) = path->at[i].to;
}

static void report_cycle(struct analyst *x, const struct causality *c)
{
	edge_list cycle = {0};
	numbers ops = {0};
	const struct gedge *wr;

	topo_short_cycle(&c->g, &cycle);
	for (wr = cycle.at; wr->kind != EDGE_WR;)
		wr++;
	add_path(&ops, &cycle);
	found_wrong(x->a, "causal-cycle", ops.n, ops.at,
		    "the read on line %u returned %s, but is in the causal past of its write (line %u)",
		    x->h->ops[wr->to].ret_line, show(x->h, x->h->ops[wr->to].out).text, x->h->ops[wr->from].line);
	free(cycle.at);
	free(ops.at);
}

/* The causal chain from the write that was read, through the one that overwrote it, to the read. */
static numbers chain_of(const struct causality *c, const struct missed_write *m)
{
	const struct causal_read *r = &c->reads.at[m->read];
	edge_list before = {0}, after = {0};
	numbers ops = {0};

	*ARRAY_ADD(ops) = r->writer == NIL ? m->writer : r->writer;
	topo_shortest_path(&c->g, ops.at[0], m->writer, &before);
	topo_shortest_path(&c->g, m->writer, r->node, &after);
	add_path(&ops, &before);
	add_path(&ops, &after);
	free(before.at);
	free(after.at);
	return ops;
}

static void report_overwritten(struct analyst *x, const struct causality *c)
{
	const struct op *ops = x->h->ops, *read, *write;
	const struct missed_write *best = c->missed.at;
	numbers shortest = chain_of(c, best);
	bool *stale = xnewn(bool, c->reads.n);
	uint64_t count = 0;

	for (uint32_t i = 0; i < c->missed.n; i++) {
		count += !stale[c->missed.at[i].read];
		stale[c->missed.at[i].read] = true;
	}
	for (uint32_t i = 1; i < MIN(c->missed.n, EXAMPLES_TRIED); i++) {
		numbers chain = chain_of(c, &c->missed.at[i]);
		bool shorter = chain.n < shortest.n;
		free(shorter ? shortest.at : chain.at);
		if (shorter) {
			shortest = chain;
			best = &c->missed.at[i];
		}
	}
	read = &ops[c->reads.at[best->read].node];
	write = &ops[best->writer];
	found_wrong(x->a, "overwritten", shortest.n, shortest.at,
		    "the read on line %u returned %s, but the write of %s (line %u) in its causal past overwrote that",
		    read->ret_line, show(x->h, read->out).text, show(x->h, write->in).text, write->line);
	x->a->finding[x->a->n - 1].count = count;
	free(shortest.at);
	free(stale);
}

static void check_reads(struct analyst *x, struct causality *c)
{
	const struct linear_options *l = x->opt->limits;
	struct limits limits = {.memory = l->memory, .expired = l->expired, .arg = l->arg};
	uint64_t configs = MIN(l->configs ? l->configs : DEFAULT_CONFIGS, UINT64_MAX / STEPS_PER_CONFIGURATION);
	struct order_budget budget = {.steps = configs * STEPS_PER_CONFIGURATION, .limits = &limits};

	if (!causality_sort(c)) {
		report_cycle(x, c);
		return;
	}
	causality_find_missed(c, &budget);
	if (!causality_keep_overwrites(c, &budget) || budget.exhausted)
		cannot_decide(x, VAL_NULL, "the check reached -%s", budget.exhausted);
	if (c->missed.n)
		report_overwritten(x, c);
}

static int analyse_causal(struct analyst *x)
{
	struct registers r = {.c.nodes = x->h->n};
	int failed;

	for (uint32_t i = 0; i < x->h->n; i++)
		r.starts_at_zero |= val_named(x->h->v, x->h->ops[i].f, "read-init");
	failed = each_key(x, add_key, &r) || add_order(x, &r.c);
	if (!failed)
		check_reads(x, &r.c);
	causality_clear(&r.c);
	return failed ? -1 : 0;
}

static const char *const fs[] = {"read", "read-init", "write", NULL};
static const enum completes with[] = {WITH_VALUE, WITH_VALUE, WITH_NOTHING};
const struct model model_causal_register = {
	.name = "causal-register",
	.about = "causally consistent registers, with values written once: no read misses its causal past",
	.fs = fs,
	.with = with,
	.flags = M_ANALYSIS | M_KEYED,
	.analyse = analyse_causal};
