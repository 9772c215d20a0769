/*
 * The failing history becomes smaller: what may be left out (leave_out.c) is, if what is left still fails.
 */
#include "checker/linear/shrink.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum { PREFIX_CONFIGS = 1000000, TEST_COST = 200, TEST_BEGIN = 100, TEST_MEMORY = 1024, MAX_PASSED = 1 << 25 };
#define MAX_WORK 1000000000ull /* operations looked at; a test costs TEST_COST for each, for each configuration, and TEST_BEGIN times */

/* The edges of what is kept; to: their new numbers. */
static void sub_edges(struct part *sub, const struct part *p, const uint32_t *to)
{
	struct order_graph all = {.edges = p->edges, .n = p->nedges}, left = {0};

	if (p->nedges)
		sub->edges_lost |= !order_among(&left, &all, to, p->n, MAX_PASSED / (sub->n + 1));
	for (size_t i = 0; i < left.n; i++)
		left.edges[i] = (struct edge){to[left.edges[i].from], to[left.edges[i].to]};
	sub->edges = left.edges;
	sub->nedges = left.n;
}

void part_sub(struct part *sub, const struct part *p, const bool *keep, uint32_t *map)
{
	uint32_t *to = xmalloc((p->n + 1) * sizeof *to);

	*sub = *p;
	sub->ops = xnewn(struct lop, p->n + 1);
	sub->n = 0;
	for (uint32_t i = 0; i < p->n; i++) {
		to[i] = OP_NONE;
		if (!keep[i])
			continue;
		to[i] = sub->n;
		if (map)
			map[sub->n] = i;
		sub->ops[sub->n++] = p->ops[i];
	}
	sub_edges(sub, p, to);
	free(to);
}

void part_sub_clear(struct part *sub)
{
	free(sub->ops);
	free(sub->edges);
}

/* A larger budget for the verdict is one for the explanation. */
static uint64_t generosity(const struct linear_options *opt)
{
	return MIN(MAX(opt->configs / DEFAULT_CONFIGS, 1ull), 1000000ull);
}

uint64_t test_configs(const struct linear_options *opt, uint64_t visited)
{
	return generosity(opt) * MIN(MAX(2 * visited, (uint64_t)TEST_CONFIGS), (uint64_t)PREFIX_CONFIGS);
}

/* Each key has half of what those before it have left of two budgets, and always enough for a short history. */
bool go_on(const struct shrinker *s, uint64_t more)
{
	enum { LEAST_SHARE = 50 };
	uint64_t all = generosity(s->opt) * MAX_WORK;

	return s->work + more < all - MIN(s->spent / 2, all - all / LEAST_SHARE) && !s->expired;
}

struct limits test_limits(const struct shrinker *s, const struct part *p)
{
	size_t memory = MIN(TEST_MEMORY * (size_t)p->n, s->opt->memory);

	return (struct limits){.configs = s->configs + 4ull * p->n, .memory = MAX(memory, MAX(s->opt->memory / 16, 8u << 20)),
	                       .expired = s->opt->expired, .arg = s->opt->arg};
}

bool longest_order(const struct shrinker *s, const struct part *failing, struct found *f)
{
	struct part p = *failing;
	struct limits lim = test_limits(s, &p);
	bool certain;

	p.ops = xmemdup(p.ops, p.n * sizeof *p.ops);
	for (uint32_t i = 0; i < p.n && !p.realtime; i++)
		p.ops[i].ret = p.ops[i].op; /* they are tried in the order of the file */
	/* One search finds how long it can be, a second one stops there: remembering every order on the way would take their square. */
	lim.spare = 1;
	search(&p, &lim, f);
	certain = f->verdict != UNDECIDED;
	if (f->verdict != LINEARIZABLE) {
		lim.spare += f->left;
		found_clear(f);
		search(&p, &lim, f);
	}
	free(p.ops);
	return certain && f->verdict == LINEARIZABLE;
}

enum verdict test_part(struct shrinker *s, const struct part *p)
{
	struct limits lim = test_limits(s, p);
	struct found f;
	struct reason why;
	enum verdict v;
	bool by_monitor;

	s->expired = lim.expired && lim.expired(lim.arg);
	s->work += TEST_BEGIN * TEST_COST + s->p->n + 10 * (s->p->nedges + p->nedges);
	s->work += (uint64_t)p->n * TEST_COST + saturate_cost(p);
	decide(p, &lim, &f, &why, &by_monitor);
	s->work += f.visited * TEST_COST;
	v = f.verdict;
	if (v == NOT_LINEARIZABLE)
		s->configs = test_configs(s->opt, f.visited);
	s->undecided |= v == UNDECIDED || (v == LINEARIZABLE && p->edges_lost);
	found_clear(&f);
	return v;
}

bool keep_fails(struct shrinker *s)
{
	struct part sub;
	enum verdict v;

	part_sub(&sub, s->p, s->keep, NULL);
	v = test_part(s, &sub);
	part_sub_clear(&sub);
	return v == NOT_LINEARIZABLE;
}

/* Leave out what can be left out: first in halving chunks, then one group at a time until nothing changes. */
static void shrink_chunks(struct shrinker *s, struct leaving *l)
{
	const struct part *p = s->p;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < p->n; i++)
		kept += s->keep[i];
	for (uint32_t chunk = kept / 2; chunk > 8 && go_on(s, l->work); chunk /= 2) {
		leaving_refresh(l);
		for (uint32_t from = 0; from < p->n && go_on(s, l->work); from += chunk) {
			bool *old = xmemdup(s->keep, p->n + 1), any = false;
			for (uint32_t i = from; i < MIN(from + chunk, p->n); i++)
				if (s->keep[i] && leave_out(l, i))
					for (uint32_t k = 0; k < l->n; k++) {
						s->keep[l->group[k]] = false;
						any = true;
					}
			if (any && !keep_fails(s))
				memcpy(s->keep, old, p->n + 1);
			free(old);
		}
	}
}

bool shrink(struct shrinker *s)
{
	const struct part *p = s->p;
	struct leaving l;
	bool elements = p->n && !p->subs && (lop_puts(&p->ops[0]) || lop_takes(&p->ops[0]));
	bool changed = true, done, *tried = xcalloc(p->n + 1, 1);

	leaving_init(&l, p, s->keep);
	shrink_chunks(s, &l);
	s->undecided = false;
	while (changed && go_on(s, l.work)) {
		changed = false;
		l.copies = p->model == &model_queue && !l.copies; /* in turns */
		leaving_refresh(&l);
		memset(tried, 0, p->n + 1);
		for (uint32_t i = p->n; i-- > 0 && go_on(s, l.work);) {
			if (!s->keep[i] || tried[i] || !leave_out(&l, i))
				continue;
			for (uint32_t k = 0; k < l.n; k++)
				s->keep[l.group[k]] = false;
			if (keep_fails(s)) {
				changed = true;
				s->undecided = false; /* what was tried before is tried again */
				continue;
			}
			for (uint32_t k = 0; k < l.n; k++) {
				s->keep[l.group[k]] = true;
				tried[l.group[k]] = elements && !l.copies; /* each would take the same with it */
			}
		}
		changed |= l.copies;
	}
	done = go_on(s, l.work) && !s->undecided;
	leaving_clear(&l);
	free(tried);
	return done;
}

