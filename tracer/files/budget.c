#include "tracer/files/budget.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	BLOCK = 4096,     /* what the smallest entry is charged, which also bounds their number */
	TEXT_WEIGHT = 16, /* text ranks with binary files that are this many times smaller */
	TAIL_SHARE = 8,   /* at first, one text file gets at most this fraction of the limit */
};

struct candidate {
	struct change *change;
	uint64_t rank;
	bool text;
};

static uint64_t charge(uint64_t bytes)
{
	return MAX((bytes + BLOCK - 1) / BLOCK, (uint64_t)1) * BLOCK;
}

static bool is_text(const struct change *c)
{
	char start[1024];
	int fd = c->data_bytes ? change_open(c) : -1;
	ssize_t n = fd < 0 ? -1 : read(fd, start, sizeof start);

	if (fd >= 0)
		close(fd);
	return n > 0 && !memchr(start, 0, (size_t)n);
}

static int by_rank(const void *a, const void *b)
{
	const struct candidate *x = a, *y = b;

	if (x->rank != y->rank)
		return x->rank < y->rank ? -1 : 1;
	return x->change < y->change ? -1 : x->change > y->change;
}

/* Stores an entry and the directories that lead to it, if they fit. */
static bool take(struct changes *all, struct change *c, uint64_t bytes, uint64_t *left)
{
	for (size_t up = c->parent; up && !all->v[up - 1].entry.stored; up = all->v[up - 1].parent)
		bytes += BLOCK;
	if (bytes > *left)
		return false;
	*left -= bytes;
	c->entry.stored = true;
	for (size_t up = c->parent; up; up = all->v[up - 1].parent)
		all->v[up - 1].entry.stored = true;
	return true;
}

static void choose(struct changes *all, struct candidate *v, size_t n, uint64_t max_bytes)
{
	const uint64_t tail = max_bytes / TAIL_SHARE / BLOCK * BLOCK;
	uint64_t left = max_bytes;

	for (struct candidate *k = v; k < v + n; k++) {
		k->text = is_text(k->change);
		k->rank = charge(k->change->data_bytes);
		if (k->text)
			k->rank = MIN(k->rank, tail) / TEXT_WEIGHT;
		if (S_ISDIR(k->change->entry.mode))
			k->rank = UINT64_MAX; /* only empty ones are left by then */
	}
	qsort(v, n, sizeof *v, by_rank);
	for (struct candidate *k = v; k < v + n; k++) {
		struct change *c = k->change;
		const bool cut = k->text && c->data_bytes > tail;

		if (!c->entry.stored && take(all, c, cut ? tail : charge(c->data_bytes), &left) && cut)
			c->entry.skipped = c->entry.size - tail;
	}
	/* What is left extends the files that were cut. */
	for (struct candidate *k = v; k < v + n; k++) {
		struct change *c = k->change;
		const uint64_t more = c->entry.skipped ? charge(c->data_bytes) - tail : 0;

		c->entry.skipped = more <= left ? 0 : c->entry.skipped - MIN(left, c->entry.skipped);
		left -= MIN(more, left);
	}
}

size_t budget_choose(struct changes *c, uint64_t max_bytes)
{
	struct candidate *v = xnewn(struct candidate, c->n + 1);
	uint64_t total = 0;
	size_t n = 0, short_of_room = 0;

	for (struct change *f = c->v; f < c->v + c->n; f++) {
		if (*f->entry.reason || f->entry.change == FILE_DELETED)
			continue;
		v[n++].change = f;
		total += charge(f->data_bytes);
	}
	if (total > max_bytes)
		choose(c, v, n, max_bytes);
	for (size_t i = 0; i < n; i++) {
		struct file_entry *f = &v[i].change->entry;

		f->stored |= total <= max_bytes;
		if (!f->stored || f->skipped) {
			f->reason = "the limit of -keep-files";
			short_of_room++;
		}
	}
	free(v);
	return short_of_room;
}
