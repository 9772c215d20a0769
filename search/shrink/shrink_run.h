/* Shrinks a stored run: for `simrun shrink`, and without printing anything for commands that search for failures. */
#ifndef CLI_SHRINK_SHRINK_RUN_H
#define CLI_SHRINK_SHRINK_RUN_H

#include "engine/find/record.h"
#include "engine/trial/settings.h"
#include "engine/trial/trial.h"

#include <stdint.h>

/* For a caller whose time for the shrink changes meanwhile. `runs` have been made. */
struct shrink_clock {
	void *ctx;
	bool (*may_go_on)(void *ctx, uint64_t runs);
	bool (*may_polish)(void *ctx);
	bool (*postpones)(void *ctx); /* asked once for a chain, which then gets no further candidate */
};

struct shrink_progress {
	uint64_t runs;
	size_t faults, recorded_faults;
};

/* How the caller has made the same test pass. */
struct passing_run {
	bool is_known;
	uint64_t seed;
	enum sched_policy sched;
	json_t *switches; /* NULL: another seed was enough */
};

struct shrink_request {
	const char *to;      /* a run directory; may be that of the find */
	const char *symptom; /* the key of the symptom to keep; NULL: the run's first */
	/* The search's trial that has just made the run. Further runs use its result and its snapshots. May be NULL. */
	const struct trial *origin;
	uint64_t keep_inputs; /* as in struct run_options */
	/* 0: no limit. Two runs always count: the recorded run, and the smallest once more for `to`. */
	uint64_t max_runs;
	int64_t max_ms;                   /* no further candidate starts after this wall-clock time; 0: no limit */
	const struct shrink_clock *clock; /* in place of max_ms; or NULL */
	int64_t deadline_ms;              /* as in struct trial, for all runs but the one for `to` */
	struct shrink_progress *progress; /* is kept up to date; may be NULL */
	uint64_t polish_until;            /* after so many runs, times and counts are no longer bisected; 0: no limit */
	unsigned varied; /* the dimensions whose values a search has chosen; the user's costs and CPUs stay */
	struct passing_run passing;
	bool only_draws; /* shrink_run() fails unless a draw of Go is the cause */
};

struct shrink_report {
	enum setup_state setup; /* of the smallest run */
	uint64_t runs;
	bool differs; /* the plain run at the end has not failed in the same way */
	int signal;   /* that ended the search early, or 0; the caller should pass it to sweep_reraise() */
};

/*
 * The current directory must be the one in which the run was made. Without a time limit the result is deterministic.
 * Returns 0 if `to` holds the smallest run found and *f describes it, which is also so
 * after one signal or the deadline. Returns -1 with *e if the run does not fail again, if either ends the recorded run,
 * or after a second signal; `to` and *f are then unchanged.
 */
int shrink_run(const struct shrink_request *request, struct find_record *f, struct shrink_report *report,
	       struct err *e);

struct probe_request {
	const struct trial *origin; /* as in struct shrink_request */
	const char *dir;            /* a run directory */
	json_t *remedy;             /* see run/result/cause.h; may be NULL */
	const struct buf *disks;    /* run_result.disks: each random power loss takes the same again; may be NULL */
	const struct plan *plan;    /* in place of the recorded faults; may be NULL */
	json_t *switches;           /* in place of the recorded ones; may be NULL */
	int64_t deadline_ms;        /* as in struct trial */
	bool on_ext4;
	bool observe;           /* fills run_result.observed */
	bool all_lost;          /* each power loss takes all that it can, in place of a random choice */
	int64_t stall_ns;       /* the length of its stall; 0: as recorded */
	double hold_factor;     /* for the holds of its other switches; 0: as recorded */
	bool accepts_any_panic; /* as with -disk-error-panics any */
	int64_t restart_ns;     /* as with -disk-error-restart; 0: as recorded */
	bool has_seed;
	uint64_t seed;           /* in place of the recorded one; */
	enum sched_policy sched; /* and its policy, because a run directory has the one that its seed chose */
};

/*
 * Repeats a stored run once with these changes. *res is overwritten only if shrinker_probe() succeeds. Returns the
 * signal that ended it, or 0.
 */
int shrink_probe(const struct probe_request *request, struct run_result *res);
/* `word` is seed-N or a path. Returns the command's exit status. */
int shrink_command(const char *word, struct run_options *o);

#endif
