/* What a search needs to know before it begins: which operations are items, which are interchangeable, which need not be tried. */
#include "checker/search/search_int.h"

#include "base/map.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

struct entry {
	uint64_t at;
	uint32_t e;
};

static int by_event(const void *a, const void *b)
{
	const struct entry *x = a, *y = b;

	return x->at != y->at ? (x->at < y->at ? -1 : 1) : x->e < y->e ? -1 : x->e > y->e;
}

static void build_list(struct srch *s)
{
	uint32_t n = s->nitems, head = 2 * n, events = 0;
	struct entry *ev = xnewn(struct entry, 2 * (size_t)n + 1);

	s->list = xnewn(struct links, head + 1);
	s->list[head] = (struct links){head, head};
	for (uint32_t i = 0; i < n; i++) {
		const struct lop *l = lop_of(s, i);
		if (!s->p->realtime && s->npreds[i])
			continue;
		ev[events++] = (struct entry){s->p->realtime ? (uint64_t)l->call * 2 : i, i};
		if (has_return(s, i))
			ev[events++] = (struct entry){(uint64_t)l->ret * 2 + 1, n + i};
	}
	qsort(ev, events, sizeof *ev, by_event);
	for (uint32_t k = 0; k < events; k++) {
		uint32_t e = ev[k].e;
		s->list[e] = (struct links){.prev = s->list[head].prev, .next = head};
		relink_entry(s, e);
	}
	free(ev);
}

static bool same_arguments(const struct part *p, const struct lop *a, const struct lop *b)
{
	if (p->subs)
		return a->list == b->list && same_arguments(p->subs[a->list], &p->subs[a->list]->ops[a->nlist],
		                                            &p->subs[b->list]->ops[b->nlist]);
	return a->code == b->code && a->code != C_USER && a->a == b->a && a->b == b->b && a->n == b->n &&
	       a->t0 == b->t0 && a->nlist == b->nlist &&
	       (!a->nlist || !memcmp(p->words + a->list, p->words + b->list, a->nlist * sizeof *p->words));
}

/* Members of a class are in order of call, since the operations are. */
static void build_classes(struct srch *s, const bool *has_edge)
{
	const struct part *p = s->p;
	uint32_t *class_of = xmalloc((p->n + 1) * sizeof *class_of), nunknown = 0, at = 0;

	s->classes = xnewn(struct class, p->n + 1);
	for (uint32_t i = 0; i < p->n; i++) {
		uint32_t c = 0;
		class_of[i] = NEVER;
		if (!p->ops[i].unknown || has_edge[i])
			continue;
		while (c < s->nclasses && !same_arguments(p, &p->ops[s->classes[c].first], &p->ops[i]))
			c++;
		if (c == s->nclasses)
			s->classes[s->nclasses++].first = i;
		s->classes[c].count++;
		class_of[i] = c;
		nunknown++;
	}
	s->members = xnewn(uint32_t, nunknown + 1);
	for (uint32_t c = 0; c < s->nclasses; c++) {
		s->classes[c].first = at;
		at += s->classes[c].count;
		s->classes[c].count = 0;
	}
	for (uint32_t i = 0; i < p->n; i++)
		if (class_of[i] != NEVER) {
			struct class *c = &s->classes[class_of[i]];
			s->members[c->first + c->count++] = i;
		}
	free(class_of);
}

static void build_edges(struct srch *s, const uint32_t *item_of)
{
	const struct part *p = s->p;
	uint32_t n = s->nitems;

	s->npreds = xnewn(uint32_t, n + 1);
	s->succ_at = xnewn(uint32_t, n + 2);
	s->succ = xnewn(uint32_t, p->nedges + 1);
	for (size_t i = 0; i < p->nedges; i++) {
		s->npreds[item_of[p->edges[i].to]]++;
		s->succ_at[item_of[p->edges[i].from] + 1]++;
	}
	for (uint32_t i = 0; i < n; i++)
		s->succ_at[i + 1] += s->succ_at[i];
	uint32_t *fill = xmemdup(s->succ_at, (n + 1) * sizeof *fill);
	for (size_t i = 0; i < p->nedges; i++)
		s->succ[fill[item_of[p->edges[i].from]]++] = item_of[p->edges[i].to];
	free(fill);
}

