/*
 * What can be seen without trying orders: reasons for violations that only a search finds, because values were written more than
 * once or outcomes are unknown.
 */
#include "checker/linear/plain.h"

#include "checker/linear/words.h"

#include "base/mem.h"

#include <inttypes.h>
#include <string.h>

static bool is_initial(const struct part *p, val x)
{
	return p->initial == VAL_NONE ? x == VAL_NULL : x == p->initial;
}

/*
 * Whatever wrote what the read returned had ended before another write began, which had ended before the read did: then these
 * few fail, whatever else happened. Leaves them in `keep`.
 */
bool plainly_stale(const struct part *p, bool *keep, uint32_t read, struct reason *why)
{
	const struct lop *r = &p->ops[read];
	uint32_t source = NEVER, last = 0, newer = NEVER;

	if (r->code != C_READ || r->out == VAL_NONE || !p->realtime || p->subs || p->model == &model_kv_append)
		return false;
	for (uint32_t i = 0; i < p->n; i++) {
		if (!keep[i] || lop_written(&p->ops[i]) != r->out || p->ops[i].call > r->ret)
			continue;
		last = MAX(last, p->ops[i].ret);
		if (p->ops[i].code == C_WRITE && (source == NEVER || p->ops[source].ret < p->ops[i].ret))
			source = i;
	}
	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *o = &p->ops[i];
		val x = lop_written(o);
		if (keep[i] && !o->unknown && x != VAL_NONE && x != r->out && o->call > last && o->ret < r->call &&
		    (newer == NEVER || o->code == C_WRITE))
			newer = i;
	}
	if (newer == NEVER || p->ops[newer].code != C_WRITE || (source == NEVER && !is_initial(p, r->out)))
		return false;
	memset(keep, 0, p->n + 1);
	keep[read] = keep[newer] = true;
	if (source != NEVER)
		keep[source] = true;
	*why = (struct reason){.why = WHY_STALE, .op = {newer, read}, .nop = 2, .value = r->out};
	return true;
}

void counter_bounds(const struct part *p, uint32_t read, int64_t *lo, int64_t *hi)
{
	*lo = *hi = p->initial == VAL_NONE ? 0 : p->h->v->nodes[p->initial].i;
	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *l = &p->ops[i];
		bool must = !l->unknown && lop_finish(p, i) < lop_start(p, read), may = lop_start(p, i) <= lop_finish(p, read);
		if (l->code != C_INC)
			continue;
		*lo += must || (may && l->n < 0) ? l->n : 0;
		*hi += must || (may && l->n > 0) ? l->n : 0;
	}
}

static bool shows(const struct part *p, const struct lop *read, val x)
{
	for (uint32_t i = 0; i < read->nlist; i++)
		if (p->words[read->list + i] == x)
			return true;
	return false;
}

bool plainly_wrong_read(const struct part *p, struct reason *why)
{
	for (uint32_t i = 0; i < p->n && !p->subs && !p->model->user; i++) {
		const struct lop *r = &p->ops[i];
		int64_t lo, hi;
		if (r->code == C_READ_SUM) {
			counter_bounds(p, i, &lo, &hi);
			if (r->n < lo || r->n > hi) {
				*why = (struct reason){.why = WHY_SUM, .op = {i}, .nop = 1, .value = VAL_NONE};
				return true;
			}
		}
		for (uint32_t k = 0; r->code == C_READ_SET && p->realtime && k < p->n; k++) {
			const struct lop *a = &p->ops[k];
			if (a->code != C_ADD || a->unknown || a->ret >= r->call || shows(p, r, a->a))
				continue;
			*why = (struct reason){.why = WHY_LOST, .op = {i, k}, .nop = 2, .value = a->a};
			return true;
		}
	}
	return false;
}

/* ---- small histories that no order explains ---- */

/* How often a lock was taken and given back, or how many permits were: at least, and with what nobody knows the outcome of. */
struct taken {
	int64_t taken, given, most_taken, most_given;
};

/* False: there are tries that failed. */
static bool count_taken(const struct part *p, struct taken *t)
{
	*t = (struct taken){0};
	for (uint32_t i = 0; i < p->n; i++) {
		const struct lop *o = &p->ops[i];
		int64_t n = p->model == &model_semaphore ? o->n : 1;
		if ((o->code != C_ACQUIRE && o->code != C_RELEASE) || o->out == VAL_FALSE)
			return false;
		*(o->code == C_ACQUIRE ? &t->most_taken : &t->most_given) += n;
		if (!o->unknown)
			*(o->code == C_ACQUIRE ? &t->taken : &t->given) += n;
	}
	return p->n > 1;
}

/* An acquire that excludes the first one: the same client may have a reentrant lock twice. p->n: none. */
static uint32_t other_holder(const struct part *p)
{
	uint32_t i = 1;

	while (i < p->n && p->ops[i].a == p->ops[0].a && (p->model == &model_reentrant_mutex || p->model == &model_reentrant_fenced_mutex))
		i++;
	return i;
}

