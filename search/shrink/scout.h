/*
 * Predicts the runs that the passes will ask for next, so that idle jobs can make them ahead.
 *
 * The passes are serial code: each asks for one run, and goes on by whether that fails in the same way. Their future
 * is thus a binary tree. A scout is a fork of this process that returns into the present pass, and follows one path of
 * the tree with guessed results. It reports the run at the end of that path, and exits. The tree is searched best
 * first, by the product of the guesses' chances, until each job has a run. Paths that lead to the same run add up, so
 * runs that do not depend on each other are made together.
 *
 * A result that was made ahead is used only if a pass asks for exactly that run. So a wrong guess, or a scout that
 * dies of one, only costs time.
 */
#ifndef SEARCH_SHRINK_SCOUT_H
#define SEARCH_SHRINK_SCOUT_H

#include "search/shrink/attempt.h"

enum { FORECASTS_MAX = 15 };

struct forecast {
	struct attempt attempt;
	/* What that points to. */
	struct candidate candidate;
	struct fault_config faults;
	json_t *report;
};

/*
 * Fills in up to `room` runs that may follow `wanted`, and returns their number. Like fork(), it also returns in each
 * scout, which has s->scout.
 */
size_t scouts_send(struct shrinker *s, const struct attempt *wanted, struct forecast *out, size_t room);
/* In a scout: whether it shall assume that the run fails in the same way. At the end of its path it does not return. */
bool scout_guess(struct shrinker *s, const struct attempt *a);
/* Exits if this is a scout. */
void scout_stop(const struct shrinker *s);
void forecast_clear(struct forecast *f);

#endif
