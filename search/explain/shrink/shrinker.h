/*
 * The state of one shrink, and the functions with which its passes try smaller runs. Private to shrinking; see
 * shrink_run.h.
 *
 * A candidate is a changed copy of the failed run. The best run is the smallest candidate so far that fails in the same
 * way. To try a candidate is to run it and make it the best if it fails; to probe it is only to get its result. A pass
 * is one function that tries one kind of simplification. To polish is to lower a time or a count, which does not change
 * what the failure is seen to need.
 */
#ifndef SEARCH_EXPLAIN_SHRINK_SHRINKER_H
#define SEARCH_EXPLAIN_SHRINK_SHRINKER_H

#include "base/map.h"
#include "engine/engine.h"
#include "engine/threads/stall.h"
#include "report/groups.h"
#include "run/observed.h"
#include "run/result/cause.h"
#include "run/vary/values.h"
#include "search/dimension/dimension.h"
#include "search/explain/shrink/shrink_run.h"
#include "store/rundir/rundir.h"

enum { FEW_FAULTS = 3 }; /* a reader can follow this many faults, so merging them only polishes */

/*
 * The stages of a shrink. The passes that reduce, simplify or polish share max_runs. Each of the others has as many
 * runs for itself, so a long plan cannot use up the runs that name its cause.
 */
enum shrink_stage {
	STAGE_REDUCE,   /* removes faults */
	STAGE_SIMPLIFY, /* makes them plainer; a search that cannot afford to polish gives up after a few misses */
	STAGE_POLISH,   /* lowers counts; it is skipped unless shrinker_may_polish() */
	STAGE_NAME,     /* finds what the failure needs, and tries a remedy once */
	STAGE_PROVE,    /* tries a remedy on other runs, and finds out where else the failure occurs */
};

/* The result of a candidate's run. ANSWER_FAILS means that it fails in the same way as the recorded run. */
enum answer {
	ANSWER_NONE, /* the run has no result, or none for the test */
	ANSWER_PASSES,
	ANSWER_FAILS,
	ANSWER_OTHER, /* the run has failed in another way */
	ANSWER_CUT,   /* the time limit, a signal or an error has prevented or ended the run */
};

/*
 * Whether the random choices of Go's runtime (run/config/draws.h) cause the failure, as far as simrun could check and
 * control them.
 */
enum draws_role { DRAWS_IRRELEVANT, DRAWS_DECIDE, DRAWS_UNCHECKED, DRAWS_UNCONTROLLED };

/* What is known of the failure's dependence on thread order. */
struct thread_order {
	/* -preempt off and -sched fifo were tried. The best run has those with which it still failed. */
	bool plainer_tried;
	unsigned alike; /* the number of random schedules that fail in the same way */
	struct other_schedule {
		bool found;
		enum sched_policy sched;
		uint64_t seed;
	} other;        /* a schedule that does not fail in that way */
	bool is_late;   /* those schedules began after start-up, and the first was fifo */
	bool explained; /* a cause describes the switches */
	/* Whether the last cause names no source line, and whether pass_decision_cause() has found a decision. */
	bool lacks_line, has_decision;
};

/*
 * The state of an optimisation that ends runs early. A run can go on long after a node has died or its history has
 * become wrong. So a candidate is checked soon after the time of the best run's failure, and ends there if it has
 * failed. While many faults are left, it is also abandoned there if it has not. Only the final, stored run shows that
 * the whole run fails in the same way; see shrinker_undo_early_ends().
 */
struct early_end {
	int64_t check_ns;  /* the virtual time of that check; 0 if the best run fails near its end anyway */
	bool has_shown;    /* a candidate was accepted that had ended there */
	bool misleads;     /* early ends have proved unreliable, so all further runs go to their end */
	uint64_t given_up; /* the number of candidates that were abandoned at check_ns */
};

