/* One run of several tests, in the process of a task. Time limits apply to each test, and not to the whole run. */
#ifndef FLAKY_BATCH_RUN_H
#define FLAKY_BATCH_RUN_H

#include "search/flaky/results/test_results.h"
#include "search/flaky/suite.h"

enum batch_end {
	BATCH_ENDED, /* the trial has a result */
	BATCH_STUCK, /* no test has started or ended for too long */
	BATCH_CUT,   /* by the deadline, a signal or an error */
};

struct batch_run {
	/* Set by the caller. */
	struct pass *pass;              /* gets its usual date, if it has none */
	const struct run_config *clock; /* its clock, CPUs and switches replace those of the pass; may be NULL */
	int64_t patience_ms;            /* for one test; 0: -timeout */
	int64_t deadline_ms;            /* as sweep_now_ms(); 0: none */
	int64_t timeout_s;              /* for the whole run, in place of `patience_ms`; 0: none */
	/* With pass_seed: the run is a branch if it can be. Its date then changes after loading, so a failure is void.
	 */
	bool shares_loading;
	bool keeps_snapshots; /* until the engine closes */
	bool logs_turns;
	void *ctx;
	/* Called once, while the run's files are open. With BATCH_ENDED it may call batch_run_find(). */
	void (*see)(struct batch_run *run, struct trial *t);

	/* see() may set these for a run that it stores. */
	const struct test_outcome *victim; /* NULL: the first test that has failed */
	bool is_isolated;                  /* the victim needs the other tests to fail */

	enum batch_end end;
	struct test_results results; /* valid in see() */
	int64_t waited_ms;           /* since a test last started or ended */
};

void batch_run(struct engine *en, struct batch_run *run);
/* The options with the seed, the clock and the CPUs of a pass that has run. */
struct run_config batch_run_config(const struct run_options *o, const struct pass *pass);
/* Whether the test has failed, or was the only one under way when the run crashed or hung. */
bool batch_run_blames(const struct batch_run *run, const struct trial *t, const struct test_outcome *outcome);
/* Has the run stored under the name of a test or unit, unless it is stored already. */
void batch_run_store(struct trial *t, const char *name);
/* A find for the failure of this test, or with NULL for that of the run. It has the run's directory, if there is one.
 */
struct find *batch_run_find(struct trial *t, const struct test_outcome *outcome);
/* Closes the engine of a task, and adds its error to the account. */
void batch_run_close(struct engine *en, json_t *account);

#endif
