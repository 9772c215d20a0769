/* A pass runs the tests of a batch once, under one seed, order and clock, and reads the result of each. */
#ifndef FLAKY_PASS_H
#define FLAKY_PASS_H

#include "search/flaky/task.h"

/* The batch's next pass. NULL if it could not change any result. */
struct pass *pass_next(const struct suite *s, struct batch *batch);
/* A pass like this one, as yet without tests. */
struct pass *pass_like(const struct pass *pass);
/* In the task's process. Returns the account. */
json_t *pass_run(const struct task *task, const struct suite *s);
/* Adds the account to the records. Returns a pass of the tests that a crash or a hang has kept from running, or NULL.
 */
struct pass *pass_add(struct suite *s, struct pass *pass, const json_t *account);

#endif
