/* Keeps run_options.test_origin (search/pin/test_origin.h) up to date, for the next run directory of a task. */
#ifndef FLAKY_ORIGIN_H
#define FLAKY_ORIGIN_H

#include "search/flaky/batch_run.h"

/* `run` still has the user's command, which started in `start`. The process is in the directory of the tests. */
void origin_begin(struct run_options *run, const char *start);
void origin_set_hunt(struct run_options *run, const struct test_record *test);
/* For a run that has its results. `of_runner` are the adapter's arguments of -env. */
void origin_set_batch(struct run_options *run, const struct batch_run *batch, const struct trial *t,
		      const struct strvec *of_runner);
/* Changes only the member "variables". */
void origin_set_variables(struct run_options *run, const struct strvec *of_runner);

#endif
