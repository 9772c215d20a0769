/*
 * `simrun replay -gdb`. The session takes the place of the supervisor in a sweep's worker process. It starts gdb,
 * holds its connection, and starts as many supervisors as gdb's moves need.
 */
#ifndef ADAPTERS_GDB_SESSION_H
#define ADAPTERS_GDB_SESSION_H

#include "trial/worker.h"

/* Returns when gdb has exited, as `run` does. */
int gdb_session(run_fn *run, const struct run_config *cfg, struct run_result *res, struct err *e);

#endif
