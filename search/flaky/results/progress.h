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
	bool resumes;            /* the line counts only for a test that has paused */
	bool follows_siblings;   /* sibling subtests that did not pause have ended, though their results come later */
	struct symptom *symptom; /* may be NULL */
};

/*
 * Parses a line of output into *out, and returns false if it reports no start or end of a test. `raw` is the line as it
 * was printed, and `plain` is the same line from printed_split().
 */
bool progress_read(const struct test_unit *unit, const char *raw, const char *plain, struct progress *out);
void progress_clear(struct progress *p);
/*
 * Returns whether simrun does not know in which format the unit's command prints its tests. The tests that its output
 * names then count as subtests.
 */
bool progress_is_unknown(const struct test_unit *unit);

#endif
