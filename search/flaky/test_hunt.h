/* Hunts one test, in the process of a task. suite_add_hunt() reads the account. */
#ifndef FLAKY_TEST_HUNT_H
#define FLAKY_TEST_HUNT_H

#include "search/flaky/task.h"

/*
 * Hunts h->test, and writes the JSON result to the file h->account. s->o must already have the test's command. Returns
 * the hunt's exit status, or does not return if a signal ended it.
 */
int test_hunt(const struct task *h, const struct suite *s);

#endif
