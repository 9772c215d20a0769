#include "tracer/sys/uring/resources.h"

#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/sim.h"

static struct arena *arena_of(const struct uring *ring)
{
	return ring->sim->kern.arena;
}

/* ---- fixed files ---- */

struct file *uring_fixed_file(const struct uring *ring, uint32_t index)
{
	return index < ring->nfiles ? ring->files[index] : NULL;
}

static void set_file(struct uring *ring, uint32_t index, struct file *f)
{
	struct file *old = ring->files[index];

	ring->files[index] = f ? file_ref(f) : NULL;
	if (old)
		file_unref(&ring->sim->kern, old);
}

int uring_install_file(struct uring *ring, uint32_t slot, struct file *f)
{
	const bool allocates = slot == IORING_FILE_INDEX_ALLOC;
	uint32_t index = allocates ? ring->alloc_first : slot - 1;

	while (allocates && index < ring->alloc_end && ring->files[index])
		index++;
	if (allocates && index >= ring->alloc_end)
		return -ENFILE;
	if (uring_of(f)) /* it could keep itself alive */
		return -EBADF;
	if (index >= ring->nfiles)
		return ring->files ? -EINVAL : -ENXIO;
	set_file(ring, index, f);
	return allocates ? (int)index : 0;
}

int uring_remove_file(struct uring *ring, uint32_t index)
{
	if (index >= ring->nfiles)
		return ring->files ? -EINVAL : -ENXIO;
	if (!ring->files[index])
		return -EBADF;
	set_file(ring, index, NULL);
	return 0;
}

static int update_file(struct uring *ring, const struct task *t, uint32_t index, uint64_t address)
{
	const bool allocates = index == IORING_FILE_INDEX_ALLOC;
	struct file *f;
	int fd, rc;

	if (gm_read(t->tid, &fd, address, sizeof fd))
		return -EFAULT;
	if (!allocates && fd == IORING_REGISTER_FILES_SKIP)
		return 0;
	if (!allocates)
		set_file(ring, index, NULL);
	f = fdtab_get(t->thread->proc->fds, fd);
	if (!f || (f->flags & O_PATH))
		return fd == -1 && !allocates ? 0 : -EBADF;
	rc = uring_install_file(ring, allocates ? index : index + 1, f);
	if (rc < 0 || !allocates || !gm_write(t->tid, address, &rc, sizeof rc))
		return MIN(rc, 0);
	set_file(ring, (uint32_t)rc, NULL);
	return -EFAULT;
}

int uring_update_files(struct uring *ring, const struct task *t, uint32_t first, uint64_t fds, uint32_t n)
{
	const bool allocates = first == IORING_FILE_INDEX_ALLOC;

	if (!allocates && first + n < first)
		return -EOVERFLOW;
	if (!ring->files || (!allocates && first + n > ring->nfiles))
		return ring->files ? -EINVAL : -ENXIO;
	for (uint32_t i = 0; i < n; i++) {
		const int rc = update_file(ring, t, allocates ? first : first + i, fds + i * sizeof(int));

		if (rc)
			return i ? (int)i : rc;
	}
	return (int)n;
}

int uring_drop_files(struct uring *ring)
{
	if (!ring->files)
		return -ENXIO;
	for (uint32_t i = 0; i < ring->nfiles; i++)
		if (ring->files[i])
			set_file(ring, i, NULL);
	arena_release(arena_of(ring), ring->files, ring->nfiles * sizeof(struct file *));
	ring->files = NULL;
	ring->nfiles = ring->alloc_first = ring->alloc_end = 0;
	return 0;
}

int uring_drop_fixed_buffers(struct uring *ring)
{
	if (!ring->buffers)
		return -ENXIO;
	arena_release(arena_of(ring), ring->buffers, ring->nbuffers * sizeof *ring->buffers);
	ring->buffers = NULL;
	ring->nbuffers = 0;
	return 0;
}

int uring_drop_eventfd(struct uring *ring)
{
	if (!ring->eventfd)
		return -ENXIO;
	file_unref(&ring->sim->kern, ring->eventfd);
	ring->eventfd = NULL;
	return 0;
}

/* ---- provided buffers ---- */

struct buffer_run {
	struct list link;
	struct provided_buffer first;
	uint32_t n;
};

struct buffer_group {
	struct list link, runs;
	uint64_t ring; /* its address; 0: the group has runs instead */
	uint16_t id, mask, head;
};

static struct buffer_group *find_group(const struct uring *ring, uint16_t id)
{
	list_each(g, &ring->groups, struct buffer_group, link)
		if (g->id == id)
			return g;
	return NULL;
}

static struct buffer_group *need_group(struct uring *ring, uint16_t id)
{
	struct buffer_group *g = find_group(ring, id);

	if (!g) {
		g = arena_new_of(arena_of(ring), struct buffer_group);
		g->id = id;
		list_init(&g->runs);
		list_add_tail(&ring->groups, &g->link);
	}
	return g;
}

