#include "tracer/core/call.h"
#include "tracer/core/sim.h"
#include "tracer/process/waits/awaited.h"
#include "tracer/sys/table.h"

/* What becomes of the real thread is done after the call has been hashed: see dispatch.c. */
struct verdict sys_exit(struct call *c)
{
	if (c->proc->nthreads == 1)
		proc_doom(c->k, c->proc, (int)(c->arg[0] & 0xff) << 8);
	return GONE();
}

struct verdict sys_exit_group(struct call *c)
{
	if (!c->tries && (c->arg[0] & 0xff) && awaited_is_undecided(c->sim, c->proc)) {
		thread_wait_until(c->k, c->thread, c->k->clock.now_ns + NS_PER_MS);
		return PAUSE();
	}
	proc_doom(c->k, c->proc, (int)(c->arg[0] & 0xff) << 8);
	return GONE();
}
