/* A trial is one run that a command asks for: its configuration, and afterwards its result. */
#ifndef TRIAL_TRIAL_H
#define TRIAL_TRIAL_H

#include "run/config/fault_config.h"
#include "run/config/scenario.h"
#include "run/run.h"

#include <jansson.h>

struct trial {
	uint64_t index;           /* its position in the order in which the command's trials start */
	struct run_config cfg;    /* a copy of the command's configuration, which the source changes */
	bool control;             /* it has none of the faults under test, so its pass says nothing about them */
	bool should_fail;         /* a failure is the wanted result, and does not fail the command */
	bool confirm;             /* a failure that simrun's instruments may have caused is repeated without them */
	bool records_find;        /* that repetition records the conversation, because no shrink will */
	int64_t deadline_ms;      /* by sweep_now_ms(): it may then be dropped, without a result; 0: never */
	unsigned growth;          /* the run is planned to be this many times as long as a usual one; 0: as long */
	bool may_be_cut;          /* it gets a short wall-clock limit first; see engine/patience.c */
	int64_t throttle_from_ns; /* from then on, -throttle may keep it below cfg.until_calls; 0: it may not */
	void *user;               /* for the source's own use */

	/* Storage that cfg may point to. */
	struct plan plan;
	struct fault_config faults; /* a shallow copy, with `plan` */
	struct scenario scenario;   /* a shallow copy */
	struct snapshot_points points;
	json_t *switches;

	struct run_result res;
	struct plan applied; /* use trial_applied() */
	bool has_applied;
	bool checked;     /* with -check: two runs were compared, and res.cls says if they differed */
	bool timed_out;   /* it reached the wall-clock limit; an idle run can have CLASS_TIMEOUT without that */
	bool as_recorded; /* a replay that repeated its run directory */
	bool switched;    /* it had thread switches or stalls */

	/* For a source that needs further runs to understand this one; see engine_settle(). */
	bool kept;      /* the engine does not release it */
	bool postponed; /* the engine does not count or report it yet */

	/* What the source adds for the reports. Each may be zero. */
	bool known;          /* its failure is an accepted one, and does not fail the command */
	const char *unclear; /* static; why the source cannot tell whether its failure counts */
	char *dir;           /* the run directory to write */
	char *name;          /* the name of its JUnit test case, in place of its seed or number */
	struct buf command;  /* the command that reproduces it, in place of the options with its seed */
	json_t *members;     /* further members of its JSON object */
	uint64_t run;        /* its number, from 1, in a search whose seeds repeat */
	uint64_t behaviours; /* the number of behaviours that the hunt has seen so far */
};

/* Makes the trial inject t->plan and nothing else. Call it after the last change of the plan. */
void trial_use_plan(struct trial *t);
/* Adds a fault, in the syntax of -fault, to those of the command. Returns 0, or -1 with *e. */
int trial_add_fault(struct trial *t, const char *fault, struct err *e);
/*
 * Returns the faults that the finished run has applied, with their outcomes. They are parsed at the first call, so a
 * sweep that never asks does not pay for it.
 */
const struct plan *trial_applied(struct trial *t);
/* Sets the trial's list of switches, and takes over the caller's reference to it. */
void trial_set_switches(struct trial *t, json_t *switches);
/* Returns whether a deadline such as trial.deadline_ms has passed. A deadline of 0 never does. */
bool deadline_has_passed(int64_t deadline_ms);
void trial_clear(struct trial *t);

#endif
