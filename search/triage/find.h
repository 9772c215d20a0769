/* One find of a hunt: a cause, the run that shows it, and how often it was seen. finds_print.c has its text. */
#ifndef HUNT_FIND_H
#define HUNT_FIND_H

#include "engine/find/record.h"
#include "engine/report/groups.h"
#include "search/hunt/avoidance.h"
#include "search/triage/likely/demands.h"
#include "search/triage/likely/report.h"
#include "engine/trial/trial.h"
#include "run/config/plan/fault_harm.h"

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
	INGREDIENTS_OF_THREADS = INGREDIENT_SWITCH | INGREDIENT_STALL,
	INGREDIENTS_OF_TIMING = INGREDIENTS_OF_THREADS | INGREDIENT_DELAY,
};

struct find {
	struct find_record record; /* it lacks a directory only for a known find that no run has shown */
	struct demands demands;
	unsigned ingredients;
	enum harm harm;   /* the least with which a run has shown it */
	int64_t stall_ns; /* that it needs; 0: none */
	bool tolerated;   /* that exceeds -max-stall, or something has expired; it does not fail the command */
	bool gave_up;     /* it is tolerated because the driver has only given up (lasting.h) */
	bool is_diffuse;  /* it has no proved cause, and its faults strike too often for a reader to follow */

	uint64_t count;             /* of the runs that showed it */
	uint64_t run;               /* the first of them */
	uint64_t index;             /* trial.index of the run that its record comes from */
	struct strvec also;         /* the texts of other symptoms that its remedy removes too */
	struct strvec other_tests;  /* the texts of the other tests that fail in its run */
	bool matched;               /* it is no failure, but the run that -until-output looks for */
	enum report_match reported; /* at the end of simrun flaky -failed */

	char *pin;             /* the pin file that makes it known; NULL: it fails the command */
	struct failure pinned; /* the failure in that file */
	json_t *pinned_tests;  /* the keys of its other tests; or NULL */

	struct avoidance avoidance;
	struct buf avoided_by; /* printable, as "-durable write:log"; empty if it cannot be avoided */
	uint64_t avoided_runs;

	/* Private to the hunt. */
	uint64_t avoided_after;   /* the last run that started before its cause was known */
	unsigned milder_probes;   /* runs that were repeated without their most harmful faults */
	unsigned simpler_tries;   /* later runs that were shrunk because they had fewer faults */
	unsigned cause_probes;    /* later runs that were repeated to check that they have its cause */
	uint64_t next_probed_run; /* the earliest run that is checked next */
	uint64_t last_run;        /* that was counted */
	uint64_t examined_run;    /* the same among the runs that waited for triage */
	bool is_postponed;        /* its shrinking has yielded to the search, and is still due */
	bool resumed;             /* it was shrunk again after it was cut short */
	uint64_t refused;         /* of a known find: trial.index + 1 of the last run with another message or file */
	bool site_seen;           /* a run has had the message or file of its fault */
	size_t *groups, ngroups;  /* its symptoms, as indexes into finds.groups */
};

/* Whether its failures leave the exit status alone. */
static inline bool find_is_accepted(const struct find *find)
{
	return find->pin || find->tolerated;
}

/* Returns whether the find makes the command fail: it is neither accepted nor a match of -until-output. */
static inline bool find_fails_command(const struct find *find)
{
	return !find_is_accepted(find) && !find->matched;
}

/* Returns whether its symptom is an undone read. The pins of earlier releases do not say so. */
static inline bool find_is_undone_read(const struct find *find)
{
	return failure_is_undone_read(find->pin ? &find->pinned : &find->record.failure);
}

static inline bool find_is_beyond_quiet(const struct find *find)
{
	return plan_lasting(&find->record.plan, LASTS_BEYOND_QUIET);
}

/* The families of the faults that had an effect in the run, and of its switches. */
unsigned ingredients_of_run(struct trial *t);
/* Removes the faults of these families. Without lost operations, a power loss remains as a restart. */
void ingredients_remove(struct plan *plan, unsigned ingredients);
/* The families of faults that the find needs, without switches and stalls. */
unsigned find_needed_faults(const struct find *find);
/* Those of these families that point to another cause than the find's. One that only sets the timing does not. */
unsigned find_foreign_faults(const struct find *find, unsigned ingredients);

/* Returns whether shrinking has shown that the find needs a disk error, and these families include none. */
bool find_needs_absent_disk_error(const struct find *find, unsigned ingredients);

/* Whether a failure with this harm shows that the find's symptom has a milder cause too. */
bool find_is_harsher(const struct find *find, enum harm harm);

/* A find that needs all that the run had. It has no run counted. */
struct find *find_new(const struct failure *failure, struct trial *t, const char *dir);
void find_set_dir(struct find *find, const char *dir);
/* Derives the ingredients and the avoidance from the plan and the causes of a shrunk run or a pin file. */
void find_explain(struct find *find);
/* A find that needs a restart and has no remedy learns further crash points from the runs that show it. One that lacks
 * a retry learns outages. */
void find_learn(struct find *find, const struct plan *applied);
/* A node that has died, a violation and a sanitizer's report are bugs, even if the script then gave up. */
bool failure_is_of_system(const struct failure *f);
/* Adds a note if it seems to lie in the recovery of one of these nodes. */
void find_suggest_dependency(struct find *find, const struct strvec *stock);
void find_count(struct find *find, uint64_t run);
bool find_has_group(const struct find *find, size_t group);
void find_add_group(struct find *find, size_t group);
/* Notes that the find has another symptom too. */
void find_add_also(struct find *find, const char *text);
void find_add_test(struct find *find, const char *text);
/* Its cause with a remedy that made the shrunk run pass, or NULL. */
const struct cause *find_proved_cause(const struct find *find);

bool find_shares_symptom(const struct find *a, const struct find *b);
/* If `other` needs fewer faults and does no more harm, exchanges the runs that the two describe. Returns whether it
 * did. */
bool find_take_if_simpler(struct find *find, struct find *other);
/* Moves the runs, symptoms and avoidance of `other` to `into`, and frees it. */
void find_absorb(struct find *into, struct find *other);

json_t *find_other_tests_json(const struct find *find);
/* For the journal of a shard. The result of find_from_json() has no plan, and is NULL if the object is no find. */
json_t *find_json(const struct find *find);
struct find *find_from_json(const json_t *j);
void find_free(struct find *find);

/*
 * Whether it needs a value of -vary for a variable that has its usual value in the run, or in `b`. A pin needs exactly
 * its values, whatever the run varies.
 */
bool find_needs_other_values(const struct find *find, const struct run_config *cfg);
bool find_needs_more_values(const struct find *a, const struct find *b);

#endif
