/* The hidden option -debug-coverage nodes|all[:FILE], for tests and benchmarks of run/code_coverage.h. */
#ifndef SWEEP_DEBUG_COVERAGE_H
#define SWEEP_DEBUG_COVERAGE_H

#include "sweep/sweep.h"

/* Checks the option's value. Returns 0, or -1 with *e set. */
int debug_coverage_check(const char *value, struct err *e);
/* As sweep_run(), with coverage. Prints one line for each run to standard error. FILE keeps the set. */
int debug_coverage_sweep(const char *value, const struct sweep *s, struct sweep_stats *stats, struct err *e);

#endif
