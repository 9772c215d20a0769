/*
 * Orders the combinations of -vary values that a search tries: first the default ("usual") values, then every value,
 * then every pair of values, then the rest. Each step picks, from some random candidates, the one that covers the most
 * new values and pairs.
 */
#ifndef SEARCH_VALUES_COMBINATIONS_H
#define SEARCH_VALUES_COMBINATIONS_H

#include "base/map.h"
#include "base/rng.h"
#include "run/config/vary/varied.h"
#include "run/run.h"

enum { COMBINATIONS_MAX = 256 }; /* the most combinations that one command tries */

/* For each variable, the index of its value. The combination of the default values is all zeros. */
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
	/* how often each value and pair occurs in working combinations, and in rejected ones */
	struct map covered, suspect;
};

/*
 * Initializes *all for the variables of -vary, and counts the combination of their default values as already chosen.
 * `vary` may be NULL.
 */
void combinations_init(struct combinations *all, json_t *vary, uint64_t seed);
/*
 * Sets *next to the best combination of -vary values to try next, and returns whether it has an untested value, an
 * untested pair of values, or neither. Returns NOVELTY_NONE, and leaves *next alone, if no combination is left.
 */
enum novelty combinations_propose(struct combinations *all, struct combination *next);
bool combinations_may_take(const struct combinations *all, const struct combination *c);
void combinations_take(struct combinations *all, const struct combination *c);
/*
 * Marks all->taken[index] as a combination of -vary values with which the set-up fails. Its values are then tried
 * separately, so that one bad value does not keep the others from being tested.
 */
void combinations_reject(struct combinations *all, unsigned index);
void combinations_clear(struct combinations *all);

/*
 * Returns a new JSON object that maps each variable to its value in *c, as in run/vary/values.h. A variable whose index
 * is out of range is left out.
 */
json_t *combination_values(const struct combinations *all, const struct combination *c);
/* Returns the combination for a JSON object of values. A missing or unknown value becomes the default. */
struct combination combination_of(const struct combinations *all, const json_t *values);

/* How far a run got: nowhere, to the first request that a node served, or to the end of its set-up. */
enum headway { HEADWAY_NONE, HEADWAY_SERVED, HEADWAY_SET_UP };
enum headway headway_of(const struct run_result *res);
/* Returns whether a program of the run has had a fatal signal, or has failed a run-time check. */
bool has_defect_symptom(const struct run_result *res);
/*
 * Reclassifies a run with non-default -vary values as CLASS_SETUP if it failed, without a fault, before it got as far
 * as a run with the default values (`usual`). A crash or a failed check stays a failure. Returns whether the run was
 * reclassified.
 */
bool combination_check_setup(struct run_result *res, enum headway usual);

#endif
