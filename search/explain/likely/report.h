/*
 * Stores what a failed CI job has reported about one test (simrun flaky -failed), and compares simulated failures with
 * it.
 */
#ifndef SEARCH_EXPLAIN_LIKELY_REPORT_H
#define SEARCH_EXPLAIN_LIKELY_REPORT_H

#include "base/strvec.h"
#include "symptom/failure.h"

/* The reported failures of one test. An all-zero report is empty, and every failure matches it. */
struct failure_report {
	struct strvec locations; /* each FILE:LINE that the report mentions, without the directory */
	/* The first line of each message. A test may have failed in several tries or subtests. */
	struct strvec messages;
	char *source; /* the assertion's file, without its directory; NULL: not known */
	char *path;   /* the same with the directories that the report has */
	unsigned line;
};

/*
 * How well a failure matches a report, from the worst to the best. Journals store these numbers, so they cannot change.
 */
enum report_match {
	REPORT_ABSENT, /* there is no report */
	REPORT_OTHER,
	REPORT_MOVED, /* the same message on another line: an edit, a helper, or a similar assertion */
	REPORT_SAME,
};

/*
 * Adds one failure to *r, the record of what a failed CI job has reported about a test. `details` is what the runner
 * has printed about it, such as a stack trace. Both texts may be empty.
 */
void failure_report_add(struct failure_report *r, const char *message, const char *details);
bool failure_report_is_empty(const struct failure_report *r);
/* Returns how well the failure matches what a failed CI job has reported, or REPORT_ABSENT if `r` is NULL. */
enum report_match failure_report_match(const struct failure_report *r, const struct failure *f);
/*
 * Returns whether the run has the failure that a CI job has reported in `r`, and then assigns that to *out. `r` and
 * `out` may be NULL.
 */
bool failure_report_find(const struct failure_report *r, const struct run_result *res, struct failure *out);
/* Appends "MESSAGE (FILE:LINE)" as printable text, or as much of it as is known. */
void failure_report_describe(const struct failure_report *r, struct buf *out);
void failure_report_clear(struct failure_report *r);

#endif
