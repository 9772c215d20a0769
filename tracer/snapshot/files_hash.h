/* A digest of what a run has done to files, by which a check compares a branch with the straight run. */
#ifndef TRACER_BRANCH_FILES_HASH_H
#define TRACER_BRANCH_FILES_HASH_H

#include <stdint.h>

struct sim;

/* Notes the launch directory, which the supervisor is in. */
void files_hash_begin(struct sim *s);
/* Of the path, mode, size and contents of each file that the run has created, changed or deleted. */
uint64_t files_hash(struct sim *s);

#endif
