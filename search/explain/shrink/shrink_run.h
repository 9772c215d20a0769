/* Shrinks a stored run: for `simrun shrink`, and without printing anything for commands that search for failures. */
#ifndef SEARCH_EXPLAIN_SHRINK_SHRINK_RUN_H
#define SEARCH_EXPLAIN_SHRINK_SHRINK_RUN_H

#include "report/find/record.h"
#include "trial/settings.h"
#include "trial/trial.h"

#include <stdint.h>

/* What a search knows of the cause that a shrink has named. */
enum cause_news {
	CAUSE_IS_NEW,
	CAUSE_IS_VERIFIED, /* the shrink goes on, but an earlier find has already verified its remedy */
	CAUSE_HAS_FIND,    /* the run now belongs to an earlier find, so the shrink ends and stores nothing */
};

/* The callbacks with which a search guides a shrink, because its account and its finds change meanwhile. */
struct shrink_guide {
	void *ctx;
	bool knows_syncs;   /* earlier finds are missing syncs, so it pays to name a chain's sync before reducing it */
	bool delays_search; /* the search waits for this shrink's runs, because both draw on one account */
	bool (*is_late)(void *ctx); /* returns whether only the runs that name the cause may still be made */
	bool (*may_polish)(void *ctx);
	/* Is called between passes, and may make runs. It returns true as for CAUSE_HAS_FIND, and sets *signal if one
	 * has come. */
	bool (*has_joined)(void *ctx, int *signal);
	/*
	 * Compares the best run so far with the earlier finds, and takes over what *named holds. Without `is_final`,
	 * the run may still get other faults and further causes.
	 */
	enum cause_news (*compare)(void *ctx, struct find_record *named, bool is_final);
};

struct shrink_progress {
	uint64_t runs;
	size_t faults, recorded_faults;
};

/* The seed, policy and switches with which the caller has seen the same test pass. */
struct passing_run {
	bool is_known;
	uint64_t seed;
	enum sched_policy sched;
	json_t *switches; /* NULL: another seed was enough */
};

struct shrink_request {
	const char *to;      /* the directory for the smallest run; may be the find's own */
	const char *symptom; /* the key of the symptom to keep; NULL: the run's first */
	/* Also keep its kinds of anomaly. Otherwise a new bug could shrink to a known one with the same symptom. */
	bool keeps_anomalies;
	/* The search's trial that has just made the run. Further runs use its result and its snapshots. May be NULL. */
	const struct trial *origin;
	uint64_t keep_inputs; /* as in struct run_options */
	/*
	 * The most runs for making the run smaller, or 0 for no limit. Two always count: the recorded run, and the
	 * smallest once more for `to`. Each pass that names or proves a cause may make as many again.
	 */
	uint64_t max_runs;
	int64_t max_ms;                   /* after this wall-clock time, only the cause is still named; 0: no limit */
	const struct shrink_guide *guide; /* may be NULL */
	int64_t deadline_ms;              /* as in struct trial, for all runs but the one for `to` */
	struct shrink_progress *progress; /* receives the progress; may be NULL */
	unsigned varied; /* the dimensions whose values a search has chosen; the user's costs and CPUs stay */
	struct passing_run passing;
	bool only_draws; /* shrink_run() fails unless a draw of Go is the cause */
};

struct shrink_report {
	enum setup_state setup; /* of the smallest run */
	/* The causes have a remedy that no run has tried, or syncs for several losses that were not reduced. */
	bool has_untried_remedy;
	bool differs; /* the plain run at the end has not failed in the same way */
	int signal;   /* that ended the search early, or 0; the caller should pass it to sweep_reraise() */
};

/*
 * Shrinks the run in f->dir. The current directory must be the one in which that run was made. Without a time limit the
 * result is deterministic.
 *
 * Returns 0 if request->to holds the smallest run found and *f describes it, which is also so after one signal or the
 * deadline. Returns -1 with *e if the run does not fail again, if a signal or the deadline ends the first repetition,
 * after a second signal, or if the guide has found an earlier find. The directory and *f are then unchanged.
 */
int shrink_run(const struct shrink_request *request, struct find_record *f, struct shrink_report *report,
	       struct err *e);

/* A stored run, and the changes with which shrink_probe() repeats it. */
struct probe_request {
	const struct trial *origin; /* as in struct shrink_request */
	const char *dir;            /* a run directory */
	json_t *remedy;             /* see run/result/cause.h; may be NULL */
	const struct buf *disks;    /* run_result.disks: each random power loss takes the same again; may be NULL */
	const struct plan *plan;    /* in place of the recorded faults; may be NULL */
	json_t *switches;           /* in place of the recorded ones; may be NULL */
	int64_t deadline_ms;        /* as in struct trial */
	bool on_ext4;
	bool observe;       /* fills run_result.observed */
	bool all_lost;      /* each power loss takes all that it can, in place of a random choice */
	int64_t stall_ns;   /* a new length for the run's stall; 0: as recorded */
	double hold_factor; /* multiplies the holds of its other switches; 0: as recorded */
	int64_t restart_ns; /* as with -disk-error-restart; 0: as recorded */
	bool has_seed;
	uint64_t seed;           /* with has_seed, replaces the recorded seed */
	enum sched_policy sched; /* with has_seed, replaces the policy that the recorded seed chose */
};

/*
 * Repeats a stored run once with these changes. *res is overwritten only if shrinker_probe() succeeds. Returns the
 * signal that ended it, or 0.
 */
int shrink_probe(const struct probe_request *request, struct run_result *res);
/* Implements `simrun shrink`, and returns its exit status. `word` names the run, as seed-N or a path. */
int shrink_command(const char *word, struct run_options *o);

#endif
