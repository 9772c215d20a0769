/*
 * A recipe is what the generators of a hunt have chosen for one trial. Unlike the trial, it can outlive its run: the
 * kept runs and the corpus store recipes, and later trials extend them.
 */
#ifndef HUNT_RECIPE_H
#define HUNT_RECIPE_H

#include "run/config/fault_config.h"
#include "run/run.h"
#include "run/vary/values.h"

#include <jansson.h>

struct hunt_generator;

/*
 * How a trial starts up, and where it takes snapshots. starts.c sets this, and the run's configuration points into it.
 */
struct recipe_start {
	bool is_own;           /* the run starts under its own seed, so generators may change its start-up */
	uint64_t number;       /* numbers the hunt's own start-ups from 1; 0 if every run has its own */
	bool only_loads;       /* the run is a plain one that loads the test runner again */
	size_t founds;         /* if later runs will share this start-up, its index in starts.c plus one; or 0 */
	uint64_t shared_calls; /* the syscalls of a shared start-up, which a branch skips */
	struct snapshot_points points;
	struct store_profile_options stores;
};

struct recipe {
	uint64_t number; /* counts the search's trials, from 1 */
	uint64_t seed;
	enum sched_policy sched;
	enum disk_profile disk;
	unsigned cpus;
	struct plan plan;
	json_t *options; /* a JSON object with all choices but faults; the generators' configure() applies them */

	double size;                       /* how large the run is to be, from 0 to 1; see draw.c */
	const struct hunt_generator *lead; /* the generator that leads; NULL: a plain run, or one from the corpus */
	uint32_t generators;               /* a bit for each row of draw.c that has added to it */
	void *state;                       /* private data of the lead, which is freed with the recipe */
	bool is_scheduled;                 /* the lead has claimed the run with WORK_SCHEDULED */
	bool repeats;                      /* the run repeats the beginning of a known one (recipe_repeat()) */
	int64_t from_ns;                   /* the lead's trigger, before which no other generator adds anything */
	bool is_complete;                  /* no generator may join, because the lead must see its own effect */
	int64_t recovery_ns;               /* an estimate of when a node restarts; 0: none does */

	json_t *record;           /* the corpus's record of the failure that the run repeats; or NULL */
	bool is_nearby;           /* the run repeats that failure with other random choices */
	struct values_env values; /* that failure's values of -vary, if they are not the usual ones */

	bool avoids;            /* the run avoids the causes that were known when it started */
	bool is_futile;         /* avoidance has removed all its faults, or its lead had nothing to add */
	bool lacks_end;         /* the run was stopped for its cost, so the generators have seen only a part */
	json_t *held;           /* the JSON values that recipe_hold() keeps alive */
	json_t *thread_profile; /* the options of the run's thread profile; NULL: it takes none */
	json_t *stall_switches; /* all switches of the run, if the hunt has added a stall to them */
	uint64_t granted, used; /* the guest stops that the run's profile may take, and has taken (budget.h) */
	int64_t shared_ns;      /* until this time it repeats a run that others may extend too; or 0 */
	int64_t first_fault_ns; /* an estimate of when the hunt's first added fault fires; 0: there is none */
	unsigned growth;        /* the result of recipe_growth() */
	struct recipe_start start;
	const struct plan *applied; /* for learn(): the faults of its run, with their outcomes */
	struct fault_config faults; /* the plan as the run's configuration needs it; recipe_configure() sets it */
};

/*
 * Interpolates between `smallest` and `largest` by t->size. That runs from 0 for a run with few faults to 1 for one
 * with many.
 */
static inline double recipe_by_size(const struct recipe *t, double smallest, double largest)
{
	return smallest + t->size * (largest - smallest);
}

/* Initialises a recipe without faults, with this seed and the options of `base`. */
void recipe_init(struct recipe *t, const struct run_config *base, uint64_t seed);
/* Replaces the recipe's faults by copies of these. */
void recipe_set_plan(struct recipe *t, const struct plan *faults);
/*
 * Makes the run repeat the earlier run with this seed: the other generators then change nothing before `until_ns`. Only
 * the run's main generator may call this, before any has added to the run.
 */
void recipe_repeat(struct recipe *t, uint64_t seed, int64_t until_ns);
/* Returns whether more than one generator has added to the recipe. */
bool recipe_is_mixed(const struct recipe *t);
/*
 * Moves *spec into the recipe's plan; `time_ns` estimates when it fires. Returns the fault's new id, which is valid
 * until the plan changes. The id begins with the one in *spec, or else with the kind.
 */
const char *recipe_add_fault(struct recipe *t, struct fault_spec *spec, int64_t time_ns);
/* Sets the seed, options and plan of *cfg, which then points into *t. Invalid faults are removed from t->plan. */
void recipe_configure(struct recipe *t, struct run_config *cfg);
/*
 * Makes the timed faults from index `first` on fire relative to setup-complete. Their times assume that set-up ends at
 * `end_ns`. Faults before `from_ns` keep their absolute times.
 */
void recipe_count_from_setup(struct recipe *t, size_t first, int64_t from_ns, int64_t end_ns);
/*
 * Takes over the reference to `value`, and keeps it until the recipe is cleared, so *cfg may point to it. Returns it.
 */
json_t *recipe_hold(struct recipe *t, json_t *value);
/* Appends a list to the run's switches, up to SWITCHES_MAX. An invalid list, as from a corpus, is ignored. */
void recipe_add_switches(struct recipe *t, json_t *more, struct run_config *cfg);
/* Returns the length of the stall that the hunt has given the run, or 0 if it has none. */
int64_t recipe_stall_ns(const struct recipe *t);
/* Returns the longest stall that the run can still get if all its delays together may last `most_ns`, or 0. */
int64_t recipe_room_for_stall(const struct recipe *t, int64_t most_ns);
/* Returns whether the recipe makes the workload longer or faster. */
bool recipe_enlarges_load(const struct recipe *t);
/*
 * Returns the factor by which a longer or faster load, or a long outage, multiplies the work of the run. `load_ns` is
 * the usual length of the load.
 */
unsigned recipe_growth(const struct recipe *t, int64_t load_ns);
/* Returns whether the hunt gave the finished run a stall, and that stall took effect. Call it from learn(). */
bool recipe_has_stalled(const struct recipe *t, const struct run_result *res);
/* Returns the number of the run's syscalls, without those of a start-up that it shares. */
uint64_t recipe_own_calls(const struct recipe *t, const struct run_result *res);
json_t *recipe_json(const struct recipe *t);
/* Reads the output of recipe_json() into an initialised recipe. Returns false, without a change, if it is invalid. */
bool recipe_from_json(struct recipe *t, const json_t *j);
void recipe_clear(struct recipe *t);

#endif
