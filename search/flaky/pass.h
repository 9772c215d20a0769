/*
 * A pass runs the tests of a batch once, under one seed, order and clock, and reads the result of each. Its task may go
 * on with followers, which are branches from a snapshot after its loading (run/after_loading.h).
 */
#ifndef FLAKY_PASS_H
#define FLAKY_PASS_H

#include "search/flaky/task.h"

/* The batch's next pass. NULL if it could not change any result. The batch may have `most` in all. */
struct pass *pass_next(const struct suite *s, struct batch *batch, uint64_t most);
/* The nth follower, from 1. The task and the command get the same. */
struct pass *pass_follower(const struct pass *first, uint64_t n);
/* Only so many of the pass and its followers have run. The batch's next passes get the other numbers, if possible. */
void pass_return_numbers(const struct pass *first, uint64_t used);
/* Begins the loop, or ends it with NULL. If a time limit has ended the first pass, the next is a plain one again. */
void pass_set_loop(struct batch *batch, const json_t *loop);
/* A pass like this one, as yet without tests. */
struct pass *pass_like(const struct pass *pass);
/* In the task's process. Returns the account, with those of the followers that have run in "followers". */
json_t *pass_run(const struct task *task, const struct suite *s);
/* Adds the account to the records. Returns a pass of the tests that a crash or a hang has kept from running, or NULL.
 */
struct pass *pass_add(struct suite *s, struct pass *pass, const json_t *account);

#endif
