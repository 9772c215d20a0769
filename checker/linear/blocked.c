/*
 * What a search found impossible, in words: of the smallest failing history every order is tried again. Where an operation fits into
 * none, it is told what was there whenever it could have taken effect; where each fits but some two never do together, those two are;
 * and else where the longest order ends, and why nothing can come next.
 */
#include "checker/linear/blocked.h"

#include "checker/linear/plain.h"
#include "checker/linear/words.h"

#include "checker/search/confcache.h"
#include "checker/model/persist.h"

#include "base/mem.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_OPS = 4096, MAX_CONFIGS = 300000, MAX_SEEN = 3, MAX_TRIES = 8, CACHE = 64 << 20, MAX_LOOKED = 10000000 };

/* What an operation met when it was its turn and it was impossible: of takes the element that would have come out, else the state. */
struct attempts {
	uint32_t what[MAX_SEEN];
	uint32_t n; /* MAX_SEEN + 1: more */
	bool fits;  /* it could take effect somewhere */
};

/* Operations are numbered in order of their calls here. */
struct trial {
	const struct part *p;
	struct machine m;
	uint32_t *lop, words;
	uint64_t *done, *before, *behind; /* sets; by operation: those that the edges put before and behind it */
	uint32_t one;                     /* the operation of which it is asked with which others it fits */
	bool *with;                       /* those */
	struct attempts *at, *after_one;  /* after_one: only when that one had taken effect */
	uint32_t *path, npath, *longest, nlongest, most, nrequired; /* most: how many of those that did happen are in the longest order */
	struct confcache seen;
	uint32_t *key, nconfigs, looked; /* operations looked at */
};

static bool too_many(const struct trial *t)
{
	return t->nconfigs >= MAX_CONFIGS || t->looked >= MAX_LOOKED;
}

static const struct lop *op(const struct trial *t, uint32_t i)
{
	return &t->p->ops[t->lop[i]];
}

/* The machine, state and operation of the key that it is about. */
static struct machine *own(struct trial *t, const struct lop **l, state_t *s)
{
	uint32_t k = (*l)->list;

	if (!t->p->subs)
		return &t->m;
	*s = array_get(&t->m.st, *s, t->p->nsubs, k);
	*l = &t->p->subs[k]->ops[(*l)->nlist];
	return &t->m.subs[k];
}

static void attempted(struct trial *t, struct attempts *a, const struct lop *l, state_t s)
{
	struct machine *m = own(t, &l, &s);
	uint32_t what = lop_takes(l) || l->code == C_PEEK ? next_taken(m, s, l->code) : s;

	for (uint32_t i = 0; i < a->n && i < MAX_SEEN; i++)
		if (a->what[i] == what)
			return;
	if (a->n < MAX_SEEN)
		a->what[a->n] = what;
	a->n += a->n <= MAX_SEEN;
}

static bool seen(struct trial *t, uint32_t from, state_t s)
{
	uint32_t n = 0, *k = t->key, last = t->words;

	k[n++] = s;
	k[n++] = from;
	while (last > from / 64 && !t->done[last - 1])
		last--;
	for (uint32_t w = from / 64; w < last; w++) {
		k[n++] = (uint32_t)t->done[w];
		k[n++] = (uint32_t)(t->done[w] >> 32);
	}
	return !confcache_add(&t->seen, k, n);
}

/* Edges: all before it that did happen are over, and nothing behind it is. */
static bool its_turn(const struct trial *t, uint32_t i)
{
	for (uint32_t w = 0; t->before && w < t->words; w++)
		if (t->before[i * t->words + w] & ~t->done[w] || t->behind[i * t->words + w] & t->done[w])
			return false;
	return true;
}

static void took_effect(struct trial *t, uint32_t i)
{
	t->at[i].fits = true;
	t->path[t->npath++] = i;
	if (t->one != NEVER && in_set(t->done, t->one))
		t->with[i] = true;
	for (uint32_t k = 0; i == t->one && k < t->npath; k++)
		t->with[t->path[k]] = true;
	add_to(t->done, i);
}

