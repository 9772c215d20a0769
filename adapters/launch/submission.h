/* Submits the shards of a sweep or hunt as a Slurm job array, waits for it, and merges them. */
#ifndef ADAPTERS_LAUNCH_SUBMISSION_H
#define ADAPTERS_LAUNCH_SUBMISSION_H

#include "adapters/launch/launch.h"
#include "adapters/launch/slurm.h"

#include <signal.h>

struct submission {
	struct launch launch; /* first, for launch_set_shards() */
	struct strvec sbatch; /* the user's options for it */
	bool detach;
	char *dir, *script;
	struct slurm_job job;
	sigset_t interrupts;
	int signal; /* that cancelled the job, or 0 */
};

/* Returns the exit status of the merge, or with `detach` that of the submission. */
int submission_run(struct submission *s);

#endif
