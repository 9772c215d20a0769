/* Compares a replay with its recording: the hashes, the inputs, and the way in which it fails. */
#ifndef REPORT_REPLAY_COMPARE_H
#define REPORT_REPLAY_COMPARE_H

#include "store/rundir/inputs.h"
#include "store/rundir/rundir.h"
#include "trial/trial.h"

struct replay_comparison {
	bool differs;        /* the two runs have different hashes */
	bool inputs_changed; /* some inputs have changed, which explains a difference */
	struct buf notes;    /* lines for the user; with `differs` they are in the result's details instead */
	json_t *members;     /* for the run's JSON object; may be NULL */
};

/*
 * Compares the finished replay `out` with its recording, fills *c, and sets out->as_recorded. `dir` is the absolute run
 * directory, and the current directory must be the run's.
 *
 * A replay that differs although no input is known to have changed gets the class nondeterminism, unless it shows the
 * recorded failure on another machine. Otherwise it keeps its own verdict.
 */
void replay_compare(struct replay_comparison *c, const char *dir, const struct rundir_record *rec,
		    const struct inputs_state *inputs, struct trial *out);
/*
 * Prints a warning that lists the stored run's changed inputs. It is called before a replay in a debugger, whose report
 * comes only at the end.
 */
void replay_warn_of_changes(const char *dir, const struct run_config *cfg);
void replay_comparison_clear(struct replay_comparison *c);

#endif
