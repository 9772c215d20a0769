/*
 * Isolates a test that has failed in a suite run: finds whether it fails alone, or needs another test before it or in
 * parallel with it, or a certain clock. The smallest failing run becomes its find. A suite run changes several
 * dimensions at once, so the first runs reset one at a time. The shrinker (search/shrink/subject.h) then reduces the
 * one that matters.
 */
#ifndef FLAKY_ISOLATE_H
#define FLAKY_ISOLATE_H

#include "search/flaky/task.h"

/* Isolates task->test, in the task's process. Returns a new reference to the account. */
json_t *isolation_run(const struct task *task, const struct suite *s);
/* Adds the results in an isolation's account to the test's record, in the command's process. */
void isolation_add(struct suite *s, struct test_record *test, const json_t *account);
/* Marks the test for isolation again, if its isolation ran out of time and can continue. Returns whether it did. */
bool isolation_resume(struct test_record *test);

#endif
