/* Tells a mistake in a test's script from a failure that another seed might not have. */
#ifndef RUN_RESULT_SETUP_H
#define RUN_RESULT_SETUP_H

#include "run/run.h"

/*
 * For a run without faults. True if set-up has failed although a workload retried until its time limit, or with a node
 * that never started; or if the driver's shell could not execute a program.
 */
bool setup_cannot_work(const struct run_result *res);
/* Whether a failure of this class, before the end of set-up, may only mean that there was nothing to test. */
bool setup_may_excuse(enum verdict_class cls);

#endif
