#include "search/hunt/disks.h"

#include "base/mem.h"
#include "base/text.h"
#include "fsfaults/crash.h"
#include "search/hunt/faults/profile.h"

/*
 * The order of the turns. ext4 has the most, because most bugs that only one file system shows need its zeros or torn
 * writes. The length is prime, so that a generator with a cycle of its own meets every file system at each step of it.
 */
static const enum disk_profile turns[] = {DISK_EXT4, DISK_BTRFS, DISK_EXT4, DISK_XFS, DISK_EXT4, DISK_BTRFS, DISK_EXT4};

/*
 * Returns whether the hunt chooses among the file systems. It does not if the user or a pin has set one, or if only
 * dependencies can lose power, because their files are not under test.
 */
static bool varies_disk(const struct hunt_context *h)
{
	return !INPUT_GIVEN(h->options, disk) && (h->profile.targets[kind_named("power")] & ~h->profile.dependencies);
}

/*
 * Returns `disk`, or xfs in place of btrfs if no node under test syncs a file. btrfs allows more than xfs only in what
 * a sync leaves pending.
 */
static enum disk_profile where_it_differs(const struct hunt_context *h, enum disk_profile disk)
{
	return disk == DISK_BTRFS && !h->profile.stores ? DISK_XFS : disk;
}

void disks_prefer_lost_names(const struct hunt_context *h, struct recipe *t)
{
	if (varies_disk(h))
		t->disk = where_it_differs(h, DISK_BTRFS);
}

void disks_take_turn(struct hunt_context *h, struct recipe *t)
{
	if (varies_disk(h))
		t->disk = where_it_differs(h, turns[h->usual->disk_turns++ % ARRAY_LEN(turns)]);
}

static bool depends_on_durability(const struct plan *plan)
{
	plan_each(entry, plan)
		if (entry->spec.kind->flags & KIND_DISK)
			return true;
	return false;
}

/*
 * Moves a kept run from posix to the command's file system, and removes the policies that only posix allows. The
 * corpus of an earlier release has such runs, and extending one would report what no real file system shows.
 */
static void leave_posix(const struct hunt_context *h, struct recipe *t)
{
	t->disk = h->options->cfg.disk;
	plan_each(entry, &t->plan)
		if (fault_kind_has(entry->spec.kind, "policy") &&
		    fault_spec_number(&entry->spec, "policy") - 1 > DISK_EXT4_ORDERED &&
		    !plan_lookup(&h->options->faults.plan, entry->spec.id))
			fault_spec_drop(&entry->spec, "policy|state");
}

/* Returns whether the run takes the next turn, instead of keeping the file system that it has. */
static bool needs_turn(const struct hunt_context *h, const struct recipe *t)
{
	if (t->disk != h->options->cfg.disk) /* a generator has chosen */
		return false;
	/* A kept run must repeat as it was, and each step of the tour has its own file system. */
	if (t->lead == &kept_generator || t->lead == &tour_generator)
		return false;
	/* The first try of a disk error needs ext4, since a full xfs or btrfs cuts no small write short. */
	if (t->lead == &error_generator && t->is_complete)
		return false;
	/* A power loss that only joins an aimed run is not worth the snapshots that the run would lose. */
	if (t->repeats && recipe_is_mixed(t))
		return false;
	return depends_on_durability(&t->plan);
}

void disks_choose(struct hunt_context *h, struct recipe *t)
{
	if (INPUT_GIVEN(h->options, disk))
		t->disk = h->options->cfg.disk;
	else if (t->disk == DISK_POSIX)
		leave_posix(h, t);
	else if (needs_turn(h, t))
		disks_take_turn(h, t);
}

void disks_describe(const struct hunt_context *h, unsigned tested, struct hunt_scope *scope)
{
	struct buf list = {};

	if (!tested)
		return;
	for (enum disk_profile disk = 0; varies_disk(h) && disk < DISK_POSIX; disk++)
		if (!(tested >> disk & 1) && where_it_differs(h, disk) == disk)
			buf_addf(&list, "%s%s", list.len ? " and " : "", disk_profile_name(disk));
	if (list.len)
		strvec_addf(&scope->untested, "power losses on %s (the hunt was too short)", list.data);
	buf_clear(&list);
	if (!(tested >> DISK_POSIX & 1))
		strvec_add(&scope->untested, "a file system that guarantees no more than POSIX (-disk posix)");
}
