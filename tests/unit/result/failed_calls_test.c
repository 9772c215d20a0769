/* Which finds of disk errors need the same syscalls. */
#include "run/result/failed_calls.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

/* A letter is a write: 's' is short and 'f' fails, at one line. 'o' fails at another. */
static struct causes causes_of(const char *writes)
{
	struct causes causes = {0};
	json_t *calls = json_array();

	for (; *writes; writes++)
		json_array_append_new(calls,
				      json_pack("{s:s, s:s, s:i, s:[{s:s, s:s, s:i, s:b}]}", "call", "write", "path",
						"log", "free", *writes == 's' ? 3 : 0, "stack", "function", "put",
						"source", "db.c", "line", *writes == 'o' ? 9 : 5, "own", true));
	failed_calls_add_cause(&causes, calls);
	json_decref(calls);
	return causes;
}

static bool are_alike(const char *one, const char *other)
{
	struct causes a = causes_of(one), b = causes_of(other);
	const bool are = failed_calls_alike(&a, &b, true);

	causes_clear(&a);
	causes_clear(&b);
	return are;
}

static void failures_after_a_short_write_add_nothing(void **state)
{
	assert_true(are_alike("s", "sff"));
	assert_true(are_alike("sf", "s"));
	assert_false(are_alike("s", "f"));
	assert_false(are_alike("sf", "f"));
	assert_false(are_alike("s", "so"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(failures_after_a_short_write_add_nothing)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
