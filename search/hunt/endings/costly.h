/* Stops the runs that cost many times the usual, and lists those that the engine has not finished later. */
#ifndef HUNT_ENDINGS_COSTLY_H
#define HUNT_ENDINGS_COSTLY_H

#include "base/strvec.h"
#include "trial/settings.h"
#include "trial/trial.h"

struct costly {
	uint64_t first_calls;
	uint64_t runs, calls; /* the passed runs, and their syscalls without shared start-ups */
	uint64_t unfinished;
	struct strvec listed; /* a line of the summary for each of the first unfinished runs */
};

/* Sets the number of syscalls after which the trial is stopped as too costly. t->user must be its recipe. */
void costly_limit(const struct costly *c, const struct run_options *o, struct trial *t);
/*
 * Updates the average cost of a passing run from the trial's result. If the trial was stopped as too costly, and is
 * among the first few such, it is also listed for the summary and stored in `dir`, unless `dir` is NULL.
 */
void costly_learn(struct costly *c, struct trial *t, const char *dir);
void costly_describe(const struct costly *c, struct strvec *untested);

#endif
