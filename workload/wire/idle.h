/*
 * Connections to a server that never send anything, as a sequence of syscalls. They are opened one at a time, so that
 * they do not overflow the server's backlog. Afterwards they are not polled, so they add no cost to the load.
 */
#ifndef WORKLOAD_WIRE_IDLE_H
#define WORKLOAD_WIRE_IDLE_H

#include "workload/wire/sockets.h"

#include <poll.h>

/* All zero is a set without connections. */
struct idle_connections {
	size_t opened;      /* the number of descriptors that are open */
	char refusal[80];   /* why the server does not have all connections; empty if it has */
	bool awaits_result; /* of the syscall that idle_work() has chosen */

	enum idle_step { IDLE_RESTS, IDLE_CREATE, IDLE_CONNECT, IDLE_AWAIT, IDLE_CHECK, IDLE_CLOSE } step;
	struct workload_host *host;
	union socket_address address;
	size_t wanted;
	struct pollfd *entries;
};

/* Begins to open `n` connections. That is complete once idle_work() returns false. */
void idle_open(struct idle_connections *all, struct workload_host *host, const union socket_address *address, size_t n);
/* Begins to close all connections. */
void idle_close(struct idle_connections *all);
/* Chooses the next syscall, which may wait. Returns false if none is due. */
bool idle_work(struct idle_connections *all, struct workload_syscall *next);
/* Takes the result of that syscall. */
void idle_result(struct idle_connections *all, int64_t result);
/* Frees the memory, without a syscall. */
void idle_clear(struct idle_connections *all);

#endif
