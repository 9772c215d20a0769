/* The hint about the caller's toolchain variables that guests did not get. It needs a reason in the run. */
#ifndef SYMPTOM_ENV_HINT_H
#define SYMPTOM_ENV_HINT_H

#include "base/buf.h"

#include <stdint.h>

/* A set of variables, for env_hint_add(): those that the program at this path reads, if it is a build tool. */
uint64_t env_hint_of_program(const char *path);
/* The set of those that this output names, or whose absence it complains of. */
uint64_t env_hint_of_output(const char *text);
/* Appends one line with those of the set that `outside` has and guests did not get, if there are any. */
void env_hint_add(struct buf *hints, uint64_t missed, char *const *guest_env, char *const *outside);

#endif
