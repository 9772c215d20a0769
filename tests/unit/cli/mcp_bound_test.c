/* The bound on the structured results of simrun mcp. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/rng.h"
#include "adapters/mcp/bound.h"

enum { LIMIT = 32 * 1024 };

static size_t size_of(const json_t *j)
{
	return json_dumpb(j, NULL, 0, JSON_COMPACT);
}

static json_t *random_text(struct rng *rng, size_t characters)
{
	static const char *const alphabet[] = {"a", "\"", "\\", "\n", "\x01", "\xe2\x82\xac", "\xf0\x9f\x98\x80"};
	struct buf b = {0};
	json_t *j;

	buf_adds(&b, "t");
	while (characters--)
		buf_adds(&b, alphabet[rng_below(rng, ARRAY_LEN(alphabet))]);
	j = json_string(b.data);
	buf_clear(&b);
	return j;
}

/* `weight` is roughly the number of characters and values in it. */
static json_t *random_value(struct rng *rng, size_t weight)
{
	const size_t n = 1 + rng_below(rng, 1 + (weight >> rng_below(rng, 16)));
	const uint64_t kind = rng_below(rng, 5);
	json_t *j;

	if (weight < 2)
		return json_real(-1e-300 / 3);
	if (!kind)
		return random_text(rng, weight);
	j = kind % 2 ? json_array() : json_object();
	for (size_t i = 0; i < n; i++) {
		json_t *key = random_text(rng, rng_below(rng, 12)), *value = random_value(rng, (weight - 1) / n);
		if (json_is_array(j))
			json_array_append_new(j, value);
		else
			json_object_set_new(j, json_string_value(key), value);
		json_decref(key);
	}
	return j;
}

static void any_shape_fits(void **state)
{
	struct rng rng;
	int cut = 0, whole = 0;

	rng_init(&rng, 1, "bound");
	for (int i = 0; i < 60; i++) {
		json_t *big = random_value(&rng, 1 + rng_below(&rng, 12000));
		json_t *before = json_pack("{s:o, s:s}", "big", big, "verdict", "fail");
		json_t *after = mcp_bound(json_deep_copy(before));
		assert_in_range(size_of(after), 1, LIMIT);
		assert_non_null(json_object_get(after, "big"));
		assert_string_equal(json_string_value(json_object_get(after, "verdict")), "fail");
		if (json_equal(before, after)) {
			whole++;
		} else {
			cut++;
			assert_true(size_of(before) > LIMIT - 1024);
			assert_non_null(json_object_get(after, "truncated"));
		}
		json_decref(before);
		json_decref(after);
	}
	assert_true(cut > 5 && whole > 5);
}

static void a_string_keeps_its_beginning(void **state)
{
	struct rng rng;
	json_t *text, *result, *kept, *note;
	size_t n;

	rng_init(&rng, 2, "bound");
	text = random_text(&rng, LIMIT);
	result = mcp_bound(json_pack("{s:O}", "message", text));
	kept = json_object_get(result, "message");
	note = json_array_get(json_object_get(result, "truncated"), 0);
	n = json_string_length(kept) - strlen("\xe2\x80\xa6");
	assert_in_range(size_of(result), LIMIT - 4096, LIMIT);
	assert_memory_equal(json_string_value(kept), json_string_value(text), n);
	assert_string_equal(json_string_value(json_object_get(note, "path")), "message");
	assert_int_equal(json_integer_value(json_object_get(note, "omitted")), json_string_length(text) - n);
	json_decref(result);
	json_decref(text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(any_shape_fits),
					   cmocka_unit_test(a_string_keeps_its_beginning)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
