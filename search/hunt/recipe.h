/*
 * What the generators of a hunt have chosen for one trial. Unlike the trial, a recipe can outlive its run: pools and
 * the corpus keep recipes, and later trials extend them.
 */
#ifndef HUNT_RECIPE_H
#define HUNT_RECIPE_H

#include "run/config/fault_config.h"
#include "run/run.h"
#include "run/vary/values.h"

#include <jansson.h>

struct hunt_generator;

/* Set by search/hunt/starts.c. The run's configuration points into it. */
struct recipe_start {
	bool is_own;           /* it starts under its own seed, so generators may change its start-up */
	uint64_t number;       /* of that start-up among the hunt's, from 1; 0 if every run has its own */
	bool only_loads;       /* it is a plain run that loads the test runner again */
	size_t founds;         /* later runs share this one's start-up: the index of its shape plus one; or 0 */
	uint64_t shared_calls; /* that it repeats of an earlier run, and that a branch therefore skips */
	struct snapshot_points points;
	struct store_profile_options stores;
};

struct recipe {
	uint64_t number; /* in the hunt, from 1 */
	uint64_t seed;
	enum sched_policy sched;
	enum disk_profile disk;
	unsigned cpus;
	struct plan plan;
	json_t *options; /* an object: what other generators add. Each applies its own members in configure(). */

	double size;                       /* from 0 to 1; see draw.c */
	const struct hunt_generator *lead; /* NULL: a plain run, or one from the corpus */
	uint32_t generators;               /* a bit for each row of draw.c that has added to it */
	void *state;                       /* of the lead; it is freed with the recipe */
	bool repeats;                      /* see recipe_repeat() */
	int64_t from_ns;                   /* the lead's trigger, before which no other generator adds anything */
	bool is_complete;                  /* the lead can learn from it only if it is alone */
	int64_t recovery_ns;               /* an estimate of when a node restarts; 0: none does */

	json_t *record;           /* of the failure in the corpus that it repeats; or NULL */
	bool is_nearby;           /* it has other random choices than that */
	struct values_env values; /* of that failure, if they are not the usual ones of -vary */

	bool avoids;            /* the causes that were known when it started */
	bool is_futile;         /* that has left it none of its faults, or its lead had nothing to add */
	bool lacks_end;         /* the generators have seen only the beginning of its run */
	json_t *held;           /* see recipe_hold() */
	json_t *thread_profile; /* its options; NULL: the run takes none */
	json_t *stall_switches; /* all switches of the run, if the hunt has added a stall to them */
	uint64_t granted, used; /* stops of a profile; see budget.h */
	int64_t shared_ns;      /* until then it repeats a run that others may extend too; 0: no */
	int64_t first_fault_ns; /* an estimate, for the faults that the hunt has added; 0: none */
	unsigned growth;        /* by recipe_growth() */
	struct recipe_start start;
	const struct plan *applied; /* for learn(): the faults of its run, with their outcomes */
	struct fault_config faults; /* a view of the plan, by recipe_configure() */
};

/* Returns a value between those for the smallest and the largest runs. */
static inline double recipe_by_size(const struct recipe *t, double smallest, double largest)
{
	return smallest + t->size * (largest - smallest);
}

/* A trial without faults, with the options of `base`. */
void recipe_init(struct recipe *t, const struct run_config *base, uint64_t seed);
/* Replaces its faults. */
void recipe_set_plan(struct recipe *t, const struct plan *faults);
/* For the lead: the run repeats the known one with this seed, up to that time. */
void recipe_repeat(struct recipe *t, uint64_t seed, int64_t until_ns);
bool recipe_is_mixed(const struct recipe *t);
/*
 * Takes over a fault that starts at about this time. Returns its id, which is valid until the plan changes. The id
 * begins with the one in *spec, or else with the kind.
 */
const char *recipe_add_fault(struct recipe *t, struct fault_spec *spec, int64_t time_ns);
/* Sets the seed, options and plan of *cfg, which then points into *t. Invalid faults are removed from t->plan. */
void recipe_configure(struct recipe *t, struct run_config *cfg);
/*
 * Lets the times of the faults from index `first` on count from the end of set-up, which they take for `end_ns`. Times
 * before `from_ns` stay as they are.
 */
void recipe_count_from_setup(struct recipe *t, size_t first, int64_t from_ns, int64_t end_ns);
/* Takes over a value to which the run's configuration points, and returns it. */
json_t *recipe_hold(struct recipe *t, json_t *value);
/* Appends a list to the run's switches, as far as they have room. An invalid one, as from a corpus, is ignored. */
void recipe_add_switches(struct recipe *t, json_t *more, struct run_config *cfg);
/* The length of the stall that the hunt has given the run; 0: none. */
int64_t recipe_stall_ns(const struct recipe *t);
/* The longest stall that it can still get, if all its delays together may last `most_ns`; 0: none. */
int64_t recipe_room_for_stall(const struct recipe *t, int64_t most_ns);
/* Whether it makes the load many times longer or faster. */
bool recipe_enlarges_load(const struct recipe *t);
/* Returns how many times as much a run does under its longer or faster load or long outage, if the load takes
 * `load_ns`. */
unsigned recipe_growth(const struct recipe *t, int64_t load_ns);
/* For learn(): whether the run had such a stall, and has reached it. */
bool recipe_has_stalled(const struct recipe *t, const struct run_result *res);
/* The syscalls of its run, without a start-up that it shares. */
uint64_t recipe_own_calls(const struct recipe *t, const struct run_result *res);
json_t *recipe_json(const struct recipe *t);
/* Overwrites an initialised trial. If the object is not a trial, it changes nothing and returns false. */
bool recipe_from_json(struct recipe *t, const json_t *j);
void recipe_clear(struct recipe *t);

#endif
