/* io_uring_register. The checks follow __io_uring_register() in io_uring/io_uring.c. */
#include "arch/arch.h"
#include "base/mem.h"
#include "kernel/abi/timespec.h"
#include "kernel/eventfd.h"
#include "kernel/wall.h"
#include "tracer/core/maps_index.h"
#include "tracer/core/sim.h"
#include "tracer/sys/table.h"
#include "tracer/sys/uring/control.h"
#include "tracer/sys/uring/prepare.h"

#include <string.h>
#include <sys/resource.h>

enum { FILES_MAX = 1 << 20, BUFFERS_MAX = 1 << 14, BUFFER_BYTES_MAX = 1 << 30, GROUP_ENTRIES_MAX = 1 << 15 };

/* The caller's arguments. */
struct registration {
	struct call *c;
	struct uring *ring;
	uint32_t what, n;
	uint64_t arg;
};

/* Reads the argument, for which the count must be `n`. */
static int read_argument(const struct registration *u, void *to, size_t size, uint32_t n)
{
	return !u->arg || u->n != n ? -EINVAL : copy_in_raw(u->c, to, u->arg, size);
}

/* ---- fixed files and buffers ---- */

static int check_no_tags(struct call *c, uint64_t tags, uint32_t n)
{
	for (uint64_t i = 0, tag; tags && i < MIN(n, (uint32_t)FILES_MAX); i++) {
		if (copy_in_raw(c, &tag, tags + i * sizeof tag, sizeof tag))
			return -EFAULT;
		if (tag)
			return (int)call_refuse(c, EINVAL, "tags of io_uring_register").value;
	}
	return 0;
}

static int add_files(const struct registration *u, uint64_t fds, uint32_t n)
{
	struct uring *ring = u->ring;
	int done;

	if (ring->files || !n)
		return ring->files ? -EBUSY : -EINVAL;
	if (n > FILES_MAX || n > u->c->proc->rlim[RLIMIT_NOFILE][0])
		return -EMFILE;
	ring->files = arena_alloc(u->c->k->arena, n * sizeof(struct file *));
	ring->nfiles = ring->alloc_end = n;
	done = fds ? uring_update_files(ring, u->c->task, 0, fds, n) : (int)n;
	if (done == (int)n)
		return 0;
	uring_drop_files(ring);
	return done < 0 ? done : -EBADF;
}

/* Only the bounds are kept. No page is pinned. */
static int update_buffers(const struct registration *u, uint32_t first, uint64_t iovs, uint32_t n)
{
	if (!u->ring->buffers || (uint64_t)first + n > u->ring->nbuffers)
		return u->ring->buffers ? -EINVAL : -ENXIO;
	for (uint32_t i = 0; i < n; i++) {
		struct guest_iov b;

		if (copy_in_raw(u->c, &b, iovs + i * sizeof b, sizeof b) || !b.base != !b.len ||
		    b.len > BUFFER_BYTES_MAX || b.base + b.len < b.base ||
		    (b.base && !maps_cover(u->c->task, b.base, b.base + b.len)))
			return i ? (int)i : -EFAULT;
		u->ring->buffers[first + i] = b;
	}
	return (int)n;
}

static int add_buffers(const struct registration *u, uint64_t iovs, uint32_t n)
{
	struct uring *ring = u->ring;

	if (ring->buffers || !n || n > BUFFERS_MAX)
		return ring->buffers ? -EBUSY : -EINVAL;
	ring->buffers = arena_alloc(u->c->k->arena, n * sizeof *ring->buffers);
	ring->nbuffers = n;
	if (!iovs || update_buffers(u, 0, iovs, n) == (int)n)
		return 0;
	uring_drop_fixed_buffers(ring);
	return -EFAULT;
}

