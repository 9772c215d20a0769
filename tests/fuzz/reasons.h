/*
 * Is the reason of a violation true? What it says of orders is asked of the oracle, what it says of values and times is looked up.
 */
#ifndef TESTS_FUZZ_REASONS_H
#define TESTS_FUZZ_REASONS_H

#include "checker/linear/linear.h"

#include "tests/fuzz/brute.h"

/* Some order of p, which need not have all of them, has these. */
static bool some_order_has(const struct part *p, uint32_t ops)
{
	struct brute b;

	brute_init(&b, p);
	b.goal = ops;
	return brute_ask(&b);
}

static bool some_order_ends_before(const struct part *p, uint32_t ops)
{
	struct brute b;

	brute_init(&b, p);
	b.dead = ops;
	return brute_ask(&b);
}

static bool writes(const struct lop *o, val x) /* not by lop_written(): an opinion of its own */
{
	return !o->readonly && !lop_takes(o) && (o->code == C_CAS ? o->b == x && o->a != x && o->out != VAL_FALSE : o->a == x);
}

static uint32_t count_writers(const struct part *p, val x)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < p->n; i++)
		n += writes(&p->ops[i], x);
	for (uint32_t i = 0; p->initial != VAL_NONE && p->model->flags & M_LIST && i < val_len(p->h->v, p->initial); i++)
		n += val_items(p->h->v, p->initial)[i] == x;
	return n;
}

static bool before(const struct part *p, uint32_t a, uint32_t b)
{
	return lop_finish(p, a) < lop_start(p, b);
}

/* Operation i returned x, which had been put in once: nobody else has taken it. */
static bool took_the_only(const struct part *p, uint32_t i, val x)
{
	uint32_t n = 0;

	for (uint32_t k = 0; k < p->n; k++)
		n += writes(&p->ops[k], x) && !before(p, i, k);
	return lop_takes(&p->ops[i]) && p->ops[i].out == x && n == 1;
}

/* Nobody can have taken what `put` put in before `until` ended. */
static bool stays(const struct part *p, uint32_t put, uint32_t until)
{
	val x = p->ops[put].a;
	bool returned = false;

	for (uint32_t i = 0; i < p->n; i++)
		returned |= took_the_only(p, i, x);
	for (uint32_t i = 0; i < p->n; i++)
		if (lop_takes(&p->ops[i]) && (p->ops[i].out == x || (p->ops[i].out == VAL_NONE && !returned)) && !before(p, until, i) &&
		    !before(p, i, put) && i != until)
			return false;
	return true;
}

/* What is said of real time and values; p is the whole part. */
static bool facts_hold(const struct part *p, const struct reason *w)
{
	const uint32_t *op = w->op;
	const struct lop *o = p->ops;

	switch (w->why) {
	case WHY_NEVER_WRITTEN:
		return p->model == &model_kv_append || !count_writers(p, w->value);
	case WHY_TOO_EARLY:
		for (uint32_t i = 0; i < p->n; i++)
			if (writes(&o[i], w->value) && !before(p, op[0], i))
				return false;
		return before(p, op[0], op[1]) && writes(&o[op[1]], w->value);
	case WHY_STALE:
		return before(p, op[0], op[1]);
	case WHY_INTERLEAVED:
		return before(p, op[0], op[1]) && before(p, op[2], op[3]);
	case WHY_ORDER:
		return before(p, op[0], op[1]) && o[op[2]].out == o[op[1]].a &&
		       (w->nop == 3 ? stays(p, op[0], op[2]) : o[op[3]].out == o[op[0]].a && before(p, op[2], op[3]));
	case WHY_SMALLER: /* it could only when its own value was inside */
		for (uint32_t i = 0; i < p->n; i++)
			if (writes(&o[i], o[op[0]].out) && !before(p, op[1], i) && !before(p, op[1], op[0]))
				return false;
		return stays(p, op[1], op[0]);
	case WHY_NOT_EMPTY:
		return o[op[0]].out == VAL_NULL && before(p, op[1], op[0]) && stays(p, op[1], op[0]);
	default:
		return true;
	}
}

/* Queues: the words are about one copy of a value; that the others can be left out is tested elsewhere (left_out.h). */
static bool copies_left_out(const struct part_result *r)
{
	return r->words.data && strstr(r->words.data, "earlier copies of these values are left out");
}

/* NULL, or what is wrong. */
static const char *reason_wrong(const struct part_result *r)
{
	const struct part *p = r->part;
	const struct reason *w = &r->why;
	bool *keep = xcalloc(p->n + 1, 1), ok = true;
	uint32_t *map = xnewn(uint32_t, p->n + 1), named[4] = {0}, all = 0;
	struct part core;

	for (uint32_t i = 0; i < r->ncore; i++)
		keep[r->core[i]] = true;
	part_sub(&core, p, keep, map);
	for (uint32_t i = 0; i < core.n; i++)
		for (uint32_t k = 0; k < w->nop; k++)
			named[k] |= map[i] == w->op[k] ? 1u << i : 0;
	for (uint32_t k = 0; k < w->nop; k++)
		all |= named[k];
	if (w->why == WHY_BLOCKED)
		ok = all && !some_order_has(&core, all);
	else if (w->why == WHY_NOT_BOTH)
		ok = named[0] && named[1] && some_order_has(&core, named[0]) && some_order_has(&core, named[1]) &&
		     !some_order_has(&core, all);
	else if (w->why == WHY_DEAD_END)
		ok = all && (w->nop == ARRAY_LEN(w->op) || some_order_ends_before(&core, all));
	else if (p->realtime && !p->nedges && !p->subs && !copies_left_out(r))
		ok = facts_hold(p, w);
	part_sub_clear(&core);
	free(keep);
	free(map);
	if (!r->words.len || w->why == WHY_SEARCH)
		return "there is no reason in words";
	return ok ? NULL : "the reason is not true";
}

#endif
