/*
 * Finds the broken TCP connections that a process replaces and never closes.
 *
 * A socket is *dead* once both directions have ended and a read or write has told its process so. A process *leaks* if
 * it holds several dead sockets that one stack has opened to one address, and that stack has opened a newer socket for
 * each of them. A client that keeps a broken connection until it needs the next one therefore does not leak.
 */
#ifndef TRACER_SCENARIO_LEFTOVER_DEAD_SOCKETS_H
#define TRACER_SCENARIO_LEFTOVER_DEAD_SOCKETS_H

#include "base/map.h"

struct call;
struct finding;
struct proc;
struct sim;

/* All zero is the start of a run. */
struct dead_sockets {
	bool takes_stacks;     /* otherwise all sockets of a process count as opened by one stack */
	struct map by_process; /* struct dead_list, by pid */
	struct map places;     /* struct place, by the hash of its stack */
	struct map place_of;   /* the same, by the id of a socket's file */
};

/* Notes whether the completed syscall has opened a connection, or has told its process that one has ended. */
void dead_sockets_after_call(struct dead_sockets *all, struct call *c, int64_t result);
/*
 * Returns whether the process leaks sockets that had been dead for long enough at the virtual time `by_ns`. If so, and
 * `out` is not NULL, fills *out, which needs takes_stacks.
 */
bool dead_sockets_leak(struct dead_sockets *all, struct sim *s, const struct proc *p, int64_t by_ns,
		       struct finding *out);
/* Frees what is known about a process that has ended. */
void dead_sockets_forget(struct dead_sockets *all, const struct proc *p);

#endif
