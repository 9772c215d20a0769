/* Finds network and FUSE mounts whose server does not answer. Touching one would block the supervisor for ever. */
#ifndef TRACER_SANDBOX_UNRESPONSIVE_H
#define TRACER_SANDBOX_UNRESPONSIVE_H

#include "tracer/sandbox/mount_table.h"

/* Sets `unresponsive` in a linked table. Forks if there are such mounts, so call it before unsharing the pid namespace.
 */
int find_unresponsive_mounts(struct mount_table *t, struct err *e);

#endif
