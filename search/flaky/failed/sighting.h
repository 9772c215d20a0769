/*
 * A task reports a run with the failure named by -failed at once, as a line in its news file. The command prints this
 * "sighting" and keeps its run directory, so that neither an interrupt nor the runs that explain it can lose it.
 */
#ifndef FLAKY_FAILED_SIGHTING_H
#define FLAKY_FAILED_SIGHTING_H

#include "search/flaky/batch_run.h"
#include "search/flaky/task.h"

/* Sends the command a hunt's run that shows the reported `failure`. The trial must have a run directory. */
void sighting_send_of_hunt(const struct task *hunt, const struct trial *t, const struct failure *failure,
			   enum sighting_kind kind);
/*
 * Returns whether this outcome of a suite run or an isolation shows the reported failure, with better evidence than
 * before. If so, stores the run and sends it to the command, unless the run is unfinished or started from the shared
 * snapshot.
 */
bool sighting_send_of_batch(const struct task *task, const struct suite *s, const struct batch_run *run,
			    struct trial *t, const struct test_outcome *outcome);
/*
 * Reads the task's news file, in the command's process, and announces new sightings. `cwd` is the task's directory. It
 * may be called repeatedly.
 */
void sightings_receive(const struct task *task, struct suite *s, const char *cwd);

#endif
