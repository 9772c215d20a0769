/* Shared states against plain ones: the same contents, and equal numbers for equal contents however they came about. */
#include "checker/model/persist.h"

#include "tests/unit/checker/checker_help.h"

#include "base/mem.h"
#include "base/rng.h"

#include <stdlib.h>
#include <string.h>

enum { MOST = 700 };

static void arrays(void **unused)
{
	struct states st;
	struct rng r;

	(void)unused;
	rng_init(&r, 7, "persist");
	for (uint32_t size = 1; size < 600; size = size * 3 + 1) {
		uint32_t plain[600], at[600], words[600], n = 0;
		state_t a, b;
		states_init(&st);
		a = b = array_empty(&st, size);
		memset(plain, 0xff, sizeof plain);
		for (int i = 0; i < 3000; i++) {
			uint32_t k = (uint32_t)rng_below(&r, size);
			plain[k] = rng_below(&r, 3) ? (uint32_t)rng_below(&r, 5) : NEVER;
			a = array_set(&st, a, size, k, plain[k]);
			k = (uint32_t)rng_below(&r, size);
			assert_int_equal(array_get(&st, a, size, k), plain[k]);
			while (k < size && plain[k] == NEVER)
				k++;
			if (k < size)
				assert_int_equal(array_next(&st, a, size, k), k);
		}
		for (uint32_t i = 0; i < size; i++)
			if (plain[i] != NEVER) {
				at[n] = i;
				words[n++] = plain[i];
			}
		for (uint32_t i = size; i-- > 0;) /* another way, over words that go again */
			b = array_set(&st, array_set(&st, b, size, i, 9), size, i, plain[i]);
		assert_int_equal(a, b);
		assert_int_equal(a, array_from(&st, size, at, words, n));
		for (uint32_t i = 0; i < size; i++)
			a = array_set(&st, a, size, i, NEVER);
		assert_int_equal(a, array_empty(&st, size));
		assert_int_equal(array_next(&st, a, size, 0), NEVER);
		states_clear(&st);
	}
}

static void sequences(void **unused)
{
	struct states st;
	struct rng r;
	uint32_t plain[4 * MOST], lo, hi;
	state_t s;

	(void)unused;
	rng_init(&r, 8, "persist");
	states_init(&st);
	for (int round = 0; round < 60; round++) {
		uint32_t grow = round % 3 + 1; /* of 4 */
		lo = hi = 2 * MOST;
		s = seq_from(&st, NULL, 0);
		for (int i = 0; i < 2500; i++) {
			bool front = round % 2 && rng_below(&r, 2);
			if (hi - lo < MOST && lo > 1 && hi < 4 * MOST - 1 && rng_below(&r, 4) < grow) {
				uint32_t x = (uint32_t)rng_below(&r, 9);
				s = seq_put(&st, s, x, front);
				plain[front ? --lo : hi++] = x;
			} else if (hi > lo) {
				state_t next = seq_take(&st, s, front);
				assert_int_equal(seq_put(&st, next, plain[front ? lo : hi - 1], front), s);
				s = next;
				front ? lo++ : hi--;
			}
			assert_int_equal(seq_len(&st, s), hi - lo);
			if (hi > lo) {
				uint32_t k = (uint32_t)rng_below(&r, hi - lo);
				assert_int_equal(seq_get(&st, s, k), plain[lo + k]);
				assert_int_equal(seq_get(&st, s, 0), plain[lo]);
				assert_int_equal(seq_get(&st, s, hi - lo - 1), plain[hi - 1]);
			}
		}
	}
	for (uint32_t i = 0; i <= MOST; i++)
		plain[i] = (uint32_t)rng_below(&r, 9);
	for (uint32_t n = 0; n < MOST; n = n * 2 + 1) { /* at once, one after the other, and over what has gone again */
		state_t a = seq_from(&st, plain + 1, n), b = seq_from(&st, NULL, 0);
		for (uint32_t i = 0; i < n; i++) {
			b = seq_put(&st, b, plain[1 + i], false);
			b = seq_take(&st, seq_put(&st, b, 77, i % 2), i % 2);
		}
		assert_int_equal(a, b);
	}
	states_clear(&st);
}

static void ropes(void **unused)
{
	struct states st;
	struct rng r;
	char plain[3000];

	(void)unused;
	rng_init(&r, 9, "persist");
	states_init(&st);
	for (int round = 0; round < 50; round++) {
		uint32_t n = 0;
		state_t s = rope_from(&st, "", 0), old = s;
		while (n < 2000) {
			uint32_t more = (uint32_t)rng_below(&r, 90);
			struct buf b = {0};
			for (uint32_t i = 0; i < more; i++)
				plain[n + i] = (char)('a' + rng_below(&r, 3));
			s = rope_add(&st, s, plain + n, more);
			n += more;
			assert_int_equal(s, rope_from(&st, plain, n));
			assert_true(!more == (s == old));
			old = s;
			rope_head(&st, s, &b, 61);
			assert_int_equal(b.len, MIN(n, 61));
			assert_true(!n || !memcmp(b.data, plain, b.len));
			buf_clear(&b);
		}
	}
	states_clear(&st);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(arrays), cmocka_unit_test(sequences), cmocka_unit_test(ropes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
