/* The table of behaviours. tests/compat/ compares its releases with what they recorded. */
#include "run/behaviour.h"

#include "run/config_table.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static void test_new_run_has_all_and_first_release_none(void **state)
{
	const struct run_config today = config_default(), first = {0};

	for (enum behaviour b = 0; b < BEHAVIOURS; b++) {
		assert_true(run_has(&today, b));
		assert_false(run_has(&first, b));
	}
}

static void test_number_decides_a_row_without_key(void **state)
{
	const struct behaviour_row row = {.release = RELEASE_0_4_0};
	struct run_config cfg = config_default();

	assert_true(behaviour_applies(&row, &cfg));
	cfg.behaviour = RELEASE_0_3_0;
	assert_false(behaviour_applies(&row, &cfg));
	cfg.behaviour = RELEASE_UNRECORDED;
	assert_false(behaviour_applies(&row, &cfg));
}

static void test_key_alone_decides_its_rows(void **state)
{
	for (unsigned number = RELEASE_UNRECORDED; number <= RELEASE_NEWEST; number++) {
		const struct run_config cfg = {.behaviour = number, .time_model = 2, .ext4_zeros = true};

		for (enum behaviour b = 0; b < BEHAVIOURS; b++)
			if (behaviour_table[b].key)
				assert_int_equal(run_has(&cfg, b), b == BEHAVIOUR_STARVED_WORK_TAKES_TIME ||
									   b == BEHAVIOUR_ONE_RULE_FOR_BUSY_LOOPS ||
									   b == BEHAVIOUR_EXT4_ZEROS);
	}
}

static void test_each_value_of_a_key_has_a_row(void **state)
{
	for (const struct config_row *key = config_table; key->key; key++) {
		unsigned rows = 0;

		for (const struct behaviour_row *row = behaviour_table; row < behaviour_table + BEHAVIOURS; row++)
			if (row->key && !strcmp(row->key, key->key))
				assert_int_equal(row->from, ++rows);
		assert_int_equal(rows, key->flags & ROW_BEHAVIOUR && strcmp(key->key, "behaviour") ? key->initial : 0);
	}
}

/* Runs of those releases have no number, and later releases add no key. */
static void test_only_rows_up_to_0_3_0_have_keys(void **state)
{
	for (enum behaviour b = 0; b < BEHAVIOURS; b++)
		assert_int_equal(behaviour_table[b].key != NULL, behaviour_table[b].release <= RELEASE_0_3_0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_new_run_has_all_and_first_release_none),
		cmocka_unit_test(test_number_decides_a_row_without_key),
		cmocka_unit_test(test_key_alone_decides_its_rows),
		cmocka_unit_test(test_each_value_of_a_key_has_a_row),
		cmocka_unit_test(test_only_rows_up_to_0_3_0_have_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