/* Takes of elements that were put in once and that nobody else can have taken, and reads. */
static void find_eager(struct srch *s)
{
	const struct part *p = s->p;
	struct map puts = {0}, takes = {0}; /* how many, by key and value */
	bool *unsure = xcalloc(p->nsubs + 1, 1); /* by key */

	s->at_once = xcalloc(s->nitems + 1, 1);
	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *l = lop_of_key(p, i);
		uint32_t key = p->subs ? p->ops[i].list : 0;
		bool put = lop_puts(l);
		uint64_t what = (uint64_t)key << 32 | (put ? l->a : l->out);
		if (!put && !lop_takes(l) && l->code != C_PEEK) /* a peek needs the element to stay */
			continue;
		unsure[key] |= part_of_key(p, i)->initial != VAL_NONE || p->model->flags & M_LOOSE || (!put && l->out == VAL_NONE);
		map_increment(put ? &puts : &takes, what);
	}
	for (uint32_t i = 0; i < s->nitems; i++) {
		const struct lop *l = lop_of_key(p, s->item[i]);
		uint32_t key = p->subs ? p->ops[s->item[i]].list : 0;
		uint64_t what = (uint64_t)key << 32 | l->out;
		s->at_once[i] = p->ops[s->item[i]].readonly ||
		                (lop_takes(l) && !l->unknown && !unsure[key] && map_count(&puts, what) == 1 &&
		                 map_count(&takes, what) == 1);
	}
	map_clear(&puts);
	map_clear(&takes);
	free(unsure);
}

/*
 * Of operations that do the same with the same result, and can both be next, the one that returns first may as well be first: they could
 * change places. Only where nothing but real time orders them.
 */
static void find_alike(struct srch *s)
{
	const struct part *p = s->p;
	struct states kinds;

	if (!p->realtime || p->nedges || p->subs || !s->nitems)
		return;
	s->like = xnewn(uint32_t, s->nitems);
	s->soonest = xnewn(uint32_t, s->nitems);
	states_init(&kinds);
	for (uint32_t i = 0; i < s->nitems; i++) {
		const struct lop *l = &p->ops[s->item[i]];
		int64_t numbers[] = {l->n, l->t0, l->t1};
		uint32_t w[11] = {l->code, l->a, l->b, l->out, l->nlist || l->code == C_USER ? i + 1 : 0};
		memcpy(w + 5, numbers, sizeof numbers);
		s->like[i] = states_intern(&kinds, w, ARRAY_LEN(w));
	}
	states_clear(&kinds);
}

void search_build(struct srch *s)
{
	const struct part *p = s->p;
	bool *has_edge = xcalloc(p->n + 1, 1);
	uint32_t *item_of = xmalloc((p->n + 1) * sizeof *item_of);

	for (size_t i = 0; i < p->nedges; i++)
		has_edge[p->edges[i].from] = has_edge[p->edges[i].to] = true;
	s->item = xnewn(uint32_t, p->n + 1);
	s->optional = xcalloc(p->n + 1, 1);
	for (uint32_t i = 0; i < p->n; i++) {
		s->blind |= p->ops[i].blind;
		if (p->ops[i].unknown && !has_edge[i])
			continue;
		s->optional[s->nitems] = p->ops[i].unknown;
		s->nrequired += !p->ops[i].unknown;
		item_of[i] = s->nitems;
		s->item[s->nitems++] = i;
	}
	build_classes(s, has_edge);
	build_edges(s, item_of);
	build_list(s);
	find_eager(s);
	find_alike(s);
	s->bits = xnewn(uint64_t, s->nitems / 64 + 1);
	s->trail = xnewn(uint32_t, p->n + 1);
	s->key = xnewn(uint32_t, s->nitems / 32 + 2 * s->nclasses + 9);
	free(has_edge);
	free(item_of);
}
