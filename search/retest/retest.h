/*
 * The retest of one stored run, with today's code: its plan, neighbours of it, and a hunt in the dimensions that it
 * needs. A second hunt tries other kinds of fault at its message or file. Any failure of the plan or a close neighbour
 * counts. The other runs reach other bugs too, so there only the stored symptom or cause counts,
 * and any other failure is unclear.
 */
#ifndef SEARCH_RETEST_RETEST_H
#define SEARCH_RETEST_RETEST_H

#include "engine/engine.h"
#include "search/dimension/neighbour.h"
#include "search/retest/pinned_test.h"
#include "search/explain/finds/finds.h"
#include "store/pin/subject.h"

enum { RETEST_RUNS_DEFAULT = 100, RETEST_RUNS_MAX = 1000000 };
enum { RETEST_KEPT_MAX = 5 }; /* so many of the most important failures get a run directory */

/* Where a run of a retest comes from: a close neighbour, a distant neighbour, or one of the hunts. */
enum retest_sort { SORT_CLOSE, SORT_DISTANT, SORT_HUNTED, SORTS };

/* The runs with one symptom that did not pass, represented by the first of them. */
struct retest_failure {
	bool counts;      /* the failure fails the retest; otherwise it is only listed */
	bool is_accepted; /* a listed failure that -known or the bounds accept; any other is unclear */
	uint64_t number;  /* the number of the run that the members below describe; runs that count are preferred */
	bool same;        /* the run has the stored symptom */
	bool is_compared; /* a side job has begun to compare the run's cause with the stored one */
	bool lacks_cause; /* the deadline has ended that comparison */
	struct find_lines cause; /* describes the run's cause, if that comparison has found the stored one */
	struct buf runs;         /* the numbers of all runs with the symptom, each as a uint64_t */
	struct strvec also;      /* the texts of the further symptoms that exactly those runs have */
	struct candidate run;    /* owns its plan, its switches and its thread profile */
	struct run_result res;
	char *dir; /* its run directory, as the user can name it; NULL: none was kept */
};

struct retest_listed {
	uint64_t number;
	size_t group;
	bool is_accepted;
};

struct retest {
	/* Set by the caller. */
	const char *name;                  /* the path of the run directory or pin file */
	const struct run_options *options; /* of the command */
	const struct finds *known;         /* the pins of -known; may be NULL */
	uint64_t seed;                     /* chooses the neighbours and the hunt */
	bool checks_pin;       /* the stored run gets another seed and environment, and no run directory is kept */
	const json_t *avoided; /* the remedies of the known bugs that earlier attempts have met; may be NULL */
	bool drops_no_switch;  /* the stored -no-switch is left out; see retest_exempts_own_race() */

	char *from;                 /* the user's current directory; may be NULL */
	json_t *avoiding;           /* owns the lists of options to which `avoided` has been added */
	const struct find *met_pin; /* the pin of -known that explains the first failure, or NULL */
	json_t *met_remedy;         /* what prevents that failure in today's code */
	struct subject subject;
	struct pinned_test test;
	struct neighbourhood around;
	struct rehunt *hunt;        /* NULL if the stored run has no symptom */
	struct rehunt *at_sites;    /* the hunt at the pinned message or file; may be NULL */
	uint64_t runs_for_sites;    /* the least -runs that includes all runs of `at_sites` so far */
	struct engine en;           /* its tally has the counts */
	struct buf changed_options; /* the members of x-simrun that have changed but keep their stored values */
	struct tally close;         /* the counts of the stored plan and its close neighbours */
	struct {
		uint64_t started, done, same;
		uint64_t first_same; /* the lowest number of a run with the stored symptom */
	} runs[SORTS];
	struct buf sorts;     /* the enum retest_sort of each run that has started, one byte each */
	struct strvec tested; /* phrases that say what the hunts have tested */
	bool lacks_profile;   /* see rehunt_lacks_profile() */
	enum exit_status status;
	struct buf doubt;         /* why the retest is no pass although no run failed */
	struct buf gaps;          /* the list of the retest's gaps */
	gap_set accepted_gaps;    /* the kinds among them that -accept names */
	struct run_result stored; /* the result of the stored plan with today's code */
	json_t *usual_output;     /* usual_output_of() the run without faults; NULL: no such run has passed */
	struct groups groups;
	struct retest_failure *failures; /* one for each group */
	struct retest_listed *listed;    /* the failures that are only listed */
	size_t nlisted;
	uint64_t *hits;              /* for each stored fault, the close runs in which it fired */
	json_t *objects;             /* for -json, by the number of the run */
	struct side_job *comparison; /* compares the cause of failures[compared] now; or NULL */
	size_t compared;
	int64_t deadline_ms; /* for comparing causes under -for, as sweep_now_ms() counts; 0: none */
	bool lacks_cause;    /* the deadline came before the cause of a listed failure was known */
	int64_t elapsed_ms;
	struct err e; /* the error that prevented the retest */
};