bool held_by_many(const struct part *p, struct buf *b)
{
	struct taken t;
	int64_t permits = p->initial == VAL_NONE ? 1 : p->h->v->nodes[p->initial].i;

	if (p->subs || p->model->user || !count_taken(p, &t))
		return false;
	if (p->initial != VAL_NONE && p->model != &model_semaphore)
		return false; /* somebody may hold it from the beginning */
	if (p->model == &model_semaphore) {
		if (t.taken - t.most_given <= permits)
			return false;
		buf_addf(b, "no permit left: these %u took %" PRId64 " permits", p->n, t.taken);
		if (t.most_given)
			buf_addf(b, " and gave %" PRId64 " back", t.most_given);
		buf_addf(b, ", and there %s %" PRId64, permits == 1 ? "was" : "were", permits);
	} else if (!t.most_given && t.taken == p->n && other_holder(p) < p->n) {
		buf_adds(b, "two holders: ");
		lop_clause(p, 0, b);
		buf_adds(b, " and ");
		lop_clause(p, other_holder(p), b);
		buf_adds(b, ", and no operation released it between them");
	} else if (t.given > t.most_taken) {
		buf_addf(b, "not the holder: it was released %" PRId64 " times, and acquired only %" PRId64, t.given, t.most_taken);
	} else if (t.taken > t.most_given + 1 &&
	           (p->model == &model_mutex || p->model == &model_owner_mutex || p->model == &model_fenced_mutex)) {
		buf_addf(b, "two holders: it was acquired %" PRId64 " times, and released only %" PRId64, t.taken, t.most_given);
	} else {
		return false;
	}
	return true;
}

/* How often an element was there from the beginning. */
static uint32_t times_at_first(const struct part *p, val x)
{
	uint32_t n = 0;

	for (uint32_t i = 0; p->initial != VAL_NONE && i < val_len(p->h->v, p->initial); i++)
		n += val_items(p->h->v, p->initial)[i] == x;
	return n;
}

/* Who put it in, of the whole history: what is left of it need not have him. */
static uint32_t put_in_later(const struct part *all, val x)
{
	for (uint32_t i = 0; i < all->n; i++)
		if (lop_puts(&all->ops[i]) && all->ops[i].a == x)
			return i;
	return NEVER;
}

static uint32_t times_put_in(const struct part *p, val x)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < p->n; i++)
		n += lop_puts(&p->ops[i]) && p->ops[i].a == x;
	return n;
}

/* More of an element came out than went in. */
bool taken_too_often(const struct part *p, const struct part *all, bool thinned, struct buf *b)
{
	for (uint32_t i = 0; i < p->n && !p->subs && !p->model->user; i++) {
		uint32_t first, in, out = 0, other = i, later;
		val x = p->ops[i].out;
		if (!lop_takes(&p->ops[i]) || x == VAL_NONE || x == VAL_NULL)
			continue;
		first = times_at_first(p, x);
		in = first + times_put_in(p, x);
		for (uint32_t k = 0; k < p->n; k++) {
			if (!lop_takes(&p->ops[k]) || p->ops[k].out != x)
				continue;
			out++;
			other = k;
		}
		if (out <= in || (thinned && in && first + times_put_in(all, x) > in))
			continue;
		later = in ? NEVER : put_in_later(all, x);
		buf_adds(b, in ? "delivered twice: " : later == NEVER ? "value never written: " : "value not written yet: ");
		lop_clause(p, i, b);
		if (in && other != i) {
			buf_adds(b, " and ");
			lop_clause(p, other, b);
		}
		if (later != NEVER) {
			buf_adds(b, ", which had not been put in: ");
			lop_clause(all, later, b);
			buf_adds(b, " later");
		} else if (!in)
			buf_adds(b, ", which no operation had put in");
		else if (in == 1)
			buf_addf(b, ", which was %s only once", first ? "there" : "put in");
		else
			buf_addf(b, ": it came out %u times, and was %s %u times", out, first ? "there" : "put in", in);
		return true;
	}
	return false;
}

/* ---- elements that a read shows the other way round ---- */

/* Where an element stands in what a read returned; -1: nowhere. */
static int64_t place_in(const struct part *p, const struct lop *read, val x)
{
	const struct values *v = p->h->v;

	if (read->code == C_READ_LIST)
		for (uint32_t i = 0; i < read->nlist; i++)
			if (p->words[read->list + i] == x)
				return i;
	if (read->code == C_READ && p->model == &model_kv_append && val_kind(v, read->out) == V_STRING) {
		const char *s = val_bytes(v, read->out), *at = memmem(s, val_len(v, read->out), val_bytes(v, x), val_len(v, x));
		return at ? at - s : -1;
	}
	return -1;
}

uint32_t shown_reversed(const struct part *p, uint32_t earlier, uint32_t later)
{
	for (uint32_t i = 0; i < p->n; i++) {
		int64_t a = place_in(p, &p->ops[i], p->ops[earlier].a), b = place_in(p, &p->ops[i], p->ops[later].a);
		if (p->ops[i].readonly && b >= 0 && b < a)
			return i;
	}
	return NEVER;
}
