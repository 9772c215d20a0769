/*
 * Queues, stacks and priority queues of unique values in which some takes ("dequeue") have an unknown outcome: each may have
 * taken one element that nobody else returned, at any time after its call, or none.
 *
 * Who took which does not matter, only how many elements can have gone so by when. So every such element gets a take of its own,
 * possible from the call of the first unknown one on; that is more than there can have been, and a monitor that finds no order
 * even so is right. In an order that it does find, the elements go only where something else could not happen otherwise. Where as
 * many unknown takes had been called by then, that is an order of the history. Where they had not, one of the elements went so far
 * must have gone by a later take: each of them is tried. Of queues it is known from the beginning who goes by which: those that
 * were certainly inside first.
 */
#include "checker/monitor/monitor.h"

#include "base/map.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum { MAX_TRIES = 2000, MAX_WORK = 30000000 /* operations looked at by the monitors */ };

/* An element that nobody returned. from: of the unknown takes in order of call, the first by which it may go; all of them: it stays. */
struct left {
	uint32_t put, from;
};

struct taking {
	const struct part *p;
	monitor_fn *exact; /* without such takes */
	uint32_t *takes, ntakes;
	struct left *left;
	uint32_t nleft;
	struct map no_of; /* value: 1 + its number in left */
	uint32_t end;     /* a position behind all */
	uint32_t tries;
	struct reason *r; /* of the first try, which allows most */
};

/* False: some value was put in twice. */
static bool find_left(struct taking *t)
{
	const struct part *p = t->p;
	struct map put = {0}; /* 1 + lop; taken: 0 */
	bool unique = true;

	for (uint32_t i = 0; i < p->n && unique; i++) {
		const struct lop *l = &p->ops[i];
		t->end = MAX(t->end, 1 + MAX(l->call, l->ret == NEVER ? 0 : l->ret));
		if (!lop_puts(l))
			continue;
		unique = !map_get(&put, l->a);
		map_put(&put, l->a, (void *)(uintptr_t)(i + 1ull));
	}
	for (uint32_t i = 0; i < p->n && unique; i++) {
		const struct lop *l = &p->ops[i];
		if (!lop_puts(l) && l->unknown)
			t->takes[t->ntakes++] = i;
		else if (!lop_puts(l) && map_get(&put, l->out))
			map_del(&put, l->out);
	}
	for (uint32_t i = 0; i < p->n && unique; i++)
		if (lop_puts(&p->ops[i]) && !p->ops[i].unknown && map_get(&put, p->ops[i].a))
			t->left[t->nleft++].put = i;
	map_clear(&put);
	return unique;
}

/* What the monitor is given: the history with a take for each element that is left, in order of call. of: lops of p; those takes
 * are of what they take. */
static void make_part(const struct taking *t, struct part *sub, uint32_t *of)
{
	const struct part *p = t->p;
	uint32_t *first = xmalloc((t->ntakes + 1) * sizeof *first), *next = xnewn(uint32_t, t->nleft + 1), k = 0;

	memset(first, 0xff, (t->ntakes + 1) * sizeof *first);
	for (uint32_t i = t->nleft; i-- > 0;) {
		next[i] = first[t->left[i].from];
		first[t->left[i].from] = i;
	}
	*sub = *p;
	sub->edges = NULL;
	sub->n = 0;
	sub->nedges = 0;
	sub->ops = xnewn(struct lop, p->n + t->nleft + 1);
	for (uint32_t i = 0; i <= p->n; i++) {
		if (i < p->n && (lop_puts(&p->ops[i]) || !p->ops[i].unknown)) {
			of[sub->n] = i;
			sub->ops[sub->n++] = p->ops[i];
			continue;
		}
		for (uint32_t x = first[k]; x != NEVER; x = next[x]) {
			struct lop l = p->ops[t->takes[0]];
			l.call = i < p->n ? p->ops[i].call : t->end;
			l.unknown = false;
			l.out = p->ops[t->left[x].put].a;
			of[sub->n] = t->left[x].put;
			sub->ops[sub->n++] = l;
		}
		k++;
	}
	free(first);
	free(next);
}

/* Takes of elements that nobody returned are none of the history: what follows from them has no simple reason. */
static void map_reason(const struct taking *t, const struct reason *from, const uint32_t *of, struct reason *to)
{
	*to = *from;
	for (uint32_t i = 0; i < from->nop; i++) {
		to->op[i] = of[from->op[i]];
		if (map_get(&t->no_of, t->p->ops[to->op[i]].a) && lop_puts(&t->p->ops[to->op[i]]))
			*to = (struct reason){.why = WHY_SEARCH, .value = VAL_NONE};
	}
}

/* The elements that went so, in order; a conflict: there was no take for the last of them at that time. */
struct gone {
	uint32_t *x, n;
	bool conflict;
};

/*
 * The order of `sub` with unknown takes only where what comes next needs them. high: by place, the earliest return from there on.
 * False: there is none of these takes for one of the elements.
 */
static bool take_late(const struct taking *t, const struct part *sub, const uint32_t *of, const struct found *s, const uint32_t *high,
                      struct found *f, struct gone *g)
{
	const struct part *p = t->p;
	const struct lop *any = &p->ops[t->takes[0]];
	struct machine m;
	state_t state;
	bool ok = true;

