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
	bool was_spared;     /* its confirmation was skipped, because of source.confirms_later() */

	struct patience *patience; /* of the command's engine */
	bool is_aside;
	int64_t whole_limit_s; /* while cfg.timeout_s is the short limit; otherwise 0 */
	bool reached_short_limit;
	bool is_costly; /* it was set aside, and now runs to its end */
	bool was_cut;   /* an earlier attempt has reached its wall-clock limit */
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
 * Returns whether the run that has ended must be made again. If so, changes the job's configuration for that attempt,
 * and clears its result.
 */
bool restart_prepare(struct engine *en, const struct source *source, struct job *job);

/* ---- patience.c ---- */

/* Lengthens the wall-clock limit of a new job by its trial's growth. */
void patience_allow_growth(const struct engine *en, const struct source *source, struct job *job);
/* Gives the next attempt the short wall-clock limit, if its trial allows that. `usual_ms` is as in struct source. */
void patience_shorten(struct job *job, int64_t usual_ms);
/* Restores the full wall-clock limit after an attempt, and records whether the attempt timed out. */
void patience_restore(struct job *job);
/*
 * Returns whether the attempt reached the short limit, and must be repeated with the full one. If so, prepares the
 * job's configuration for that.
 */
bool patience_repeats(struct job *job);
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
/* Returns whether every costly run must be run to its end, including those that stop while another one is postponed. */
bool patience_finishes_all(const struct engine *en);
/*
 * Returns whether the job is to be dropped now, because trial.deadline_ms has passed. Prints a message if that loses a
 * verdict.
 */
bool patience_drops(struct engine *en, const struct job *job);
/*
 * Returns how many syscalls other runs must still make before a postponed costly run is resumed. `before` is that
 * number before the job's attempt. A costly attempt raises it, and any other lowers it.
 */
int64_t patience_debt(int64_t before, const struct job *job);

/* ---- confirm.c ---- */

/* Removes from `cfg` the instruments, such as profiles, that have disturbed the program in earlier runs. */
void confirm_ban(const struct engine *en, struct run_config *cfg);
/*
 * Returns whether the job's failure must first be repeated without instruments. If so, turns the job into that plain
 * run, which has no files attached yet.
 */
bool confirm_begin(struct engine *en, const struct source *source, struct job *job);
/*
 * Like confirm_begin(), for a trial whose confirmation was left to its source, and which that source now settles.
 * Returns true if it is still unconfirmed.
 */
bool confirm_begin_late(struct engine *en, struct job *job);
/*
 * Compares the finished plain run with the suspected failure, and warns if the failure is gone. The plain run's result
 * stays as the trial's.
 */
void confirm_end(struct engine *en, struct job *job);
/* Releases job->suspect. */
void confirm_release(struct engine *en, struct job *job);

#endif
