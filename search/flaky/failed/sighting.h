/*
 * A task reports a run with the reported failure at once, in a line of its news file. The command prints it and keeps
 * its run directory, so that neither an interrupt nor the runs that explain the failure can lose it.
 */
#ifndef FLAKY_FAILED_SIGHTING_H
#define FLAKY_FAILED_SIGHTING_H

#include "search/flaky/batch_run.h"
#include "search/flaky/task.h"

/* In a hunt's process. `failure` is the reported one, and the trial has a directory. */
void sighting_send_of_hunt(const struct task *hunt, const struct trial *t, const struct failure *failure,
			   enum sighting_kind kind);
/*
 * In the process of a pass or an isolation: returns whether this test has the reported failure, with better evidence
 * than before. If so, it stores and reports the run, unless that is unfinished or shares a loading.
 */
bool sighting_send_of_batch(const struct task *task, const struct suite *s, const struct batch_run *run,
			    struct trial *t, const struct test_outcome *outcome);
/* In the command's process. `cwd` is the task's directory. It may be called repeatedly. */
void sightings_receive(const struct task *task, struct suite *s, const char *cwd);

#endif