struct shrinker {
	/* Set by the caller. */
	struct run_options *o; /* loaded from the run directory */
	uint64_t max_runs;     /* 0: no limit */
	int64_t max_ms;
	const struct shrink_guide *guide; /* this member and the next are as in struct shrink_request */
	unsigned varied;
	struct passing_run passing; /* this member and the next are as in struct shrink_request */
	bool only_draws;
	const char *progress;       /* how the progress line starts; NULL: there is none */
	const struct trial *origin; /* this member and the next two are as in struct shrink_request */
	int64_t deadline_ms;
	struct shrink_progress *watched;

	struct engine en;
	size_t recorded_faults;
	json_t *recorded;       /* the result of recorded_failure_read() */
	const char *symptom;    /* the key of the symptom to preserve, or NULL for the first recorded one */
	bool keeps_anomalies;   /* as in struct shrink_request */
	struct failure failure; /* the failure of the recorded run that candidates must reproduce */
	int64_t ops_asked, real_ms;
	bool breaks_promise; /* the failure is one of -available */
	struct workload_record workload;
	struct buf ticks;           /* the ticks of the recorded run */
	struct startup_end startup; /* where its start-up ends; zero unless a search has observed that */
	int64_t cut_ns;             /* a candidate is abandoned at this virtual time; 0: never */
	bool skips_shutdown;        /* the failure cannot occur during shutdown, so passing candidates may skip that */

	/*
	 * The best run and its results. Its plan has the outcomes of its run. The shrinker owns the JSON and plans of
	 * all candidates.
	 */
	struct candidate best; /* the smallest candidate that fails in the same way */
	json_t *threads;       /* threads_result() of the best run */
	json_t *losses;        /* its lost operations; see losses_parse() */
	json_t *rounds;        /* its power losses; see rounds_parse() */
	bool loses_power;
	bool closes_twice; /* it has an entry in run_result.double_closes */
	int64_t virtual_ns;
	enum setup_state setup;
	uint64_t accepted; /* how many candidates have become the best run */

	struct values_env *envs; /* the environments of the candidates with other values of -vary */
	size_t nenvs;
	struct strvec needed_variables;

	struct thread_order order;
	enum draws_role draws;
	bool ran_go;
	bool needs_posix, needs_throttle, needs_age;
	bool has_wait_storm;     /* the best run has a long loop of very short waits */
	unsigned machine;        /* the dimensions that pass_machine() could not reset */
	bool had_power_loss;     /* the recorded run had a power loss */
	bool fewest_faults;      /* pass_remove_faults() ended within the budget */
	bool fewest_losses;      /* pass_lost_operations() ended within the budget */
	bool inexact_losses;     /* that pass met a random disk state that lose= cannot describe */
	bool shortest_stall;     /* pass_stall() ended within the budget */
	bool tear_needs_no_sync; /* the best run loses power during the operation that it tears */
	bool has_untried_remedy; /* as in struct shrink_report */
	struct causes causes;    /* the causes of the best run, which the last passes add */

	struct early_end early;
	bool has_joined;        /* the guide has ended the shrink, because its run belongs to an earlier find */
	struct candidate first; /* the recorded run */

	uint64_t runs;     /* the number of runs that were really made */
	uint64_t charged;  /* the results that passes have asked for, cached ones included; max_runs limits this */
	uint64_t cut;      /* the number of candidates that were abandoned at cut_ns */
	uint64_t timeouts; /* the candidates that reached the wall-clock limit */
	uint64_t reducing; /* the part of `charged` that the passes which share max_runs have asked for */
	enum shrink_stage stage; /* of the present pass */
	unsigned misses;         /* its candidates since the last one that was accepted */
	uint64_t pass_limit;     /* the present pass may make runs until `charged` reaches this */
	uint64_t late_limit;     /* it may do so even after the time limit, until `charged` reaches this */
	bool met_limit;          /* max_runs or the time limit has stopped a pass */
	bool was_late;           /* it was the time limit */
	bool ignores_budget;     /* only a signal, an error or the deadline prevents a run */
	int64_t started_ms;
	int signal;
	struct err e;    /* an error, which ends the shrink */
	struct map seen; /* digests of the candidates that were tried */
	struct made_run *made;
	size_t nmade, made_bytes;
	json_t *held;
	struct plan **plans; /* the plans of all candidates that have been the best */
	size_t nplans;
	struct shrink_subject *subject; /* makes the runs in place of `en`; see subject.h */
	void **orders;                  /* the lists of tests of the candidates that have been the best */
	size_t norders;
};

