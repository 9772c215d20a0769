/*
 * What real time, or the order of each process, tells of the versions of a register, for those who know that each key on its own
 * is linearizable, or sequentially consistent (-keys): Elle's linearizable-keys and sequential-keys.
 *
 * Of a linearizable key, a version that some transaction had written or read before another one began to write or read version w
 * is older than w, or w itself. So all that counts of a version is the first end and the last beginning of those who touched it:
 * v is older than w if v's first end is before w's last beginning; if each is before the other's, the key is not linearizable.
 */
#include "checker/txn/txn_int.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

/* A version of a key: the first end and the last beginning of the transactions that wrote or read it. */
struct span {
	uint32_t w; /* the write, NIL: the initial version */
	uint32_t key, end, begin;
	uint32_t ended, began; /* those transactions */
};

static void noted(struct txns *t, uint32_t key, uint32_t a, uint32_t b, const char *what)
{
	uint32_t ops[2] = {a, b};
	struct buf k = {0};

	print_key_name(t, key, &k);
	note_anomaly(t, "cyclic-versions", level_and_stronger(LEVEL_READ_UNCOMMITTED), ops, a == b ? 1 : 2, what, k.data);
	buf_clear(&k);
}

/* The version that a micro-operation writes or reads; false: it says nothing. */
static bool version_of(const struct txns *t, uint32_t txn, const struct mop *m, uint32_t *w)
{
	if (m->kind == MOP_WRITE) {
		*w = m->x;
		return write_find(t, m->key, t->writes[m->x].x) == m->x;
	}
	if (m->unknown || !committed(t, txn))
		return false;
	*w = version_read(t, m->key, m->x);
	return *w != UNTOLD && (*w == NIL || t->h->ops[t->writes[*w].txn].status != OP_FAILED);
}

/* ---- linearizable keys ---- */

static void touch(struct span *s, const struct history *h, uint32_t txn)
{
	const struct op *o = &h->ops[txn];

	if (s->began == NIL || o->call > s->begin) {
		s->begin = o->call;
		s->began = txn;
	}
	if (s->w != NIL && o->status == OP_OK && o->ret < s->end) {
		s->end = o->ret;
		s->ended = txn;
	}
}

/* A span for each version that somebody touched, those of a key together. */
static struct span *spans(const struct txns *t, uint32_t *n)
{
	struct span *s = xnewn(struct span, (size_t)t->nwrites + t->nkeys + 1);
	uint32_t *at = xnewn(uint32_t, t->nkeys + 2), *place = xnewn(uint32_t, t->nwrites + 1);

	*n = t->nwrites + t->nkeys;
	for (uint32_t w = 0; w < t->nwrites; w++)
		at[t->writes[w].key + 1]++;
	for (uint32_t k = 0; k < t->nkeys; k++)
		at[k + 1] += at[k] + 1;
	for (uint32_t k = 0; k < t->nkeys; k++)
		s[at[k]] = (struct span){.w = NIL, .key = k, .end = 0, .ended = NIL, .began = NIL}; /* it was there before all */
	for (uint32_t w = t->nwrites; w-- > 0;) {
		uint32_t k = t->writes[w].key;
		place[w] = --at[k + 1];
		s[place[w]] = (struct span){.w = w, .key = k, .end = NEVER, .ended = NIL, .began = NIL};
	}
	/* at[k + 1] went down to the key's first write, just behind its initial version. */
	for (uint32_t i = 0; i < t->h->n; i++)
		for (uint32_t m = t->at[i], w; m < t->at[i + 1] && took_effect(t, i); m++)
			if (version_of(t, i, &t->mops[m], &w))
				touch(&s[w == NIL ? at[t->mops[m].key + 1] - 1 : place[w]], t->h, i);
	free(at);
	free(place);
	return s;
}

static int by_begin(const void *a, const void *b)
{
	const struct span *x = a, *y = b;

	return x->begin < y->begin ? -1 : x->begin > y->begin;
}

static int by_end(const void *a, const void *b)
{
	const struct span *const *x = a, *const *y = b;

	return (*x)->end < (*y)->end ? -1 : (*x)->end > (*y)->end;
}

/* The versions that ended before some moment, of which the three that began last are kept in order. */
struct before {
	struct span **ended; /* by end */
	uint32_t n;
	const struct span *last[3];
};

