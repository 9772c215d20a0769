/* Stops the runs that cost many times the usual, and lists those that the engine has not finished later. */
#ifndef HUNT_ENDINGS_COSTLY_H
#define HUNT_ENDINGS_COSTLY_H

#include "base/strvec.h"
#include "engine/trial/settings.h"
#include "engine/trial/trial.h"

struct costly {
	uint64_t first_calls;
	uint64_t runs, calls; /* of the runs that have ended, without shared start-ups */
	uint64_t unfinished;
	struct strvec listed; /* a line for each of the first of those */
};

/* Gives the trial its limit. Its `user` is its recipe. */
void costly_limit(const struct costly *c, const struct run_options *o, struct trial *t);
/* Sees each result. An unfinished run may get a copy of `dir` as its directory, unless that is NULL. */
void costly_learn(struct costly *c, struct trial *t, const char *dir);
void costly_describe(const struct costly *c, struct strvec *untested);

#endif
