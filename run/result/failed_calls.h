/*
 * The syscalls that disk faults have failed or cut short. run_result.failed_calls has a line of JSON for each:
 *
 *     fault                          the id of the fault
 *     node, call, path, when, free   the settings of a fault that hits only this syscall; "path" may be empty
 *     file, nth                      the file's name, and the number of the syscall among those on that file
 *     result                         as in "fails with EIO"
 *     stack                          only for the first ones
 */
#ifndef RUN_RESULT_FAILED_CALLS_H
#define RUN_RESULT_FAILED_CALLS_H

#include "run/result/cause.h"

/* Adds the cause for an array of them, which has the first of each source location. */
void failed_calls_add_cause(struct causes *causes, const json_t *calls);
/* The syscalls of that cause, or NULL. */
const json_t *failed_calls_of(const struct causes *causes);
/*
 * Whether both need the same syscalls to fail on the same sorts of file, and neither has a race or a missing sync.
 * With `by_stack`, the innermost frames must be known and equal too.
 */
bool failed_calls_alike(const struct causes *a, const struct causes *b, bool by_stack);

#endif
