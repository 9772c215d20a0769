/* What earlier commands and CI jobs have tried, and what failed there. It decides which tests run first. */
#ifndef FLAKY_HISTORY_H
#define FLAKY_HISTORY_H

#include "run/result/junit_report.h"
#include "search/flaky/suite.h"

/*
 * Reads how often each test was tried from a corpus. A missing or damaged file counts as empty. Earlier passes count
 * only with `continues`, because they may be of other programs. Otherwise a failed test gets its seed again.
 */
void history_load(struct suite *s, const char *corpus, bool continues);
/* Adds this command's tries. Returns 0, or -1 with *e. */
int history_save(const struct suite *s, const char *corpus, struct err *e);
/* Names the tests that have failed in an earlier command, and not in this one. */
void history_warn(const struct suite *s);

struct failed_job {
	struct test_list ran; /* in that order, up to the last failure of each unit */
	/* From their addresses to their failure_report, with a test that has a problem for each that the listing lacks.
	 */
	struct map failed;
};

/* Finds the tests of the reports of -failed in the listing. */
struct failed_job history_match_job(struct listing *l, const struct reported_tests *reported);
void failed_job_clear(struct failed_job *job);

#endif
