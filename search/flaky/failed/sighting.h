/*
 * A task reports a run with the failure named by -failed at once, as a line in its news file. The command prints this
 * "sighting" and keeps its run directory, so that neither an interrupt nor the runs that explain it can lose it.
 */
#ifndef FLAKY_FAILED_SIGHTING_H
#define FLAKY_FAILED_SIGHTING_H

#include "search/flaky/batch_run.h"
#include "search/flaky/task.h"

/*
 * Tells the command's process that a run of this hunt has reproduced `failure`, which -failed names. The trial must
 * have a run directory.
 */
void sighting_send_of_hunt(const struct task *hunt, const struct trial *t, const struct failure *failure,
			   enum sighting_kind kind);
/*
 * Returns whether this outcome reproduces the failure named by -failed more convincingly than earlier runs did. If so,
 * stores the run and tells the command's process about it, unless the run is unfinished or started from the snapshot of
 * the loaded tests.
 */
bool sighting_send_of_batch(const struct task *task, const struct suite *s, const struct batch_run *run,
			    struct trial *t, const struct test_outcome *outcome);
/*
 * Reads the file through which a running task tells the command that it has reproduced a failure named by -failed, and
 * prints the new reproductions. `cwd` is the task's directory. Call this in the command's process, as often as needed.
 */
void sightings_receive(const struct task *task, struct suite *s, const char *cwd);

#endif
