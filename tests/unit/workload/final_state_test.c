/* Which final states of a bank and of a register show a lost write. */
#include "base/rng.h"
#include "workload/ledger.h"
#include "workload/overwrites.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

enum { ACCOUNTS = 4, TRANSFERS = 8, ACKNOWLEDGED = 2, ALL_ACKNOWLEDGED = (1 << ACKNOWLEDGED) - 1 };

static void apply(const struct transfer *t, unsigned subset, int64_t change[ACCOUNTS])
{
	memset(change, 0, ACCOUNTS * sizeof *change);
	for (; subset; subset >>= 1, t++) {
		change[t->from] -= (subset & 1) * t->amount;
		change[t->to] += (subset & 1) * t->amount;
	}
}

static void ledger_agrees_with_enumeration(void **state)
{
	struct rng rng;

	rng_init(&rng, 1, "transfers");
	for (int round = 0; round < 500; round++) {
		struct transfer t[TRANSFERS];
		int64_t change[ACCOUNTS], other[ACCOUNTS];
		struct ledger ledger;
		bool possible = false;

		ledger_init(&ledger, ACCOUNTS);
		for (int i = 0; i < TRANSFERS; i++) {
			t[i].from = rng_range(&rng, 0, ACCOUNTS - 1);
			t[i].to = (t[i].from + rng_range(&rng, 1, ACCOUNTS - 1)) % ACCOUNTS;
			t[i].amount = rng_range(&rng, 1, 5);
			ledger_add(&ledger, t[i], i < ACKNOWLEDGED);
		}
		apply(t, (unsigned)rng_below(&rng, 1 << TRANSFERS), change);
		for (unsigned subset = 0; subset < 1 << TRANSFERS; subset++) {
			apply(t, subset | ALL_ACKNOWLEDGED, other);
			possible |= !memcmp(change, other, sizeof other);
		}
		assert_int_equal(ledger_refutes(&ledger, change), !possible);
		ledger_clear(&ledger);
	}
}

static void a_write_replaces_what_its_client_saw(void **state)
{
	struct overwrites o;
	struct buf what = {0};

	overwrites_init(&o);
	overwrites_write(&o, 1, 7, 10);
	overwrites_write(&o, 2, 7, 20);
	overwrites_read(&o, 2, 7, 10);
	assert_true(overwrites_find(&o, 7, 0, &what));
	assert_false(overwrites_find(&o, 8, 0, &what));
	assert_false(overwrites_find(&o, 7, 10, &what));
	overwrites_write(&o, 2, 7, 30);
	assert_true(overwrites_find(&o, 7, 10, &what));
	assert_true(overwrites_find(&o, 7, 20, &what));
	assert_false(overwrites_find(&o, 7, 30, &what));
	overwrites_clear(&o);
	buf_clear(&what);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(ledger_agrees_with_enumeration),
					   cmocka_unit_test(a_write_replaces_what_its_client_saw)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
