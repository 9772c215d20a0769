/* What the engine keeps with each trial. Private to engine/. */
#ifndef ENGINE_JOB_H
#define ENGINE_JOB_H

#include "engine/engine.h"

struct job {
	struct trial trial;
	struct round *round;
	struct sites sites;       /* what cfg.sites points to */
	struct site first_choice; /* the first sample's site, while the second is taken */
	unsigned copies;          /* of its present attempt; see source.warms_lanes */
	bool is_copy;
	unsigned site_restarts, date_restarts, debug_restarts;
	int own_trace;       /* cfg.trace_fd, if it is a file of this job alone; or -1 */
	json_t *header;      /* the contents of run.json, once the run has ended; may be NULL */
	char *pcap;          /* what cfg.pcap points to, if there are several runs */
	struct job *suspect; /* the failure that this run is to confirm; NULL: none */
	bool was_spared;     /* a confirmation, by source.confirms_later() */

	struct patience *patience; /* of the command's engine */
	bool is_aside;
	int64_t whole_limit_s; /* while cfg.timeout_s is the short limit; otherwise 0 */
	bool reached_short_limit;
	bool is_costly; /* it was set aside, and now runs to its end */
	bool was_cut;   /* an earlier attempt has reached it */
};

/* ---- job_files.c ---- */

/* Opens the files that all runs share, and completes the list of hidden files. Returns 0, or -1 with en->e. */
int job_files_open(struct engine *en);
/* Gives the run the files for its output, its trace and what it writes. */
void job_files_attach(struct engine *en, const struct source *source, struct job *job);
/* Discards what an attempt has written to them. */
void job_files_rewind(struct engine *en, const struct job *job);
/* Hands over what -trace and -copy-out ask for. */
void job_files_deliver(struct engine *en, struct job *job);
/* Writes the run directory trial.dir. If it cannot, it says why and clears trial.dir. */
void job_files_store(struct engine *en, struct job *job);
void job_files_release(struct engine *en, struct job *job);

/* ---- restart.c ---- */

/* Whether the run that has ended asks to be made again. If so, the job is ready for that. */
bool restart_prepare(struct engine *en, const struct source *source, struct job *job);

/* ---- patience.c ---- */

/* Lengthens the wall-clock limit of a new job by its trial's growth. */
void patience_allow_growth(const struct engine *en, const struct source *source, struct job *job);
/* Gives the next attempt the short limit, if it may have it. `usual_ms` is as in struct source. */
void patience_shorten(struct job *job, int64_t usual_ms);
/* Takes that back, when the attempt has ended. */
void patience_restore(struct job *job);
/* Whether the attempt was cut, and must be repeated with the whole limit. If so, the job's options are ready. */
bool patience_repeats(struct job *job);
/* Whether it has reached the whole limit on an overloaded host. If so, the job now has a longer one. */
bool patience_extends(const struct engine *en, const struct source *source, struct job *job);
/* Whether the attempt was too costly, and -throttle would make it cheaper. If so, the job now has that. */
bool patience_throttles(struct job *job);
/* Prepares a job that was too costly for a run to its end. */
void patience_resume(struct engine *en, struct job *job);
/* Whether that also applies to the costly runs that end while another one is postponed. */
bool patience_finishes_all(const struct engine *en);
/* Whether the job is to be dropped now, because of trial.deadline_ms. The user is told if that loses a verdict. */
bool patience_drops(struct engine *en, const struct job *job);
/* The syscalls that other runs must still make before a postponed one is resumed, now that this attempt has ended. */
int64_t patience_debt(int64_t before, const struct job *job);

/* ---- confirm.c ---- */

/* Removes the instruments that have disturbed the program. */
void confirm_ban(const struct engine *en, struct run_config *cfg);
/* Whether the job's failure must be repeated first. If so, the job is now the plain run, and has no files. */
bool confirm_begin(struct engine *en, const struct source *source, struct job *job);
/* The same for a trial that was spared that, and that its source now settles. */
bool confirm_begin_late(struct engine *en, struct job *job);
/* Compares the plain run with the failure. The plain run is the trial's result. */
void confirm_end(struct engine *en, struct job *job);
/* Releases job->suspect. */
void confirm_release(struct engine *en, struct job *job);

#endif
