/* Maintains run_options.test_origin (store/pin/test_origin.h), which tells a run directory what tests it ran. */
#ifndef FLAKY_ORIGIN_H
#define FLAKY_ORIGIN_H

#include "search/flaky/batch_run.h"

/*
 * Creates run->test_origin, the JSON object that tells a run directory which tests it ran. It records the user's
 * command, which `run` must still have, and `start`, the directory in which that command started. The current directory
 * must be that of the tests.
 */
void origin_begin(struct run_options *run, const char *start);
/* Records in run->test_origin that the following runs hunt this test or group of tests. */
void origin_set_hunt(struct run_options *run, const struct test_record *test);
/*
 * Records in run->test_origin which tests a finished suite run has executed, and which one failed. `of_runner` has the
 * arguments of -env that the runner's adapter adds.
 */
void origin_set_batch(struct run_options *run, const struct batch_run *batch, const struct trial *t,
		      const struct strvec *of_runner);
/*
 * Sets the member "variables" of run->test_origin to the names of the environment variables that `of_runner` assigns
 * and the user's -env does not.
 */
void origin_set_variables(struct run_options *run, const struct strvec *of_runner);

#endif