/* ---- for commands ---- */

/* Loads the run directory into s->o and *rec, and opens the engine. Returns 0, or -1 with s->e. */
int shrinker_open(struct shrinker *s, const char *dir, struct rundir_record *rec, enum report_style style);
/*
 * Repeats the recorded run in the current directory, runs all passes, and changes s->o to the smallest run. Returns 0,
 * also after a signal or at a limit, or -1 with s->e.
 */
int shrinker_search(struct shrinker *s, const struct rundir_record *rec);
/*
 * Call this if the final run of the best candidate has not failed in the same way. If an early end may be the reason,
 * it resets the shrinker to the recorded run and returns true. The next shrinker_search() then makes only whole runs.
 */
bool shrinker_undo_early_ends(struct shrinker *s);
/* Appends indented lines: the faults of the smallest run, and what else it depends on. */
void shrinker_describe(const struct shrinker *s, const json_t *events, struct find_lines *out);
/* Writes the present numbers of runs and faults to s->watched, if that is set. */
void shrinker_note_progress(const struct shrinker *s);
/* Closes the engine, and returns its exit status. */
int shrinker_close(struct shrinker *s);

/* ---- for passes ---- */

/* Runs the recorded plan, which defines the failure. Returns 0, or -1 with s->e. */
int shrinker_baseline(struct shrinker *s, const struct rundir_record *rec);
/* Adds a remedy (run/result/cause.h), which may be NULL, to the candidate's options. */
void shrinker_add_remedy(struct shrinker *s, const json_t *remedy, struct candidate *c);
/*
 * Removes the candidate's -durable rules, except for the one for set-up, so that only the program's own syncs remain.
 */
void shrinker_keep_own_syncs(struct shrinker *s, struct candidate *c);
/* Copies the options and the plan of the best run to s->o. */
void shrinker_use_best(struct shrinker *s);
/* Takes over a reference to `j`, keeps it until shrinker_close(), and returns `j`. */
json_t *shrinker_hold(struct shrinker *s, json_t *j);
/*
 * Returns a copy of the best candidate with a plan of its own. The caller must pass it to shrinker_first(),
 * shrinker_probe() or shrinker_discard(), which release that plan.
 */
struct candidate shrinker_copy(struct shrinker *s);
/*
 * Runs candidates until one fails in the same way, makes it the best, and returns its index; -1 if none does. Skips
 * those that are invalid or were tried before. Runs end at s->cut_ns,
 * so only shrinker_probe() can show that a candidate does not fail.
 */
int shrinker_first(struct shrinker *s, const struct candidate *c, size_t n);
static inline bool shrinker_try(struct shrinker *s, const struct candidate *c)
{
	return shrinker_first(s, c, 1) == 0;
}
/* Returns a hash of the candidate's seed, options and plan. The plan must be valid. */
uint64_t shrinker_digest(const struct shrinker *s, const struct candidate *c);
/* Gives a fault of a candidate another kind. It keeps its trigger, and those of its settings that the kind has. */
void shrinker_change_kind(const struct shrinker *s, struct plan_entry *entry, const struct fault_kind *kind);
/* Releases a candidate of shrinker_copy() that is not run. */
void shrinker_discard(const struct candidate *c);
/*
 * Gets the result of a candidate of shrinker_copy(), even if it was tried before, and releases it. It never becomes the
 * best. Returns false if the budget allows no run, or if the host has ended it, as by a timeout. The caller always
 * clears *res.
 */
bool shrinker_probe(struct shrinker *s, const struct candidate *c, struct run_result *res);

struct bisection {
	void *ctx;
	struct candidate (*candidate)(void *ctx, int64_t n); /* from shrinker_copy() */
	bool polishes; /* the bisection stops as soon as shrinker_may_polish() is false */
};

