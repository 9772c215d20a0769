/* Passes excused runs, in which a node failed but the test did not, from a task to the command's reports. */
#ifndef FLAKY_EXCUSED_RUNS_H
#define FLAKY_EXCUSED_RUNS_H

#include "engine/engine.h"

/* Adds the run to a task's JSON result if a node's failure in it was excused. `en` is the task's copy of the engine. */
void excused_runs_note(struct engine *en, const struct trial *t, json_t *account);
/* Adds the excused runs that a task's JSON result lists to the command's tally and HTML page. */
void excused_runs_count(struct engine *en, const json_t *account);

#endif