static void advance(struct before *b, uint32_t n, uint32_t moment)
{
	for (; b->n < n && b->ended[b->n]->end < moment; b->n++) {
		const struct span *s = b->ended[b->n];
		for (int i = 0; i < 3; i++)
			if (!b->last[i] || s->begin > b->last[i]->begin) {
				const struct span *down = b->last[i];
				b->last[i] = s;
				s = down;
				if (!s)
					break;
			}
	}
}

/* The one of them that began last, but for two. */
static const struct span *last_but(const struct before *b, const struct span *x, const struct span *y)
{
	int i = 0;

	while (i < 3 && b->last[i] && (b->last[i] == x || b->last[i] == y))
		i++;
	return i < 3 ? b->last[i] : NULL;
}

/* Two versions, each of which ended before the other began last: the one that came back, and the other; NULL: there are none. */
static const struct span *comes_back(const struct span *s, uint32_t n, struct span **ended, const struct span **other)
{
	struct before b = {.ended = ended};

	for (uint32_t i = 0; i < n; i++) {
		const struct span *back;
		advance(&b, n, s[i].begin);
		back = last_but(&b, &s[i], NULL);
		if (!back || back->begin < s[i].end)
			continue;
		*other = &s[i];
		if (s[i].end < back->end) { /* the older one comes back */
			*other = back;
			back = &s[i];
		}
		return back;
	}
	return NULL;
}

/* Edges from each version to the next ones; those that follow from others are left out. */
static void one_after_another(const struct span *s, uint32_t n, struct span **ended, version_later *later, void *arg)
{
	struct before b = {.ended = ended};

	for (uint32_t i = 0; i < n; i++) {
		const struct span *last;
		advance(&b, n, s[i].begin);
		last = last_but(&b, &s[i], NULL);
		if (!last)
			continue;
		for (uint32_t k = b.n; k-- > 0 && (ended[k]->end >= last->begin || ended[k] == &s[i]);)
			if (ended[k] != &s[i] && ended[k] != last && ended[k]->w != NIL && s[i].w != NIL)
				later(arg, ended[k]->w, s[i].w);
		if (last->w != NIL && s[i].w != NIL) {
			const struct span *between = last_but(&b, &s[i], last);
			if (!between || last->end >= between->begin)
				later(arg, last->w, s[i].w);
		}
	}
}

static void linearizable_keys(struct txns *t, version_later *later, void *arg)
{
	uint32_t all, n;
	struct span *s = spans(t, &all), **ended = xnewn(struct span *, (size_t)all + 1);

	for (uint32_t from = 0; from < all; from += n) {
		const struct span *back, *other;
		uint32_t touched = 0;
		for (n = 0; from + n < all && s[from + n].key == s[from].key; n++)
			if (s[from + n].began != NIL) {
				struct span x = s[from + touched];
				s[from + touched++] = s[from + n];
				s[from + n] = x;
			}
		qsort(s + from, touched, sizeof *s, by_begin);
		for (uint32_t i = 0; i < touched; i++)
			ended[i] = &s[from + i];
		qsort(ended, touched, sizeof *ended, by_end);
		back = comes_back(s + from, touched, ended, &other);
		for (uint32_t i = from; i < from + touched; i++) /* before its writer began */
			if (s[i].w != NIL && s[i].end < t->h->ops[t->writes[s[i].w].txn].call)
				noted(t, s[i].key, s[i].ended, t->writes[s[i].w].txn,
				      "%s is not linearizable: a value was read before its writer began");
		if (back)
			noted(t, s[from].key, other->ended, back->began,
			      "%s is not linearizable: an older version came back after a newer one");
		else
			one_after_another(s + from, touched, ended, later, arg);
	}
	free(s);
	free(ended);
}

/* ---- sequentially consistent keys ---- */

struct visit {
	uint32_t key, txn, place; /* by invocation */
	uint32_t first, last; /* the first and the last version that it touched, NIL: the initial one */
	bool writes;          /* the first one itself */
	val process;
};

static int by_visit(const void *a, const void *b)
{
	const struct visit *x = a, *y = b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	if (x->process != y->process)
		return x->process < y->process ? -1 : 1;
	return x->place < y->place ? -1 : x->place > y->place;
}

static struct visit *visits(const struct txns *t, uint32_t *n)
{
	struct visit *v = xnewn(struct visit, (size_t)t->nmops + 1);
	uint32_t *by_time = hist_by_time(t->h);

