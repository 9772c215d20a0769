/*
 * Guesses why a test fails under simrun although it may pass natively: it needs a server on the host, or a variable
 * that guests do not get. test_record_add_notes() reads the members that these functions add to an account.
 */
#ifndef FLAKY_LIKELY_REASON_H
#define FLAKY_LIKELY_REASON_H

#include "engine/trial/trial.h"
#include "search/flaky/run_events.h"

/* Adds the likely reason to the account, for a test that had failed by `until_ns` and has printed `text`. */
void likely_reason(json_t *account, const struct trial *t, const struct run_events *events, int64_t until_ns,
		   const char *text);
/* Adds the warnings and hints of a run of one test to the account, and also the likely reason if it did not pass. */
void likely_reason_of_run(json_t *account, const struct trial *t);

#endif
