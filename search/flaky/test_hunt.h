/* One hunt of one test, in the process of a task. suite_add_hunt() reads its account. */
#ifndef FLAKY_TEST_HUNT_H
#define FLAKY_TEST_HUNT_H

#include "search/flaky/task.h"

/* s->o has the test's program. Writes the account, and returns the hunt's status unless a signal has ended it. */
int test_hunt(const struct task *h, const struct suite *s);

#endif
