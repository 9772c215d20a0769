/* Runs several tests once, in the process of a task. Time limits apply to each test, and not to the whole run. */
#ifndef FLAKY_BATCH_RUN_H
#define FLAKY_BATCH_RUN_H

#include "search/flaky/results/test_results.h"
#include "search/flaky/suite.h"

enum batch_end {
	BATCH_ENDED, /* the trial has a result */
	BATCH_STUCK, /* no test has started or ended for too long */
	BATCH_CUT,   /* the deadline, a signal or an error stopped the run */
};

struct batch_run {
	/* Set by the caller. */
	struct pass *pass;              /* the suite run to make; batch_run() sets its epoch_s if that is 0 */
	const struct run_config *clock; /* overrides the clock, CPUs and switches of `pass`; may be NULL */
	int64_t patience_ms;            /* the wall-clock limit for one test; 0: use -timeout */
	int64_t deadline_ms;            /* a value of sweep_now_ms() at which the run stops; 0: none */
	int64_t timeout_s;              /* a limit for the whole run that replaces `patience_ms`; 0: none */
	/*
	 * With pass->pass_seed, start from the snapshot after the runner's loading if possible. The date then changes
	 * after loading, so a failure does not count until it is repeated without this.
	 */
	bool shares_loading;
	bool keeps_snapshots; /* keep the snapshots until the engine closes */
	bool logs_turns;
	void *ctx;
	/* Receives the results, once, while the run's files are open. With BATCH_ENDED it may call batch_run_find(). */
	void (*see)(struct batch_run *run, struct trial *t);

	/* see() may set these for a run that it stores. */
	const struct test_outcome *victim; /* the test that the stored run is about; NULL: the first that failed */
	bool is_isolated;                  /* the victim is known to fail only with the other tests */

	enum batch_end end;
	struct test_results results; /* valid in see() */
	int64_t waited_ms;           /* the time since a test last started or ended */
};

/* Runs the tests of run->pass once, calls run->see with the results, and sets run->end. */
void batch_run(struct engine *en, struct batch_run *run);
/* Returns the command's configuration with the seed, clock and CPUs of a suite run that has been made. */
struct run_config batch_run_config(const struct run_options *o, const struct pass *pass);
/* Returns whether the test has failed, or was the only one running when the run crashed or hung. */
bool batch_run_blames(const struct batch_run *run, const struct trial *t, const struct test_outcome *outcome);
/* Makes the engine store the trial in a run directory named after a test or unit, unless it already has one. */
void batch_run_store(struct trial *t, const char *name);
/*
 * Returns a new find for this test's failure, or for the run's failure if `outcome` is NULL. The find has the run's
 * directory, if there is one.
 */
struct find *batch_run_find(struct trial *t, const struct test_outcome *outcome);
/* Closes the engine of a task. If the engine has an error, stores it in the task's JSON result, `account`. */
void batch_run_close(struct engine *en, json_t *account);

#endif