/*
 * Lowers *most to the least number whose candidate fails in the same way, by bisection, and makes that candidate the
 * best. Returns false if the budget ended the search; see shrink_number().
 */
bool shrinker_bisect(struct shrinker *s, const struct bisection *b, int64_t *most);
/*
 * Runs the candidate without making it the best, and returns how the run ended. Unless `threads` is NULL, it stores the
 * run's threads_result() there, which the shrinker owns.
 */
enum answer shrinker_answer(struct shrinker *s, const struct candidate *c, const json_t **threads);
/* Returns whether the plan of the best run has a fault. */
bool shrinker_needs_fault(const struct shrinker *s);
/* Returns whether the best run has a power loss or another disk fault, so that the type of file system can matter. */
bool shrinker_needs_disk(const struct shrinker *s);
/* Returns whether the switches of the best run are waits for a CPU (at=wake). */
bool shrinker_has_waits(const struct shrinker *s);
/*
 * Returns whether the best run has a single switch that delays threads when they wake up, and the seed still chooses at
 * which wake-ups.
 */
bool shrinker_has_random_waits(const struct shrinker *s);
/* Returns the stall of the best run. Its length is 0 if there is none. */
struct stall shrinker_stall(const struct shrinker *s);
bool shrinker_needs_stall(const struct shrinker *s);
/* Returns shrinker_copy() with the stall's length set to `ns`. The best run must have a stall. */
struct candidate shrinker_with_stall(struct shrinker *s, int64_t ns);
/*
 * Returns the thread profile that best identifies the goroutine which the stall delays. That is `threads`, the best
 * run's profile with these options, or the profile of one further run.
 */
const json_t *shrinker_stall_victim(struct shrinker *s, const json_t *threads, json_t *options);
/* Returns whether a run has the symptom of the recorded failure. */
bool shrinker_is_alike(const struct shrinker *s, const struct run_result *res);
/*
 * Probes the best run with the scheduling options of `schedule` and a thread profile, whose `options` it takes over.
 * Returns threads_result(), which the shrinker owns, or NULL. Sets *alike to whether the run failed in the same way.
 */
json_t *shrinker_profile(struct shrinker *s, const struct candidate *schedule, json_t *options, bool *alike);
/*
 * Changes a trial's options so that its run can continue from the snapshots of the trial in which the search found the
 * failure (s->origin). Call it before the candidate's own options are applied.
 */
void shrinker_join_family(const struct shrinker *s, struct run_config *cfg);
/* Fills in the times at which the candidate's run takes snapshots. */
void shrinker_snapshot_points(const struct shrinker *s, const struct candidate *c, struct snapshot_points *points);
/*
 * Returns whether the candidate differs from the best run only in options that a run can change after a snapshot, so
 * that both have the same start-up.
 */
bool shrinker_shares_startup(const struct shrinker *s, const struct candidate *c);
/* Returns whether the present pass may make no more runs, because of the budget, a signal or an error. */
bool shrinker_spent(const struct shrinker *s);
/*
 * Returns whether a signal has come or the deadline has passed. Either may have ended the last run, which then shows
 * nothing.
 */
bool shrinker_is_stopped(const struct shrinker *s);
/* Returns whether the shrink's time is up, by max_ms, the guide or the deadline. */
bool shrinker_out_of_time(const struct shrinker *s);
/*
 * Returns whether the budget allows runs that only lower a number, and do not change what the failure is seen to need.
 */
static inline bool shrinker_may_polish(const struct shrinker *s)
{
	return !shrinker_spent(s) && (!s->guide || s->guide->may_polish(s->guide->ctx));
}
/* Gives the pass that begins now its runs. It may make `late_runs` of them after the time limit, until the deadline. */
void shrinker_allow(struct shrinker *s, enum shrink_stage stage, unsigned late_runs);
/*
 * Shows the best run with s->causes to the guide, and returns its answer. `is_final` is as for shrink_guide.compare().
 * After CAUSE_HAS_FIND, no pass makes a further run.
 */
