/* Tells whether other nodes, the network or a timer could end a process's waits. */
#ifndef TRACER_DEBUG_SEALED_H
#define TRACER_DEBUG_SEALED_H

#include <stdbool.h>

struct proc;
struct sim;

/* Of a process for which hang_is_dormant() holds: true if only its own node or an unforeseen signal could wake it. */
bool proc_is_sealed(struct sim *s, const struct proc *p);

#endif
