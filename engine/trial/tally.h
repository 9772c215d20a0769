/* The verdict: what the result of one run counts as, and which exit status the runs of a command add up to. */
#ifndef SWEEP_TALLY_H
#define SWEEP_TALLY_H

#include "judge/outcome.h"
#include "run/result/evidence.h"
#include "run/result/excused.h"
#include "run/exit_codes.h"
#include "engine/trial/trial.h"

/* Returns the rule by which a failure in the run does not fail the command, or EXCUSE_NONE. */
enum excuse excuse_of(const struct trial *trial);

/* The counts of a command's runs, from which its exit status follows. A *gap* is something that was not tested. */
struct tally {
	/* The command's rules. */
	bool forgives_errors; /* an error counts like an undecided run */
	bool needs_all;       /* a pass needs `total` runs that passed */
	bool needs_match;     /* a pass needs a run that printed what -until-output looks for */
	bool wants_faults;    /* it is a gap if no run has a fault */
	bool strict;          /* a pass must have no gap */

	uint64_t done, count[OUTCOMES];
	uint64_t known;           /* of the failed runs, those that were accepted */
	uint64_t out_of_retries;  /* of the known ones, those in which the driver only gave up; reported apart */
	uint64_t stopped, warned; /* runs with EXCUSE_STOP, and with EXCUSE_WARNING */
	uint64_t invalid, gave_up, unchecked, empty; /* the undecided runs, by the four reasons of OUTCOME_UNDECIDED */
	char why_empty[sizeof((struct run_result *)0)->no_evidence]; /* the reason of one run that has no evidence */
	uint64_t ended_early; /* passes that run_config.ends_after_recovery has stopped */
	uint64_t horizons;    /* runs that reached the virtual time limit */
	uint64_t controls, faulted;
	struct {
		uint64_t runs, undecided, horizons; /* `horizons` are passes at the virtual time limit */
	} hit;                                      /* of the runs in which a fault had an effect */
	bool can_finish;                            /* another run has passed before the virtual time limit */
	uint64_t decided, tested;   /* the runs other than controls that passed or failed; and those that passed */
	uint64_t control_ops, thin; /* the ok operations of the first control; passes with under a fifth of them */
	enum exit_status worst;
	struct buf shared_gaps;  /* the lines of run_result.gaps that every pass other than a control has */
	struct buf gaps;         /* of the command; its source adds them with gap_add() */
	struct buf refuted_gaps; /* the lines that some run, even a failed one, has shown to be no gap */

	struct buf exited_ok, exited_failed; /* the lines of all runs' members of these names */

	/* How the runs ended. */
	uint64_t total; /* the number of planned runs; UINT64_MAX: no limit */
	int64_t elapsed_ms;
	bool found;       /* a run had what -until-fail or -until-output looks for */
	bool time_over;   /* the time of -for is over */
	bool enough;      /* -max-failures was reached, or the search needs no more runs */
	bool partial;     /* other runs belong to the same sweep, as with a shard */
	int signal;       /* the signal that ended the runs early, or 0 */
	size_t unreached; /* properties that no run reached or made true */
};

void tally_add(struct tally *t, const struct trial *trial);
/* Makes the exit status at least as bad as `status`, for a reason other than a run's result. */
void tally_worsen(struct tally *t, enum exit_status status);
/* Returns the number of runs that reports give as "failed": failures that are not accepted, and errors. */
uint64_t tally_bad(const struct tally *t);
/* Returns the number of runs in which something failed, but which do not fail the command. */
uint64_t tally_excused(const struct tally *t);
/*
 * Returns whether the command fails because some properties were never reached. That needs a complete sweep, because
 * only that can show that something never happens.
 */
bool tally_misses_properties(const struct tally *t);
/*
 * Returns whether one run's warning can be dropped: it says that a workload did not finish or that availability was not
 * tested, but another passing run has no such warning; or that an action never succeeded, but it has in another run.
 */
bool tally_refutes(const struct tally *t, const char *warning);
/*
 * Returns whether a run without faults is needed for the verdict: the command would pass, but every run was hit by a
 * fault, and none finished before the virtual time limit.
 */
bool tally_needs_control(const struct tally *t);
/* Records whether a run that no fault has hit passed before the virtual time limit. It does not count the run. */
void tally_add_spared(struct tally *t, const struct run_result *res);
/* Adds the new lines of `gaps` to the list of what the command could not test. Each line must end with a newline. */
void tally_add_gaps(struct tally *t, const struct buf *gaps);
/* Adds the lines of this kind from a run's `gaps` to the command's, even if other runs do not have them. */
void tally_keep_gaps(struct tally *t, const struct buf *gaps, enum gap kind);
/* Appends a line for each thing that the command could not test. With -strict, any such line prevents a pass. */
void tally_gaps(const struct tally *t, struct buf *lines);
/*
 * Returns whether the command is inconclusive although no run failed. If so, appends the reason to `why`, without a
 * newline.
 */
bool tally_doubts(const struct tally *t, struct buf *why);
enum exit_status tally_status(const struct tally *t);
/* Frees the memory. The counts stay. */
void tally_clear(struct tally *t);
/* Returns the word for an exit status: "PASS", "FAIL", "UNKNOWN", "TIMEOUT" or "ERROR". */
const char *status_word(enum exit_status status);

#endif
