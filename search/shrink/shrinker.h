/* The state of one shrink, and what its passes use to try smaller runs. Private to shrinking; see shrink_run.h. */
#ifndef CLI_SHRINK_SHRINKER_H
#define CLI_SHRINK_SHRINKER_H

#include "base/map.h"
#include "engine/engine.h"
#include "run/observed.h"
#include "run/result/cause.h"
#include "run/vary/values.h"
#include "engine/report/groups.h"
#include "engine/rundir/rundir.h"
#include "engine/threads/stall.h"
#include "search/dimension/dimension.h"
#include "search/shrink/shrink_run.h"

enum { FEW_FAULTS = 3 }; /* a reader can follow so many, so merging some of them only polishes */

enum answer {
	ANSWER_NONE, /* the run has no result, or none for the test */
	ANSWER_PASSES,
	ANSWER_FAILS,
	ANSWER_OTHER, /* it has failed, but in a way that does not count */
	ANSWER_CUT,   /* by the time limit, a signal or an error */
};

/* What is known of the draws of Go programs (run/config/draws.h). */
enum draws_role { DRAWS_IRRELEVANT, DRAWS_DECIDE, DRAWS_UNCHECKED, DRAWS_UNCONTROLLED };

/* What is known of the failure's dependence on thread order. */
struct thread_order {
	bool plainer_tried; /* -preempt off and -sched fifo; the best run has each of them with which it still failed */
	unsigned alike;     /* random schedules that fail in the same way */
	struct other_schedule {
		bool found;
		enum sched_policy sched;
		uint64_t seed;
	} other;                       /* one that does not */
	bool is_late;                  /* those schedules began after start-up, and the first was fifo */
	bool explained;                /* a cause describes the switches */
	bool lacks_line, has_decision; /* the last cause names no line of the program; pass_decision_cause() has one */
};

/*
 * A run can go on long after a node has died or its history has become wrong. So a candidate is checked soon after the
 * time of the best run's failure, and ends there if it has failed. While many faults are left, it is otherwise given up
 * there. Only the stored run shows that the whole run fails in the same way; see shrinker_forget().
 */
struct early_end {
	int64_t check_ns;  /* 0: the best run fails near its end */
	bool has_shown;    /* a candidate was accepted that had ended there */
	bool misleads;     /* all further runs are whole */
	uint64_t given_up; /* candidates */
};

struct shrinker {
	/* Set by the caller. */
	struct run_options *o; /* loaded from the run directory */
	uint64_t max_runs;     /* 0: no limit */
	int64_t max_ms;
	const struct shrink_clock *clock; /* in place of max_ms; or NULL */
	uint64_t polish_until;            /* these two as in struct shrink_request */
	unsigned varied;
	struct passing_run passing; /* these two likewise */
	bool only_draws;
	const char *progress;       /* how the progress line starts; NULL: there is none */
	const struct trial *origin; /* these three as in struct shrink_request */
	int64_t deadline_ms;
	struct shrink_progress *watched;

	struct engine en;
	size_t recorded_faults;
	json_t *recorded;       /* recorded_failure_read() */
	const char *symptom;    /* the key of the one to keep, if the run has several; NULL: the recorded first one */
	struct failure failure; /* of the recorded run: the one to keep */
	int64_t ops_asked, real_ms;
	bool breaks_promise; /* the failure is one of -available */
	struct workload_record workload;
	struct buf ticks;           /* of the recorded run */
	struct startup_end startup; /* likewise; zero unless a search has observed it */
	int64_t cut_ns;             /* a candidate that gets so far in virtual time is given up; 0: none is */
	bool skips_shutdown;        /* the failure cannot occur there, so passing candidates may end at their verdict */

	/* The shrinker owns the JSON and plans of candidates. The plan of this one has the outcomes of its run. */
	struct candidate best; /* the smallest that fails in the same way; of its run: */
	json_t *threads;       /* threads_result() */
	json_t *losses;        /* losses_parse() */
	json_t *rounds;        /* rounds_parse() */
	bool loses_power;
	int64_t virtual_ns;
	enum setup_state setup;
	uint64_t accepted; /* candidates so far */

