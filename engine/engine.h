/*
 * The engine makes the runs of every command. A source says which trial comes next and sees each result; the engine
 * does the rest: hidden files, time limits, restarts, the confirmation of failures, run directories, reports and the
 * tally.
 *
 *	engine_open(), then engine_run() with one source after another, then engine_close()
 */
#ifndef ENGINE_ENGINE_H
#define ENGINE_ENGINE_H

#include "engine/lanes.h"
#include "engine/side_job.h"
#include "engine/threads/knowledge.h"
#include "report/report_run.h"
#include "trial/settings.h"
#include "trial/tally.h"

struct journal;

enum source_answer {
	SOURCE_TRIAL, /* the trial is filled in */
	SOURCE_WAIT,  /* the next trial depends on a result that is still to come */
	SOURCE_END,
};

struct source {
	void *ctx;      /* for the functions */
	uint64_t count; /* the most trials; UINT64_MAX: no limit */

	/*
	 * Fills in the next trial, which starts as a copy of the command's configuration. `n` is the number of this
	 * source's earlier trials.
	 */
	enum source_answer (*next)(void *ctx, uint64_t n, struct trial *t);
	/* Sees a result before it is counted and reported. It may correct the verdict, and name a run directory. */
	void (*result)(void *ctx, struct trial *t);
	/* Is called when a trial is over, with or without a result. May be NULL. */
	void (*release)(void *ctx, struct trial *t);
	/* Shows the progress with status_line_show(). May be NULL. */
	void (*progress)(void *ctx);
	/*
	 * Returns the side job that is to get the next free lane, or NULL to leave the lanes to this source's trials.
	 * One side job has runs at a time. With `is_last`, no further trial starts, and the function must return a job
	 * as long as it has one. That also holds after a signal or an error, so that every failure is reported. May be
	 * NULL.
	 */
	struct side_job *(*side_job)(void *ctx, bool is_last);
	/* Returns whether a pin of -known has the symptom of this failure. May be NULL. */
	bool (*knows)(void *ctx, const struct run_result *res);
	/*
	 * Receives the partial result of a trial that has reached cfg.until_calls, and that the engine will run to its
	 * end later. The engine postpones one such trial at a time; result() gets the others as they are. It also
	 * receives a trial that has computed until its short wall-clock limit, and that the engine will repeat later.
	 * May be NULL if no trial has until_calls.
	 */
	void (*set_aside)(void *ctx, struct trial *t);

	bool aside;           /* its trials only serve the search: they are neither counted nor reported */
	bool stores;          /* its trials may get run directories, so they record a trace and their inputs */
	bool keeps_snapshots; /* the snapshots stay for the next source */
	bool warms_lanes;     /* idle lanes repeat a control trial beside it, only to have its snapshots too */
	bool until_fail;
	bool outlasts_unclear; /* until_fail does not stop at an unclear failure, which could hide a clear one */
	int64_t for_ms;   /* no trial starts once the command's runs have taken this wall-clock time; 0: no limit */
	int64_t usual_ms; /* what a normal run takes, which limits the others unless -timeout is given; 0: not known */
};

/* What the runs that reached their short wall-clock limit have shown; see engine/patience.c. */
struct patience {
	bool met_slow_run;     /* such a run has ended when it was repeated with the full limit */
	bool met_endless_run;  /* such a run has reached the full limit too */
	unsigned postponed;    /* the number of such runs whose repetition the engine has put off */
	struct groups endless; /* the symptoms of those endless runs that were reported */
};

struct engine {
	struct run_options *o;
	struct reporter reporter;
	struct tally tally;
	struct err e;    /* ends the command; sources may set it too */
	bool more_tests; /* engine_close() leaves the snapshots that other tests can use; the caller ends those */
	unsigned lane;   /* for source.next(): the free lane that the trial is likely to get */
	struct spent searching;  /* the sources' own trials */
	struct spent explaining; /* the runs of side jobs, and those that confirm a failure */
	int64_t held_ms;         /* the wall-clock time in which only a side job had a run */

	/* Private. */
	struct journal *journal;
	uint64_t started;   /* trials so far */
	bool profiled;      /* `known` is complete */
	int trace_file;     /* of -trace LEVEL:FILE, or -1 */
	bool copy_failed;   /* a file of -copy-out could not be written */
	int exec_status;    /* of the command of -exec */
	struct sites sites; /* busy-wait sites; grows as runs find more */
	bool warned_of_site;
	unsigned workload_end; /* the value for run_config.workload_end, once a run without faults has shown it */
	bool store_full, store_failed; /* of the input store; either was reported */
	struct thread_knowledge known; /* for -switch auto */
	struct groups confirmed;       /* failures that a plain run has shown */
	struct patience patience;
	unsigned banned; /* instruments that have disturbed the program */
};

/* Sets the simulator that all engines use. main() calls it before any engine opens. */
void engine_use(const struct simulator *simulator);

/*
 * Initializes the engine and its reporter, opens the files that the options name, and hides them from guests. Returns
 * 0, or -1 with en->e. Call engine_close() in both cases.
 */
int engine_open(struct engine *en, struct run_options *o, enum report_style style);
/* Makes the engine record its runs in a shard's journal, and writes the journal's header. `journal` may be NULL. */
void engine_keep_journal(struct engine *en, struct journal *journal);
/*
 * Runs the source's trials, -j at a time. Returns false if a signal or an error has ended the command. A side job
 * passes an engine of its own, for its options and its errors, and its trials use the lanes of the command's engine.
 */
bool engine_run(struct engine *en, const struct source *source);
/*
 * Finishes a trial that source.result() has held back by setting trial.kept; call it from a side job. Counts and
 * reports the trial if that was postponed, and releases it. Its run directory was written when its run ended.
 */
void engine_settle(struct engine *en, struct trial *t);
/* Moves the engine's error to *e, for a caller that reports it in its own way. Returns whether there was one. */
bool engine_take_error(struct engine *en, struct err *e);
/*
 * Prints the summary and en->e, closes the files, and returns the exit status. en->tally.signal stays valid: the
 * command passes it to sweep_reraise() when it has cleaned up.
 */
int engine_close(struct engine *en);

/*
 * Returns the wall-clock limit in seconds for runs of a program that normally takes `usual_ms`. It is the value of
 * -timeout if that was given, or if `usual_ms` is 0.
 */
int64_t engine_time_limit_s(const struct run_options *o, int64_t usual_ms);

#endif