static int add_resources(const struct registration *u)
{
	struct io_uring_rsrc_register a;
	int rc = read_argument(u, &a, sizeof a, sizeof a);

	if (!rc && (!a.nr || a.resv2 || (a.flags & ~IORING_RSRC_REGISTER_SPARSE) || (a.flags && a.data)))
		rc = -EINVAL;
	if (!rc)
		rc = check_no_tags(u->c, a.tags, a.nr);
	return rc ? rc : (u->what == IORING_REGISTER_FILES2 ? add_files : add_buffers)(u, a.data, a.nr);
}

static int update_resources(const struct registration *u)
{
	struct io_uring_rsrc_update2 a = {.nr = u->n};
	int rc = u->what == IORING_REGISTER_FILES_UPDATE
			 ? read_argument(u, &a, sizeof(struct io_uring_rsrc_update), u->n)
			 : read_argument(u, &a, sizeof a, sizeof a);

	if (!rc && (!a.nr || a.resv || a.resv2))
		rc = -EINVAL;
	if (!rc)
		rc = a.offset + a.nr < a.offset ? -EOVERFLOW : check_no_tags(u->c, a.tags, a.nr);
	if (rc)
		return rc;
	if (u->what == IORING_REGISTER_BUFFERS_UPDATE)
		return update_buffers(u, a.offset, a.data, a.nr);
	return uring_update_files(u->ring, u->c->task, a.offset, a.data, a.nr);
}

static int set_alloc_range(const struct registration *u)
{
	struct io_uring_file_index_range a;
	const int rc = read_argument(u, &a, sizeof a, 0);

	if (rc || a.off + a.len < a.off)
		return rc ? rc : -EOVERFLOW;
	if (a.resv || a.off + a.len > u->ring->nfiles)
		return -EINVAL;
	u->ring->alloc_first = a.off;
	u->ring->alloc_end = a.off + a.len;
	return 0;
}

static int change_buffer_ring(const struct registration *u)
{
	struct { /* struct io_uring_buf_reg, whose members depend on the header's version */
		uint64_t ring_addr;
		uint32_t ring_entries;
		uint16_t bgid, flags;
		uint64_t resv[3];
	} a;
	const int rc = read_argument(u, &a, sizeof a, 1);

	if (rc || a.resv[0] || a.resv[1] || a.resv[2])
		return rc ? rc : -EINVAL;
	if (a.flags)
		return (int)call_refuse_probe(u->c, EINVAL, "flags of a buffer ring, which Linux 6.1 lacks").value;
	if (u->what == IORING_UNREGISTER_PBUF_RING)
		return uring_drop_buffer_ring(u->ring, a.bgid);
	if (a.ring_addr % ARCH_PAGE || a.ring_entries > GROUP_ENTRIES_MAX || __builtin_popcount(a.ring_entries) != 1)
		return -EINVAL;
	if ((int64_t)a.ring_addr <= 0 ||
	    !maps_cover(u->c->task, a.ring_addr, a.ring_addr + a.ring_entries * sizeof(struct io_uring_buf)))
		return -EFAULT;
	return uring_add_buffer_ring(u->ring, a.bgid, a.ring_addr, a.ring_entries);
}

/* ---- the others ---- */

static int change_slot(const struct registration *u, uint64_t address)
{
	struct call *c = u->c;
	struct io_uring_rsrc_update a;
	const struct file *f;

	if (copy_in_raw(c, &a, address, sizeof a))
		return -EFAULT;
	if (u->what == IORING_UNREGISTER_RING_FDS) {
		if (a.resv || a.data || a.offset >= URING_SLOTS)
			return -EINVAL;
		uring_clear_slot(c->thread, a.offset);
		return 0;
	}
	if (a.offset == UINT32_MAX)
		for (a.offset = 0; a.offset < URING_SLOTS - 1 && uring_in_slot(c->thread, a.offset);)
			a.offset++;
	if (a.resv || a.offset >= URING_SLOTS)
		return -EINVAL;
	f = call_file(c, a.data);
	if (!uring_of(f) || uring_in_slot(c->thread, a.offset))
		return !f ? -EBADF : uring_of(f) ? -EBUSY : -EOPNOTSUPP;
	if (copy_out_raw(c, address, &a, sizeof a))
		return -EFAULT;
	uring_fill_slot(c->thread, a.offset, uring_of(f));
	return 0;
}

