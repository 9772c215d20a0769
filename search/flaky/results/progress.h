/*
 * The lines by which runners report that a test starts or ends.
 *
 * simrun's own scripts print events, such as: simrun-test: {"failed": ID, "message": TEXT, "file": PATH, "line": 7}
 * The first member is "started", "passed", "failed" or "skipped". A subtest has the id of its listed test in "in".
 * A failure without a message is the last one that the output has described.
 */
#ifndef FLAKY_RESULTS_PROGRESS_H
#define FLAKY_RESULTS_PROGRESS_H

#include "search/flaky/results/test_results.h"

struct progress {
	enum test_state state;
	char *id;                /* NULL: the test that started last */
	char *parent;            /* the id of the listed test, for a subtest; else NULL */
	bool resumes;            /* it counts only for a test that has paused */
	bool follows_siblings;   /* those that did not pause have ended, though their results come later */
	struct symptom *symptom; /* may be NULL */
};

/* `raw` is the line as it was printed, and `plain` is that of printed_split(). False if it reports nothing. */
bool progress_read(const struct test_unit *unit, const char *raw, const char *plain, struct progress *out);
void progress_clear(struct progress *p);
/* Whether the unit's output may have any format, and names its subtests. */
bool progress_is_unknown(const struct test_unit *unit);

#endif
