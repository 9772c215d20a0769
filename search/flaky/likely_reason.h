/*
 * Guesses why a test fails under simrun although it may pass natively: it needs a server on the host, or a variable
 * that guests do not get. test_record_add_notes() reads the members that these functions add to an account.
 */
#ifndef FLAKY_LIKELY_REASON_H
#define FLAKY_LIKELY_REASON_H

#include "search/flaky/run_events.h"
#include "trial/trial.h"

/*
 * Guesses why a test fails under simrun although it may pass natively, and adds that to a task's JSON result. It looks
 * for a refused connection up to `until_ns`, and for a missing environment variable that the test's output `text`
 * names.
 */
void likely_reason(json_t *account, const struct trial *t, const struct run_events *events, int64_t until_ns,
		   const char *text);
/*
 * Adds the warnings and hints of a run of one test to a task's JSON result. If the run did not pass, also adds the
 * guess of likely_reason() at why it fails under simrun.
 */
void likely_reason_of_run(json_t *account, const struct trial *t);

#endif