static int change_slots(const struct registration *u)
{
	if (!u->n || u->n > URING_SLOTS)
		return -EINVAL;
	for (uint32_t i = 0; i < u->n; i++) {
		const int rc = change_slot(u, u->arg + i * sizeof(struct io_uring_rsrc_update));

		if (rc)
			return i ? (int)i : rc;
	}
	return (int)u->n;
}

static int add_eventfd(const struct registration *u)
{
	struct file *f;
	int fd;
	const int rc = u->ring->eventfd ? -EBUSY : read_argument(u, &fd, sizeof fd, 1);

	if (rc)
		return rc;
	f = call_file(u->c, (uint64_t)fd);
	if (!f || !file_is_eventfd(f))
		return f ? -EINVAL : -EBADF;
	u->ring->eventfd = file_ref(f);
	u->ring->eventfd_only_async = u->what == IORING_REGISTER_EVENTFD_ASYNC;
	return 0;
}

static int probe(const struct registration *u)
{
	const uint32_t n = MIN(u->n, (uint32_t)URING_OPCODES);
	const size_t size = sizeof(struct io_uring_probe) + n * sizeof(struct io_uring_probe_op);
	struct io_uring_probe *p = call_scratch(u->c, size);
	const int rc = u->n > UINT8_MAX + 1 ? -EINVAL : read_argument(u, p, size, u->n);

	if (rc || p->last_op || memcmp(p, (char *)p + 1, size - 1) != 0) /* it must be all zeros */
		return rc ? rc : -EINVAL;
	p->last_op = URING_OPCODES - 1;
	p->ops_len = (uint8_t)n;
	for (uint32_t i = 0; i < n; i++)
		p->ops[i] = (struct io_uring_probe_op){
			.op = (uint8_t)i, .flags = uring_op(i)->traits & OP_REFUSED ? 0 : IO_URING_OP_SUPPORTED};
	return copy_out(u->c, u->arg, p, size);
}

static int enable(const struct registration *u)
{
	if (!(u->ring->flags & IORING_SETUP_R_DISABLED))
		return -EBADFD;
	u->ring->flags &= ~IORING_SETUP_R_DISABLED;
	if (u->ring->flags & IORING_SETUP_SINGLE_ISSUER)
		u->ring->issuer = u->c->thread->tid;
	return 0;
}

/* There are no workers, so their limits are only kept. */
static int swap_max_workers(const struct registration *u)
{
	uint32_t wanted[2], old[2];
	const int rc = read_argument(u, wanted, sizeof wanted, 2);

	if (rc || wanted[0] > INT32_MAX || wanted[1] > INT32_MAX)
		return rc ? rc : -EINVAL;
	for (unsigned i = 0; i < 2; i++) {
		old[i] = u->ring->max_workers[i];
		u->ring->max_workers[i] = wanted[i] ? wanted[i] : old[i];
	}
	return copy_out(u->c, u->arg, old, sizeof old);
}

/* It waits for a request that is on the disk. */
static struct verdict cancel_now(const struct registration *u)
{
	struct call *c = u->c;
	struct io_uring_sync_cancel_reg a;
	struct uring_match match;
	struct abi_timespec limit;
	int rc = read_argument(u, &a, sizeof a, 1);

