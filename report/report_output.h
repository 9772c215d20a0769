/* Guest output in the report of a sweep, read from a run's spool. */
#ifndef REPORT_REPORT_OUTPUT_H
#define REPORT_REPORT_OUTPUT_H

#include "run/run.h"

#include <stdio.h>

/* Prints every line of a run's output from the file `spool`, with its time and node. */
void report_all_output(FILE *out, int spool);

#endif
