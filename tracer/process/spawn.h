/* The capabilities of guests. The rest of spawn.c is declared in sim.h. */
#ifndef TRACER_SPAWN_H
#define TRACER_SPAWN_H

/* Each leaves this process only the capabilities that guests keep. 0, or -1 with errno. */
int spawn_drop_bounding_set(void);
int spawn_drop_capabilities(void);

/* The name, without "CAP_", of a capability that guests keep and root lacks here; NULL if there is none, or for an
 * ordinary user. */
const char *spawn_missing_capability(void);

#endif
