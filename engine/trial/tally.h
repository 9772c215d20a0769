/* The verdict: what the result of one run counts as, and which exit status the runs of a command add up to. */
#ifndef SWEEP_TALLY_H
#define SWEEP_TALLY_H

#include "run/result/evidence.h"
#include "run/result/excused.h"
#include "run/exit_codes.h"
#include "engine/trial/trial.h"

enum outcome {
	OUTCOME_PASSED,
	OUTCOME_FAILED,    /* the program failed a check, or was nondeterministic */
	OUTCOME_UNDECIDED, /* its setup failed, its workload gave up, its history was too hard, or it has no evidence */
	OUTCOME_ERROR,     /* simrun could not finish it: a timeout, an unknown syscall, or a fault of simrun's own */
	OUTCOMES,
};

enum outcome outcome_of(const struct run_result *res);
/* Whether reports count the run as failed, and -until-fail stops at it: it failed, or ended in an error. */
bool outcome_is_bad(const struct run_result *res);
/* Whether a run has under a fifth of the ok operations of a run without faults. */
bool outcome_is_thin(const struct run_result *res, uint64_t control_ops);
/* Appends one printable line, without its end, on a run that did not pass: "exit: the driver exited with 1". */
void outcome_describe(const struct run_result *res, struct buf *out);
/* Returns the rule by which a failure in the run does not fail the command, or EXCUSE_NONE. */
enum excuse excuse_of(const struct trial *trial);

struct tally {
	/* The command's rules. */
	bool forgives_errors; /* an error counts like an undecided run */
	bool needs_all;       /* a pass needs `total` runs that passed */
	bool needs_match;     /* a pass needs a run that printed what -until-output looks for */
	bool wants_faults;    /* it is a gap if no run has a fault */
	bool strict;          /* a pass must have no gap */

	uint64_t done, count[OUTCOMES];
	uint64_t known;                              /* of the failed runs, those that were accepted */
	uint64_t out_of_retries;                     /* of those; reports count them apart */
	uint64_t stopped, warned;                    /* runs with EXCUSE_STOP, and with EXCUSE_WARNING */
	uint64_t invalid, gave_up, unchecked, empty; /* the undecided runs, in the order of the reasons above */
	char why_empty[sizeof((struct run_result *)0)->no_evidence]; /* of one that has no evidence */
	uint64_t ended_early; /* passes that run_config.ends_after_recovery has stopped */
	uint64_t horizons;    /* runs that reached the virtual time limit */
	uint64_t controls, faulted;
	struct {
		uint64_t runs, undecided, horizons; /* the last are passes at the virtual time limit */
	} hit;                                      /* of the runs in which a fault had an effect */
	bool can_finish;                            /* another run has passed before the virtual time limit */
	uint64_t decided, tested;   /* runs other than controls that passed or failed, and that passed */
	uint64_t control_ops, thin; /* the ok operations of the first control; passes with under a fifth of them */
	enum exit_status worst;
	struct buf shared_gaps; /* the lines of run_result.gaps that every pass other than a control has */
	struct buf gaps;        /* of the command; its source adds them with gap_add() */

	struct buf exited_ok, exited_failed; /* the lines of all runs' members of these names */

	/* How the runs ended. */
	uint64_t total; /* that were planned; UINT64_MAX: without end */
	int64_t elapsed_ms;
	bool found;       /* what -until-fail or -until-output looks for */
	bool time_over;   /* by -for */
	bool enough;      /* by -max-failures, or because the search has no use for more */
	bool partial;     /* other runs belong to the same sweep, as with a shard */
	int signal;       /* that ended them early, or 0 */
	size_t unreached; /* properties that no run reached or made true */
};

void tally_add(struct tally *t, const struct trial *trial);
/* Makes the status at least as bad as this one, for a reason other than a run's result. */
void tally_worsen(struct tally *t, enum exit_status status);
/* The number that reports give as "failed". It leaves out the known failures. */
uint64_t tally_bad(const struct tally *t);
/* Returns the number of runs in which something failed, but which do not fail the command. */
uint64_t tally_excused(const struct tally *t);
/* Whether the unreached properties fail the command. Only a whole sweep can show that something never happens. */
bool tally_misses_properties(const struct tally *t);
/* Whether this warning of a run is about a workload or a promise that another run has finished or tested. */
bool tally_refutes(const struct tally *t, const char *warning);
/* Whether the command passes unless a run without faults can finish: every run had a fault, and none finished. */
bool tally_needs_control(const struct tally *t);
/* Notes whether a run without faults has finished. It does not count the run. */
void tally_add_spared(struct tally *t, const struct run_result *res);
/* Appends a line for each warning that -strict objects to. */
void tally_gaps(const struct tally *t, struct buf *lines);
/* Whether the runs are no pass although none failed. If so, appends the reason as one line without its end. */
bool tally_doubts(const struct tally *t, struct buf *why);
enum exit_status tally_status(const struct tally *t);
/* Frees the memory. The counts stay. */
void tally_clear(struct tally *t);
/* "PASS", "FAIL", "UNKNOWN", "TIMEOUT" or "ERROR". */
const char *status_word(enum exit_status status);

#endif
