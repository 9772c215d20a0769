/*
 * The retest of one stored run, with today's code: its plan, neighbours of it, and a hunt in the dimensions that it
 * needs. A second hunt tries other kinds of fault at its message or file. Any failure of the plan or a close neighbour
 * counts. The other runs reach other bugs too, so there only the stored symptom or cause counts.
 */
#ifndef CLI_RETEST_RETEST_H
#define CLI_RETEST_RETEST_H

#include "search/retest/neighbour.h"
#include "search/retest/pinned_test.h"
#include "engine/engine.h"

#include <stdio.h>

enum { RETEST_RUNS_DEFAULT = 100, RETEST_RUNS_MAX = 1000000 };

enum retest_sort { SORT_CLOSE, SORT_DISTANT, SORT_HUNTED, SORTS };

/* The runs that did not pass, of one group. */
struct retest_failure {
	bool counts;      /* otherwise it is only listed */
	uint64_t number;  /* the lowest run, of those that count if any does; the members below describe it */
	bool same;        /* as the recorded failure */
	struct buf cause; /* printable lines, if it counts only because this is the stored cause */
	enum retest_sort sort;
	struct candidate run; /* it owns the plan, the switches and the thread profile */
	struct run_result res;
	char *dir; /* its run directory, as the user can name it; NULL: none was kept */
};

struct retest_listed {
	uint64_t number;
	size_t group;
};

struct retest {
	/* Set by the caller. */
	const char *name;                  /* the path of the run directory or pin file */
	const struct run_options *options; /* of the command */
	uint64_t seed;                     /* chooses the neighbours and the hunt */
	bool checks_pin; /* the stored run gets another seed and environment, and no run directory is kept */

	struct subject subject;
	struct pinned_test test;
	struct neighbourhood around;
	struct rehunt *hunt;        /* NULL if the stored run has no symptom */
	struct rehunt *at_sites;    /* may be NULL */
	uint64_t runs_for_sites;    /* the -runs that its runs so far need */
	struct engine en;           /* its tally has the counts */
	struct buf changed_options; /* the members of x-simrun that have changed but keep their stored values */
	struct tally close;         /* of the stored plan and its close neighbours */
	struct {
		uint64_t started, done, same;
		uint64_t first_same; /* the lowest number among those */
	} runs[SORTS];
	struct buf sorts;     /* a byte for each run that has started */
	struct strvec tested; /* by the hunt */
	bool lacks_profile;   /* see rehunt_lacks_profile() */
	enum exit_status status;
	struct buf doubt;         /* why it is no pass although no run failed */
	struct buf gaps;          /* a line for each thing that it has not tested */
	struct run_result stored; /* of the stored plan */
	struct groups groups;
	struct retest_failure *failures; /* one for each group */
	struct retest_listed *listed;    /* the failures of the runs that the tally has as known */
	size_t nlisted;
	uint64_t *hits;      /* for each stored fault, the close runs in which it had an effect */
	json_t *objects;     /* for -json, by the number of the run */
	int64_t deadline_ms; /* of -for, as sweep_now_ms() counts; 0: none */
	bool lacks_cause;    /* it came before the cause of a listed failure was known */
	int64_t elapsed_ms;
	struct err e; /* why it could not be done */
};

/* Changes the current directory. The answer is in r->status, also if there is an error. */
void retest_run(struct retest *r);
/* Whether stored fault `i` had an effect in the recorded run, and now has one in few runs or none. */
bool retest_misses(const struct retest *r, size_t i);
void retest_print(const struct retest *r, FILE *out);
void retest_clear(struct retest *r);

/* ---- retest_failures.c ---- */

/* What -until-output looked for is the failure of such a run. */
void retest_treat_match_as_failure(struct run_result *res);
/* Returns whether `failure` has the stored symptom, or `cause` is the stored cause. Either may be NULL. */
bool retest_matches_stored(const struct retest *r, const struct failure *failure, struct cause *cause);
bool retest_has_stored_symptom(const struct retest *r, const struct run_result *res);
void retest_add_failure(struct retest *r, const struct trial *t, enum retest_sort sort, bool counts);
/* Makes the runs of a group fail the retest after all. No other group may count. */
void retest_count_listed(struct retest *r, size_t group);
/* Repeats the first runs of the groups, for their directories. `from` is the directory in which the user is. */
void retest_keep_failures(struct retest *r, const char *from);
/* Its place in reports, from 0: the stored symptom first, and those that are only listed last. */
size_t retest_rank(const struct retest *r, const struct retest_failure *f);
/* The failure that is reported first; NULL if none counts. */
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

/* Whether the search must end, to leave the rest of -for to retest_compare_causes(). */
bool retest_needs_time_for_causes(const struct retest *r);
/* Unless a failure counts already, counts the first kept one that has the stored race or missing sync. */
void retest_compare_causes(struct retest *r);

/* ---- commands; they return the exit status, and do not return after a signal ---- */

/* `simrun retest`: tests each stored run in turn. */
int retest_command(struct run_options *o, const struct strvec *runs);
/* `simrun pin -check`: how often a retest shows the failure once the stored timing is lost. */
int retest_check_pin(const struct run_options *o, const char *pin);

#endif
