/*
 * The exit status of a command. tally.c counts the facts of its runs, and command.c has the one table that turns those
 * facts into a status.
 */
#ifndef JUDGE_COMMAND_H
#define JUDGE_COMMAND_H

#include "judge/outcome.h"
#include "run/exit_codes.h"
#include "run/result/gaps.h"

/* What a command knows of a run, apart from its result. */
struct run_role {
	bool control;     /* it has none of the faults under test, so its pass says nothing about them */
	bool switched;    /* it has thread switches or stalls, which disturb it as faults do */
	bool varied;      /* it has values of -vary, which its set-up may refuse */
	bool should_fail; /* a failure is the wanted result */
	bool accepted;    /* its failure is known from a pin, or needs more than the bounds of the simulated machine */
	const char *unclear; /* why the command cannot judge its failure, although outcome_unclear() could; or NULL */
};

/* A number of runs, and those of them without a verdict. */
struct share {
	uint64_t runs, undecided;
	char why[256]; /* of the first run without a verdict */
};

/* When it is a gap that no fault had an effect. */
enum wanted_faults {
	FAULTS_UNWANTED,   /* never */
	FAULTS_IF_TARGETS, /* if there were nodes; for a search with the default faults */
	FAULTS_POSSIBLE,   /* if there were none; for a single run with -faults, whose seed may choose no fault */
	FAULTS_WANTED,     /* always */
};

/* The facts of a command. All zero is a command without runs. */
struct tally {
	/* What the user has asked for. */
	gap_set accepted_gaps; /* of -accept */
	bool ignores_gaps;     /* the command only repeats a run, and tests nothing */
	bool forgives_errors;  /* an error counts like a run without a verdict */
	bool needs_all;        /* a pass needs `total` runs that passed */
	bool needs_match;      /* a pass needs a run that printed what -until-output looks for */
	enum wanted_faults wants_faults;

	/* The runs. */
	uint64_t done, count[OUTCOMES];
	uint64_t known, unclear; /* of the failed runs, those that were accepted, and those that are unclear */
	uint64_t out_of_retries; /* of those in `gave_up`, the runs in which a client ran out of retries; reported apart
				  */
	uint64_t stopped, warned; /* runs with EXCUSE_STOP; and with EXCUSE_WARNING or EXCUSE_POLICY */
	uint64_t invalid, gave_up, unchecked, empty; /* the undecided runs, by the four reasons of OUTCOME_UNDECIDED */
	uint64_t ended_early;                        /* passes with run_result.ended_early, from older journals */
	uint64_t idle;                               /* timeouts that were found idle before the wall-clock limit */
	uint64_t horizons;                           /* runs that reached the virtual time limit */
	uint64_t controls, faulted, affected;        /* `affected`: a fault had an effect */
	bool has_targets;                            /* some run had a node that faults can hit */
	struct share hit, spared;                    /* the runs that faults or switches disturbed, and the others */
	uint64_t decided;                            /* the runs other than controls that passed or failed */
	uint64_t control_ops, thin; /* the ok operations of the first control; passes with under a fifth of them */
	enum exit_status worst;     /* of the failures and errors, and of tally_worsen() */
	const char *why_unclear;    /* static; of the first unclear failure */
	char doubt[640];            /* of the first tally_doubt() */

	/* Lists of gaps. */
	struct buf gaps;         /* of the command; its source adds them with gap_add() */
	struct buf shared_gaps;  /* those that every pass has; of the controls, while only controls have passed */
	struct buf run_gaps;     /* those that some pass has */
	struct buf refuted_gaps; /* those that some run, even a failed one, has shown to be none */
	enum { PASSED_NONE, PASSED_CONTROLS, PASSED_OTHERS } passed;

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

/* ---- tally.c ---- */

void tally_count(struct tally *t, const struct run_result *res, struct run_role role);
/* Makes the exit status at least as bad as `status`, for a reason other than a run's result. */
void tally_worsen(struct tally *t, enum exit_status status);
/* Records a reason why the command cannot pass, which no option accepts. */
void tally_doubt(struct tally *t, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Returns the number of runs with an error, or with a failure that is not accepted, even an unclear one. */
uint64_t tally_bad(const struct tally *t);
/* Returns whether a run's warning can be dropped, because it describes a gap that another run has closed. */
bool tally_refutes(const struct tally *t, const char *warning);
/*
 * Returns a new object with the tally's gaps and its runs without a verdict. tally_add_doubts() adds those to a tally
 * in another process, as if they came from one run.
 */
json_t *tally_doubts_json(const struct tally *t);
void tally_add_doubts(struct tally *t, const json_t *doubts);
/* Frees the memory. The counts stay. */
void tally_clear(struct tally *t);

/* ---- command.c ---- */

/*
 * Returns whether it is a gap that some properties were never reached. That needs a complete search, because only that
 * can show that something never happens.
 */
bool tally_misses_properties(const struct tally *t);
/* Adds the command's gaps to the list, also those that the user has accepted. */
void tally_gaps(const struct tally *t, struct buf *gaps);
/* Returns the kinds of gap that the command has, and that the user has accepted. */
gap_set tally_accepted_gaps(const struct tally *t);
/*
 * Returns the command's exit status. If that is 2 and the reason is known, appends it to `why` as one printable line
 * without a newline. `why` may be NULL.
 */
enum exit_status command_judge(const struct tally *t, struct buf *why);

/* Returns whether the status says that the program is wrong. */
static inline bool status_is_failure(int status)
{
	return status == STATUS_FAIL || status == STATUS_UNREPEATABLE;
}

static inline enum exit_status tally_status(const struct tally *t)
{
	return command_judge(t, NULL);
}

#endif
