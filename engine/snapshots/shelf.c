#include "engine/snapshots/shelf.h"

#include "base/mem.h"

#include <string.h>
#include <unistd.h>

enum {
	START_SYSCALLS = 400,   /* building the sandbox costs about as much as this many syscalls */
	HOLDER_BYTES = 1 << 20, /* the memory of the process that holds a snapshot */
	USES_MAX = 16,          /* further uses do not count, so that a once popular snapshot can be dropped */
};

uint64_t shelf_bytes(const struct shelf *s)
{
	uint64_t sum = 0;

	for (unsigned i = 0; i < s->n; i++)
		sum += s->kept[i].snapshot.bytes + HOLDER_BYTES;
	return sum;
}

bool shelf_has_snapshots(const struct shelf *s, const struct kept_family *f)
{
	for (unsigned i = 0; i < s->n; i++)
		if (s->kept[i].family == f)
			return true;
	return false;
}

static void remove_snapshot(struct shelf *s, unsigned index)
{
	snapshot_drop(&s->kept[index].snapshot);
	memmove(&s->kept[index], &s->kept[index + 1], (--s->n - index) * sizeof *s->kept);
}

void shelf_close_family(struct shelf *s, struct kept_family *f)
{
	for (unsigned i = s->n; i--;)
		if (s->kept[i].family == f)
			remove_snapshot(s, i);
	family_close(&f->link);
	if (f->pidfd >= 0)
		close(f->pidfd);
	f->key = 0;
	if (s->busy == f)
		s->busy = NULL;
}

void shelf_drop(struct shelf *s, unsigned index)
{
	struct kept_family *f = s->kept[index].family;

	remove_snapshot(s, index);
	if (f != s->busy && !shelf_has_snapshots(s, f))
		shelf_close_family(s, f);
}

void shelf_begin_run(struct shelf *s)
{
	s->runs++;
	for (unsigned i = s->n; i--;) {
		const struct kept_snapshot *k = &s->kept[i];

		/* The next test, or a user of gdb, may return to it after any number of runs. */
		if (s->runs - k->last_run > SHELF_IDLE_RUNS && !k->snapshot.any_test && !k->snapshot.moment)
			shelf_drop(s, i);
	}
}

/*
 * Returns how many syscalls a run would have to repeat without the snapshot at `index`: those since the previous
 * snapshot of the same family, or since the start.
 */
static uint64_t gain(const struct shelf *s, unsigned index)
{
	const struct kept_snapshot *k = &s->kept[index];

	for (unsigned i = index + 1; i < s->n; i++)
		if (s->kept[i].family == k->family)
			return k->snapshot.syscalls - s->kept[i].snapshot.syscalls + 1;
	return k->snapshot.syscalls + START_SYSCALLS;
}

/*
 * Returns the snapshot's score: the syscalls that it saves per byte, weighted by how often and how recently it was
 * used.
 */
static double usefulness(const struct shelf *s, unsigned index)
{
	const struct kept_snapshot *k = &s->kept[index];
	const double idle = (double)(s->runs - k->last_run) + 1;

	return (double)gain(s, index) * (double)(MIN(k->uses, (uint64_t)USES_MAX) + 1) / (idle * idle) /
	       (double)(k->snapshot.bytes + HOLDER_BYTES);
}

static void drop_least_useful(struct shelf *s)
{
	unsigned least = 0;

	for (unsigned i = 1; i < s->n; i++)
		if (usefulness(s, i) < usefulness(s, least))
			least = i;
	shelf_drop(s, least);
}

void shelf_add(struct shelf *s, struct snapshot snapshot)
{
	unsigned at = s->n++;

	for (; at && s->kept[at - 1].snapshot.syscalls <= snapshot.syscalls; at--)
		s->kept[at] = s->kept[at - 1];
	s->kept[at] = (struct kept_snapshot){.snapshot = snapshot, .family = s->busy, .last_run = s->runs};
	while (s->n > s->max_snapshots || shelf_bytes(s) > s->max_bytes)
		drop_least_useful(s);
}

struct kept_family *shelf_free_slot(struct shelf *s)
{
	for (;;) {
		for (struct kept_family *f = s->family; f < s->family + SHELF_FAMILIES_MAX; f++)
			if (!f->key)
				return f;
		drop_least_useful(s);
	}
}
