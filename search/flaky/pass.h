/*
 * A suite run (struct pass) runs the tests of a batch once, under one seed, order and clock, and reads the result of
 * each. Its task may continue with followers: further suite runs that start from a snapshot taken after the runner has
 * loaded the tests (run/after_loading.h).
 */
#ifndef FLAKY_PASS_H
#define FLAKY_PASS_H

#include "search/flaky/task.h"

/*
 * Plans and returns the next suite run of a batch of tests, or NULL if it could not change any result. It may also
 * reserve further runs from the same snapshot (pass->followers), up to a total of `most` suite runs for the batch.
 */
struct pass *pass_next(const struct suite *s, struct batch *batch, uint64_t most);
/*
 * Returns a new plan for the nth suite run, counted from 1, that follows `first` and starts from its snapshot. The
 * task's process and the command's process compute the same one.
 */
struct pass *pass_follower(const struct pass *first, uint64_t n);
/*
 * Records that only `used` runs were made, of `first` and those reserved to follow it. If no later suite run of these
 * tests is planned yet, the unused run numbers become free again.
 */
void pass_return_numbers(const struct pass *first, uint64_t used);
/*
 * Makes the batch's next suite runs keep the user's order and the default clock, and use the wake-up delays in `loop`
 * (see rounds.h). NULL switches back to varied runs. If a time limit ended the batch's first suite run, the next one
 * repeats it, with nothing varied.
 */
void pass_set_loop(struct batch *batch, const json_t *loop);
/* Returns a new suite run with the settings of `pass`, but no tests and no followers. */
struct pass *pass_like(const struct pass *pass);
/*
 * Makes the task's suite run, and then any further ones from the snapshot of its loaded tests. Call this in the task's
 * process. Returns a new reference to the JSON result, whose member "followers" has the results of the further runs.
 */
json_t *pass_run(const struct task *task, const struct suite *s);
/*
 * Adds a suite run's JSON result to the tests' records. Returns a new suite run for the tests that a crash or a hang
 * kept from running, or NULL.
 */
struct pass *pass_add(struct suite *s, struct pass *pass, const json_t *account);

#endif
