#include "tracer/sys/aio/ring.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/sim.h"

#define RING_MAGIC 0xa10a10a1u

struct header {
	uint32_t id, slots, head, tail;
	uint32_t magic, compat_features, incompat_features, length;
};

uint64_t aio_ring_bytes(uint32_t slots)
{
	return arch_page_up(sizeof(struct header) + slots * sizeof(struct io_event));
}

/* aio_setup_ring() */
uint32_t aio_ring_slots(uint32_t events)
{
	return (uint32_t)((aio_ring_bytes(events + 2) - sizeof(struct header)) / sizeof(struct io_event));
}

static uint64_t slot_address(const struct aio_context *x, uint32_t slot)
{
	return x->ring + sizeof(struct header) + slot * sizeof(struct io_event);
}

void aio_ring_init(const struct task *t, const struct aio_context *x)
{
	const struct header h = {
		.id = x->id, .slots = x->slots, .magic = RING_MAGIC, .compat_features = 1, .length = sizeof h};

	gm_write(t->tid, x->ring, &h, sizeof h);
}

static void warn_of_lost_ring(const struct task *t)
{
	sim_warn(t->sim, "the ring of an AIO context was moved, unmapped or made read-only, so its events are lost");
}

/* munmap and mremap are not intercepted, so other data may lie at the ring's address by now. */
static bool read_head(const struct task *t, const struct aio_context *x, uint32_t *head)
{
	struct header h;

	if (gm_read_raw(t->tid, &h, x->ring, sizeof h) || h.magic != RING_MAGIC || h.id != x->id) {
		warn_of_lost_ring(t);
		return false;
	}
	*head = h.head % x->slots;
	return true;
}

int64_t aio_ring_count(const struct task *t, const struct aio_context *x)
{
	uint32_t head;

	return read_head(t, x, &head) ? (int64_t)((x->tail + x->slots - head) % x->slots) : -EINVAL;
}

void aio_ring_put(const struct task *t, struct aio_context *x, const struct io_event *event)
{
	const uint32_t tail = (x->tail + 1) % x->slots;

	if (aio_ring_count(t, x) < 0)
		return;
	if (gm_write(t->tid, slot_address(x, x->tail), event, sizeof *event) ||
	    gm_write(t->tid, x->ring + offsetof(struct header, tail), &tail, sizeof tail))
		warn_of_lost_ring(t);
	else
		x->tail = tail;
}

int64_t aio_ring_take(struct call *c, const struct aio_context *x, uint64_t to, uint64_t most)
{
	uint64_t taken = 0;
	uint32_t head;

	if (!read_head(c->task, x, &head))
		return -EINVAL;
	while (taken < most && head != x->tail) {
		const uint64_t n = MIN(most - taken, (uint64_t)(head < x->tail ? x->tail : x->slots) - head);
		struct io_event *events = call_scratch(c, n * sizeof *events);

		if (copy_in_raw(c, events, slot_address(x, head), n * sizeof *events) ||
		    copy_out_raw(c, to + taken * sizeof *events, events, n * sizeof *events))
			return -EFAULT;
		taken += n;
		head = (uint32_t)((head + n) % x->slots);
	}
	if (taken && copy_out_raw(c, x->ring + offsetof(struct header, head), &head, sizeof head))
		return -EFAULT;
	return (int64_t)taken;
}

struct aio_context *aio_ring_context(struct call *c, uint64_t handle)
{
	list_each(x, &c->k->aio.contexts, struct aio_context, link)
		if (x->mm == c->proc->mm && x->ring == handle && !x->dying && aio_ring_count(c->task, x) >= 0)
			return x;
	/* Warns if the handle is that of a moved ring. */
	list_each(x, &c->k->aio.contexts, struct aio_context, link)
		if (x->mm == c->proc->mm)
			aio_ring_count(c->task, x);
	return NULL;
}
