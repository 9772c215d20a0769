/* Writes the ranked list of tests of `simrun flaky`, as text and for -json, -junit and -html. */
#ifndef FLAKY_SUITE_REPORT_H
#define FLAKY_SUITE_REPORT_H

#include "report/report_run.h"
#include "search/flaky/test_record.h"

/* Returns the name that -json uses for a result, such as "always-fails". */
const char *test_result_key(enum test_result result);
/* Returns whether the test counts for -until-fail and -max-failures. */
bool test_ends_search(const struct test_record *test, enum fail_on fail_on);
/* Prints a line for a test that has just turned out not to pass, once for each result. */
void suite_report_news(struct reporter *r, struct test_record *test);
/*
 * If the test would pass, applies the rule of a command to its gaps and its runs without a verdict. It may change the
 * test's reason, and adds the result to the tally. Call it for each test before suite_report().
 */
void suite_report_judge(struct tally *tally, enum fail_on fail_on, struct test_record *test);
/* Sorts the tests by their rank, reports them, and adds them to the tally. They may be shallow copies. */
void suite_report(struct reporter *r, struct tally *tally, enum fail_on fail_on, struct test_record *tests, size_t n);

#endif
