/*
 * A stack or deque cannot be right if a few operations have no order, whatever was inside before them. Where a search cannot get past one
 * return it tries every order of all that came before, again and again; most of that lies deep inside and has nothing to do with it. So
 * the last operations are looked at alone, then more of them; and of two states only as much is compared as can still be taken out.
 *
 * What was there before is one element that stands for any number of any elements.
 */
#include "checker/search/search.h"

#include "checker/model/persist.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum { MAX_OPS = 4096, MEMORY = 64 << 20, DEEP = 0xfffe, COST = 3 /* of a configuration, as many others */ };
#define ANYTHING VAL_NONE /* as an element */
#define UNKNOWN VAL_NULL  /* as the initial value: not even that there was nothing */

/* 1: it puts something in at this end; -1: it takes something out there. A stack has a back only. */
static int at_end(const struct lop *l, bool front)
{
	if (l->code == (front ? C_PUSH_FRONT : C_PUSH_BACK) || (l->code == C_PUSH && !front))
		return 1;
	return (l->code == (front ? C_POP_FRONT : C_POP_BACK) || (l->code == C_POP && !front)) && l->out != VAL_NULL ? -1 : 0;
}

/* When `first` is the first that has to return: how many of the elements inside can be taken out at this end before enough others must
 * have been put in there? */
static uint32_t find_reach(const struct part *p, const struct lop *first, bool front, const uint64_t *events)
{
	int32_t now = 0, most = 0;

	for (uint32_t i = 0; i < p->n; i++) { /* takes by their calls, the others by their returns */
		const struct lop *l = &p->ops[(uint32_t)events[i]];
		int what = at_end(l, front);
		if (l->out == VAL_NULL && lop_takes(l) && l->ret >= first->ret) /* there must be nothing at all */
			return DEEP;
		if (what < 0 && l->ret >= first->ret)
			now++;
		else if (what > 0 && l->call > first->ret && !l->unknown)
			now--;
		most = MAX(most, now);
	}
	return (uint32_t)MIN(most, DEEP);
}

static int by_number(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return x < y ? -1 : x > y;
}

/* The reach at both ends, by the operation that is the first to return. */
static void find_reaches(struct machine *m)
{
	const struct part *p = m->part;
	uint64_t *events = xnewn(uint64_t, p->n + 1);

	m->target = xnewn(uint32_t, p->n + 1);
	for (uint32_t i = 0; i < p->n; i++)
		events[i] = (uint64_t)(lop_takes(&p->ops[i]) ? p->ops[i].call : p->ops[i].ret) << 32 | i;
	if (p->n)
		qsort(events, p->n, sizeof *events, by_number);
	for (uint32_t i = 0; i < p->n; i++)
		m->target[i] = find_reach(p, &p->ops[i], false, events) | find_reach(p, &p->ops[i], true, events) << 16;
	free(events);
}

static state_t any_stack(struct machine *m)
{
	return model_stack.step(m, states_intern(&m->st, NULL, 0), &(struct lop){.code = C_PUSH, .a = ANYTHING});
}

static state_t stack_initial(struct machine *m)
{
	find_reaches(m);
	return m->part->initial == UNKNOWN ? any_stack(m) : model_stack.initial(m);
}

static state_t stack_step(struct machine *m, state_t s, const struct lop *l)
{
	if (l->code == C_POP && states_len(&m->st, s) && next_taken(m, s, l->code) == ANYTHING)
		return s;
	return model_stack.step(m, s, l);
}

static state_t stack_compared(struct machine *m, state_t s, const struct lop *first)
{
	uint32_t deep = m->target[first - m->part->ops] & 0xffff, n = 0;
	state_t below = s;
	val x;

	buf_reset(&m->tmp);
	for (; n < deep && (x = next_taken(m, below, C_POP)) != ANYTHING; n++) {
		buf_add(&m->tmp, &x, sizeof x);
		below = states_words(&m->st, below)[0];
	}
	if (n < deep)
		return s;
	s = any_stack(m);
	while (n--)
		s = model_stack.step(m, s, &(struct lop){.code = C_PUSH, .a = ((val *)(void *)m->tmp.data)[n]});
	return s;
}

static state_t any_deque(struct machine *m)
{
	return seq_from(&m->st, &(uint32_t){ANYTHING}, 1);
}

static state_t deque_initial(struct machine *m)
{
	find_reaches(m);
	return m->part->initial == UNKNOWN ? any_deque(m) : model_deque.initial(m);
}

static state_t deque_step(struct machine *m, state_t s, const struct lop *l)
{
	uint32_t n = seq_len(&m->st, s);
	val next;

	if (!lop_takes(l) || !n || next_taken(m, s, l->code) != ANYTHING)
		return model_deque.step(m, s, l);
	if (n == 1)
		return s;
	if (l->out == VAL_NULL)
		return STATE_BAD;
	/* It was among those before; or there were none, and it is the next one: then what is left may be anything. */
	next = seq_get(&m->st, s, l->code == C_POP_FRONT ? 1 : n - 2);
	return l->out == VAL_NONE || l->out == next ? any_deque(m) : s;
}

