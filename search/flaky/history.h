/* Records what earlier commands and CI jobs have tried, and what failed there. This decides which tests run first. */
#ifndef FLAKY_HISTORY_H
#define FLAKY_HISTORY_H

#include "run/result/junit_report.h"
#include "search/flaky/suite.h"

/*
 * Reads from a corpus how often each test was tried. A missing or damaged file counts as empty. With `continues`, the
 * search goes on after the earlier suite runs. Otherwise those are ignored, because they may have tested other
 * programs, and a test that failed gets its failing seed again.
 */
void history_load(struct suite *s, const char *corpus, bool continues);
/* Adds this command's suite runs, hunts and failures to the history in the corpus. Returns 0, or -1 with *e. */
int history_save(const struct suite *s, const char *corpus, struct err *e);
/* Warns about each test that failed in an earlier command, but not in this one. */
void history_warn(const struct suite *s);

struct failed_job {
	struct test_list ran; /* the tests that the job ran, in order, up to the last failure of each unit */
	/*
	 * Maps each failed listed_test to its failure_report. A failed test that the listing lacks is represented by a
	 * new entry with a `problem`.
	 */
	struct map failed;
};

/*
 * Matches the tests in the CI reports of -failed with the tests that the runner has listed. Returns which of the listed
 * tests ran in that CI job, and which failed.
 */
struct failed_job history_match_job(struct listing *l, const struct reported_tests *reported);
void failed_job_clear(struct failed_job *job);

#endif
