/*
 * Fractured reads (Bailis et al. 2014): a transaction saw one write of another, and of a second key a version from before the
 * other's write. Each is a G-single as well, but only these rule out read atomicity.
 */
#include "checker/txn/txn_int.h"

#include "base/map.h"
#include "base/mem.h"

#include <stdlib.h>

struct fractures {
	struct txns *t;
	uint32_t *read;  /* by key: the first micro-operation on it of the transaction looked at; older ones lie before its first */
	uint32_t *looked; /* by transaction: the last one that was compared with it, + 1 */
	struct map last; /* last writes by transaction and key, of transactions with many micro-operations: number + 1 */
};

enum { MANY = 64 };

static uint64_t of(uint32_t txn, uint32_t key)
{
	return (uint64_t)txn << 32 | key;
}

/* The write that made the version that was read; NIL: the initial one, or none that can be told. */
static uint32_t source(const struct txns *t, const struct mop *r)
{
	if (!t->list) {
		uint32_t w = version_read(t, r->key, r->x);
		return w == UNTOLD ? NIL : w;
	}
	return r->x == NIL || !r->x ? NIL : t->keys[r->key].ends[r->x - 1];
}

static bool is_external_read(const struct fractures *f, uint32_t txn, uint32_t key)
{
	uint32_t m = f->read[key];

	return m >= f->t->at[txn] && m < f->t->at[txn + 1] && f->t->mops[m].kind == MOP_READ && !f->t->mops[m].unknown;
}

/* Was the version that was read there before this write? Of registers that is known of the first, and of what the writer read. */
static bool is_older(const struct txns *t, const struct mop *r, uint32_t w)
{
	const struct write *x = &t->writes[w];
	const struct mop *first;

	if (x->repeated)
		return false;
	if (t->list) /* a write that nobody saw came after all that were seen */
		return r->x != NIL && (x->unseen || x->pos == NIL || x->pos >= r->x);
	if (version_read(t, r->key, r->x) == NIL)
		return true;
	first = &t->mops[t->mops[x->mop].first];
	return first->kind == MOP_READ && first->x == r->x && version_read(t, r->key, r->x) != UNTOLD;
}

/* The last write of a transaction to a key; NIL: none. */
static uint32_t last_write(const struct fractures *f, uint32_t txn, uint32_t key)
{
	const struct txns *t = f->t;

	if (t->at[txn + 1] - t->at[txn] >= MANY)
		return (uint32_t)(uintptr_t)map_get(&f->last, of(txn, key)) - 1;
	for (uint32_t m = t->at[txn]; m < t->at[txn + 1]; m++)
		if (t->mops[m].kind == MOP_WRITE && t->mops[m].key == key && t->writes[t->mops[m].x].last)
			return t->mops[m].x;
	return NIL;
}

/*
 * Registers whose versions have no known order: one key was seen as the writer of w left it, the other one as a second transaction did
 * that wrote both, too. Whichever of them came last, the reader saw half of it.
 */
static bool is_mixed(const struct fractures *f, const struct mop *r, uint32_t seen, uint32_t w)
{
	const struct txns *t = f->t;
	uint32_t other = t->list ? NIL : source(t, r);

	return other != NIL && t->writes[other].txn != t->writes[w].txn && took_effect(t, t->writes[other].txn) &&
	       last_write(f, t->writes[other].txn, seen) != NIL;
}

static bool is_fractured(struct fractures *f, uint32_t txn, uint32_t seen, uint32_t w)
{
	struct txns *t = f->t;
	uint32_t key = t->writes[w].key, ops[3] = {txn, t->writes[w].txn}, levels = level_and_stronger(LEVEL_READ_ATOMIC);
	const struct mop *r = &t->mops[f->read[key]];
	struct buf a = {0}, b = {0};
	bool older;

	if (!t->writes[w].last || key == seen || !is_external_read(f, txn, key))
		return false;
	older = is_older(t, r, w);
	if (!older && !is_mixed(f, r, seen, w))
		return false;
	print_key_name(t, seen, &a);
	print_key_name(t, key, &b);
	if (older) {
		note_anomaly(t, "fractured-read", levels, ops, 2,
		             "a transaction saw another's write of %s, and %s as it was before the other's write", a.data, b.data);
	} else { /* no graph shows the G-single */
		ops[2] = t->writes[source(t, r)].txn;
		levels |= level_and_stronger(LEVEL_CONSISTENT_VIEW) | level_and_stronger(LEVEL_REPEATABLE_READ);
		note_anomaly(t, "fractured-read", levels, ops, 3,
		             "a transaction saw one's write of %s and another's of %s, and each of them wrote both", a.data, b.data);
	}
	buf_clear(&a);
	buf_clear(&b);
	return true;
}

/* `txn` saw `writer`'s write of `key`: did it also see the writer's other keys? The shorter list is gone through. */
static bool saw_half(struct fractures *f, uint32_t txn, uint32_t key, uint32_t writer)
{
	struct txns *t = f->t;
	uint32_t n = t->at[writer + 1] - t->at[writer];
	bool many = n >= MANY && t->at[txn + 1] - t->at[txn] < n;

	for (uint32_t m = t->at[many ? txn : writer]; m < t->at[(many ? txn : writer) + 1]; m++) {
		uint32_t w = many ? (uint32_t)(uintptr_t)map_get(&f->last, of(writer, t->mops[m].key)) : t->mops[m].x + 1;
		if ((many || t->mops[m].kind == MOP_WRITE) && w && is_fractured(f, txn, key, w - 1))
			return true;
	}
	return false;
}

static bool look_at(struct fractures *f, uint32_t txn)
{
	struct txns *t = f->t;

	for (uint32_t m = t->at[txn]; m < t->at[txn + 1]; m++)
		if (f->read[t->mops[m].key] == NIL || f->read[t->mops[m].key] < t->at[txn])
			f->read[t->mops[m].key] = m;
	for (uint32_t m = t->at[txn]; m < t->at[txn + 1]; m++) {
		uint32_t key = t->mops[m].key, w;
		if (f->read[key] != m || !is_external_read(f, txn, key))
			continue;
		w = source(t, &t->mops[m]);
		if (w == NIL || t->writes[w].txn == txn || t->h->ops[t->writes[w].txn].status == OP_FAILED ||
		    f->looked[t->writes[w].txn] == txn + 1)
			continue;
		f->looked[t->writes[w].txn] = txn + 1; /* one key that was seen is as good as another */
		if (saw_half(f, txn, key, t->writes[w].txn))
			return true;
	}
	return false;
}

void fractured_reads(struct txns *t)
{
	struct fractures f = {.t = t, .read = xmalloc((t->nkeys + 1) * sizeof *f.read),
	                      .looked = xnewn(uint32_t, t->h->n + 1)};

	for (uint32_t k = 0; k < t->nkeys; k++)
		f.read[k] = NIL;
	for (uint32_t w = 0; w < t->nwrites; w++) {
		const struct write *x = &t->writes[w];
		if (x->last && t->at[x->txn + 1] - t->at[x->txn] >= MANY)
			map_put(&f.last, of(x->txn, x->key), (void *)(uintptr_t)(w + 1));
	}
	for (uint32_t i = 0; i < t->h->n; i++) /* one example is enough */
		if (committed(t, i) && t->at[i + 1] - t->at[i] > 1 && look_at(&f, i))
			break;
	map_clear(&f.last);
	free(f.read);
	free(f.looked);
}
