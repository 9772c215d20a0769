/* The behaviours of a run, and the keys in which releases up to 0.8.0 stored them. */
#include "run/behaviour.h"

#include "run/config_table.h"
#include "store/migrate/behaviour_keys.h"
#include "store/migrate/migrate.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static void test_level_selects_the_rows_of_its_releases(void **state)
{
	const struct run_config today = config_default(), first = {.behaviour = RELEASE_0_1_0};
	const struct run_config between = {.behaviour = RELEASE_0_4_0};

	for (enum behaviour b = 0; b < BEHAVIOURS; b++) {
		assert_true(run_has(&today, b));
		assert_false(run_has(&first, b));
	}
	assert_true(run_has(&between, BEHAVIOUR_KERNEL_AIO) && run_has(&between, BEHAVIOUR_RESTORED_INODES));
	assert_false(run_has(&between, BEHAVIOUR_COUNTER_NOISE));
}

static void test_setting_one_behaviour_keeps_the_others(void **state)
{
	for (unsigned level = RELEASE_0_1_0; level <= RELEASE_NEWEST; level++)
		for (enum behaviour b = 0; b < BEHAVIOURS; b++) {
			const struct run_config before = {.behaviour = level};
			struct run_config after = before;

			run_set_behaviour(&after, b, !run_has(&before, b));
			for (enum behaviour other = 0; other < BEHAVIOURS; other++)
				assert_int_equal(run_has(&after, other) != run_has(&before, other), other == b);
		}
}

static void test_sets_are_stored_by_name(void **state)
{
	struct run_config cfg = config_default();
	struct behaviour_set loaded;
	json_t *names;

	assert_null(behaviour_set_json(&cfg.without));
	run_set_behaviour(&cfg, BEHAVIOUR_ROOT_FILES, false);
	run_set_behaviour(&cfg, BEHAVIOURS - 1, false);
	names = behaviour_set_json(&cfg.without);
	assert_string_equal(json_string_value(json_array_get(names, 0)), "ROOT_FILES");
	assert_int_equal(behaviour_set_from_json(&loaded, names, &(struct err){0}), 0);
	assert_memory_equal(&loaded, &cfg.without, sizeof loaded);
	json_array_append_new(names, json_string("OF_A_LATER_RELEASE"));
	assert_int_equal(behaviour_set_from_json(&loaded, names, &(struct err){0}), -1);
	json_decref(names);
}

static void test_each_row_up_to_0_3_0_had_one_key(void **state)
{
	unsigned keys[BEHAVIOURS] = {0};

	for (const struct behaviour_key *key = behaviour_keys; key->name; key++)
		for (unsigned i = 0; i == 0 || i < key->versions; i++)
			keys[key->behaviours[i]]++;
	for (enum behaviour b = 0; b < BEHAVIOURS; b++)
		assert_int_equal(keys[b], behaviour_table[b].release <= RELEASE_0_3_0);
}

/* Migrates a run.json, and compares its "config". `expected` is NULL if the file must be refused. */
static void expect_config(const char *run, const char *expected)
{
	json_t *j = json_loads(run, 0, NULL);
	const int rc = migrate(STORED_RUN, j, &(struct err){0});
	char *config = json_dumps(json_object_get(j, "config"), JSON_COMPACT);

	assert_int_equal(rc, expected ? 0 : -1);
	if (expected)
		assert_string_equal(config, expected);
	free(config);
	json_decref(j);
}

static void test_keys_become_a_level_and_a_set(void **state)
{
	expect_config("{\"config\": {\"cpus\": 2}}", "{\"cpus\":2,\"behaviour\":1}");
	expect_config("{\"config\": {\"time_model\": 1, \"abi_version\": 1, \"procfs_version\": 1, \"builtin_tool\": 1,"
		      "\"root_files\": true, \"silent_intercepts\": false}}",
		      "{\"behaviour\":2,\"without\":[\"JOINED_MAPPINGS\",\"SILENT_INTERCEPTS\"]}");
	expect_config("{\"format\": 10, \"config\": {\"behaviour\": 5}}", "{\"behaviour\":5}");
	expect_config("{\"format\": 99, \"config\": {}}", NULL);
	expect_config("{\"config\": {\"time_model\": 7}}", NULL);
	expect_config("{\"config\": {\"root_files\": 1}}", NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_level_selects_the_rows_of_its_releases),
		cmocka_unit_test(test_setting_one_behaviour_keeps_the_others),
		cmocka_unit_test(test_sets_are_stored_by_name),
		cmocka_unit_test(test_each_row_up_to_0_3_0_had_one_key),
		cmocka_unit_test(test_keys_become_a_level_and_a_set),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
