/* io_uring_setup, the memory of a ring, and its completion queue. */
#include "tracer/sys/uring/ring.h"

#include "arch/arch.h"
#include "base/err.h"
#include "base/mem.h"
#include "tracer/core/host/fds.h"
#include "tracer/core/maps.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/preempt/yield.h"
#include "tracer/sys/mem/mem.h"
#include "tracer/sys/table.h"
#include "tracer/sys/uring/chain.h"
#include "tracer/sys/uring/resources.h"

#include <sys/mman.h>
#include <unistd.h>

enum {
	ENTRIES_MAX = 32768,
	OVERFLOW_MAX = 1 << 20, /* Linux is limited by its memory */
	FEATURES = (IORING_FEAT_LINKED_FILE << 1) - 1,
	SETUP_KNOWN = (IORING_SETUP_DEFER_TASKRUN << 1) - 1,
	SETUP_LARGE = IORING_SETUP_SQE128 | IORING_SETUP_CQE32,
	SETUP_TASKRUN = IORING_SETUP_COOP_TASKRUN | IORING_SETUP_DEFER_TASKRUN,
};

struct overflowed {
	struct list link;
	struct completion cqe;
};

/* ---- completions ---- */

uint32_t uring_ready(const struct uring *ring)
{
	return MIN(ring->cq_tail - ring->shared->cq_head, ring->cq_entries);
}

bool uring_has_room(const struct uring *ring)
{
	return !ring->noverflow && uring_ready(ring) < ring->cq_entries;
}

static void put_cqe(struct uring *ring, struct completion cqe)
{
	ring->shared->cqes[ring->cq_tail & (ring->cq_entries - 1)] = cqe;
	ring->shared->cq_tail = ++ring->cq_tail;
	spin_memory_changed(ring->sim);
}

static void announce(struct uring *ring, bool is_async)
{
	const uint64_t one = 1;

	if (ring->eventfd && !(ring->shared->cq_flags & IORING_CQ_EVENTFD_DISABLED) &&
	    (is_async || !ring->eventfd_only_async))
		ring->eventfd->ops->write(&ring->sim->kern, ring->eventfd, &one, sizeof one);
	waitq_wake(&ring->context->wq, 0);
	if (ring->context->file)
		file_notify(ring->context->file, K_EPOLLIN | K_EPOLLRDNORM);
}

void uring_flush_overflow(struct uring *ring)
{
	if (!ring->noverflow || uring_ready(ring) == ring->cq_entries)
		return;
	for (; ring->noverflow && uring_ready(ring) < ring->cq_entries; ring->noverflow--) {
		struct overflowed *o = list_entry(ring->overflow.next, struct overflowed, link);

		put_cqe(ring, o->cqe);
		list_del(&o->link);
		arena_release_of(ring->sim->kern.arena, o);
	}
	if (!ring->noverflow)
		ring->shared->sq_flags &= ~IORING_SQ_CQ_OVERFLOW;
	announce(ring, false);
}

void uring_post(struct uring *ring, struct completion cqe, bool is_async)
{
	struct sim *s = ring->sim;
	const int64_t hashed[] = {s->kern.clock.now_ns, ring->context->id, cqe.res, cqe.flags};

	if (s->finished)
		return;
	runhash_bytes(&s->hash, hashed, sizeof hashed);
	if (uring_has_room(ring)) {
		put_cqe(ring, cqe);
	} else if (ring->noverflow == OVERFLOW_MAX) {
		ring->lost_completion = true;
		ring->shared->cq_overflow++;
	} else {
		struct overflowed *o = arena_new_of(s->kern.arena, struct overflowed);

		o->cqe = cqe;
		list_add_tail(&ring->overflow, &o->link);
		ring->noverflow++;
		ring->shared->sq_flags |= IORING_SQ_CQ_OVERFLOW;
	}
	announce(ring, is_async);
}

/* ---- the file ---- */

