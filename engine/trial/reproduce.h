/* The command line that repeats a run. */
#ifndef TRACER_REPRODUCE_H
#define TRACER_REPRODUCE_H

#include "base/buf.h"
#include "engine/trial/settings.h"
#include "engine/trial/trial.h"

/* What is the same for every seed: "-faults crash ./cluster.sh". */
void repro_arguments(struct buf *out, const struct run_options *o);
/*
 * "simrun -seed 7 -faults crash ./cluster.sh", with the date and the limit that the command had worked out, where they
 * matter. `faults`: further ones for -fault, up to a NULL; may be NULL. It replaces the text of `out`.
 *
 * If that has a secret, the command replays the run's directory instead, or else has variables in place of the secrets.
 */
void repro_command(struct buf *out, const struct run_options *o, const struct trial *run, const char *const *faults);
/* Whether only a run directory can give these options a command that works as it is printed. */
bool repro_needs_directory(const struct run_options *o);

#endif
