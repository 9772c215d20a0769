/* Reads the failed tests from the plain log of a job, as a terminal or a CI system has saved it. */
#ifndef FLAKY_RESULTS_JOB_LOG_H
#define FLAKY_RESULTS_JOB_LOG_H

#include "run/result/junit_report.h"
#include "search/flaky/runners/runner.h"

/*
 * Appends the failed tests that this runner has printed in the log, and returns their number. Tests that passed are not
 * read from a log.
 */
size_t job_log_parse(struct reported_tests *out, const struct runner *runner, const char *text, size_t len);

#endif
