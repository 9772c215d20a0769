/* Whether the search has reproduced the failure that -failed reports of a test. A test and its subtests count as one.
 */
#ifndef FLAKY_FAILED_REPRODUCTION_H
#define FLAKY_FAILED_REPRODUCTION_H

#include "engine/report/report_run.h"
#include "search/flaky/test_record.h"

/* NULL if -failed does not name the test. */
const struct failure_report *reproduction_report(const struct test_record *test);
/* Whether the test has a report, and no find within -max-stall is that failure. */
bool reproduction_is_sought(const struct test_record *test);
/* Whether the test has a report, this is another failure, and the test has a find with its assertion. */
bool reproduction_repeats_other(const struct test_record *test, const struct failure *failure);
/* Adds what a hunt has tried. */
void reproduction_add_hunt(struct test_record *test, const json_t *account);
/* Prints the reported failure, once for each test. `dir` may be NULL. */
void reproduction_announce(struct reporter *r, struct test_record *test, const char *text, const char *dir);
/* The same if one of the test's finds is that failure. */
void reproduction_announce_find(struct reporter *r, struct test_record *test);
/* After the search: sets find.reported, and reproduction.match and .summary. */
void reproduction_conclude(struct test_record *test);
void reproduction_clear(struct reproduction *r);

#endif
