/* Compares a replay with its recording: the hashes, the inputs, and the way in which it fails. */
#ifndef REPORT_REPLAY_COMPARE_H
#define REPORT_REPLAY_COMPARE_H

#include "engine/rundir/inputs.h"
#include "engine/rundir/rundir.h"
#include "engine/trial/trial.h"

struct replay_comparison {
	bool differs;        /* the hashes do */
	bool inputs_changed; /* which explains a difference */
	struct buf notes;    /* lines for the user; with `differs` they are in the result's details instead */
	json_t *members;     /* for the run's JSON object; may be NULL */
};

/*
 * `dir` is the run directory, absolute; the current directory is the run's. Sets out->as_recorded. A run that differs
 * although no input is known to have changed gets the class nondeterminism, unless it shows the recorded failure on
 * another machine. Otherwise it keeps its own verdict.
 */
void replay_compare(struct replay_comparison *c, const char *dir, const struct rundir_record *rec,
		    const struct inputs_state *inputs, struct trial *out);
/* Names the changed inputs before the run, for a replay that a debugger will hold up. */
void replay_warn_of_changes(const char *dir, const struct run_config *cfg);
void replay_comparison_clear(struct replay_comparison *c);

#endif
