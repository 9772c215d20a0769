/* Guest output in the report of a sweep, read from a run's spool. */
#ifndef TRACER_OUTPUT_REPORT_OUTPUT_H
#define TRACER_OUTPUT_REPORT_OUTPUT_H

#include "run/run.h"

#include <stdio.h>

/* Every line, with its time and node. */
void report_all_output(FILE *out, int spool);
/* The few lines that matter for the failure, indented. */
void report_failure_output(FILE *out, const struct run_result *res, int spool);

#endif
