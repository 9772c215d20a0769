#include "tracer/vfs/holes.h"

#include "base/array.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

static uint64_t blocks_for(uint64_t bytes)
{
	return bytes / HOLES_BLOCK + (bytes % HOLES_BLOCK != 0);
}

/* The block after the last one that the file can occupy. */
static uint64_t top(const struct holes *h, uint64_t size)
{
	return MAX(blocks_for(size), h->reserved_end);
}

/* Returns the first block of the hole that growing the file would leave. */
static uint64_t first_unallocated(const struct holes *h, uint64_t size)
{
	return MAX(top(h, size), h->fallocated_end);
}

/* The index of the first hole that ends after `block`. */
static size_t first_after(const struct holes *h, uint64_t block)
{
	size_t lo = 0, hi = h->n;

	while (lo < hi) {
		size_t mid = lo + (hi - lo) / 2;
		if (h->v[mid].end > block)
			hi = mid;
		else
			lo = mid + 1;
	}
	return lo;
}

/* Replaces the holes [from, to) with `n` others. */
static void replace(struct holes *h, size_t from, size_t to, const struct hole *with, size_t n)
{
	size_t total = h->n - (to - from) + n;

	ARRAY_RESERVE(h->v, h->cap, total);
	memmove(h->v + from + n, h->v + to, (h->n - to) * sizeof *h->v);
	memcpy(h->v + from, with, n * sizeof *h->v);
	h->n = total;
}

static void add(struct holes *h, uint64_t first, uint64_t end)
{
	size_t from = first ? first_after(h, first - 1) : 0, to = from;
	struct hole merged = {first, end};

	if (first >= end)
		return;
	for (; to < h->n && h->v[to].first <= end; to++)
		merged = (struct hole){MIN(merged.first, h->v[to].first), MAX(merged.end, h->v[to].end)};
	replace(h, from, to, &merged, 1);
}

/* With first == end, a hole around that block is split there. */
static void fill(struct holes *h, uint64_t first, uint64_t end)
{
	size_t from = first_after(h, first), to = from, n = 0;
	struct hole rest[2] = {0};

	while (to < h->n && h->v[to].first < end)
		to++;
	if (from == to)
		return;
	if (h->v[from].first < first)
		rest[n++] = (struct hole){h->v[from].first, first};
	if (h->v[to - 1].end > end)
		rest[n++] = (struct hole){end, h->v[to - 1].end};
	replace(h, from, to, rest, n);
}

void holes_clear(struct holes *h)
{
	free(h->v);
	*h = (struct holes){.untracked = h->untracked, .fallocated_end = h->untracked ? h->fallocated_end : 0};
}

void holes_untrack(struct holes *h)
{
	h->untracked = true;
	h->reserved_end = 0;
}

void holes_note_store(struct holes *h, uint64_t off)
{
	fill(h, off / HOLES_BLOCK, off / HOLES_BLOCK + 1);
}

void holes_allocate(struct holes *h, uint64_t size, uint64_t off, uint64_t end)
{
	add(h, first_unallocated(h, size), off / HOLES_BLOCK);
	fill(h, off / HOLES_BLOCK, blocks_for(end));
	h->reserved_end = MAX(h->reserved_end, blocks_for(end));
}

void holes_reserve(struct holes *h, uint64_t size, uint64_t off, uint64_t end)
{
	holes_allocate(h, size, off, end);
	h->fallocated_end = MAX(h->fallocated_end, blocks_for(end));
}

void holes_resize(struct holes *h, uint64_t size, uint64_t new_size)
{
	if (new_size > size) {
		add(h, first_unallocated(h, size), blocks_for(new_size));
		return;
	}
	/* ext4_setattr() frees what is reserved beyond the end even if the size stays the same. */
	fill(h, blocks_for(new_size), UINT64_MAX);
	h->reserved_end = h->fallocated_end = 0;
}

void holes_punch(struct holes *h, uint64_t size, uint64_t off, uint64_t end)
{
	/* ext4_punch_hole(): a hole that passes the end of the file takes the whole last block. */
	uint64_t last = end > size ? MAX(blocks_for(size), end / HOLES_BLOCK) : end / HOLES_BLOCK;

	add(h, blocks_for(off), MIN(last, top(h, size)));
}

/* Returns where the end of a range is once `n` blocks are inserted or removed at `first`. */
static uint64_t shifted(uint64_t end, uint64_t first, uint64_t n, bool insert)
{
	return end <= first ? end : insert ? end + n : end - MIN(n, end - first);
}

void holes_shift(struct holes *h, uint64_t off, uint64_t len, bool insert)
{
	uint64_t first = off / HOLES_BLOCK, n = len / HOLES_BLOCK;
	size_t moved;

	fill(h, first, insert ? first : first + n);
	moved = first_after(h, first);
	for (size_t i = moved; i < h->n; i++) {
		h->v[i].first = insert ? h->v[i].first + n : h->v[i].first - n;
		h->v[i].end = insert ? h->v[i].end + n : h->v[i].end - n;
	}
	h->reserved_end = shifted(h->reserved_end, first, n, insert);
	h->fallocated_end = shifted(h->fallocated_end, first, n, insert);
	if (insert)
		add(h, first, first + n);
	else if (moved < h->n)
		add(h, h->v[moved].first, h->v[moved].end); /* joins it with the hole before it */
}

uint64_t holes_fit(const struct holes *h, uint64_t off, uint64_t len, uint64_t *room)
{
	const uint64_t first = off / HOLES_BLOCK, end = blocks_for(off + MIN(len, UINT64_MAX - off));

	for (size_t i = first_after(h, first); len && !h->untracked && i < h->n && h->v[i].first < end; i++) {
		const uint64_t from = MAX(h->v[i].first, first), needed = MIN(h->v[i].end, end) - from;
		const uint64_t taken = MIN(needed, *room / HOLES_BLOCK);

		*room -= taken * HOLES_BLOCK;
		if (taken < needed)
			return MAX((from + taken) * HOLES_BLOCK, off) - off;
	}
	return len;
}

uint64_t holes_blocks_used(const struct holes *h, uint64_t size)
{
	uint64_t end = top(h, size), used = end;

	for (size_t i = 0; !h->untracked && i < h->n && h->v[i].first < end; i++)
		used -= MIN(h->v[i].end, end) - h->v[i].first;
	return used;
}

uint64_t holes_bytes_used(const struct holes *h, uint64_t size)
{
	const uint64_t blocks = blocks_for(size), bytes = holes_blocks_used(h, size) * HOLES_BLOCK;
	const bool ends_in_hole = !h->untracked && h->n && h->v[h->n - 1].end >= blocks;

	return top(h, size) > blocks || ends_in_hole ? bytes : bytes - (blocks * HOLES_BLOCK - size);
}

bool holes_next(const struct holes *h, uint64_t *from, uint64_t *to)
{
	const size_t i = first_after(h, *from / HOLES_BLOCK);

	if (i == h->n)
		return false;
	*from = MAX(*from, h->v[i].first * HOLES_BLOCK);
	*to = h->v[i].end * HOLES_BLOCK;
	return true;
}
