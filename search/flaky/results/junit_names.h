/* Finds the tests of JUnit reports in a listing. */
#ifndef FLAKY_RESULTS_JUNIT_NAMES_H
#define FLAKY_RESULTS_JUNIT_NAMES_H

#include "run/result/junit_report.h"
#include "search/flaky/runners/listing.h"

/*
 * Appends, for each reported test, the listed test that is or contains it, or NULL if there is none or several fit
 * equally well. Returns how many pairs of names it has compared, which is about one for each test.
 */
size_t junit_names_match(const struct listing *l, const struct reported_tests *reported, struct test_list *out);

#endif
