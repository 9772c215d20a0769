/*
 * Stores the families and snapshots of one lane, and decides which snapshot to try first and which to drop. It starts
 * no run.
 */
#ifndef ENGINE_SNAPSHOTS_SHELF_H
#define ENGINE_SNAPSHOTS_SHELF_H

#include "run/branch.h"

enum { SHELF_FAMILIES_MAX = 16, SHELF_SNAPSHOTS_MAX = 48, SHELF_IDLE_RUNS = 128 };

struct kept_family {
	uint64_t key; /* 0: the slot is free */
	struct family link;
	int pidfd; /* of its first run */
};

struct kept_snapshot {
	struct snapshot snapshot;
	struct kept_family *family;
	uint64_t uses, last_run;
};

struct shelf {
	uint64_t max_bytes;
	unsigned max_snapshots;
	bool has_mixed_plans; /* some plans of a family need the disk model and some do not */
	uint64_t runs;        /* the number of runs so far, by which snapshots age */
	struct kept_family family[SHELF_FAMILIES_MAX];
	struct kept_family *busy;                           /* that of the lane's present run, or NULL */
	struct kept_snapshot kept[SHELF_SNAPSHOTS_MAX + 1]; /* those with most syscalls first */
	unsigned n;
};

/* Counts a run, and drops the snapshots that none of the last SHELF_IDLE_RUNS has used. */
void shelf_begin_run(struct shelf *s);
/*
 * Returns a free slot for a new family, that is, a first run with its snapshots and their branches. If there is none,
 * drops the least useful snapshots until there is. The lane must have no run under way.
 */
struct kept_family *shelf_free_slot(struct shelf *s);
/*
 * Stores a snapshot that the lane's present run has taken, and drops the least useful ones until their number and
 * memory are within the limits.
 */
void shelf_add(struct shelf *s, struct snapshot snapshot);
/*
 * Drops the snapshot at `index`. Also ends the processes of its family, if that has no other snapshot and no run under
 * way.
 */
void shelf_drop(struct shelf *s, unsigned index);
bool shelf_has_snapshots(const struct shelf *s, const struct kept_family *f);
/*
 * Ends a family (a first run with its snapshots and their branches): drops its snapshots, lets its processes exit, and
 * frees its slot.
 */
void shelf_close_family(struct shelf *s, struct kept_family *f);
uint64_t shelf_bytes(const struct shelf *s);

#endif
