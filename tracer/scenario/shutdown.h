/* Whether a run with run_config.ends_at_verdict may leave out the shutdown of its nodes. */
#ifndef TRACER_SCENARIO_SHUTDOWN_H
#define TRACER_SCENARIO_SHUTDOWN_H

#include "tracer/core/sim.h"

/*
 * False if what has already happened could still fail the run. Call it before the faults are healed. `checked` tells
 * by index which nodes have evaluated a property or completed an operation.
 */
bool shutdown_is_optional(struct sim *s, const bool checked[SIM_NODES_MAX]);

#endif
