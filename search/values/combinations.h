/*
 * The order in which a search tries combinations of the values of -vary: the usual values, then every value, then every
 * pair of values, then the rest. Each step takes, of some random candidates, the one that covers most that is new.
 */
#ifndef SEARCH_VALUES_COMBINATIONS_H
#define SEARCH_VALUES_COMBINATIONS_H

#include "base/map.h"
#include "base/rng.h"
#include "run/config/vary/varied.h"
#include "run/run.h"

enum { COMBINATIONS_MAX = 256 }; /* that one command tries */

/* For each variable, the index of its value. All zero is the usual one. */
struct combination {
	uint8_t pick[VARIED_NAMES_MAX];
};

enum novelty { NOVELTY_NONE, NOVELTY_COMBINATION, NOVELTY_PAIR, NOVELTY_VALUE };

struct combinations {
	json_t *vary;
	unsigned names, sizes[VARIED_NAMES_MAX];
	unsigned total; /* at most COMBINATIONS_MAX */
	struct rng rng;
	struct combination taken[COMBINATIONS_MAX];
	bool is_broken[COMBINATIONS_MAX];
	unsigned n;
	struct map covered, suspect; /* values and pairs: those of sound combinations, and those of broken ones */
};

/* The usual combination is taken from the start. `vary` may be NULL. */
void combinations_init(struct combinations *all, json_t *vary, uint64_t seed);
/* Sets *next, unless it returns NOVELTY_NONE. */
enum novelty combinations_propose(struct combinations *all, struct combination *next);
bool combinations_may_take(const struct combinations *all, const struct combination *c);
void combinations_take(struct combinations *all, const struct combination *c);
/* No run can get far with taken[index]. Its values are then tried apart, so that a bad one hides no other. */
void combinations_reject(struct combinations *all, unsigned index);
void combinations_clear(struct combinations *all);

/* As in run/vary/values.h. An index that is out of range leaves its variable out. */
json_t *combination_values(const struct combinations *all, const struct combination *c);
/* The reverse. An unknown value becomes the usual one. */
struct combination combination_of(const struct combinations *all, const json_t *values);

/* How far a run has come. */
enum headway { HEADWAY_NONE, HEADWAY_SERVED, HEADWAY_SET_UP };
enum headway headway_of(const struct run_result *res);
/*
 * Makes a run with other values invalid if it has failed, without a fault, before it came as far as the usual ones.
 * A crash or a failed check stays a failure. Returns whether it did.
 */
bool combination_check_setup(struct run_result *res, enum headway usual);

#endif