/* from: all operations before it are over. */
static void try_orders(struct trial *t, uint32_t from, uint32_t required, state_t s)
{
	const struct part *p = t->p;
	uint32_t bound = NEVER;

	while (from < p->n && in_set(t->done, from))
		from++;
	if (too_many(t) || seen(t, from, s))
		return;
	t->nconfigs++;
	if (required > t->most || !t->nlongest) {
		t->most = required;
		t->nlongest = t->npath;
		memcpy(t->longest, t->path, t->npath * sizeof *t->path);
	}
	for (uint32_t i = from; i < p->n && !too_many(t); i++) {
		const struct lop *l = op(t, i);
		state_t next;
		t->looked++;
		if (in_set(t->done, i))
			continue;
		if (p->realtime && l->call > bound)
			break;
		bound = MIN(bound, l->ret);
		if (!its_turn(t, i))
			continue;
		next = p->model->step(&t->m, s, l);
		if (next == STATE_BAD) {
			attempted(t, &t->at[i], l, s);
			if (t->one != NEVER && in_set(t->done, t->one))
				attempted(t, &t->after_one[i], l, s);
			continue;
		}
		if (next == s && l->unknown)
			continue;
		took_effect(t, i);
		try_orders(t, from, required + !l->unknown, next);
		take_out(t->done, i);
		t->npath--;
	}
}

/* Unknown operations need not take effect, so nothing waits for them; what is before them is still before all behind. */
static void close_edges(struct trial *t, const uint32_t *no)
{
	const struct part *p = t->p;
	uint32_t n = p->n, words = t->words;

	t->before = xnewn(uint64_t, (size_t)n * words);
	t->behind = xnewn(uint64_t, (size_t)n * words);
	for (size_t e = 0; e < p->nedges; e++)
		add_to(t->before + (size_t)no[p->edges[e].to] * words, no[p->edges[e].from]);
	for (uint32_t k = 0; k < n; k++)
		for (uint32_t i = 0; i < n; i++)
			for (uint32_t w = 0; in_set(t->before + (size_t)i * words, k) && w < words; w++)
				t->before[(size_t)i * words + w] |= t->before[(size_t)k * words + w];
	for (uint32_t i = 0; i < n; i++)
		for (uint32_t k = 0; k < n; k++)
			if (in_set(t->before + (size_t)i * words, k))
				add_to(t->behind + (size_t)k * words, i);
	for (uint32_t k = 0; k < n; k++)
		for (uint32_t i = 0; op(t, k)->unknown && i < n; i++)
			take_out(t->before + (size_t)i * words, k);
}

static int by_call(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return x < y ? -1 : x > y;
}

static void trial_init(struct trial *t, const struct part *p)
{
	uint32_t n = p->n, *no = xnewn(uint32_t, n + 1);
	uint64_t *calls = xnewn(uint64_t, n + 1);

	*t = (struct trial){.p = p, .words = n / 64 + 1, .one = NEVER};
	t->lop = xnewn(uint32_t, n + 1);
	for (uint32_t i = 0; i < n; i++)
		calls[i] = (uint64_t)(p->realtime ? p->ops[i].call : 0) << 32 | i;
	qsort(calls, n, sizeof *calls, by_call);
	for (uint32_t i = 0; i < n; i++) {
		t->lop[i] = (uint32_t)calls[i];
		no[t->lop[i]] = i;
		t->nrequired += !p->ops[i].unknown;
	}
	if (p->nedges)
		close_edges(t, no);
	t->done = xnewn(uint64_t, t->words);
	t->with = xcalloc(n + 1, 1);
	t->at = xnewn(struct attempts, n + 1);
	t->after_one = xnewn(struct attempts, n + 1);
	t->path = xnewn(uint32_t, n + 1);
	t->longest = xnewn(uint32_t, n + 1);
	t->key = xnewn(uint32_t, 2 * t->words + 2);
	machine_init(&t->m, p);
	free(no);
	free(calls);
}

static void trial_clear(struct trial *t)
{
	free(t->lop);
	free(t->done);
	free(t->before);
	free(t->behind);
	free(t->with);
	free(t->at);
	free(t->after_one);
	free(t->path);
	free(t->longest);
	free(t->key);
	machine_clear(&t->m);
}

/* All orders; one: what t->one is. False: there are too many. */
static bool try_all(struct trial *t, uint32_t one)
{
	const struct part *p = t->p;

	t->one = one;
	t->nconfigs = t->looked = t->npath = t->nlongest = t->most = 0;
	memset(t->with, 0, p->n + 1);
	memset(t->at, 0, (p->n + 1) * sizeof *t->at);
	memset(t->after_one, 0, (p->n + 1) * sizeof *t->after_one);
	confcache_init(&t->seen, CACHE);
	try_orders(t, 0, 0, p->model->initial(&t->m));
	confcache_clear(&t->seen);
	return !too_many(t);
}

/* A read: is the only writer of its value ordered behind it? */
static bool too_early(const struct trial *t, uint32_t read)
{
	const struct part *p = t->p;
	uint32_t early = 0, other = 0;

	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *w = op(t, i);
		bool behind = (p->realtime && op(t, read)->ret < w->call) || (t->behind && in_set(t->behind + (size_t)read * t->words, i));
		if (w->readonly || (w->code == C_CAS ? w->b : w->a) != op(t, read)->out)
			continue;
		early += behind;
		other += !behind;
	}
	return early && !other;
}