void uring_unref(struct uring *ring)
{
	struct kern *k = &ring->sim->kern;

	if (--ring->refs)
		return;
	ENSURE(!ring->context->file && list_empty(&ring->slots));
	aio_context_free(k, ring->context);
	uring_drop_resources(ring);
	list_each_safe(o, next, &ring->overflow, struct overflowed, link)
		arena_release_of(k->arena, o);
	munmap(ring->shared, ring->size);
	close(ring->memfd);
	arena_release_of(k->arena, ring);
}

static uint32_t ring_poll(struct kern *k, struct file *f)
{
	const struct uring *ring = f->obj;

	return (uring_ready(ring) || ring->noverflow ? K_EPOLLIN | K_EPOLLRDNORM : 0) |
	       (ring->shared->sq_tail - ring->sq_head != ring->sq_entries ? K_EPOLLOUT | K_EPOLLWRNORM : 0);
}

/* The ring lives until the event loop has ended its requests. */
static void ring_release(struct kern *k, struct file *f)
{
	struct uring *ring = f->obj;

	ring->context->file = NULL;
	uring_cancel_all(ring);
	uring_unref(ring);
}

static const struct file_ops ring_ops = {.kind = "io_uring", .poll = ring_poll, .release = ring_release};

struct uring *uring_of(const struct file *f)
{
	return f && f->ops == &ring_ops ? f->obj : NULL;
}

struct verdict uring_map(struct call *c)
{
	const struct uring *ring = uring_of(call_file(c, c->arg[4]));
	const bool sqes = c->arg[5] == IORING_OFF_SQES;
	const uint64_t arg[6] = {c->arg[0], c->arg[1], c->arg[2], c->arg[3], 0, sqes ? ring->shared_size : 0};

	if ((!sqes && c->arg[5] != IORING_OFF_SQ_RING && c->arg[5] != IORING_OFF_CQ_RING) ||
	    c->arg[1] > (sqes ? ring->size - ring->shared_size : ring->shared_size))
		return observe_fail(c, -EINVAL);
	return mem_map_fd(c, ring->memfd, arg);
}

/* ---- io_uring_setup ---- */

static bool has_valid_flags(uint32_t flags)
{
	if (flags & IORING_SETUP_SQPOLL)
		return !(flags & (SETUP_TASKRUN | IORING_SETUP_TASKRUN_FLAG));
	return !(flags & IORING_SETUP_SQ_AFF) && (!(flags & IORING_SETUP_TASKRUN_FLAG) || (flags & SETUP_TASKRUN)) &&
	       (!(flags & IORING_SETUP_DEFER_TASKRUN) || (flags & IORING_SETUP_SINGLE_ISSUER));
}

/* 0: invalid. */
static uint32_t queue_size(uint32_t wanted, uint32_t most, uint32_t flags)
{
	if (wanted > most)
		return flags & IORING_SETUP_CLAMP ? most : 0;
	return wanted < 2 ? wanted : 1u << (32 - __builtin_clz(wanted - 1));
}

/* io_uring_create() in io_uring/io_uring.c. */
static int check_params(struct call *c, struct io_uring_params *p)
{
	const struct file *attached = call_file(c, p->wq_fd);

	if (p->flags & ~(uint32_t)SETUP_KNOWN)
		return (int)call_refuse_probe(c, EINVAL, "flags 0x%x of io_uring_setup, which Linux 6.1 lacks",
					      p->flags & ~(uint32_t)SETUP_KNOWN)
			.value;
	if (p->flags & SETUP_LARGE)
		return (int)call_refuse(c, EINVAL, "large entries of io_uring (IORING_SETUP_SQE128, CQE32)").value;
	p->sq_entries = queue_size((uint32_t)c->arg[0], ENTRIES_MAX, p->flags);
	p->cq_entries = p->flags & IORING_SETUP_CQSIZE ? queue_size(p->cq_entries, 2 * ENTRIES_MAX, p->flags)
						       : 2 * p->sq_entries;
	if (p->resv[0] || p->resv[1] || p->resv[2] || !p->sq_entries || p->cq_entries < p->sq_entries ||
	    !has_valid_flags(p->flags))
		return -EINVAL;
	if ((p->flags & IORING_SETUP_SQ_AFF) && p->sq_thread_cpu >= c->sim->cfg->cpus)
		return -EINVAL;
	if ((p->flags & IORING_SETUP_ATTACH_WQ) && !uring_of(attached))
		return attached ? -EINVAL : -ENXIO;
	return 0;
}

