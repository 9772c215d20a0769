/* What the summary says of a reported failure that a run has shown, if the search ends before that is a find. */
#include "base/mem.h"
#include "search/flaky/failed/reproduction.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static struct find *failure_in(const char *dir)
{
	struct find *find = xnew(struct find);

	find->record.failure = (struct failure){.cls = CLASS_EXIT, .node = xstrdup(""), .text = xstrdup("took 3 ms")};
	find_set_dir(find, dir);
	return find;
}

static void sightings(void **state)
{
	static const struct {
		enum sighting_kind kind;
		bool has_passed, is_undecided;
		const char *says;
		enum report_match match;
		size_t finds;
	} rows[] = {
		{SIGHTING_ORDINARY, true, false, "reproduced: put: took 3 ms\n  reported: took 90 ms\n", REPORT_SAME,
		 1},
		{SIGHTING_ORDINARY, false, false, "reproduced: put: took 3 ms\n", REPORT_SAME, 0},
		{SIGHTING_ODD_CLOCK, true, true, "that run has an unusual clock", REPORT_SAME, 0},
		{SIGHTING_ODD_CLOCK, true, false, "only with an unusual clock", REPORT_OTHER, 0},
		{SIGHTING_LONG_STALL, true, false, "only with a stall beyond", REPORT_OTHER, 0},
	};
	char name[] = "put";

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct test_record test = {.listed = &(struct listed_test){.name = name},
					   .passed_alone = rows[i].has_passed,
					   .unconfirmed = rows[i].is_undecided ? failure_in("other") : NULL};
		struct reproduction *r = &test.reproduction;

		*r = (struct reproduction){xnew(struct failure_report), .sighting = rows[i].kind,
					   .seen = failure_in("kept")};
		failure_report_add(r->report, "took 90 ms", "");
		reproduction_conclude(&test);
		if (!strstr(r->summary.data, rows[i].says) || !strstr(r->summary.data, " replay kept\n"))
			fail_msg("row %zu: %s", i, r->summary.data);
		assert_int_equal(r->match, rows[i].match);
		assert_int_equal(test.finds.n, rows[i].finds);
		test_record_clear(&test);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(sightings)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