enum cause_news shrinker_compare(struct shrinker *s, bool is_final);

/* ---- the passes, in the order of passes.c ---- */

void pass_age(struct shrinker *s);
void pass_halve_doses(struct shrinker *s);
void pass_values(struct shrinker *s);
/*
 * Tests whether a random choice of Go's runtime is the whole cause, and returns true if so. The best run then has no
 * faults or switches.
 */
bool pass_draw_cause(struct shrinker *s);
void pass_clock(struct shrinker *s);
void pass_late_faults(struct shrinker *s);
void pass_last_restart(struct shrinker *s);
void pass_short_plan(struct shrinker *s);
void pass_schedule_before_switches(struct shrinker *s);
void pass_switches(struct shrinker *s);
void pass_one_fault(struct shrinker *s);
void pass_chain(struct shrinker *s);
void pass_remove_faults(struct shrinker *s);
void pass_failed_calls(struct shrinker *s);
void pass_one_occurrence(struct shrinker *s);
void pass_lasting(struct shrinker *s);
void pass_one_message(struct shrinker *s);
void pass_one_power_loss(struct shrinker *s);
void pass_fixed_rounds(struct shrinker *s);
void pass_fewer_settings(struct shrinker *s);
void pass_delays(struct shrinker *s);
void pass_merge(struct shrinker *s);
void pass_plainer_faults(struct shrinker *s);
void pass_schedule(struct shrinker *s);
void pass_stall(struct shrinker *s);
void pass_earlier(struct shrinker *s);
void pass_shorter(struct shrinker *s);
void pass_disk(struct shrinker *s);
void pass_machine(struct shrinker *s);
void pass_order(struct shrinker *s);
void pass_lost_operations(struct shrinker *s);
void pass_before_sync(struct shrinker *s);
void pass_disk_without_losses(struct shrinker *s);
void pass_race_cause(struct shrinker *s);
void pass_random_cause(struct shrinker *s);
void pass_decision_cause(struct shrinker *s);
void pass_power_cause(struct shrinker *s);
void pass_machine_cause(struct shrinker *s);
void pass_failed_calls_cause(struct shrinker *s);
/* Adds the cause that lists the unusual values of -vary which the best run has, if it has any. */
void values_add_cause(const struct shrinker *s, struct causes *causes);
/*
 * Names the missing sync of the best run, tries it once, and compares it with the earlier finds. It leaves s->causes as
 * they are.
 */
void power_compare_sync(struct shrinker *s);

/* Returns whether the best run fills a store. A candidate that cannot use the best run's snapshots repeats that. */
bool shrinker_is_aged(const struct shrinker *s);
/* Appends a line to the find's report that says whether the failure needs its aged store, if the best run has one. */
void age_describe(const struct shrinker *s, struct find_lines *out);
/* Returns whether runs have shown that the failure is independent of thread order. */
bool order_is_irrelevant(const struct shrinker *s);
/*
 * Appends a line to the find's report that says whether the failure depends on the order of threads, judging by the
 * other schedules that shrinking tried. An example is "depends on thread order: does not fail with -sched fifo". It
 * appends nothing if the schedules that would decide this were not tried. For a run with explicit thread switches or a
 * stall, it only says so if -preempt is needed too.
 */
void order_describe(const struct shrinker *s, struct find_lines *out);

/*
 * Returns whether the fault is a disk error that selects its syscalls by their numbers, and not by a time window or a
 * probability.
 */
bool names_failed_calls(const struct fault_spec *f);
/*
 * Returns whether the best run has a long plan that a generator chose, loses disk operations, and may still have
 * needless faults. Only its last power loss that discards something is then explained; the earlier ones only lead to
 * the state in which it strikes.
 */
bool shrinker_has_chain_of_losses(const struct shrinker *s);
/*
 * Returns the next lost operation that the best run's failure needs, or NULL. It searches s->losses from index *next,
 * and advances that.
 */
const json_t *power_culprit(const struct shrinker *s, size_t *next);

#endif
