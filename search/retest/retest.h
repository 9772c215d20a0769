/* The retest of one stored run: its plan and the neighbours of it, with today's code. */
#ifndef CLI_RETEST_RETEST_H
#define CLI_RETEST_RETEST_H

#include "search/retest/neighbour.h"
#include "search/retest/pinned_test.h"
#include "engine/engine.h"

#include <stdio.h>

/* The runs that did not pass, of one group. */
struct retest_failure {
	json_t *switches; /* of that run */
	uint64_t number;  /* the lowest neighbour; the members below describe it */
	bool same;        /* as the recorded failure */
	struct run_result res;
	char *dir; /* its run directory, as the user can name it; NULL: none was kept */
};

struct retest {
	/* Set by the caller. */
	const char *name;                  /* the path of the run directory or pin file */
	const struct run_options *options; /* of the command */
	uint64_t seed;                     /* chooses the neighbours */

	struct subject subject;
	struct pinned_test test;
	struct neighbourhood around;
	struct engine en; /* its tally has the counts */
	enum exit_status status;
	struct buf doubt;         /* why it is no pass although no run failed */
	struct run_result stored; /* of the stored plan */
	struct groups groups;
	struct retest_failure *failures; /* one for each group */
	uint64_t *hits;                  /* for each stored fault, the runs in which it had an effect */
	json_t *objects;                 /* for -json, by the number of the neighbour */
	int64_t elapsed_ms;
	struct err e; /* why it could not be done */
};

/* Changes the current directory. The answer is in r->status, also if there is an error. */
void retest_run(struct retest *r);
/* Whether stored fault `i` had an effect in the recorded run, and now has one in few runs or none. */
bool retest_misses(const struct retest *r, size_t i);
void retest_print(const struct retest *r, FILE *out);
/* The failure that is reported first; NULL if there is none. */
const struct retest_failure *retest_first_failure(const struct retest *r);
void retest_clear(struct retest *r);

/* `simrun retest`: tests each stored run in turn. Returns the exit status. Does not return after a signal. */
int retest_command(struct run_options *o, const struct strvec *runs);

#endif
