/* Names of functions as people write them. */
#include "binary/demangle.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

static void shows(const char *name, const char *want)
{
	char *got = demangle(name);

	assert_non_null(got);
	assert_string_equal(got, want);
	free(got);
}

static void names(void **state)
{
	char *probe = demangle("_Z1fv");

	if (!probe)
		skip(); /* no C++ library */
	free(probe);
	shows("_Z1fv", "f");
	shows("_ZL4filli", "fill");
	shows("_ZNK4shop5stock3getERKSs", "shop::stock::get");
	shows("_ZN12_GLOBAL__N_14workEi", "(anonymous namespace)::work");
	shows("_Z5applyPFiiE", "apply");
	shows("_ZZ4mainENKUlvE_clEv", "main::{lambda()#1}::operator()");
	shows("_ZN3cfg4fileIiE4lineE", "cfg::file<int>::line");
}

static void others(void **state)
{
	assert_null(demangle("main"));
	assert_null(demangle("_Z"));
	assert_null(demangle("_Zzzz"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(names), cmocka_unit_test(others)};

	demangle_library();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
