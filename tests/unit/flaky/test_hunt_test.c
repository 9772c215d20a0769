/* When a failure ends the hunt of a test. */
#include "search/flaky/test_hunt.c" // NOLINT(bugprone-suspicious-include)

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void a_reseed_is_no_fault(void **state)
{
	struct test_record test = {.hunts = 1};
	const struct task hunt = {.test = &test, .for_s = 60};
	struct recipe recipe = {0};
	const struct trial t = {.run = 7, .kept = true, .res.cls = CLASS_EXIT, .user = &recipe};
	struct err e = {0};

	assert_true(plan_add_text(&recipe.plan, "reseed:seed=2,at=6ms", &e) >= 0);
	assert_true(settles_test(&hunt, &t));
	assert_true(plan_add_text(&recipe.plan, "pause:at=1s,for=1s", &e) >= 0);
	assert_false(settles_test(&hunt, &t));
	plan_clear(&recipe.plan);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(a_reseed_is_no_fault)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
