/*
 * A find of a hunt is one cause of failure, with the run that shows it and a count of such runs. finds_print.c prints
 * it.
 */
#ifndef SEARCH_EXPLAIN_FINDS_FIND_H
#define SEARCH_EXPLAIN_FINDS_FIND_H

#include "base/map.h"
#include "report/find/record.h"
#include "report/groups.h"
#include "run/config/plan/fault_harm.h"
#include "search/hunt/avoidance.h"
#include "search/explain/likely/demands.h"
#include "search/explain/likely/report.h"
#include "trial/trial.h"

/* Families of faults. Faults of one family often have the same effect, so they do not tell causes apart. */
enum ingredient {
	INGREDIENT_RESTART = 1 << 0,
	INGREDIENT_LOST_OPERATION = 1 << 1,
	INGREDIENT_DELAY = 1 << 2, /* a node or a link is slow, or does not answer */
	INGREDIENT_SYSCALL = 1 << 3,
	INGREDIENT_DISK_ERROR = 1 << 4,
	INGREDIENT_CLOCK = 1 << 5,
	INGREDIENT_SWITCH = 1 << 6,
	INGREDIENT_STALL = 1 << 7,
	INGREDIENT_ACTION = 1 << 8,
	INGREDIENTS_OF_THREADS = INGREDIENT_SWITCH | INGREDIENT_STALL,
	INGREDIENTS_OF_TIMING = INGREDIENTS_OF_THREADS | INGREDIENT_DELAY,
};

struct find {
	struct find_record record; /* record.dir is NULL only for a pin that no run has matched */
	struct plan listed_faults; /* those of record.plan, if the find was read from JSON; see find_plan() */
	struct demands demands;
	/* The families of faults (enum ingredient) that the find needs, or that its run had if it is not shrunk. */
	unsigned ingredients;
	enum harm harm;   /* the least harm with which a run has shown the find */
	int64_t stall_ns; /* the length of the stall that the find needs, or 0 */
	/* The find does not fail the command, because its stall exceeds -max-stall, or something has expired. */
	bool tolerated;
	bool is_unclear; /* outcome_unclear() holds for all its runs */
	bool is_diffuse; /* the find has no proved cause, and its faults fire too often for a reader to follow */

	uint64_t count;             /* the number of runs that showed the find */
	uint64_t run;               /* the number of the first such run */
	uint64_t index;             /* trial.index of the run that its record comes from */
	struct strvec also;         /* the texts of other symptoms that its remedy removes too */
	struct strvec other_tests;  /* the texts of the other tests that fail in its run */
	bool matched;               /* the find is no failure, but the run that -until-output looks for */
	enum report_match reported; /* how well the find matches the report of simrun flaky -failed; set at the end */

	char *pin;               /* the path of the pin file that accepts the find, or NULL */
	struct failure pinned;   /* the failure in that file */
	json_t *pinned_tests;    /* the keys of the further symptoms of the pinned run, or NULL */
	json_t *pinned_switches; /* the context switches of the pinned run, or NULL */

	struct avoidance avoidance;
	/* The options that avoid the find, as in "-durable write:log"; empty if there are none. */
	struct buf avoided_by;
	uint64_t avoided_runs;
	uint64_t unexplained_runs; /* those of `count` that cannot have its cause, but got no find of their own */

	/* Private to the hunt. */
	uint64_t avoided_after;   /* the last run that started before the hunt knew how to avoid the find */
	unsigned milder_probes;   /* runs that were repeated without their most harmful faults */
	unsigned simpler_tries;   /* later runs that were shrunk because they had fewer faults */
	unsigned cause_probes;    /* later runs that were repeated to check that they have its cause */
	uint64_t next_probed_run; /* runs with lower numbers get no check of their cause */
	uint64_t last_run;        /* the last run that find_count() has counted */
	uint64_t examined_run;    /* the last counted run that had waited in the queue of triage */
	bool has_untried_remedy;  /* as in struct shrink_report, so later runs do not get it */
	struct map refused;       /* for a pin: trial.index + 1 of each run that needed another message or file */
	bool site_seen;           /* for a pin: some run has contained the message or file of the pinned fault */
	size_t *groups, ngroups;  /* the find's symptoms, as indexes into finds.groups */
};

/*
 * Returns whether the find does not affect the exit status, because a pin of -known matches it or simrun tolerates it,
 * as it does a stall beyond -max-stall.
 */
static inline bool find_is_accepted(const struct find *find)
{
	return find->pin || find->tolerated;
}

/*
 * Returns whether the find makes the command fail: it is not known from a pin, not tolerated, and not a match of
 * -until-output.
 */
static inline bool find_fails_command(const struct find *find)
{
	return !find_is_accepted(find) && !find->matched;
}

/* Returns failure_names_its_cause() for the find's symptom, or for the stored symptom of a pin. */
static inline bool find_symptom_is_cause(const struct find *find)
{
	return failure_names_its_cause(find->pinned.stored ? &find->pinned : &find->record.failure);
}

