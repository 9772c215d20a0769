/* Maintains run_options.test_origin (search/pin/test_origin.h), which tells a run directory what tests it ran. */
#ifndef FLAKY_ORIGIN_H
#define FLAKY_ORIGIN_H

#include "search/flaky/batch_run.h"

/*
 * Creates the origin from the user's command, which `run` must still have, and from `start`, the directory in which
 * that command started. The current directory must be that of the tests.
 */
void origin_begin(struct run_options *run, const char *start);
/* Sets the origin for a hunt of this test or group of tests. */
void origin_set_hunt(struct run_options *run, const struct test_record *test);
/* Sets the origin for a suite run whose results are known. `of_runner` has the adapter's arguments of -env. */
void origin_set_batch(struct run_options *run, const struct batch_run *batch, const struct trial *t,
		      const struct strvec *of_runner);
/* Sets the origin's member "variables" to the names that `of_runner` assigns and the user's -env does not. */
void origin_set_variables(struct run_options *run, const struct strvec *of_runner);

#endif