#define AT(member) offsetof(struct uring_shared, member)

static void describe_layout(struct io_uring_params *p)
{
	p->features = FEATURES;
	p->sq_off = (struct io_sqring_offsets){.head = AT(sq_head),
					       .tail = AT(sq_tail),
					       .ring_mask = AT(sq_mask),
					       .ring_entries = AT(sq_entries),
					       .flags = AT(sq_flags),
					       .dropped = AT(sq_dropped),
					       .array = AT(cqes) + p->cq_entries * sizeof(struct completion)};
	p->cq_off = (struct io_cqring_offsets){.head = AT(cq_head),
					       .tail = AT(cq_tail),
					       .ring_mask = AT(cq_mask),
					       .ring_entries = AT(cq_entries),
					       .overflow = AT(cq_overflow),
					       .cqes = AT(cqes),
					       .flags = AT(cq_flags)};
}

static bool map_queues(struct uring *ring, const struct io_uring_params *p)
{
	char *memory = MAP_FAILED;

	ring->shared_size = arch_page_up(p->sq_off.array + p->sq_entries * sizeof *ring->sq_array);
	ring->size = ring->shared_size + arch_page_up(p->sq_entries * sizeof *ring->sqes);
	ring->memfd = host_fds_note(memfd_create(ANONYMOUS_MEMFD, MFD_CLOEXEC));
	if (ring->memfd < 0)
		return false;
	if (!ftruncate(ring->memfd, (off_t)ring->size))
		memory = mmap(NULL, ring->size, PROT_READ | PROT_WRITE, MAP_SHARED, ring->memfd, 0);
	if (memory == MAP_FAILED) {
		close(ring->memfd);
		return false;
	}
	ring->shared = (void *)memory;
	ring->sq_array = (void *)(memory + p->sq_off.array);
	ring->sqes = (void *)(memory + ring->shared_size);
	ring->sq_entries = ring->shared->sq_entries = p->sq_entries;
	ring->cq_entries = ring->shared->cq_entries = p->cq_entries;
	ring->shared->sq_mask = p->sq_entries - 1;
	ring->shared->cq_mask = p->cq_entries - 1;
	/* The kernel's polling thread is always asleep, so the program enters to submit. */
	ring->shared->sq_flags = p->flags & IORING_SETUP_SQPOLL ? IORING_SQ_NEED_WAKEUP : 0;
	return true;
}

struct verdict sys_io_uring_setup(struct call *c)
{
	struct io_uring_params p;
	struct uring *ring;
	int rc = copy_in_raw(c, &p, c->arg[1], sizeof p);

	if (!rc)
		rc = check_params(c, &p);
	if (rc)
		return REPLY(rc);
	describe_layout(&p);
	if (copy_out(c, c->arg[1], &p, sizeof p))
		return FAIL(EFAULT);
	ring = arena_new_of(c->k->arena, struct uring);
	*ring = (struct uring){.sim = c->sim, .refs = 1, .flags = p.flags};
	if (!map_queues(ring, &p)) {
		arena_release_of(c->k->arena, ring);
		return call_refuse(c, ENOMEM, "io_uring_setup: simrun has no descriptor or memory for another ring");
	}
	if ((p.flags & IORING_SETUP_SINGLE_ISSUER) && !(p.flags & IORING_SETUP_R_DISABLED))
		ring->issuer = c->thread->tid;
	list_init(&ring->overflow);
	list_init(&ring->groups);
	list_init(&ring->slots);
	ring->context = aio_context_new(c->k, c->proc, 0);
	ring->context->mm = NULL;
	ring->context->uring = ring;
	ring->context->file = file_new(c->k, &ring_ops, ring, O_RDWR);
	return REPLY(call_install(c, ring->context->file, true));
}
