/* The last line of a sweep that passed: what it did not test. */
#ifndef REPORT_UNTESTED_H
#define REPORT_UNTESTED_H

#include "run/fault_tally.h"
#include "engine/trial/settings.h"

#include <stdio.h>

/* `faultless` of the sweep's `seeds` had no fault. Prints nothing if there is no gap to name. */
void report_untested(FILE *out, const struct run_options *o, const struct fault_tally *faults, uint64_t faultless,
		     uint64_t seeds);

#endif
