/*
 * `simrun flaky` lists the tests of a runner's command natively. It runs them together (pass.h), isolates those that
 * fail (isolate.h), and hunts single tests with the rest of the budget (test_hunt.h).
 */
#ifndef FLAKY_FLAKY_H
#define FLAKY_FLAKY_H

#include "search/flaky/runners/runner.h"
#include "search/flaky/test_record.h"
#include "search/hunt/hunt.h"

struct flaky_options {
	/*
	 * First, so that the setters of hunt's options work on the whole. Each test's hunt gets these options, except
	 * those that concern the whole command: the budget, -j, the shard, the reports, and when to stop.
	 */
	struct hunt_options hunt;
	enum fail_on fail_on;
	bool list;            /* only build and list */
	struct strvec failed; /* names of JUnit reports or logs, whose failed tests alone are searched */
};

/* Returns the command's exit status. Does not return if a signal ended the command. */
int flaky_run(struct flaky_options *o, const struct runner *runner);
/* Creates the scratch directory of a listing, which the caller removes. Returns its path on the heap, or NULL with *e.
 */
char *flaky_make_scratch(struct err *e);

#endif
