/* Guest output in the report of a sweep, read from a run's spool. */
#ifndef TRACER_OUTPUT_REPORT_OUTPUT_H
#define TRACER_OUTPUT_REPORT_OUTPUT_H

#include <stdio.h>

/* Every line, with its time and node. */
void report_all_output(FILE *out, int spool);
/* The last two lines of one node, indented: a script that fails has usually said why. */
void report_last_lines(FILE *out, int spool, const char *node);

#endif
