/*
 * A suite run (struct pass) runs the tests of a batch once, under one seed, order and clock, and reads the result of
 * each. Its task may continue with followers: further suite runs that start from a snapshot taken after the runner has
 * loaded the tests (run/after_loading.h).
 */
#ifndef FLAKY_PASS_H
#define FLAKY_PASS_H

#include "search/flaky/task.h"

/*
 * Plans the batch's next suite run, with followers up to a total of `most` suite runs for the batch. Returns NULL if it
 * could not change any result.
 */
struct pass *pass_next(const struct suite *s, struct batch *batch, uint64_t most);
/*
 * Returns a new suite run that is follower number n of `first`, from 1. The task and the command compute the same one.
 */
struct pass *pass_follower(const struct pass *first, uint64_t n);
/*
 * Records that only `used` of `first` and its followers have run. If the batch has planned no later suite run, it
 * reuses the remaining numbers.
 */
void pass_return_numbers(const struct pass *first, uint64_t used);
/*
 * Switches the batch to the suite runs of the loop (rounds.h), or back if `loop` is NULL. If a time limit ended the
 * batch's first suite run, the next one is a plain run again.
 */
void pass_set_loop(struct batch *batch, const json_t *loop);
/* Returns a new suite run with the settings of `pass`, but no tests and no followers. */
struct pass *pass_like(const struct pass *pass);
/*
 * Makes the task's suite run and its followers, in the task's process. Returns a new reference to the account, which
 * has the accounts of the followers in "followers".
 */
json_t *pass_run(const struct task *task, const struct suite *s);
/*
 * Adds the results in a suite run's account to the tests' records. Returns a new suite run for the tests that a crash
 * or a hang kept from running, or NULL.
 */
struct pass *pass_add(struct suite *s, struct pass *pass, const json_t *account);

#endif