/* Returns whether the find only shows that a node exits after a disk error without naming that error. */
static inline bool find_is_unnamed_stop(const struct find *find)
{
	return find->is_unclear && find->record.failure.cls == CLASS_EXIT && find->ingredients & INGREDIENT_DISK_ERROR;
}

/* Returns the find's faults. Unlike record.plan, they are also known for a find of another process or of a journal. */
static inline const struct plan *find_plan(const struct find *find)
{
	return find->record.plan.n ? &find->record.plan : &find->listed_faults;
}

static inline bool find_is_beyond_quiet(const struct find *find)
{
	return plan_lasting(find_plan(find), LASTS_BEYOND_QUIET);
}

/* Returns whether shrinking has finished, and has left no long plan that a generator chose. */
static inline bool find_is_minimal(const struct find *find)
{
	return find->record.shrunk && !find->record.cut_short && !plan_is_chain(find_plan(find));
}

/*
 * Returns the sorts of disturbance that the run had, such as restarts, delays or switches, as a set of enum ingredient.
 * Faults without an effect do not count.
 */
unsigned ingredients_of_run(struct trial *t);
/*
 * Removes from the plan the faults of the sorts in `ingredients`, a set of enum ingredient. If only lost disk
 * operations are to go, a power loss stays as a plain restart.
 */
void ingredients_remove(struct plan *plan, unsigned ingredients);
/*
 * Returns the sorts of fault that the find needs, such as restarts or disk errors, as a set of enum ingredient.
 * Switches and stalls are left out.
 */
unsigned find_needed_faults(const struct find *find);
/*
 * Returns those sorts of fault in the set `ingredients` that are not in the set `needed`, and that therefore suggest
 * another cause. Delays, switches and stalls are left out, because they may only set the timing.
 */
unsigned ingredients_beyond(unsigned needed, unsigned ingredients);

/*
 * Returns a new, unshrunk find for a failure of the trial. It is assumed to need all faults of the run, and its count
 * is 0.
 */
struct find *find_new(const struct failure *failure, struct trial *t, const char *dir);
void find_set_dir(struct find *find, const char *dir);
/*
 * Fills in what follows from the plan and the causes of the find's shrunk run or pin file: the sorts of fault that it
 * needs, their severity, the length of its stall, and how later runs can avoid this failure.
 */
void find_explain(struct find *find);
/*
 * Stops avoiding a pinned race by the lines of its -no-switch, because an edit may have moved another race there. The
 * first run that shows the pinned race must then be shrunk, and find_absorb() gives the pin the present lines.
 */
void find_forget_race_remedy(struct find *find);
/*
 * Learns from `applied`, the plan of another run that has shown the find, which faults later runs should leave out to
 * avoid this failure. If the find needs a restart and has no remedy, that is the run's crash point. If the find is
 * frequent and only shows that the driver does not retry, it is the run's outage.
 */
void find_learn(struct find *find, const struct plan *applied);
/* Adds a hint to use -dependency if the failure seems to lie in the recovery of one of the `stock` servers. */
void find_suggest_dependency(struct find *find, const struct strvec *stock);
void find_count(struct find *find, uint64_t run);
bool find_has_group(const struct find *find, size_t group);
void find_add_group(struct find *find, size_t group);
/* Records the text of a further symptom of the find, unless the find already has it. */
void find_add_also(struct find *find, const char *text);
void find_add_test(struct find *find, const char *text);
/* Returns the find's cause whose remedy has made the shrunk run pass, or NULL. */
const struct cause *find_proved_cause(const struct find *find);
/* Returns whether that cause is a missing sync. */
bool find_has_proved_sync(const struct find *find);

bool find_shares_symptom(const struct find *a, const struct find *b);
/*
 * Exchanges the stored runs of the two finds if the faults of `other` are no more severe, and it needs fewer faults or
 * fewer values of -vary. If that changes the symptom of `find`, the former one stays among its other failures. Returns
 * whether it exchanged them.
 */
bool find_take_if_simpler(struct find *find, struct find *other);
/*
 * Merges `other` into `into`, and frees it. `into` gains its runs, its symptoms, and the options and faults with which
 * later runs avoid it.
 */
void find_absorb(struct find *into, struct find *other);

json_t *find_other_tests_json(const struct find *find);
/* Returns the find as a new JSON object, in the form in which a shard stores it for merging. */
json_t *find_json(const struct find *find);
/* Returns a new find from an object of find_json(), with an empty record.plan, or NULL if the object is invalid. */
struct find *find_from_json(const json_t *j);
void find_free(struct find *find);

/* Returns whether `b` is shrunk, and `a` needs an unusual value of a variable of -vary that `b` does not need. */
bool find_needs_more_values(const struct find *a, const struct find *b);

#endif
