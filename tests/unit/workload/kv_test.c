/* The workload kv: its values, its mix of requests, and what its final phase takes for a loss. */
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "workload/protocol.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include <cmocka.h>

static struct kv_damage damage_of(const char *bytes, size_t n)
{
	json_t *value = json_stringn_nocheck(bytes, n);
	const struct kv_damage damage = kv_value_damage(value, 3);

	for (const char *at = damage.detail; *at; at++)
		assert_in_range(*at, ' ', '~');
	json_decref(value);
	return damage;
}

static void every_cut_and_every_flipped_bit_is_damage(void **state)
{
	for (int64_t write = 16; write <= 17; write++) {
		json_t *value = kv_value_new((struct kv_label){3, write, 200});
		const size_t n = json_string_length(value);
		char *bytes = xstrdup(json_string_value(value));

		for (size_t length = 0; length <= n + 1; length++)
			assert_int_equal(!damage_of(bytes, length).heading, length == n);
		for (size_t bit = 0; bit < 8 * n; bit++) {
			((unsigned char *)bytes)[bit / 8] ^= 1U << bit % 8;
			assert_string_equal(damage_of(bytes, n).heading, "a read returns a damaged value");
			((unsigned char *)bytes)[bit / 8] ^= 1U << bit % 8;
		}
		assert_string_equal(kv_value_damage(value, 4).heading, "a read returns another key's value");
		free(bytes);
		json_decref(value);
	}
}

static void any_value_in_an_answer_is_described(void **state)
{
	static const char *const cases[][2] = {
		{"\"k3v1n9-\\u0000\\u0000}\"", "write 1 of 16 bytes has 2 zero bytes at offset 7"},
		{"\"k3v1n9-\"", "write 1 of 16 bytes ends after 7"},
		{"\"k3v1n99999999999-\"", "it begins with \"k3v1n99999999999...\""},
		{"\"k99999999999999999999v1n1-a\"", "it begins with \"k999999999999999...\""},
		{"\"\\u001b[2J%s\"", "it begins with \"\\x1b[2J%s\""},
		{"\"\"", "it is empty"},
		/* These are only malformed, so the report shows the line, and blames the store only after a fault. */
		{"17", ""},
		{"[\"k3v1n0-\"]", ""},
		{"\"\xff\"", ""},
	};
	json_t *request = json_pack("{sssi}", "type", "read", "key", 3);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *line = xasprintf("{\"type\":\"read_ok\",\"value\":%s}\n", cases[i][0]);
		const struct answer answer = answer_of_line(&kind_kv, request, 1, line, strlen(line));

		assert_true(answer.corrupt);
		assert_int_equal(!answer.damage.heading, !*cases[i][1]);
		assert_string_equal(answer.damage.detail, cases[i][1]);
		free(line);
	}
	json_decref(request);
}

static void a_word_in_a_value_is_no_error(void **state)
{
	assert_false(kv_is_outside_values("error", "k3v1n9-aberrorcd"));
	assert_false(kv_is_outside_values("error", "[\"k3v1n5-error\",\"k3v2n5-error\"]"));
	assert_true(kv_is_outside_values("error", "{\"v\":\"k3v1n5-error\",\"error\":1}"));
	assert_true(kv_is_outside_values("error", "error: k3v1n5-abcde"));
	assert_true(kv_is_outside_values("error", "disk3v1n5error k3v1n5"));
}

/* Stored runs depend on the requests. If only their hash differs, see workload/host.h. */
static void requests_are_mixed_and_those_of_earlier_builds(void **state)
{
	size_t hot = 0, deletes = 0, tiny = 0, large = 0;
	struct buf lines = {0};
	struct generator g;

	generator_init(&g, 1, kind_kv.keys);
	g.write_percent = 50;
	for (int i = 0; i < 1000; i++) {
		json_t *request = kind_kv.generate(&g);
		const size_t length = strlen(json_text_at(request, "value"));

		hot += json_number_at(request, "key") < 3;
		deletes += request_is(request, "delete");
		tiny += length && length <= 16;
		large += length > 8192;
		request_line(request, i, &lines);
		json_decref(request);
	}
	assert_in_range(hot, 450, 650);
	assert_in_range(deletes, 100, 200);
	assert_in_range(tiny, 15, 60);
	assert_in_range(large, 15, 60);
	assert_int_equal(XXH64(lines.data, lines.len, 0), 0x952890e2e5f58f86);
	buf_clear(&lines);
	generator_clear(&g);
}

/* One client writes a key and then tries to delete it. */
static void expect_loss(enum op_outcome of_delete, const char *final_reads, const char *expected)
{
	json_t *write, *deletion = json_pack("{sssi}", "type", "delete", "key", 5);
	json_t *results = json_loads(final_reads, 0, NULL);
	struct buf what = {0};
	struct generator g;

	generator_init(&g, 1, 5);
	write = kind_kv.final_write(&g);
	kind_kv.track(&g, 0, write, OUTCOME_OK, json_null());
	kind_kv.track(&g, 0, deletion, of_delete, NULL);
	kind_kv.find_loss(&g, results, &what);
	assert_string_equal(what.len ? what.data : "", expected);
	buf_clear(&what);
	generator_clear(&g);
	json_decref(write);
	json_decref(deletion);
	json_decref(results);
}

static void the_final_state_shows_writes_and_deletes(void **state)
{
	expect_loss(OUTCOME_OK, "[null]", "");
	expect_loss(OUTCOME_OK, "[1]",
		    "every target lacks the acknowledged delete of key 5, and reads the earlier value 1");
	expect_loss(OUTCOME_UNKNOWN, "[null]", "");
	expect_loss(OUTCOME_UNKNOWN, "[1]", "");
	expect_loss(OUTCOME_FAILED, "[null]", "every target lacks the acknowledged write 1 of key 5");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_cut_and_every_flipped_bit_is_damage),
		cmocka_unit_test(any_value_in_an_answer_is_described),
		cmocka_unit_test(a_word_in_a_value_is_no_error),
		cmocka_unit_test(requests_are_mixed_and_those_of_earlier_builds),
		cmocka_unit_test(the_final_state_shows_writes_and_deletes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
