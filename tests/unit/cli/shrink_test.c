/* Leaving out what a failure does not need: the smallest sets and numbers, whatever the number of candidates tried at once. */
#include "base/mem.h"
#include "base/rng.h"
#include "search/explain/shrink/shrink.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

enum { MOST = 64 };

struct failure {
	uint64_t all, one_of; /* things that it needs: each of the first, any of the second (0: none) */
	unsigned tests, give_up_after; /* 0: never */
	size_t n;
};

static bool test(void *ctx, bool *const *keep, size_t count, bool *happens)
{
	struct failure *f = ctx;

	if (f->give_up_after && ++f->tests > f->give_up_after)
		return false;
	for (size_t i = 0; i < count; i++) {
		uint64_t set = 0;
		for (size_t k = 0; k < f->n; k++)
			set |= (uint64_t)keep[i][k] << k;
		happens[i] = (set & f->all) == f->all && (!f->one_of || (set & f->one_of));
	}
	return true;
}

static uint64_t shrunk(struct failure *f, size_t batch, bool *whole)
{
	struct shrink s = {.n = f->n, .batch = batch, .ctx = f, .test = test};
	bool keep[MOST];
	uint64_t set = 0;

	memset(keep, true, sizeof keep);
	f->tests = 0;
	*whole = shrink_set(&s, keep);
	for (size_t k = 0; k < f->n; k++)
		set |= (uint64_t)keep[k] << k;
	return set;
}

static void smallest_set(void **state)
{
	struct rng r;
	bool whole;

	rng_init(&r, 1, "test");
	for (int round = 0; round < 3000; round++) {
		struct failure f = {.n = 1 + rng_below(&r, MOST)};
		uint64_t within = f.n == 64 ? UINT64_MAX : (1ull << f.n) - 1, first;
		f.all = rng_u64(&r) & rng_u64(&r) & rng_u64(&r) & within;
		f.one_of = rng_below(&r, 2) ? rng_u64(&r) & ~f.all & within : 0;
		first = shrunk(&f, 1, &whole);
		assert_true(whole);
		assert_int_equal(first & f.all, f.all);
		assert_int_equal(__builtin_popcountll(first & ~f.all), f.one_of != 0);
		assert_int_equal(first & ~f.all & ~f.one_of, 0);
		for (size_t batch = 2; batch < 9; batch += 3)
			assert_int_equal(shrunk(&f, batch, &whole), first);
	}
}

static void nothing_to_leave_out(void **state)
{
	struct failure f = {.n = 0};
	bool whole;

	assert_int_equal(shrunk(&f, 2, &whole), 0);
	assert_true(whole);
}

static void gives_up(void **state)
{
	struct failure f = {.n = 40, .all = 5, .give_up_after = 3};
	bool whole;

	assert_int_equal(shrunk(&f, 1, &whole) & 5, 5);
	assert_false(whole);
}

static bool at_least(void *ctx, int64_t n, bool *happens)
{
	*happens = n >= *(int64_t *)ctx;
	return true;
}

static void smallest_number(void **state)
{
	for (int64_t most = 1; most < 70; most++)
		for (int64_t needed = 1; needed <= most; needed++) {
			int64_t n = most;
			assert_true(shrink_number(&n, at_least, &needed));
			assert_int_equal(n, needed);
		}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(smallest_set), cmocka_unit_test(nothing_to_leave_out),
					   cmocka_unit_test(gives_up), cmocka_unit_test(smallest_number)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