	if (rc)
		return REPLY(rc);
	match = (struct uring_match){a.flags, a.addr, call_file(c, (uint64_t)a.fd)};
	if (a.flags & IORING_ASYNC_CANCEL_FD_FIXED)
		match.file = uring_fixed_file(u->ring, (uint32_t)a.fd);
	rc = uring_cancel_matching(u->ring, NULL, match);
	if (rc != -EALREADY)
		return REPLY(c->tries && rc == -ENOENT ? 0 : rc);
	if (c->thread->timed_out)
		return FAIL(ETIME);
	limit = (struct abi_timespec){a.timeout.tv_sec, a.timeout.tv_nsec};
	if (timespec_valid(&limit))
		call_wait_rel(c, timespec_ns(&limit));
	call_keep(c, u->ring->context->file);
	uring_wait(c, u->ring);
	return BLOCK(-EINTR);
}

static int without_argument(const struct registration *u, int (*drop)(struct uring *ring))
{
	return u->arg || u->n ? -EINVAL : drop(u->ring);
}

static int refuse(const struct registration *u)
{
	if (u->what > IORING_REGISTER_FILE_ALLOC_RANGE)
		return (int)call_refuse_probe(u->c, EINVAL, "operation %u of io_uring_register, which Linux 6.1 lacks",
					      u->what)
			.value;
	return (int)call_refuse(u->c, EINVAL, "%s of io_uring",
				u->what == IORING_REGISTER_RESTRICTIONS ? "restrictions" : "personalities")
		.value;
}

static int perform(const struct registration *u)
{
	switch (u->what) {
	case IORING_REGISTER_BUFFERS:
		return u->arg ? add_buffers(u, u->arg, u->n) : -EFAULT;
	case IORING_REGISTER_FILES:
		return u->arg ? add_files(u, u->arg, u->n) : -EFAULT;
	case IORING_REGISTER_FILES2:
	case IORING_REGISTER_BUFFERS2:
		return add_resources(u);
	case IORING_REGISTER_FILES_UPDATE:
	case IORING_REGISTER_FILES_UPDATE2:
	case IORING_REGISTER_BUFFERS_UPDATE:
		return update_resources(u);
	case IORING_REGISTER_FILE_ALLOC_RANGE:
		return set_alloc_range(u);
	case IORING_REGISTER_EVENTFD:
	case IORING_REGISTER_EVENTFD_ASYNC:
		return add_eventfd(u);
	case IORING_UNREGISTER_BUFFERS:
		return without_argument(u, uring_drop_fixed_buffers);
	case IORING_UNREGISTER_FILES:
		return without_argument(u, uring_drop_files);
	case IORING_UNREGISTER_EVENTFD:
		return without_argument(u, uring_drop_eventfd);
	case IORING_REGISTER_PBUF_RING:
	case IORING_UNREGISTER_PBUF_RING:
		return change_buffer_ring(u);
	case IORING_REGISTER_RING_FDS:
	case IORING_UNREGISTER_RING_FDS:
		return change_slots(u);
	case IORING_REGISTER_PROBE:
		return probe(u);
	case IORING_REGISTER_ENABLE_RINGS:
		return u->arg || u->n ? -EINVAL : enable(u);
	case IORING_REGISTER_IOWQ_AFF:
		return u->arg && u->n ? 0 : -EINVAL;
	case IORING_UNREGISTER_IOWQ_AFF:
		return u->arg || u->n ? -EINVAL : 0;
	case IORING_REGISTER_IOWQ_MAX_WORKERS:
		return swap_max_workers(u);
	default:
		return refuse(u);
	}
}

struct verdict sys_io_uring_register(struct call *c)
{
	const struct file *f = call_hold(c, c->arg[0]);
	const struct registration u = {c, uring_of(f), (uint32_t)c->arg[1], (uint32_t)c->arg[3], c->arg[2]};

	if (!u.ring)
		return FAIL(f ? EOPNOTSUPP : EBADF);
	if (u.ring->issuer && u.ring->issuer != c->thread->tid)
		return FAIL(EEXIST);
	return u.what == IORING_REGISTER_SYNC_CANCEL ? cancel_now(&u) : REPLY(perform(&u));
}
