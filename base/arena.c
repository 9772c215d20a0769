#include "base/arena.h"

#include "base/err.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

/* Classes are powers of two from 16 bytes; 48 of them reach beyond any reservation. */
enum { CLASSES = 48, MIN_SHIFT = 4, LARGE_SHIFT = 20 };
/* Address space is mapped as it is needed, so that a run fits under RLIMIT_AS and RLIMIT_DATA. */
enum { CHUNK_BYTES = 32 << 20 };

struct free_block {
	struct free_block *next;
};

struct chunk {
	struct chunk *older;
	char *base;
	size_t size, top;
};

struct arena {
	struct chunk *chunk;
	size_t reserved, mapped, used;
	struct free_block *free[CLASSES];
};

static int class_of(size_t n)
{
	int c = MIN_SHIFT;

	while (((size_t)1 << c) < n)
		c++;
	return c;
}

struct arena *arena_new(size_t reserve_bytes)
{
	struct arena *a = calloc(1, sizeof *a);

	if (!a)
		die(125, "out of memory");
	a->reserved = reserve_bytes;
	return a;
}

void arena_free_all(struct arena *a)
{
	if (!a)
		return;
	while (a->chunk) {
		struct chunk *older = a->chunk->older;
		munmap(a->chunk->base, a->chunk->size);
		free(a->chunk);
		a->chunk = older;
	}
	free(a);
}

static void add_chunk(struct arena *a, size_t least)
{
	size_t size = least > CHUNK_BYTES ? least : CHUNK_BYTES;
	struct chunk *c = calloc(1, sizeof *c);

	if (a->mapped + least > a->reserved)
		die(125, "the run's state outgrew its reservation of %zu bytes", a->reserved);
	if (c)
		c->base = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (!c || c->base == MAP_FAILED)
		die(125, "cannot map %zu more bytes for the run's state; raise ulimit -v or ulimit -d", size);
	c->size = size;
	c->older = a->chunk;
	a->chunk = c;
	a->mapped += size;
}

void *arena_alloc(struct arena *a, size_t n)
{
	int c = class_of(n);
	size_t size = (size_t)1 << c;
	struct free_block *b = a->free[c];

	a->used += size;
	if (b) {
		a->free[c] = b->next;
		memset(b, 0, c >= LARGE_SHIFT ? sizeof *b : n);
		return b;
	}
	if (a->chunk && c >= LARGE_SHIFT)
		a->chunk->top = (a->chunk->top + 4095) & ~(size_t)4095;
	if (!a->chunk || a->chunk->top + size > a->chunk->size)
		add_chunk(a, size);
	b = (void *)(a->chunk->base + a->chunk->top);
	a->chunk->top += size;
	return b;
}

void arena_release(struct arena *a, void *p, size_t n)
{
	int c = class_of(n);
	struct free_block *b = p;

	if (!p)
		return;
	/* What is left of a large one is zeros, but for the link. */
	if (c >= LARGE_SHIFT && madvise(p, ((size_t)1 << c), MADV_DONTNEED) < 0)
		memset(p, 0, n);
	b->next = a->free[c];
	a->free[c] = b;
	a->used -= (size_t)1 << c;
}

size_t arena_used(const struct arena *a)
{
	return a->used;
}
