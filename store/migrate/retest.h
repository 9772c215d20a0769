/*
 * What a retest changes in a run of an earlier release, or has to infer about it. migrate() cannot do that, because a
 * replay needs the run as it was.
 */
#ifndef STORE_MIGRATE_RETEST_H
#define STORE_MIGRATE_RETEST_H

#include "run/result/cause.h"
#include "run/run.h"

/* Gives the run the later defaults that make a pass mean more. `bounds` is its member "bounds", or NULL. */
void migrate_for_retest(struct run_config *cfg, const json_t *bounds);
/*
 * Examines a run without the member "runner", which finds of `simrun flaky` lacked up to 0.3.0. Sets *is_prebuilt if
 * its test is compiled, and adds a gap if the failure depended on other tests. Returns 0, or -1 with *e if the command
 * needs a file that `simrun flaky` had kept and that is now missing.
 */
int migrate_test_without_runner(const struct run_config *cfg, const struct causes *causes, bool *is_prebuilt,
				struct buf *gaps, struct err *e);

#endif
