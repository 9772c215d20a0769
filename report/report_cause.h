/* What a text report says about the circumstances of a failure, and about faults. */
#ifndef REPORT_REPORT_CAUSE_H
#define REPORT_REPORT_CAUSE_H

#include "run/fault_tally.h"
#include "run/run.h"
#include "trial/settings.h"

/* Appends the faults that were active or recent at the failure, separated by commas. */
void cause_add_faults(struct buf *out, const struct run_result *res);
/* Returns the checker's verdict if the history is invalid but the run failed in another way; otherwise NULL. */
const char *cause_history(const struct run_result *res);
/* Appends the faults of one run: a sentence, or their counts by kind. Returns false and appends nothing if there were
 * none. */
bool cause_add_run(const struct run_options *o, const struct run_result *res, struct buf *out);
bool cause_tally_is_empty(const struct fault_tally *tally);
/* Appends the faults of a sweep as a table, or as one line. */
void cause_add_tally(const struct fault_tally *tally, bool table, struct buf *out);

#endif
