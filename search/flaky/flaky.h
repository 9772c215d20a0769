/*
 * `simrun flaky` lists the tests of a runner's command natively. It runs them together in suite runs (pass.h), isolates
 * those that fail (isolate.h), and hunts single tests with the rest of the budget (test_hunt.h).
 */
#ifndef FLAKY_FLAKY_H
#define FLAKY_FLAKY_H

#include "search/flaky/runners/runner.h"
#include "search/flaky/test_record.h"
#include "search/hunt/hunt.h"

struct flaky_options {
	/*
	 * This member comes first, so that the option setters of `hunt` work on this struct. Each test's hunt gets
	 * these options, except those that concern the whole command: the budget, -j, the shard, the reports, and when
	 * to stop.
	 */
	struct hunt_options hunt;
	enum fail_on fail_on;
	bool list;            /* only build and list the tests */
	struct strvec failed; /* -failed: JUnit reports or logs; only the tests that failed there are searched */
};

/* Runs `simrun flaky` and returns its exit status. Does not return if a signal ended the command. */
int flaky_run(struct flaky_options *o, const struct runner *runner);
/*
 * Creates the scratch directory for a listing. Returns its absolute path, or NULL with *e. The caller removes the
 * directory and frees the path.
 */
char *flaky_make_scratch(struct err *e);

#endif
