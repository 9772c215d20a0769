/* What is said to change nothing when it is left out: a linearizable history stays so. */
#ifndef TESTS_FUZZ_LEFT_OUT_H
#define TESTS_FUZZ_LEFT_OUT_H

#include "checker/linear/shrink.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

static inline bool still_linearizable(const struct part *p, enum verdict (*oracle)(const struct part *), uint64_t *count)
{
	bool *keep = xmalloc(p->n + 1), ok = true;
	struct leaving l;

	memset(keep, true, p->n + 1);
	leaving_init(&l, p, keep);
	for (uint32_t i = 0; i < p->n && ok; i++) {
		struct part sub;
		l.copies = (i + p->n) % 2;
		if (!keep[i] || !leave_out(&l, i))
			continue;
		for (uint32_t k = 0; k < l.n; k++)
			keep[l.group[k]] = false;
		part_sub(&sub, p, keep, NULL);
		ok = oracle(&sub) == LINEARIZABLE;
		part_sub_clear(&sub);
		*count += l.n;
		for (uint32_t k = 0; k < l.n && i % 3; k++) /* the others go for good, and what is left is looked at without them */
			keep[l.group[k]] = true;
		leaving_refresh(&l);
	}
	leaving_clear(&l);
	free(keep);
	return ok;
}

/* p with another result of one operation, and without what is not kept. */
static inline bool fits_with(const struct part *p, const bool *keep, uint32_t op, val result, enum verdict (*oracle)(const struct part *))
{
	uint32_t *map = xnewn(uint32_t, p->n + 1);
	struct part sub;
	bool fits;

	part_sub(&sub, p, keep, map);
	for (uint32_t i = 0; i < sub.n; i++)
		if (map[i] == op) {
			sub.ops[i].out = result;
			sub.ops[i].readonly = result == VAL_NULL;
		}
	fits = oracle(&sub) == LINEARIZABLE;
	part_sub_clear(&sub);
	free(map);
	return fits;
}

/* A history that fails: what is left among equal elements fails too, and one operation could return all that it could before. */
static inline bool thinned_well(const struct part *p, uint32_t op, enum verdict (*oracle)(const struct part *), uint64_t *count)
{
	bool *all = xmalloc(p->n + 1), *keep = xmalloc(p->n + 1), ok = true;
	struct linear_options opt = {.memory = 64 << 20};
	struct shrinker s = {.p = p, .opt = &opt, .keep = keep, .configs = TEST_CONFIGS};

	memset(all, true, p->n + 1);
	memset(keep, true, p->n + 1);
	if (lop_takes(&p->ops[op]) && !p->ops[op].unknown && thin_out(&s, op)) {
		ok = !fits_with(p, keep, op, p->ops[op].out, oracle);
		for (uint32_t i = 0; i <= p->n && ok; i++) {
			val x = i == p->n ? VAL_NULL : lop_puts(&p->ops[i]) ? p->ops[i].a : p->ops[op].out;
			ok = !fits_with(p, all, op, x, oracle) || fits_with(p, keep, op, x, oracle);
		}
		for (uint32_t i = 0; i < p->n; i++)
			*count += !keep[i];
	}
	free(all);
	free(keep);
	return ok;
}

static inline bool passes_without(const struct part *p, bool *keep, uint32_t op, enum verdict (*oracle)(const struct part *))
{
	bool passes;

	keep[op] = false;
	passes = fits_with(p, keep, NEVER, VAL_NONE, oracle);
	keep[op] = true;
	return passes;
}

/* A history that fails: what isolate() leaves fails, and passes without the misfit or without any read. */
static inline bool isolated_well(const struct part *p, enum verdict (*oracle)(const struct part *), uint64_t *count)
{
	bool *keep = xmalloc(p->n + 1), ok;
	struct linear_options opt = {.memory = 1 << 30};
	struct shrinker s = {.p = p, .opt = &opt, .keep = keep, .configs = 100 * TEST_CONFIGS};
	uint32_t misfit;
	bool done = isolate(&s, NEVER, &misfit);

	ok = (done || s.undecided || !go_on(&s, 0)) && !fits_with(p, keep, NEVER, VAL_NONE, oracle);
	for (uint32_t i = 0; i < p->n && ok && done; i++) {
		*count += !keep[i];
		if (i == misfit || (keep[i] && p->ops[i].readonly))
			ok = passes_without(p, keep, i, oracle);
	}
	free(keep);
	return ok;
}

#endif
