/* Creates a run directory's inputs.json after a run, and compares it with the files that the host has today. */
#ifndef STORE_RUNDIR_INPUTS_H
#define STORE_RUNDIR_INPUTS_H

#include "run/host_files/format.h"
#include "run/host_files/record.h"
#include "trial/worker.h"

/* How a stored run's inputs compare with what its guests get on this machine. */
struct inputs_state {
	bool as_recorded;       /* guests get the recorded files */
	bool restorable;        /* guests do not get them, but would with -inputs recorded */
	struct buf machine;     /* a line for each difference of the processor and the kernel */
	struct strvec withheld; /* what pack -public has left out: paths, and $NAME for a value */
};

/*
 * Describes the files in res->accesses, and stores that in res->inputs as the text of inputs.json. A child process
 * inspects the files in a fresh sandbox. Returns 0, or -1 with *e.
 */
int inputs_take(run_fn *run, const struct run_config *cfg, struct run_result *res, struct err *e);
/*
 * Reads the run directory's inputs.json into *in. Returns 1, 0 if there is no such file, or -1
 * with *e if it is damaged.
 */
int inputs_load(const char *run_dir, struct inputs *in, struct err *e);

/*
 * Lists the inputs of a stored run that are different for a replay with `cfg`, changed contents first. Call it after
 * folder_enter(), with an absolute `run_dir`. What the replay presents as recorded is no change.
 * Returns like inputs_load(). Release *out with input_changes_clear().
 */
int inputs_changed(const char *run_dir, const struct run_config *cfg, struct input_changes *out, struct err *e);
/* Compares every entry with the host's file, and fills in->changes and in->drifted. Set in->checkout first. */
void inputs_compare(struct inputs *in);
/*
 * Returns whether the path is one that the distribution's packages provide, as opposed to the user's project or builds.
 */
bool inputs_is_system_path(const struct inputs *in, const char *path);
/*
 * Appends a description of the change without a newline, such as "/src/t.sh has changed". The path is escaped for
 * terminals.
 */
void input_change_describe(struct buf *out, const struct input_change *change);

#endif
