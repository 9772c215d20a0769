/*
 * The tests that a runner has tried again, and has then counted as passed. Its exit status hides their failures. With
 * RETRIES_FAIL in the driver's environment, they fail the run, so hunts, shrinking and retest see them too.
 */
#ifndef SYMPTOM_RETRIES_H
#define SYMPTOM_RETRIES_H

#include "run/result/junit_report.h"
#include "symptom/printed.h"

#include <jansson.h>

#define RETRIES_VARIABLE "SIMRUN_RETRIES"
#define RETRIES_FAIL RETRIES_VARIABLE "=fail"
#define RETRY_FORMAT "retry" /* of their symptoms */
#define RETRY_MESSAGE "it passed only on a retry"

/* For a command that has passed: a new list with a symptom for each such test of the reports, or else of the output. */
json_t *retries_find(const struct reported_tests *reports, const struct printed *output);

#endif
