/* What a node in an image has of its own, as in a container of Docker. Runs without BEHAVIOUR_CONTAINER_VIEW have none
 * of it. */
#ifndef TRACER_ROOTS_CONTAINER_H
#define TRACER_ROOTS_CONTAINER_H

#include "tracer/core/launch.h"
#include "tracer/roots/inside.h"

/* Writes /etc/hostname, and gives the root an empty /dev/shm. The caller has raised its capabilities. */
int container_furnish(struct sim *s, struct node_root *r, const char *hostname, struct err *e);
/* Empties the /dev/shm and each tmpfs of a node that is about to restart with `l`. */
void container_restart(struct sim *s, const struct launch *l);

#endif
