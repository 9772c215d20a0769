/* The command line that repeats a run. */
#ifndef TRIAL_REPRODUCE_H
#define TRIAL_REPRODUCE_H

#include "base/buf.h"
#include "trial/settings.h"
#include "trial/trial.h"

/* Appends the command's options and program without the seed, such as "-faults crash ./cluster.sh". */
void repro_arguments(struct buf *out, const struct run_options *o);
/*
 * Sets `out` to the command that repeats the run, such as "simrun -seed 7 -faults crash ./cluster.sh". It includes the
 * date and the limit that simrun had chosen, where they matter. `faults` lists further values for -fault up to a NULL,
 * and may be NULL.
 *
 * If the command would show a secret, it replays the run's directory instead. Without a directory, it has variables in
 * place of the secrets.
 */
void repro_command(struct buf *out, const struct run_options *o, const struct trial *run, const char *const *faults);
/*
 * Returns whether the command line contains a secret, so that only a replay of a run directory works as it is printed.
 */
bool repro_needs_directory(const struct run_options *o);

#endif