static void drop_group(struct uring *ring, struct buffer_group *g)
{
	list_each_safe(run, next, &g->runs, struct buffer_run, link)
		arena_release_of(arena_of(ring), run);
	list_del(&g->link);
	arena_release_of(arena_of(ring), g);
}

int uring_provide_buffers(struct uring *ring, uint16_t group, struct provided_buffer first, uint32_t n)
{
	struct buffer_group *g = need_group(ring, group);
	struct buffer_run *run;

	if (g->ring)
		return -EINVAL;
	run = arena_new_of(arena_of(ring), struct buffer_run);
	*run = (struct buffer_run){.first = first, .n = n};
	list_add_tail(&g->runs, &run->link);
	return 0;
}

int uring_remove_buffers(struct uring *ring, uint16_t group, uint32_t n)
{
	const struct buffer_group *g = find_group(ring, group);

	return !g ? -ENOENT : g->ring ? -EINVAL : (int)uring_take_buffers(ring, group, n);
}

int uring_add_buffer_ring(struct uring *ring, uint16_t group, uint64_t address, uint32_t entries)
{
	struct buffer_group *g = need_group(ring, group);

	if (g->ring || !list_empty(&g->runs))
		return -EEXIST;
	g->ring = address;
	g->mask = (uint16_t)(entries - 1);
	return 0;
}

int uring_drop_buffer_ring(struct uring *ring, uint16_t group)
{
	struct buffer_group *g = find_group(ring, group);

	if (!g || !g->ring)
		return g ? -EINVAL : -ENOENT;
	drop_group(ring, g);
	return 0;
}

bool uring_peek_buffer(const struct uring *ring, uint16_t group, const struct task *t, struct provided_buffer *out)
{
	const struct buffer_group *g = find_group(ring, group);
	struct io_uring_buf b;
	uint16_t tail;

	if (g && !list_empty(&g->runs)) {
		*out = list_entry(g->runs.next, struct buffer_run, link)->first;
		return true;
	}
	if (!g || !g->ring || gm_read(t->tid, &tail, g->ring + offsetof(struct io_uring_buf, resv), sizeof tail) ||
	    tail == g->head || gm_read(t->tid, &b, g->ring + (g->head & g->mask) * sizeof b, sizeof b))
		return false;
	*out = (struct provided_buffer){b.addr, b.len, b.bid};
	return true;
}

uint32_t uring_take_buffers(struct uring *ring, uint16_t group, uint32_t n)
{
	struct buffer_group *g = find_group(ring, group);
	uint32_t taken = 0;

	ENSURE(g);
	if (g->ring) {
		g->head = (uint16_t)(g->head + n);
		return n;
	}
	list_each_safe(run, next, &g->runs, struct buffer_run, link) {
		const uint32_t part = MIN(n - taken, run->n);

		taken += part;
		run->first.address += (uint64_t)part * run->first.len;
		run->first.id = (uint16_t)(run->first.id + part);
		run->n -= part;
		if (run->n)
			break;
		list_del(&run->link);
		arena_release_of(arena_of(ring), run);
	}
	return taken;
}

void uring_drop_resources(struct uring *ring)
{
	uring_drop_files(ring);
	uring_drop_fixed_buffers(ring);
	uring_drop_eventfd(ring);
	list_each_safe(g, next, &ring->groups, struct buffer_group, link)
		drop_group(ring, g);
}

/* ---- slots ---- */

struct slot {
	struct list link; /* in uring.slots */
	struct uring *ring;
	const struct proc *proc;
	int tid;
	uint32_t index;
};

/* With a `tid` of 0, any slot of the process. */
static struct slot *find_slot(const struct kern *k, const struct proc *p, int tid, uint32_t index)
{
	list_each(x, &k->aio.contexts, struct aio_context, link) {
		if (!x->uring)
			continue;
		list_each(slot, &x->uring->slots, struct slot, link)
			if (slot->proc == p && (!tid || (slot->tid == tid && slot->index == index)))
				return slot;
	}
	return NULL;
}

static void drop_slot(struct kern *k, struct slot *slot)
{
	list_del(&slot->link);
	file_unref(k, slot->ring->context->file);
	arena_release_of(k->arena, slot);
}

struct uring *uring_in_slot(const struct thread *t, uint32_t index)
{
	const struct slot *slot = find_slot(t->kern, t->proc, t->tid, index);

	return slot ? slot->ring : NULL;
}

void uring_fill_slot(const struct thread *t, uint32_t index, struct uring *ring)
{
	struct slot *slot = arena_new_of(t->kern->arena, struct slot);

	*slot = (struct slot){.ring = ring, .proc = t->proc, .tid = t->tid, .index = index};
	list_add_tail(&ring->slots, &slot->link);
	file_ref(ring->context->file);
}

void uring_clear_slot(const struct thread *t, uint32_t index)
{
	struct slot *slot = find_slot(t->kern, t->proc, t->tid, index);

	if (slot)
		drop_slot(t->kern, slot);
}

void uring_drop_slots(struct kern *k, const struct proc *p)
{
	for (struct slot *slot; (slot = find_slot(k, p, 0, 0));)
		drop_slot(k, slot);
}