	machine_init(&m, p);
	state = p->model->initial(&m);
	for (uint32_t i = 0; i < s->norder && ok; i++) {
		const struct lop *l = &sub->ops[s->order[i]];
		state_t next;
		if (!lop_puts(l) && map_get(&t->no_of, l->out))
			continue;
		while ((next = p->model->step(&m, state, l)) == STATE_BAD && ok) {
			uint32_t x = (uint32_t)(uintptr_t)map_get(&t->no_of, next_taken(&m, state, any->code));
			ok = x && g->n <= t->ntakes;
			if (!ok)
				break;
			g->x[g->n++] = x - 1;
			g->conflict = g->n > t->ntakes || (p->realtime && p->ops[t->takes[g->n - 1]].call > high[i]);
			ok = !g->conflict;
			if (!ok)
				break;
			f->order[f->norder++] = t->takes[g->n - 1];
			state = p->model->step(&m, state, any);
		}
		f->order[f->norder++] = of[s->order[i]];
		state = next;
	}
	machine_clear(&m);
	return ok;
}

static void try_takes(struct taking *t, struct found *f);

/* One of the elements that went before there were as many takes went later: by the last of those takes, or not at all. */
static void try_later(struct taking *t, const struct gone *g, struct found *f)
{
	uint32_t from = g->n - 1;

	f->verdict = NOT_LINEARIZABLE;
	if (from == t->ntakes && !t->p->realtime) { /* there is no later */
		f->verdict = UNDECIDED;
		return;
	}
	for (uint32_t i = g->n; i-- > 0 && f->verdict == NOT_LINEARIZABLE;) {
		uint32_t old = t->left[g->x[i]].from;
		if (old >= from)
			continue;
		t->left[g->x[i]].from = from;
		try_takes(t, f);
		t->left[g->x[i]].from = old;
	}
}

static void try_takes(struct taking *t, struct found *f)
{
	const struct part *p = t->p;
	struct gone g = {.x = xnewn(uint32_t, t->ntakes + 2)};
	uint32_t *of = xnewn(uint32_t, p->n + t->nleft + 1), *high;
	struct part sub;
	struct found s = {.verdict = UNDECIDED};
	struct reason why = {.value = VAL_NONE};

	f->verdict = UNDECIDED;
	make_part(t, &sub, of);
	if (t->tries++ < MAX_TRIES && (uint64_t)t->tries * sub.n < MAX_WORK)
		t->exact(&sub, &s, &why);
	if (s.verdict == NOT_LINEARIZABLE) {
		f->verdict = NOT_LINEARIZABLE;
		if (t->tries == 1)
			map_reason(t, &why, of, t->r);
	} else if (s.verdict == LINEARIZABLE) {
		high = xnewn(uint32_t, s.norder + 1);
		high[s.norder] = NEVER;
		for (uint32_t i = s.norder; i-- > 0;)
			high[i] = MIN(high[i + 1], lop_finish(&sub, s.order[i]));
		f->order = xnewn(uint32_t, p->n + 1);
		f->norder = 0;
		if (take_late(t, &sub, of, &s, high, f, &g)) {
			f->verdict = LINEARIZABLE;
		} else {
			free(f->order);
			f->order = NULL;
			f->norder = 0;
		}
		free(high);
	}
	free(s.order);
	free(sub.ops);
	free(of);
	if (g.conflict)
		try_later(t, &g, f);
	free(g.x);
}

static int by_u64(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return x < y ? -1 : x > y;
}

/* What was inside first left first: the first of them by the first take, and so on. */
static void assign_in_order(struct taking *t)
{
	uint64_t *k = xnewn(uint64_t, t->nleft + 1);

	for (uint32_t i = 0; i < t->nleft; i++)
		k[i] = (uint64_t)lop_finish(t->p, t->left[i].put) << 32 | t->left[i].put;
	qsort(k, t->nleft, sizeof *k, by_u64);
	for (uint32_t i = 0; i < t->nleft; i++)
		t->left[i] = (struct left){.put = (uint32_t)k[i], .from = MIN(i, t->ntakes)};
	free(k);
}

void monitor_takes(const struct part *p, struct found *f, struct reason *r, monitor_fn *exact)
{
	struct taking t = {.p = p, .exact = exact, .r = r};
	bool any = false;

	for (uint32_t i = 0; i < p->n && !any; i++)
		any = p->ops[i].unknown && !lop_puts(&p->ops[i]);
	if (!any || (p->initial != VAL_NONE && val_len(p->h->v, p->initial))) {
		exact(p, f, r);
		return;
	}
	t.takes = xnewn(uint32_t, p->n + 1);
	t.left = xnewn(struct left, p->n + 1);
	if (find_left(&t)) {
		if (p->model == &model_queue)
			assign_in_order(&t);
		for (uint32_t i = 0; i < t.nleft; i++)
			map_put(&t.no_of, p->ops[t.left[i].put].a, (void *)(uintptr_t)(i + 1ull));
		try_takes(&t, f);
	}
	map_clear(&t.no_of);
	free(t.takes);
	free(t.left);
}