/* "held by 3 until …" or "held by 3, fence …", and it is 3's own operation: only the time or the fence can be wrong. */
static bool is_own(const struct part *p, const struct lop *l, const char *state)
{
	struct buf own = {0};
	bool same;

	buf_adds(&own, "held by ");
	val_print(p->h->v, l->a, &own, 30);
	same = !strncmp(state, own.data, own.len) && (state[own.len] == ' ' || state[own.len] == ',');
	buf_clear(&own);
	return same;
}

/* The register is empty before operation i in every order, and it has a delete. */
static bool was_deleted(const struct trial *t, uint32_t i)
{
	for (uint32_t k = 0; k < t->p->n && t->at[i].n == 1 && t->at[i].what[0] == VAL_NULL; k++)
		if (lop_deletes(t->p, k))
			return true;
	return false;
}

/* The name of what is wrong, as the monitors name it. `state`: what was there before, in words. */
static const char *kind(const struct trial *t, uint32_t i, const char *state)
{
	const struct part *p = t->p;
	const struct lop *l = op(t, i);

	switch (l->code) {
	case C_READ:
		return too_early(t, i) ? "value not written yet" : was_deleted(t, i) ? "deleted key" : "stale read";
	case C_CAS:
		return l->out == VAL_FALSE ? "it had to succeed" : "lost update";
	case C_READ_LIST: case C_READ_SET:
		return "wrong elements";
	case C_INCLUDE: case C_EXCLUDE: case C_CONTAINS:
		return "wrong membership";
	case C_READ_SUM:
		return "wrong sum";
	case C_POP: case C_DEQ: case C_POP_FRONT: case C_POP_BACK: case C_DELETE_MIN: case C_PEEK:
		if (l->out == VAL_NULL)
			return "lost element";
		return t->at[i].n == 1 && t->at[i].what[0] == VAL_NONE ? "nothing there" : "out of order";
	case C_ACQUIRE:
		if (l->out == VAL_FALSE)
			return "it had to succeed";
		if (p->model == &model_reentrant_fenced_mutex && is_own(p, l, state))
			return "another fence";
		return !model_is_lock(p->model) ? "no permit left" : !strncmp(state, "held", 4) ? "two holders" :
		       p->model == &model_lease ? "it had to fail" : "fence of the past";
	case C_RELEASE: case C_RENEW:
		if (l->out == VAL_FALSE)
			return "it had to succeed";
		return p->model == &model_lease && is_own(p, l, state) ? "after it ran out" : "not the holder";
	default:
		return "impossible result";
	}
}

/* "the state is A, B or another", "the next one out is A or B" */
static void put_met(struct trial *t, const struct attempts *a, uint32_t i, struct buf *b)
{
	const struct lop *l = op(t, i);
	state_t s = 0;
	struct machine *m = own(t, &l, &s);
	bool takes = lop_takes(l) || l->code == C_PEEK;

	if (takes && a->n == 1 && a->what[0] == VAL_NONE) {
		buf_adds(b, "there is nothing to take out");
		return;
	}
	buf_adds(b, takes ? "the next one out is " : t->p->n == 1 ? "the state is " : "the state before it is ");
	for (uint32_t k = 0; k < a->n; k++) {
		buf_adds(b, !k ? "" : k + 1 < a->n ? ", " : " or ");
		if (k == MAX_SEEN)
			buf_adds(b, "another");
		else if (!takes)
			m->part->model->print(m, a->what[k], b);
		else if (a->what[k] == VAL_NONE)
			buf_adds(b, "nothing");
		else
			val_print(t->p->h->v, a->what[k], b, 30);
	}
}

/* Operation i fits into no order. */
static void put_misfit(struct trial *t, uint32_t i, struct buf *b)
{
	const struct part *p = t->p;
	struct buf met = {0};
	const char *state;

	put_met(t, &t->at[i], i, &met);
	state = strstr(met.data, " is ");
	buf_addf(b, "%s: ", kind(t, i, state ? state + 4 : ""));
	lop_clause(p, t->lop[i], b);
	if (p->n == 1)
		buf_addf(b, ", which no earlier operation makes possible; initially %s", met.data);
	else
		buf_addf(b, ", but in every order of these %u operations %s", p->n, met.data);
	buf_clear(&met);
}

