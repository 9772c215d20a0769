/* A job array in Slurm, through the commands sbatch, squeue and scancel. */
#ifndef ADAPTERS_LAUNCH_SLURM_H
#define ADAPTERS_LAUNCH_SLURM_H

#include "base/err.h"
#include "base/strvec.h"

#include <stdint.h>

struct slurm_job {
	char id[24];
	char cluster[64]; /* empty unless sbatch has chosen one */
};

struct slurm_tasks {
	uint64_t running, waiting;
};

/* `arguments` are sbatch's. What Slurm's commands complain about goes to standard error. Each returns 0, or -1 with *e.
 */
int slurm_submit(struct slurm_job *job, const struct strvec *arguments, struct err *e);
/* Counts the tasks that have not ended. */
int slurm_count_tasks(const struct slurm_job *job, struct slurm_tasks *tasks, struct err *e);
int slurm_cancel(const struct slurm_job *job, struct err *e);

#endif
