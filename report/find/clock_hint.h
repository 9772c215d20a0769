/* The hint for a lock that fails under a clock fault. */
#ifndef REPORT_FIND_CLOCK_HINT_H
#define REPORT_FIND_CLOCK_HINT_H

#include "report/document/lines.h"
#include "run/config/plan/plan.h"

/* Names the option that excludes clock faults if the plan has one, because many locks assume that clocks are right. */
void clock_hint_add(const struct plan *plan, bool is_shrunk, struct find_lines *out);

#endif