	*n = 0;
	for (uint32_t place = 0; place < t->h->n; place++) {
		uint32_t i = by_time[place], w;
		for (uint32_t first = t->at[i]; first < t->at[i + 1] && took_effect(t, i); first++) {
			uint32_t old = *n;
			if (t->h->ops[i].process == VAL_NULL || t->mops[first].first != first)
				continue;
			for (uint32_t m = first; m != NIL; m = t->mops[m].next) {
				if (!version_of(t, i, &t->mops[m], &w))
					continue;
				if (*n == old)
					v[(*n)++] = (struct visit){.key = t->mops[m].key, .txn = i, .place = place, .first = w,
								   .process = t->h->ops[i].process, .writes = t->mops[m].kind == MOP_WRITE};
				v[old].last = w;
			}
		}
	}
	free(by_time);
	qsort(v, *n, sizeof *v, by_visit);
	return v;
}

/* In one process, the transaction of visit a ended before that of b began. */
static void one_then_other(struct txns *t, const struct visit *a, const struct visit *b, version_later *later, void *arg)
{
	if (a->last == b->first) {
		if (b->writes)
			noted(t, b->key, a->txn, b->txn, "%s is not sequentially consistent: a process read a value before it wrote it");
	} else if (b->first == NIL) {
		noted(t, b->key, a->txn, b->txn, "%s is not sequentially consistent: its initial version came back in one process");
	} else if (a->last != NIL) {
		later(arg, a->last, b->first);
	}
}

static void sequential_keys(struct txns *t, version_later *later, void *arg)
{
	uint32_t n, last = NIL, *before = xnewn(uint32_t, t->h->n + 1), *of = xnewn(uint32_t, t->h->n + 1);
	struct visit *v = visits(t, &n);

	for (uint32_t i = 0; i < n; i++) {
		uint32_t latest = OP_NONE;
		if (i && (v[i - 1].key != v[i].key || v[i - 1].process != v[i].process))
			last = OP_NONE;
		for (uint32_t p = last; (p = hist_previous(t->h, before, v[i].txn, p, &latest)) != OP_NONE; p = before[p])
			one_then_other(t, &v[of[p]], &v[i], later, arg);
		if (!committed(t, v[i].txn)) /* an unknown one may take effect any time later */
			continue;
		before[v[i].txn] = last;
		of[v[i].txn] = i;
		last = v[i].txn;
	}
	free(before);
	free(of);
	free(v);
}

/* "after" puts transactions in order as real time does. What leads over several of them is left to the graph. */
static void explicit_keys(struct txns *t, version_later *later, void *arg)
{
	uint32_t *mop = xnewn(uint32_t, t->nkeys + 1), a, b;

	for (size_t e = 0; e < t->h->nedges; e++) {
		uint32_t from = t->h->edges[e].from, to = t->h->edges[e].to;
		if (!committed(t, from) || !took_effect(t, to))
			continue;
		for (uint32_t m = t->at[from]; m < t->at[from + 1]; m++)
			mop[t->mops[m].key] = m;
		for (uint32_t m = t->at[to]; m < t->at[to + 1]; m++) {
			uint32_t last = mop[t->mops[m].key];
			if (t->mops[m].first != m || last < t->at[from] || last >= t->at[from + 1] || t->mops[last].key != t->mops[m].key)
				continue;
			if (!version_of(t, from, &t->mops[last], &a) || !version_of(t, to, &t->mops[m], &b) || a == b || a == NIL)
				continue;
			if (b == NIL)
				noted(t, t->mops[m].key, from, to, "%s is not linearizable: its initial version came back");
			else
				later(arg, a, b);
		}
	}
	free(mop);
}

bool keys_find(const char *name, enum keys_are *keys)
{
	static const char *const names[] = {[KEYS_ANY] = "any", [KEYS_SEQUENTIAL] = "sequential", [KEYS_LINEARIZABLE] = "linearizable"};

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (!strcmp(names[i], name)) {
			*keys = (enum keys_are)i;
			return true;
		}
	return false;
}

void keys_order(struct txns *t, version_later *later, void *arg)
{
	if (t->keys_are == KEYS_LINEARIZABLE && t->h->nedges)
		explicit_keys(t, later, arg);
	if (t->keys_are == KEYS_LINEARIZABLE && t->h->ordered)
		linearizable_keys(t, later, arg);
	else if (t->keys_are != KEYS_ANY)
		sequential_keys(t, later, arg);
}
