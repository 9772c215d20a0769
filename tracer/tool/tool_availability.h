/*
 * Checks the promise of `simrun workload -available` (docs/design/verdicts.md). Without a promise it only
 * measures. It makes no syscall and no random choice, so it changes a run only by failing it.
 */
#ifndef TRACER_TOOL_AVAILABILITY_H
#define TRACER_TOOL_AVAILABILITY_H

#include "workload/host.h"
#include "workload/spec.h"

struct sim;
struct availability;

/* The spec must be complete. The result lasts until the end of the run. */
struct availability *availability_new(struct sim *s, const struct workload_spec *spec);
/* Takes a write of the load that has just ended, and fails the run if the promise is now broken. */
void availability_add_write(struct availability *a, const struct ended_write *write);
/* At the end of a run that has not failed: fills run_result.availability, and warns if the run has not tested the
 * promise. */
void availability_result(const struct availability *a);

#endif