static bool misfit(struct trial *t, struct reason *why, struct buf *b)
{
	uint32_t best = NEVER;

	for (uint32_t i = 0; i < t->p->n; i++)
		if (!op(t, i)->unknown && !t->at[i].fits && t->at[i].n && (best == NEVER || op(t, i)->ret < op(t, best)->ret))
			best = i;
	if (best == NEVER)
		return false;
	*why = (struct reason){.why = WHY_BLOCKED, .value = VAL_NONE, .op = {t->lop[best]}, .nop = 1};
	put_misfit(t, best, b);
	return true;
}

/* An operation that did happen, is in no order together with t->one, and is impossible behind it; NEVER: none. */
static uint32_t without_one(const struct trial *t)
{
	for (uint32_t i = t->p->n; i-- > 0;)
		if (i != t->one && !op(t, i)->unknown && !t->with[i] && t->after_one[i].n)
			return i;
	return NEVER;
}

/* The one that returned last of those that are left to be tried. */
static uint32_t last_left(const struct trial *t, const bool *left)
{
	uint32_t last = NEVER;

	for (uint32_t i = 0; i < t->p->n; i++)
		if (!op(t, i)->unknown && left[i] && (last == NEVER || op(t, i)->ret >= op(t, last)->ret))
			last = i;
	return last;
}

static void put_after(struct trial *t, uint32_t i, uint32_t one, struct buf *b)
{
	if (!t->after_one[i].n)
		return;
	buf_adds(b, "; behind ");
	lop_name(t->p, t->lop[one], b);
	buf_addc(b, ' ');
	put_met(t, &t->after_one[i], i, b);
}

/* Two that each fit, but never together. */
static bool never_both(struct trial *t, struct reason *why, struct buf *b)
{
	bool *left = xnewn(bool, t->p->n + 1);
	uint32_t one = NEVER, other = NEVER;

	for (uint32_t i = 0; i < t->p->n; i++)
		left[i] = t->at[i].n;
	for (int tries = 0; tries < MAX_TRIES && other == NEVER && (one = last_left(t, left)) != NEVER; tries++) {
		left[one] = false;
		if (!try_all(t, one))
			break;
		other = without_one(t);
	}
	free(left);
	if (other == NEVER)
		return false;
	*why = (struct reason){.why = WHY_NOT_BOTH, .value = VAL_NONE, .op = {t->lop[other], t->lop[one]}, .nop = 2};
	buf_adds(b, "not both: ");
	lop_clause(t->p, t->lop[other], b);
	buf_adds(b, " and ");
	lop_clause(t->p, t->lop[one], b);
	buf_addf(b, ", but each order of these %u operations has only one of them", t->p->n);
	put_after(t, other, one, b);
	try_all(t, other);
	put_after(t, one, other, b);
	return true;
}

/* The longest order, and why nothing can come next. all: it is the longest of all. */
static void dead_end(struct trial *t, bool all, struct reason *why, struct buf *b)
{
	const struct part *p = t->p;
	state_t s = p->model->initial(&t->m);
	uint32_t bound = NEVER, n = 0;

	memset(t->done, 0, t->words * sizeof *t->done);
	for (uint32_t i = 0; i < t->nlongest; i++) {
		s = p->model->step(&t->m, s, op(t, t->longest[i]));
		add_to(t->done, t->longest[i]);
	}
	*why = (struct reason){.why = WHY_DEAD_END, .value = VAL_NONE};
	buf_addf(b, "no order has all of them: %s ends after %u of these %u operations", all ? "the longest one" : "one",
	         t->nlongest, p->n);
	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *l = op(t, i);
		struct attempts a = {0};
		if (in_set(t->done, i))
			continue;
		if (p->realtime && l->call > bound)
			break;
		bound = MIN(bound, l->ret);
		if (l->unknown || !its_turn(t, i) || p->model->step(&t->m, s, l) != STATE_BAD || n == ARRAY_LEN(why->op))
			continue;
		attempted(t, &a, l, s);
		why->op[n++] = t->lop[i];
		buf_adds(b, n == 1 ? ", where " : "; ");
		lop_clause(p, t->lop[i], b);
		buf_adds(b, ", but ");
		put_met(t, &a, i, b);
	}
	why->nop = n;
}

bool blocked_in_words(const struct part *p, struct reason *why, struct buf *b)
{
	struct trial t;
	bool all;

	if (p->n > MAX_OPS)
		return false;
	trial_init(&t, p);
	all = try_all(&t, NEVER);
	if (all && misfit(&t, why, b)) {
		;
	} else if (held_by_many(p, b)) {
		why->why = WHY_COUNTED;
	} else if (!all || !never_both(&t, why, b)) {
		try_all(&t, NEVER);
		dead_end(&t, all, why, b);
	}
	trial_clear(&t);
	return b->len > 0;
}
