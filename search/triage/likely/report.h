/* What a red job has reported of one test, and whether a failure is that one. */
#ifndef HUNT_LIKELY_REPORT_H
#define HUNT_LIKELY_REPORT_H

#include "base/strvec.h"
#include "run/result/symptom/failure.h"

/* All zero says nothing, and every failure matches it. */
struct failure_report {
	struct strvec locations; /* each FILE:LINE that it mentions, without the directory */
	struct strvec messages;  /* their first lines; a test may have failed in several tries or subtests */
	char *source;            /* the assertion's file, without its directory; NULL: not known */
	char *path;              /* the same with the directories that the report has */
	unsigned line;
};

/* Journals have these values. */
enum report_match {
	REPORT_ABSENT, /* there is no report */
	REPORT_OTHER,
	REPORT_MOVED, /* it has the message, but another line: an edit, a helper, or a similar assertion */
	REPORT_SAME,
};

/* Adds a failure. `details` is what the runner has printed of it, such as a stack trace. Both may be empty. */
void failure_report_add(struct failure_report *r, const char *message, const char *details);
bool failure_report_is_empty(const struct failure_report *r);
/* `r` may be NULL. */
enum report_match failure_report_match(const struct failure_report *r, const struct failure *f);
/* Whether the run has the reported failure. If so, it is assigned to *out. `r` and `out` may be NULL. */
bool failure_report_find(const struct failure_report *r, const struct run_result *res, struct failure *out);
/* Appends "MESSAGE (FILE:LINE)" as printable text, or as much of it as is known. */
void failure_report_describe(const struct failure_report *r, struct buf *out);
void failure_report_clear(struct failure_report *r);

#endif