	struct values_env *envs; /* of the candidates with other values of -vary */
	size_t nenvs;
	struct strvec needed_variables;

	struct thread_order order;
	enum draws_role draws;
	bool ran_go;
	bool needs_posix, needs_throttle;
	bool has_wait_storm;     /* the best run has a long loop of very short waits */
	unsigned machine;        /* the dimensions that pass_machine() could not reset */
	bool had_power_loss;     /* the recorded run had one */
	bool fewest_faults;      /* pass_remove_faults() ended within the budget */
	bool fewest_losses;      /* pass_lost_operations() ended within the budget */
	bool inexact_losses;     /* it met a random state that lose= cannot describe */
	bool shortest_stall;     /* pass_stall() ended within the budget */
	bool tear_needs_no_sync; /* the best run loses power during the operation that it tears */
	struct causes causes;    /* of the best run; the last passes add them */

	struct early_end early;
	bool is_postponed;      /* by shrink_clock.postpones() */
	struct candidate first; /* the recorded run */

	uint64_t runs;     /* that were made */
	uint64_t charged;  /* results that the passes have asked for, known ones included */
	uint64_t cut;      /* of those, the candidates that were given up at cut_ns */
	uint64_t timeouts; /* the candidates that reached the wall-clock limit */
	uint64_t reserved; /* runs that later passes need */
	uint64_t granted;  /* until so many are charged, the present pass ignores max_ms */
	int64_t started_ms;
	int signal;
	struct err e;    /* ends the search */
	struct map seen; /* digests of the candidates that were tried */
	struct made_run *made;
	size_t nmade, made_bytes;
	json_t *held;
	struct plan **plans; /* of the candidates that have been the best */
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
 * For a smallest run that has not failed in the same way. If an early end may be the reason, returns true, and goes
 * back to the recorded run. The next shrinker_search() makes whole runs.
 */
bool shrinker_forget(struct shrinker *s);
/* Appends indented lines: the faults of the smallest run, and what else it depends on. */
void shrinker_describe(const struct shrinker *s, const json_t *events, struct find_lines *out);
/* Updates s->watched. */
void shrinker_note_progress(const struct shrinker *s);
/* Closes the engine, and returns its exit status. */
int shrinker_close(struct shrinker *s);

/* ---- for passes ---- */

/* Runs the recorded plan, which defines the failure. Returns 0, or -1 with s->e. */
int shrinker_baseline(struct shrinker *s, const struct rundir_record *rec);
/* For a probe: adds a remedy (run/result/cause.h), which may be NULL; or leaves out the syncs that -durable adds. */
void shrinker_add_remedy(struct shrinker *s, const json_t *remedy, struct candidate *c);
void shrinker_keep_own_syncs(struct shrinker *s, struct candidate *c);
/* Changes s->o to the best run. */
void shrinker_use_best(struct shrinker *s);
/* Takes over a reference, and returns it. */
json_t *shrinker_hold(struct shrinker *s, json_t *j);
/* The best candidate with a plan of its own. It must be passed to shrinker_first(), which takes that over. */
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
/* Of the seed, the options and the plan, which must be valid. */
uint64_t shrinker_digest(const struct shrinker *s, const struct candidate *c);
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
	bool polishes;                                       /* it ends with shrinker_may_polish() */
};

