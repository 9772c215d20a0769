/* What the engine keeps with each trial. Private to engine/. */
#ifndef ENGINE_JOB_H
#define ENGINE_JOB_H

#include "engine/engine.h"

struct job {
	struct trial trial;
	struct round *round;
	struct sites sites;       /* what cfg.sites points to */
	struct site first_choice; /* the first sample's site, while the second is taken */
	unsigned copies;          /* the number of copies of its present attempt; see source.warms_lanes */
	bool is_copy;
	unsigned site_restarts, date_restarts, debug_restarts;
	int own_trace;       /* cfg.trace_fd, if it is a file of this job alone; or -1 */
	json_t *header;      /* the contents of run.json, once the run has ended; may be NULL */
	char *pcap;          /* what cfg.pcap points to, if there are several runs */
	struct job *suspect; /* the failure that this run is to confirm; NULL: none */
	/*
	 * The configurations that restart_begin_auxiliary() has saved, the job's own first. An exit check can interrupt
	 * either of the other auxiliary runs, so there can be two.
	 */
	struct run_config saved_cfg[2];
	unsigned nsaved;
	bool seeks_workload_end;  /* the job makes a run without faults, to learn whether the workload ends */
	bool had_completed_setup; /* the run that has asked for the present exit check had finished its set-up */
	unsigned exit_checks;     /* the number of exit checks so far */
	uint64_t until_calls;     /* while the job makes a run with LEFTOVER_EXAMINE: its own cfg.until_calls */

	struct patience *patience; /* of the command's engine */
	bool is_aside;
	int64_t whole_limit_s; /* while cfg.timeout_s is the short limit; otherwise 0 */
	bool reached_short_limit;
	struct job *next_postponed; /* while it waits for its repetition; see patience_postpones() */
	bool is_costly;             /* it was set aside, and now runs to its end */
	bool was_cut;               /* an earlier attempt has reached its wall-clock limit */
};

/* ---- job_files.c ---- */

/* Opens the files that all runs share, and completes the list of hidden files. Returns 0, or -1 with en->e. */
int job_files_open(struct engine *en);
/* Opens the files for the run's output, its trace and the files that it writes, and sets them in its configuration. */
void job_files_attach(struct engine *en, const struct source *source, struct job *job);
/* Truncates the run's output and trace, before another attempt. */
void job_files_rewind(struct engine *en, const struct job *job);
/* Appends the run's trace to the file of -trace, copies the files of -copy-out, and records the status of -exec. */
void job_files_deliver(struct engine *en, struct job *job);
/* Writes the run directory trial.dir. If it cannot, it says why and clears trial.dir. */
void job_files_store(struct engine *en, struct job *job);
void job_files_release(struct engine *en, struct job *job);

/* ---- restart.c ---- */

/*
 * Returns whether the run that has ended must be made again with other settings, for example with a new busy-wait site
 * or a longer time limit. If so, changes the job's configuration for that attempt, and clears its result.
 */
bool restart_prepare(struct engine *en, const struct source *source, struct job *job);

/*
 * Saves the job's configuration, and removes its observers and early stops. The job's next attempt is then an
 * *auxiliary run*, which only answers a question of the engine. The caller makes the changes that ask that question.
 */
void restart_begin_auxiliary(struct job *job);
/* Gives the job the configuration that the latest restart_begin_auxiliary() has saved. */
void restart_end_auxiliary(struct job *job);

/* ---- exit_check.c ---- */

/* Turns the job, whose result has an unmeasured_exit, into the run that measures whether the test expects that exit. */
void exit_check_begin(struct job *job);
/*
 * Gives the job its own configuration again, with the answer of that run. Returns false if simrun or its host ended
 * that run. That is no answer, so the error becomes the job's result.
 */
bool exit_check_end(struct job *job);

/* ---- leftover_check.c ---- */

/* Prepares the job's next attempt after one that has asked for another leftover_check, or that had LEFTOVER_CONTROL. */
void leftover_check_next(struct job *job);

/* ---- patience.c ---- */

/* Lengthens the wall-clock limit of a new job whose run is planned to be trial.growth times as long as a usual one. */
void patience_allow_growth(const struct engine *en, const struct source *source, struct job *job);
/*
 * Lowers the wall-clock limit of the job's next attempt to about ten times its expected duration, if its trial allows
 * that, so that a run that hangs ends early. `usual_ms` is the time of a normal run, or 0 if that is unknown.
 */
void patience_shorten(struct job *job, int64_t usual_ms);
/*
 * Undoes patience_shorten() after an attempt: restores the full wall-clock limit, and records whether the attempt timed
 * out.
 */
void patience_restore(struct job *job);
/*
 * Returns whether the attempt reached the lowered wall-clock limit of patience_shorten(), and must be repeated with the
 * full one. If so, prepares the job's configuration for that.
 */
bool patience_repeats(struct job *job);
/*
 * Returns whether the repetition of an attempt that has computed until its lowered limit is to wait. Otherwise that
 * repetition could take most of a search that is limited by time.
 */
bool patience_postpones(const struct source *source, const struct job *job, int64_t limit_s);
/*
 * Returns whether the attempt reached the full wall-clock limit only because the host is overloaded. If so, gives the
 * job a longer limit.
 */
bool patience_extends(const struct engine *en, const struct source *source, struct job *job);
/*
 * Returns whether the attempt made too many syscalls, and -throttle would make it cheaper. If so, turns that on for the
 * job.
 */
bool patience_throttles(struct job *job);
/* Prepares a job that was stopped for making too many syscalls, so that it runs again to its end. */
void patience_resume(struct engine *en, struct job *job);
/*
 * Returns whether every run that was stopped for making too many syscalls must be run again to its end. Otherwise only
 * one such run at a time is kept for that.
 */
bool patience_finishes_all(const struct engine *en);
/*
 * Returns whether the job is to be dropped now, because trial.deadline_ms has passed. Prints a message if that loses a
 * verdict.
 */
bool patience_drops(struct engine *en, const struct job *job);
/*
 * Returns how many syscalls other runs must still make before the engine resumes a run that it stopped for making too
 * many. `before` is that number before the job's attempt. An attempt of such an expensive run raises it, and any other
 * lowers it.
 */
int64_t patience_debt(int64_t before, const struct job *job);

/* ---- confirm.c ---- */

/* Turns off in `cfg` the snapshots, profiles or line coverage, if they have made the program fail in an earlier run. */
void confirm_ban(const struct engine *en, struct run_config *cfg);
/*
 * Returns whether the job's failure must be confirmed by repeating the run without snapshots, profiles or line
 * coverage. If so, turns the job into that repetition, which has no files attached yet.
 */
bool confirm_begin(struct engine *en, struct job *job);
/*
 * Compares the finished repetition that confirm_begin() set up with the original failure, and warns if the failure is
 * gone. The repetition's result stays as the trial's.
 */
void confirm_end(struct engine *en, const struct source *source, struct job *job);
/* Releases job->suspect, the original failed run that the job was to confirm, if there is one. */
void confirm_release(struct engine *en, struct job *job);

#endif
