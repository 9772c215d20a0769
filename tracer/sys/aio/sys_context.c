/* io_setup, io_destroy and the wait for events, after fs/aio.c. The first two become mmap and munmap of the ring. */
#include "base/mem.h"
#include "kernel/abi/timespec.h"
#include "tracer/core/observe.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/procfs/procfs.h"
#include "tracer/sys/aio/ring.h"
#include "tracer/sys/file/sys_poll.h"
#include "tracer/sys/mem/mem.h"
#include "tracer/sys/table.h"

#include <sys/mman.h>
#include <sys/syscall.h>

enum { EVENTS_MAX = 0x10000000 / sizeof(struct io_event) };
enum { S_CONTEXT, S_TAKEN, S_TIMEOUT_NS }; /* c->s[] */

/* The context in the first argument. After a wait it may be dying, and another one may have its address. */
static struct aio_context *context_of(struct call *c)
{
	struct aio_context *found = c->s[S_CONTEXT] ? NULL : aio_ring_context(c, c->arg[0]);

	if (found)
		c->s[S_CONTEXT] = found->id;
	list_each(x, &c->k->aio.contexts, struct aio_context, link)
		if (x->id == c->s[S_CONTEXT])
			return x;
	return NULL;
}

static int setup_error(struct call *c, uint32_t quota, uint32_t events)
{
	uint64_t handle;

	if (copy_in_raw(c, &handle, c->arg[1], sizeof handle))
		return -EFAULT;
	if (handle || !quota || events > EVENTS_MAX)
		return -EINVAL;
	if (!events || aio_quota_used(c->k, c->proc) + quota > procfs_aio_max(c->sim))
		return -EAGAIN;
	return copy_out_raw(c, c->arg[1], &handle, sizeof handle);
}

struct verdict sys_io_setup(struct call *c)
{
	const uint32_t quota = (uint32_t)c->arg[0], events = 2 * MAX(quota, 4 * sim_cpus(c->sim)); /* ioctx_alloc() */
	const uint32_t slots = aio_ring_slots(events);
	const uint64_t arg[6] = {0, aio_ring_bytes(slots), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS};
	const int rc = setup_error(c, quota, events);
	struct aio_context *x;
	struct verdict v;

	if (rc)
		return observe_fail(c, rc);
	v = observe_perform_other(c, SYS_mmap, arg);
	if (v.kind != V_TRACED || v.value < 0)
		return v;
	x = aio_context_new(c->k, c->proc, quota);
	x->ring = (uint64_t)v.value;
	x->slots = slots;
	aio_ring_init(c->task, x);
	copy_out_raw(c, c->arg[1], &x->ring, sizeof x->ring);
	pt_set_result(c->task->tid, 0);
	return TRACED(0);
}

struct verdict sys_io_destroy(struct call *c)
{
	struct aio_context *x = context_of(c);
	struct verdict v;

	if (!x)
		return observe_fail(c, -EINVAL);
	if (!x->dying) {
		x->dying = true;
		waitq_wake(&x->wq, 0);
		list_each(r, &x->requests, struct aio_request, in_context)
			if (r->kind == AIO_POLL)
				aio_cancel_poll(r);
	}
	if (x->nrequests) {
		c->thread->wait_what = "its AIO requests to end";
		thread_wait_on(c->k, c->thread, &x->wq);
		return PAUSE();
	}
	v = mem_unmap(c, x->ring, aio_ring_bytes(x->slots));
	aio_context_free(c->k, x);
	return v;
}

/* ---- events ---- */

/* Linux does not validate this timeout. A negative one has expired. */
static int read_timeout(struct call *c)
{
	struct abi_timespec ts = {.sec = INT64_MAX};
	__int128 ns;

	if (c->arg[4] && copy_in(c, &ts, c->arg[4], sizeof ts))
		return -EFAULT;
	ns = (__int128)ts.sec * NS_PER_S + ts.nsec;
	c->s[S_TIMEOUT_NS] = ns < 0 ? 0 : ns > VCLOCK_NEVER ? VCLOCK_NEVER : (uint64_t)ns;
	return 0;
}

/* Events are taken as they arrive, so a timeout or a signal returns those that came before it. */
static struct verdict get_events(struct call *c)
{
	const int64_t least = (int64_t)c->arg[1], most = (int64_t)c->arg[2], timeout_ns = (int64_t)c->s[S_TIMEOUT_NS];
	struct aio_context *x = context_of(c);
	int64_t taken = (int64_t)c->s[S_TAKEN], n = -EINVAL;

	if (x && !x->dying && least >= 0 && least <= most)
		n = aio_ring_take(c, x, c->arg[3] + (uint64_t)taken * sizeof(struct io_event),
				  (uint64_t)(most - taken));
	if (n < 0)
		return REPLY(taken ? taken : n);
	taken += n;
	c->s[S_TAKEN] = (uint64_t)taken;
	/* Unlike ppoll, io_pgetevents lets a signal through its mask even if it need not wait. */
	if ((taken >= least || !timeout_ns || c->thread->timed_out) && !sig_deliverable(c->k, c->thread))
		return REPLY(taken);
	c->thread->wait_what = "AIO events";
	thread_wait_on(c->k, c->thread, &x->wq);
	if (timeout_ns != VCLOCK_NEVER)
		call_wait_rel(c, timeout_ns);
	return BLOCK(taken ? taken : -EINTR);
}

struct verdict sys_io_getevents(struct call *c)
{
	return !c->tries && read_timeout(c) ? FAIL(EFAULT) : get_events(c);
}

struct verdict sys_io_pgetevents(struct call *c)
{
	struct {
		uint64_t address, size;
	} mask = {0};
	int rc;

	if (c->tries)
		return get_events(c);
	if (read_timeout(c) || (c->arg[5] && copy_in_raw(c, &mask, c->arg[5], sizeof mask)))
		return FAIL(EFAULT);
	rc = poll_set_mask(c, mask.address, mask.size);
	return rc ? REPLY(rc) : get_events(c);
}
