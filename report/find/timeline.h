/* The events that a find shows among its output and messages: faults, the test's own steps, and nodes that exit. */
#ifndef REPORT_FIND_TIMELINE_H
#define REPORT_FIND_TIMELINE_H

#include "report/find/record.h"

/* Adds the last few faults that had an effect and started no later than `until_ns`. */
void timeline_add_faults(const struct plan *plan, int64_t until_ns, struct find_lines *out);
/* Adds the last few events that guests reported until then, as with `simrun event`. `result` is result.json. */
void timeline_add_steps(const json_t *result, int64_t until_ns, struct find_lines *out);
/*
 * Adds the last few starts and ends of the commands of test templates until then. It also adds, as a cause and as an
 * event, each node that had ended with an error by then and was not started again.
 */
void timeline_add_from_trace(const struct find_record *f, int64_t until_ns, struct find_lines *out);

/* Returns a new array of the faults that had an effect and started no later than `until_ns`, in the order of time. */
const struct plan_entry **timeline_faults(const struct plan *plan, int64_t until_ns, size_t *n);
/*
 * Adds a line for each fault that ended before its planned length, which its own sentence gives. A quiet period does
 * that. Events do not name their fault, so a fault gets no line if the plan has another of its kind.
 */
void timeline_add_early_ends(const struct plan *plan, const json_t *events, int64_t failure_ns, struct find_lines *out);

#endif
