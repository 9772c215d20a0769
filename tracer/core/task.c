#include "tracer/core/task.h"

#include "tracer/core/notify.h"
#include "tracer/core/sim.h"

#include <elf.h>
#include <errno.h>

uint64_t hostproc_aux(const struct hostproc *h, uint64_t type)
{
	const Elf64_auxv_t *a = (const void *)h->auxv;

	for (size_t i = 0; i < h->auxv_len / sizeof *a; i++)
		if (a[i].a_type == type)
			return a[i].a_un.a_val;
	return 0;
}

int task_install_fd(struct task *t, int host_fd, int guest_fd)
{
	/* 0 to 2 are the clock page's and /dev/null's: see spawn.c. */
	if (guest_fd < 3)
		return -EINVAL;
	return notify_addfd(t->sim->listener, t->notify_id, host_fd, guest_fd);
}
