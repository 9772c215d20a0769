/*
 * Stacks whose operations have any order, not only that of intervals, and whose values are unique. Three things make it short:
 * - an element that can go in and come out again with no more between than it needs does so at once: whatever else happens before
 *   or in between can as well happen behind it;
 * - on top of an element only what must happen before it comes out goes in, and all of that comes out first;
 * - elements that stay for ever go in when nothing else can be done, in any order.
 * So an order is found where there is one, and each attempt to put an element in and take it out is made anew only when more has been
 * done.
 */
#include "checker/search/search.h"

#include "base/map.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum { NIL = UINT32_MAX, WORK = 200000000 }; /* words of sets looked at */

struct nested {
	const struct part *p;
	const uint64_t *before; /* by operation: the set of those before it */
	uint32_t words;
	uint32_t *other;        /* the take of what was put in, and what put in what was taken; NIL: none */
	const uint32_t *topological; /* operations in an order that the edges allow */
	uint64_t *required, *done;
	uint32_t *trail, ntrail, nrequired, nempty; /* nempty: results that found nothing and are still to come */
	uint64_t work;
};

static bool is_ready(struct nested *s, uint32_t i)
{
	const uint64_t *set = s->before + (size_t)i * s->words;

	for (uint32_t w = 0; w < s->words; w++)
		if (set[w] & s->required[w] & ~s->done[w]) {
			s->work += w + 1;
			return false;
		}
	s->work += s->words;
	return !in_set(s->done, i);
}

static void take_effect(struct nested *s, uint32_t i)
{
	add_to(s->done, i);
	s->trail[s->ntrail++] = i;
}

static void undo_to(struct nested *s, uint32_t mark)
{
	while (s->ntrail > mark)
		take_out(s->done, s->trail[--s->ntrail]);
}

static bool finds_nothing(const struct lop *l)
{
	return l->code == C_POP && l->out == VAL_NULL;
}

/*
 * What has to happen before `take`: also that all that goes in until then comes out. False: it cannot, since something inside would have
 * to come out first, or stays for ever, or somebody has to find nothing.
 */
static bool find_needed(struct nested *s, uint32_t take, uint64_t *need)
{
	uint32_t *todo = xnewn(uint32_t, s->p->n + 1), n = 0;
	bool possible = true;

	memset(need, 0, s->words * sizeof *need);
	todo[n++] = take;
	while (n && possible) {
		const uint64_t *set = s->before + (size_t)todo[--n] * s->words;
		s->work += s->words;
		for (uint32_t w = 0; w < s->words && possible; w++)
			for (uint64_t left = set[w] & s->required[w] & ~s->done[w] & ~need[w]; left && possible; left &= left - 1) {
				uint32_t i = w * 64 + (uint32_t)__builtin_ctzll(left), o = s->other[i];
				add_to(need, i);
				if (lop_takes(&s->p->ops[i])) {
					possible = o != NIL && !in_set(s->done, o);
					continue;
				}
				possible = o != NIL;
				if (possible && !in_set(need, o)) {
					add_to(need, o);
					todo[n++] = o;
				}
			}
	}
	free(todo);
	return possible;
}

/* Put an element in, do what has to be done, and take it out. False: that is not possible now, and nothing has changed. */
static bool in_and_out(struct nested *s, uint32_t put)
{
	uint32_t take = s->other[put], mark = s->ntrail;
	uint64_t *need = xnewn(uint64_t, s->words);
	bool progress = true;

	take_effect(s, put);
	progress = find_needed(s, take, need);
	while (progress && !is_ready(s, take)) {
		progress = false;
		for (uint32_t k = 0; k < s->words && s->work < WORK; k++)
			for (uint64_t left = need[k] & ~s->done[k]; left; left &= left - 1) {
				uint32_t i = k * 64 + (uint32_t)__builtin_ctzll(left);
				if (!in_set(s->done, i) && lop_puts(&s->p->ops[i]) && is_ready(s, i))
					progress |= in_and_out(s, i);
			}
	}
	if (progress)
		take_effect(s, take);
	else
		undo_to(s, mark);
	free(need);
	return progress;
}

/* One after the other on the ground, or on what stays for ever. */
static bool find_order(struct nested *s)
{
	const struct part *p = s->p;

	while (s->ntrail < s->nrequired && s->work < WORK) {
		uint32_t before = s->ntrail, stays = NIL;
		for (uint32_t k = 0; k < p->n && s->work < WORK; k++) {
			uint32_t i = s->topological[k];
			if (!in_set(s->required, i) || !is_ready(s, i))
				continue;
			if (finds_nothing(&p->ops[i])) {
				take_effect(s, i);
				s->nempty--;
			} else if (lop_puts(&p->ops[i]) && s->other[i] != NIL) {
				in_and_out(s, i);
			} else if (stays == NIL) {
				stays = i;
			}
		}
		if (s->ntrail > before)
			continue;
		if (stays == NIL || s->nempty)
			return false;
		take_effect(s, stays);
	}
	return s->ntrail == s->nrequired;
}

/* Who took what. False: that is not known, or the values are not unique. */
static bool pair(struct nested *s)
{
	const struct part *p = s->p;
	struct map puts = {0}; /* 1 + operation */
	bool ok = p->initial == VAL_NONE;

	for (uint32_t i = 0; i < p->n && ok; i++) {
		s->other[i] = NIL;
		if (!lop_puts(&p->ops[i]))
			continue;
		ok = !map_get(&puts, p->ops[i].a);
		map_put(&puts, p->ops[i].a, (void *)(uintptr_t)(i + 1));
	}
	for (uint32_t i = 0; i < p->n && ok; i++) {
		const struct lop *l = &p->ops[i];
		uint32_t put = lop_puts(l) ? NIL : (uint32_t)(uintptr_t)map_get(&puts, l->out) - 1;
		if (lop_puts(l) || finds_nothing(l))
			continue;
		ok = !l->unknown && l->out != VAL_NONE && put != NIL && s->other[put] == NIL;
		if (!ok)
			break;
		s->other[i] = put;
		s->other[put] = i;
	}
	map_clear(&puts);
	return ok;
}

void nested_order(const struct part *p, const uint64_t *before, const uint32_t *topological, struct found *f)
{
	struct nested s = {.p = p, .before = before, .words = p->n / 64 + 1, .topological = topological};

	s.other = xnewn(uint32_t, p->n + 1);
	s.required = xnewn(uint64_t, s.words);
	s.done = xnewn(uint64_t, s.words);
	s.trail = xnewn(uint32_t, p->n + 1);
	f->verdict = UNDECIDED;
	if (pair(&s)) {
		for (uint32_t i = 0; i < p->n; i++) {
			if (p->ops[i].unknown && s.other[i] == NIL)
				continue; /* it need not have happened */
			add_to(s.required, i);
			s.nrequired++;
			s.nempty += finds_nothing(&p->ops[i]);
		}
		f->verdict = find_order(&s) ? LINEARIZABLE : s.work < WORK ? NOT_LINEARIZABLE : UNDECIDED;
	}
	if (f->verdict == LINEARIZABLE) {
		f->order = s.trail;
		f->norder = s.ntrail;
	} else {
		free(s.trail);
	}
	free(s.other);
	free(s.required);
	free(s.done);
}