/* Both ends; between them ANYTHING. Where that may have been nothing, one who takes from one end may come to the other. */
static state_t deque_compared(struct machine *m, state_t s, const struct lop *first)
{
	uint32_t reach = m->target[first - m->part->ops], back = reach & 0xffff, front = reach >> 16, n = seq_len(&m->st, s), at = 0;
	val x = ANYTHING;

	while (at < n && seq_get(&m->st, s, at) != ANYTHING)
		at++;
	if (at == n ? n <= front + back : at < front || n - 1 - at < back || n == front + back + 1)
		return s;
	front = MIN(front, at);
	back = MIN(back, at == n ? n - front : n - 1 - at);
	buf_reset(&m->tmp);
	for (uint32_t i = 0; i < front; i++)
		buf_add(&m->tmp, &(val){seq_get(&m->st, s, i)}, sizeof x);
	buf_add(&m->tmp, &x, sizeof x);
	for (uint32_t i = n - back; i < n; i++)
		buf_add(&m->tmp, &(val){seq_get(&m->st, s, i)}, sizeof x);
	return seq_from(&m->st, (uint32_t *)(void *)m->tmp.data, front + back + 1);
}

static const struct model loose_stack = {.name = "stack", .flags = M_LOOSE, .initial = stack_initial, .step = stack_step,
                                         .compared = stack_compared},
	loose_deque = {.name = "deque", .flags = M_LOOSE, .initial = deque_initial, .step = deque_step, .compared = deque_compared};

/* The operations that returned from position `from` on and were called up to `at`, as it was then. */
static void cut(const struct part *p, struct part *sub, uint32_t from, uint32_t at)
{
	sub->n = 0;
	for (uint32_t i = 0; i < p->n; i++) {
		struct lop l = p->ops[i];
		if (l.call > at || l.ret < from || (l.ret > at && l.readonly))
			continue;
		if (l.ret > at) {
			l.ret = NEVER;
			l.unknown = true;
			l.out = VAL_NONE;
		}
		sub->ops[sub->n++] = l;
	}
}

/* The last position up to `from` at which nothing was being put in: what was taken then was taken from what was inside before, but what was
 * put in might lie below other elements. 0: none. */
static uint32_t quiet_moment(const struct part *p, uint32_t from)
{
	bool again = true;

	while (again && from) {
		again = false;
		for (uint32_t i = 0; i < p->n && p->ops[i].call < from; i++)
			if (lop_puts(&p->ops[i]) && !p->ops[i].unknown && p->ops[i].ret >= from) {
				from = p->ops[i].call;
				again = true;
			}
	}
	return from;
}

/* Returns up to the one by which all that was called until `at` has returned, so that it counts with its results. */
static uint32_t find_returns(const struct part *p, uint32_t *at, uint64_t *ret)
{
	uint32_t until = *at, n = 0;

	for (uint32_t i = 0; i < p->n; i++)
		if (p->ops[i].call <= *at && p->ops[i].ret != NEVER)
			until = MAX(until, p->ops[i].ret);
	for (uint32_t i = 0; i < p->n; i++)
		if (p->ops[i].ret <= until)
			ret[n++] = p->ops[i].ret;
	if (n)
		qsort(ret, n, sizeof *ret, by_number);
	*at = until;
	return n;
}

bool window_fits(const struct part *p)
{
	return (p->model == &model_stack || p->model == &model_deque) && p->realtime && !p->nedges;
}

bool window_fails(const struct part *p, uint32_t at, uint32_t smallest, uint64_t configs, uint64_t *visited)
{
	struct limits lim = {.configs = configs / COST, .memory = MEMORY};
	struct part sub = *p;
	uint64_t *ret;
	uint32_t n, from = 1;
	enum verdict v = LINEARIZABLE;

	if (!window_fits(p))
		return false;
	sub.model = p->model == &model_stack ? &loose_stack : &loose_deque;
	sub.ops = xnewn(struct lop, p->n + 1);
	ret = xnewn(uint64_t, p->n + 1);
	n = find_returns(p, &at, ret);
	for (uint32_t size = smallest; from && size / 4 <= MAX_OPS && v == LINEARIZABLE; size *= 4) {
		struct found f;
		from = size < n ? quiet_moment(p, (uint32_t)ret[n - size]) : 0;
		sub.initial = from ? UNKNOWN : p->initial;
		cut(p, &sub, from, at);
		if (sub.n > MAX_OPS)
			break;
		search(&sub, &lim, &f);
		v = f.verdict;
		*visited += f.visited * COST;
		found_clear(&f);
	}
	free(ret);
	free(sub.ops);
	return v == NOT_LINEARIZABLE;
}