/*
 * Runs the whole retest, and stores its exit status in r->status, also after an error. It changes the current
 * directory.
 */
void retest_run(struct retest *r);
/*
 * Returns whether stored fault `i` had an effect in the recorded run, but now fires in under a tenth of the runs that
 * vary it only slightly.
 */
bool retest_misses(const struct retest *r, size_t i);
/* Prints the report of one retest, with its secrets masked. */
void retest_print(const struct retest *r, FILE *out);
void retest_clear(struct retest *r);

/* ---- retest_failures.c ---- */

/*
 * Changes a passing result to CLASS_OUTPUT if the run printed what -until-output looks for, because that output is the
 * failure under test.
 */
void retest_treat_match_as_failure(struct run_result *res);
/* Returns whether `failure` has the stored symptom, or `cause` is the stored cause. Either may be NULL. */
bool retest_matches_stored(const struct retest *r, const struct failure *failure, struct cause *cause);
bool retest_has_stored_symptom(const struct retest *r, const struct run_result *res);
void retest_add_failure(struct retest *r, const struct trial *t, bool counts);
/* After the last run, joins the failures that the same runs show, if failure_can_accompany() allows it. */
void retest_join_same_runs(struct retest *r);
/*
 * Makes the failure with index `group`, which so far was only to be mentioned in the report, fail the retest. No other
 * failure may be failing the retest yet.
 */
void retest_count_listed(struct retest *r, size_t group);
/*
 * Repeats the run that represents the failure with index `group`, to store its run directory. In a side job, another
 * run may come to represent the failure meanwhile, and no directory is then kept.
 */
void retest_keep_failure(struct retest *r, size_t group);
/* After the last run, stores the run directories that the most important failures still lack. */
void retest_keep_failures(struct retest *r);
/*
 * Returns the failure's position in reports, from 0. The stored symptom comes first, and those that do not fail the
 * retest come last.
 */
size_t retest_rank(const struct retest *r, const struct retest_failure *f);
/* Returns the failure that is reported first, or NULL if no failure counts. */
const struct retest_failure *retest_first_failure(const struct retest *r);
void retest_clear_failures(struct retest *r);

/* ---- services.c ---- */

/*
 * Replaces the stored services with a new translation of their Compose files, and prints what has changed. If the
 * stored run has images but names no such files, it prints which services are tested. Returns an exit status, and sets
 * r->e.
 */
int retest_update_services(struct retest *r);

/* ---- pinned_cause.c ---- */

/*
 * Implements source.side_job() for the retest `ctx`. Unless the retest has failed, it returns a job that shrinks a
 * failure with another symptom than the stored one, and compares their causes.
 */
struct side_job *retest_choose_comparison(void *ctx, bool is_last);
/*
 * After the last run, lets a failure with the stored race, missing sync or failed syscalls fail the retest, unless
 * another failure does. Sets r->lacks_cause.
 */
void retest_count_same_cause(struct retest *r);
/*
 * Returns whether the stored -no-switch has cancelled a switch that the stored failure needs. The hunt added it for
 * another race, and an edit has since moved the stored race to those lines.
 */
bool retest_exempts_own_race(const struct retest *r);
/*
 * Shrinks the first failure if a pin of -known has its symptom. If it has that pin's cause and not the stored one, sets
 * r->met_pin and r->met_remedy, so that the caller can repeat the retest without that bug.
 */
void retest_find_known_cause(struct retest *r);

/* ---- commands; they return the exit status, and do not return after a signal ---- */

/* `simrun retest`: tests each stored run in turn. `known` is the directory of -known, or NULL. */
int retest_command(struct run_options *o, const struct strvec *runs, const char *known);
/* `simrun pin -check`: measures and prints how often a retest shows the failure once the stored timing is lost. */
int retest_check_pin(const struct run_options *o, const char *pin);

#endif
