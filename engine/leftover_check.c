/*
 * Makes the attempts that settle a run's suspicion of a leak or a spin (tracer/scenario/leftover/leftover.h).
 *
 *     a leak:  WATCH -> EXAMINE
 *     a spin:  WATCH -> CONTROL -> EXAMINE, or CLEARED if a thread spins without faults too
 *
 * An attempt with EXAMINE is the result if it fails in that way, or if it has not changed the run. Otherwise one with
 * CLEARED follows.
 */
#include "engine/job.h"

#include "run/result.h"

#include <string.h>

/* Turns the job into the run without faults that shows whether a thread spins anyway. */
static void begin_control(struct job *job)
{
	struct run_config *cfg = &job->trial.cfg;

	restart_begin_auxiliary(job);
	cfg->faults = nullptr;
	cfg->ends_at_verdict = cfg->unjudged = true;
	cfg->leftover_check = LEFTOVER_CONTROL;
}

void leftover_check_next(struct job *job)
{
	struct run_config *cfg = &job->trial.cfg;
	const struct run_result *res = &job->trial.res;
	enum leftover_check next = res->next_leftover_check;

	if (cfg->leftover_check == LEFTOVER_CONTROL) {
		restart_end_auxiliary(job);
		next = next == LEFTOVER_CLEARED || verdict_by_host(res) ? LEFTOVER_CLEARED : LEFTOVER_EXAMINE;
	} else if (next == LEFTOVER_EXAMINE) { /* the attempt has shown all of the test's output */
		cfg->guest_out = cfg->guest_err = -1;
	} else {
		memcpy(cfg->echoed, res->echoed, sizeof cfg->echoed);
	}
	ENSURE(next != LEFTOVER_WATCH);
	cfg->shows_early_deaths = false;
	cfg->snapshot_points = nullptr; /* no other run could use the snapshots of this configuration */
	if (next == LEFTOVER_CONTROL) {
		begin_control(job);
		return;
	}
	/* The time after the test must not make the run too costly, but a refuted spin may. */
	if (next == LEFTOVER_EXAMINE) {
		job->until_calls = cfg->until_calls;
		cfg->until_calls = 0;
	} else if (job->until_calls) {
		cfg->until_calls = job->until_calls;
	}
	cfg->leftover_check = next;
}
