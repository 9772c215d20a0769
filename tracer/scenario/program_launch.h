/* What the driver and the programs of a scenario are started with. */
#ifndef TRACER_WORKLOAD_PROGRAM_LAUNCH_H
#define TRACER_WORKLOAD_PROGRAM_LAUNCH_H

#include "run/config/scenario.h"
#include "tracer/core/launch.h"

/* The guests' environment, the program's own, and its name. */
struct strvec program_environment(const struct sim *s, const struct program *p);
/* NULL after a verdict. */
struct launch *program_launch(struct sim *s, const struct program *p);
/*
 * Mounts the roots and volumes of all programs before any starts. An image that has a volume's directory can then fill
 * that, whichever node is first, and snapshots find every mount in place. -1 with *e.
 */
int programs_mount(struct sim *s, struct err *e);
int driver_start(struct sim *s, struct err *e);

#endif
