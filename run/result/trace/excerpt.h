/* The part of a trace around a violation in the history, for the terminal. */
#ifndef RUN_TRACE_EXCERPT_H
#define RUN_TRACE_EXCERPT_H

#include "run/run.h"
#include "run/result/trace/lines.h"

/* Whether an excerpt leaves such a line out. */
bool excerpt_omits(enum line_kind kind);
/*
 * Appends the violation's operations, marked, with their neighbours and the last faults before them, and then the end
 * of the trace. Returns false and appends nothing if the trace cannot be read or has none of the operations.
 */
bool excerpt_violation(int trace_fd, const struct run_result *res, struct buf *out);

#endif
