/*
 * Isolates a test that has failed in a suite run: finds whether it fails alone, or needs another test before it or in
 * parallel with it, or a certain clock. The smallest failing run becomes its find. A suite run changes several
 * dimensions at once, so the first runs reset one at a time. The shrinker (search/explain/shrink/subject.h) then
 * reduces the one that matters.
 */
#ifndef FLAKY_ISOLATE_H
#define FLAKY_ISOLATE_H

#include "search/flaky/task.h"

/*
 * Finds what task->test needs in order to fail as it did in a suite run: another test, a certain clock, or nothing.
 * Call this in the task's process. Returns a new reference to the JSON result.
 */
json_t *isolation_run(const struct task *task, const struct suite *s);
/*
 * Adds the JSON result of isolation_run(), such as the cause that it found, to the test's record. Call this in the
 * command's process.
 */
void isolation_add(struct suite *s, struct test_record *test, const json_t *account);
/*
 * Schedules the search for the cause of the test's failure (its isolation) again, if that ran out of time and can
 * continue. Returns whether it did.
 */
bool isolation_resume(struct test_record *test);

#endif
