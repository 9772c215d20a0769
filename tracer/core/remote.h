/* Executes syscalls in a stopped thread, unseen by the simulation. The caller restores its registers. */
#ifndef TRACER_CORE_REMOTE_H
#define TRACER_CORE_REMOTE_H

#include "arch/regs.h"

#include <stdint.h>
#include <sys/types.h>

struct sim;

/* A thread in a ptrace stop, in which the supervisor executes syscalls. */
struct remote {
	struct sim *sim;
	pid_t tid;
	uint64_t gadget;
	const struct regs *regs;
};

/* The result, or -ESRCH. A clone returns the child as the supervisor knows it, in its first stop. */
int64_t remote_call(const struct remote *r, long nr, const uint64_t arg[6]);
/* Puts `fd` at SPARE_FD of the process. 0 or -errno. */
int remote_install_fd(const struct remote *r, int fd);

#endif
