/*
 * Why a test fails under simrun although it may pass natively: it needs a server of the host, or a variable that guests
 * do not get. test_record_add_notes() reads the members that these functions add to an account.
 */
#ifndef FLAKY_LIKELY_REASON_H
#define FLAKY_LIKELY_REASON_H

#include "engine/trial/trial.h"
#include "search/flaky/run_events.h"

/* For a test that has failed by `until_ns`, and has printed `text`. */
void likely_reason(json_t *account, const struct trial *t, const struct run_events *events, int64_t until_ns,
		   const char *text);
/* The same for a run of one test, if it did not pass. It also adds the run's warnings and hints. */
void likely_reason_of_run(json_t *account, const struct trial *t);

#endif
