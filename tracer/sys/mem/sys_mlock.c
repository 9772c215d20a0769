/*
 * Locked memory (mlock(2) and its kin). Everything is always in memory (mincore(2) says so, too), so nothing is locked for
 * real: the host's RLIMIT_MEMLOCK, which differs from shell to shell, would decide whether it can be. What is left are the
 * checks of mm/mlock.c, against the limit that the guest has. It holds for each call by itself.
 */
#include "tracer/core/call.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "kernel/cred.h"
#include "tracer/core/maps.h"
#include "tracer/sys/mem/mem.h"
#include "tracer/core/sim.h"
#include "tracer/sys/table.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>

/* can_do_mlock(), and then what is allowed of `bytes`. 0 or -errno. */
static int check_limit(const struct call *c, uint64_t bytes, int too_much)
{
	uint64_t limit = c->proc->rlim[RLIMIT_MEMLOCK][0];

	if (cred_privileged(c->k, c->proc, CRED_CAP_IPC_LOCK, c->proc->euid))
		return 0;
	if (!limit)
		return -EPERM;
	return bytes > limit / ARCH_PAGE * ARCH_PAGE ? -too_much : 0;
}

/* All of it is mapped and, to be brought into memory, accessible (populate_vma_page_range()). */
static bool lockable(const struct call *c, uint64_t lo, uint64_t hi, bool accessible)
{
	struct maps it;

	maps_open(&it, c->sim->host_proc, c->task->tid);
	while (lo < hi && maps_next(&it))
		if (it.m.hi > lo) {
			if (it.m.lo > lo || (accessible && !memcmp(it.m.perm, "---", 3)))
				break;
			lo = it.m.hi;
		}
	maps_close(&it);
	return lo >= hi;
}

static struct verdict lock(struct call *c, bool locks)
{
	uint64_t lo = c->arg[0] / ARCH_PAGE * ARCH_PAGE, hi = arch_page_up(c->arg[0] + c->arg[1]);
	int rc = locks ? check_limit(c, hi - lo, ENOMEM) : 0;

	if (rc)
		return REPLY(rc);
	if (hi < lo)
		return FAIL(EINVAL);
	return lockable(c, lo, hi, locks) ? REPLY(0) : FAIL(ENOMEM);
}

struct verdict sys_mlock(struct call *c)
{
	return lock(c, true);
}

struct verdict sys_mlock2(struct call *c)
{
	return (int)c->arg[2] & ~MLOCK_ONFAULT ? FAIL(EINVAL) : lock(c, true);
}

struct verdict sys_munlock(struct call *c)
{
	return lock(c, false);
}

/* What is mapped, without the kernel's own pages, whose number differs from kernel to kernel. */
static uint64_t mapped_bytes(const struct call *c)
{
	uint64_t n = 0;
	struct maps it;

	maps_open(&it, c->sim->host_proc, c->task->tid);
	while (maps_next(&it))
		if (strncmp(it.m.path, "[v", 2) != 0)
			n += it.m.hi - it.m.lo;
	maps_close(&it);
	return n;
}

struct verdict sys_mlockall(struct call *c)
{
	int flags = (int)c->arg[0];

	if (!flags || (flags & ~(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT)) || flags == MCL_ONFAULT)
		return FAIL(EINVAL);
	return REPLY(check_limit(c, flags & MCL_CURRENT ? mapped_bytes(c) : 0, ENOMEM));
}

struct verdict sys_munlockall(struct call *c)
{
	(void)c;
	return REPLY(0);
}

int mem_lock_error(const struct call *c, uint64_t len)
{
	return check_limit(c, len, EAGAIN); /* mlock_future_ok() */
}
