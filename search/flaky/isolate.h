/*
 * Finds out what a test needs that has failed in a pass: nothing else, another test before it or beside it, or a clock.
 * The smallest such run becomes its find. A pass changes several dimensions at once, so the first runs reset one at a
 * time. The shrinker (search/shrink/subject.h) then reduces the one that matters.
 */
#ifndef FLAKY_ISOLATE_H
#define FLAKY_ISOLATE_H

#include "search/flaky/task.h"

/* In the task's process. Returns the account. */
json_t *isolation_run(const struct task *task, const struct suite *s);
/* Adds the account to the record. */
void isolation_add(struct suite *s, struct test_record *test, const json_t *account);
/* Makes the test a suspect again, if its isolation ran out of time and can go on. */
bool isolation_resume(struct test_record *test);

#endif