/* As shrink_number(), for the least number whose candidate fails in the same way. */
bool shrinker_bisect(struct shrinker *s, const struct bisection *b, int64_t *most);
/* Probes it, and stores threads_result() in *threads unless that is NULL. The shrinker holds the result. */
enum answer shrinker_answer(struct shrinker *s, const struct candidate *c, const json_t **threads);
/* Whether the plan of the best run has a fault. */
bool shrinker_needs_fault(const struct shrinker *s);
/* Whether the file system can matter to it. */
bool shrinker_needs_disk(const struct shrinker *s);
/* Whether its switches are waits for a CPU (at=wake), and whether the seed still chooses those. */
bool shrinker_has_waits(const struct shrinker *s);
bool shrinker_has_random_waits(const struct shrinker *s);
/* Its stall, whether it has one, and shrinker_copy() with another length of that. */
struct stall shrinker_stall(const struct shrinker *s);
bool shrinker_needs_stall(const struct shrinker *s);
struct candidate shrinker_with_stall(struct shrinker *s, int64_t ns);
/* `threads` is its profile with these options. Returns that, or one that names the late goroutine more exactly. */
const json_t *shrinker_stall_victim(struct shrinker *s, const json_t *threads, json_t *options);
/* Whether a run fails in the same way as the recorded one. */
bool shrinker_is_alike(const struct shrinker *s, const struct run_result *res);
/*
 * Probes the best candidate with the schedule of another and a thread profile, whose options it takes over. Returns
 * threads_result(), which the shrinker holds, or NULL. *alike: the run failed in the same way.
 */
json_t *shrinker_profile(struct shrinker *s, const struct candidate *schedule, json_t *options, bool *alike);
/* Gives a trial, before it becomes a candidate, what it needs to continue from the snapshots of s->origin. */
void shrinker_join_family(const struct shrinker *s, struct run_config *cfg);
/* Fills in where the run of a candidate takes snapshots. */
void shrinker_snapshot_points(const struct shrinker *s, const struct candidate *c, struct snapshot_points *points);
/* Whether it differs from the best run only in what a branch can change. */
bool shrinker_shares_startup(const struct shrinker *s, const struct candidate *c);
/* Whether the present pass may make no more runs. */
bool shrinker_spent(const struct shrinker *s);
/* Whether a signal or the deadline may have ended the last run, which then shows nothing. */
bool shrinker_is_stopped(const struct shrinker *s);
/* Whether max_ms has passed. */
bool shrinker_out_of_time(const struct shrinker *s);
/* Whether it may make runs that would only improve a number, and not change what the failure is seen to need. */
static inline bool shrinker_may_polish(const struct shrinker *s)
{
	return !shrinker_spent(s) && (!s->polish_until || s->charged < s->polish_until) &&
	       (!s->clock || s->clock->may_polish(s->clock->ctx));
}

/* ---- the passes, in the order of passes.c ---- */

void pass_values(struct shrinker *s);
/* Returns whether a draw is the whole cause. The best run then has nothing else. */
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
void pass_values_cause(struct shrinker *s);

/* The runs that earlier passes leave to the pass of that name. It makes them until the deadline. */
unsigned runs_for_values(const struct shrinker *s);
unsigned runs_for_late_faults(const struct shrinker *s);
unsigned runs_for_failed_calls(const struct shrinker *s);
unsigned runs_for_failed_calls_cause(const struct shrinker *s);
unsigned runs_for_fixed_rounds(const struct shrinker *s);
unsigned runs_for_stall(const struct shrinker *s);
unsigned runs_for_machine(const struct shrinker *s);
unsigned runs_for_order(const struct shrinker *s);
unsigned runs_for_race(const struct shrinker *s);
/* Those that the search for switches leaves to pass_decision_cause(), which obeys the time limit. */
unsigned runs_for_decision(const struct shrinker *s);
/* Whether runs have shown that the failure is independent of thread order. */
bool order_is_irrelevant(const struct shrinker *s);
/* Appends the line on thread order, if there is something to say. */
void order_describe(const struct shrinker *s, struct find_lines *out);

/* Whether it is a disk error that selects its syscalls by their numbers alone. */
bool names_failed_calls(const struct fault_spec *f);
/*
 * Returns whether the best run is a chain that has lost disk operations and may have needless faults. Only its last
 * power loss that takes something is then explained; the earlier ones only lead to the state in which it strikes.
 */
bool shrinker_has_chain_of_losses(const struct shrinker *s);
/* How often the faults of the best run took nodes down. */
unsigned count_restarts(const struct shrinker *s);
/* The next operation of s->losses, from *next on, whose loss the best run needs; NULL if there is none. */
const json_t *power_culprit(const struct shrinker *s, size_t *next);

#endif
