#include "engine/threads/race.h"

#include "report/find/describe.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static json_t *lock_json(const char *variable, const char *source, int line, bool own)
{
	return json_pack("{s:s,s:s,s:i,s:[{s:s,s:s,s:i,s:b}]}", "verb", "locks", "variable", variable, "address",
			 own ? 8 : 16, "stack", "function", "f", "source", source, "line", line, "own", own);
}

/* Of two threads that take one lock. */
static json_t *conflict_json(const char *variable, const char *source, bool own)
{
	return json_pack("{s:o,s:o}", "own", lock_json(variable, source, 1, own), "other",
			 lock_json(variable, source, 2, own));
}

static struct causes explain(json_t *hold)
{
	json_t *threads = json_pack("{s:[o]}", "holds", hold);
	struct causes causes = {0};

	race_add_cause(threads, &causes);
	json_decref(threads);
	assert_int_equal(causes.n, 1);
	return causes;
}

static bool mentions(const struct causes *causes, const char *text)
{
	for (size_t i = 0; i < causes->n; i++)
		for (size_t k = 0; k < causes->v[i].sentences.n; k++)
			if (strstr(causes->v[i].sentences.v[k], text))
				return true;
	return false;
}

static void a_conflict_of_the_program_hides_that_of_the_runtime(void **state)
{
	struct causes causes = explain(json_pack("{s:o,s:o}", "before", conflict_json("THREADS", "runtime.c", false),
						 "after", conflict_json("cache", "cache.c", true)));

	assert_true(mentions(&causes, "meanwhile locks cache"));
	assert_false(mentions(&causes, "THREADS"));
	assert_string_equal(causes.v[0].key, "race cache.c:1 cache.c:2");
	causes_clear(&causes);
}

static void a_conflict_of_the_runtime_alone_is_not_shown(void **state)
{
	struct causes causes = explain(json_pack("{s:o}", "before", conflict_json("THREADS", "runtime.c", false)));

	assert_false(mentions(&causes, "THREADS"));
	assert_true(mentions(&causes, "a thread is preempted for "));
	assert_true(mentions(&causes, " outside the program's own code"));
	causes_clear(&causes);
}

static void a_system_library_has_no_address_beside_a_line(void **state)
{
	json_t *conflict = conflict_json("cache", "cache.c", true);
	struct causes causes;

	json_object_set_new(json_object_get(conflict, "other"), "stack",
			    json_pack("[{s:s,s:i},{s:s,s:s}]", "file", "libc.so.6", "address", 0x1234, "file",
				      "libc.so.6", "function", "free"));
	causes = explain(json_pack("{s:o}", "after", conflict));
	assert_true(mentions(&causes, "meanwhile locks cache in free of libc.so.6"));
	assert_false(mentions(&causes, "0x1234"));
	causes_clear(&causes);
}

static void a_verified_missing_sync_precedes_a_preemption(void **state)
{
	struct causes causes = explain(json_pack("{s:o}", "before", conflict_json("THREADS", "runtime.c", false)));
	struct cause *sync = causes_add(&causes, "missing-sync");
	struct buf text = {0};

	cause_say(sync, "the write was never made durable");
	sync->proved = true;
	find_causes_text(&causes, &text);
	assert_non_null(strstr(text.data, "never made durable"));
	assert_non_null(strstr(strstr(text.data, "never made durable"), "is preempted"));
	buf_clear(&text);
	causes_clear(&causes);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_conflict_of_the_program_hides_that_of_the_runtime),
		cmocka_unit_test(a_conflict_of_the_runtime_alone_is_not_shown),
		cmocka_unit_test(a_system_library_has_no_address_beside_a_line),
		cmocka_unit_test(a_verified_missing_sync_precedes_a_preemption),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
