/* Whether the search has reproduced the failure that -failed reports of a test. A test and its subtests count as one.
 */
#ifndef FLAKY_FAILED_REPRODUCTION_H
#define FLAKY_FAILED_REPRODUCTION_H

#include "engine/report/report_run.h"
#include "search/flaky/test_record.h"

/* NULL if -failed does not name the test. */
const struct failure_report *reproduction_report(const struct test_record *test);
/* Whether the find, which may be NULL, is the reported failure. */
bool reproduction_is_shown_by(const struct test_record *test, const struct find *find);
/* Whether the test has a report, and no find within -max-stall is that failure. */
bool reproduction_is_sought(const struct test_record *test);
/* Whether the test has a report, this is another failure, and the test has a find with its assertion. */
bool reproduction_repeats_other(const struct test_record *test, const struct failure *failure);
/* Adds what a hunt has tried. */
void reproduction_add_hunt(struct test_record *test, const json_t *account);
/* Before the search: says so if any failure of the test will count. */
void reproduction_warn_if_vague(struct reporter *r, const struct test_record *test);
/* Prints and copies a find with the reported failure, unless the test has had as good a sighting. */
void reproduction_announce(struct reporter *r, struct test_record *test, const struct find *find,
			   enum sighting_kind kind);
/* The same if one of the test's finds is that failure, and no command for it was printed. */
void reproduction_announce_find(struct reporter *r, struct test_record *test);
/* After the search: sets find.reported, and reproduction.match and .summary. A sighting may become a find. */
void reproduction_conclude(struct test_record *test);
void reproduction_clear(struct reproduction *r);

#endif
