/* Carries the runs in which a node has failed without failing its test from a task to the command's reports. */
#ifndef FLAKY_EXCUSED_RUNS_H
#define FLAKY_EXCUSED_RUNS_H

#include "engine/engine.h"

/* Adds the run to a task's account if it had such a failure. `en` is the task's copy of the command's engine. */
void excused_runs_note(struct engine *en, const struct trial *t, json_t *account);
/* Adds those runs of an account to the command's tally and page. */
void excused_runs_count(struct engine *en, const json_t *account);

#endif
