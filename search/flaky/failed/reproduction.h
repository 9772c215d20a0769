/* Tracks whether the search has reproduced the failure that -failed reports. A test and its subtests count as one. */
#ifndef FLAKY_FAILED_REPRODUCTION_H
#define FLAKY_FAILED_REPRODUCTION_H

#include "report/report_run.h"
#include "search/flaky/test_record.h"

/* Returns the failure that -failed reports for the test, or NULL if it does not name the test. */
const struct failure_report *reproduction_report(const struct test_record *test);
/* Returns whether the find, which may be NULL, is the failure that -failed reports for the test. */
bool reproduction_is_shown_by(const struct test_record *test, const struct find *find);
/* Returns whether -failed reports a failure of the test that no find within -max-stall has reproduced yet. */
bool reproduction_is_sought(const struct test_record *test);
/* Returns whether `failure` differs from the test's reported failure, and repeats the assertion of an earlier find. */
bool reproduction_repeats_other(const struct test_record *test, const struct failure *failure);
/*
 * Adds the run counts in a hunt's JSON result to the test's totals, which tell the user what was tried to reproduce the
 * failure named by -failed.
 */
void reproduction_add_hunt(struct test_record *test, const json_t *account);
/* Warns if the test's report has no readable assertion, because any failure of the test will then count. */
void reproduction_warn_if_vague(struct reporter *r, const struct test_record *test);
/*
 * Prints that the failure named by -failed was reproduced, and keeps a copy of the find. Does nothing if an earlier
 * reproduction of the test is at least as convincing, judged by `kind`.
 */
void reproduction_announce(struct reporter *r, struct test_record *test, const struct find *find,
			   enum sighting_kind kind);
/*
 * Prints that the failure named by -failed was reproduced, if one of the test's finds has it and no replay command for
 * it was printed before.
 */
void reproduction_announce_find(struct reporter *r, struct test_record *test);
/*
 * Decides, after the search, whether the failure named by -failed was reproduced. Sets find.reported,
 * reproduction.match and reproduction.summary. A run that was printed as a reproduction, but never explained, may
 * become a find.
 */
void reproduction_conclude(struct test_record *test);
void reproduction_clear(struct reproduction *r);

#endif
