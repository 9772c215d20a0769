/*
 * Frees removed files. The disk model keeps each file that a node has made, linked or mapped, also when nothing of it
 * is pending. It lets go once the file has no name, no power loss can bring a name back, and no guest uses it.
 */
#include "tracer/disk/disk_int.h"

#include "run/behaviour.h"
#include "tracer/core/sim.h"
#include "tracer/vfs/vfs.h"

void dnode_keep(struct dnode *n)
{
	if (!n->is_kept)
		dnode_ref(n);
	n->is_kept = true;
}

unsigned disks_guest_opens(const struct sim *s, const struct inode_times *times)
{
	const struct dnode *n = s->disks ? map_get(&s->disks->by_key, times->key) : NULL;

	return times->opens - (n && n->times == times);
}

bool dnode_is_open_in_guest(const struct disks *d, const struct dnode *n)
{
	const struct inode_times *times = inodes_find_times(&d->s->vfs->inodes, n->dev, n->ino);

	return times && disks_guest_opens(d->s, times);
}

bool dnode_has_name(struct disks *d, struct dnode *n)
{
	struct stat st;

	return !n->removed && dnode_stat(d, n, &st) && st.st_nlink;
}

void dnode_check_later(struct disks *d, struct dnode *n)
{
	if (list_empty(&n->in_check))
		list_add_tail(&d->to_check, &n->in_check);
}

/* Drops the pending data of a removed file, if nothing else refers to the file. No guest could ever read that data. */
static void drop_unreachable_data(struct disks *d, struct dnode *n)
{
	struct disk_file *f = disk_find(&d->disk, n->id);
	const unsigned of_caller = 1, of_data = 1;

	if (f && n->refs == of_caller + of_data + n->is_kept)
		disk_drop_file(&d->disk, f);
}

/* Releases what the model holds of the file, if it is removed and unused. The caller holds a reference. */
static void check(struct disks *d, struct dnode *n)
{
	if (n->place || dnode_is_open_in_guest(d, n) || dnode_has_name(d, n))
		return;
	if (n->map && run_has(d->s->cfg, BEHAVIOUR_LARGE_STORES) && !disk_map_is_in_use(d, n)) {
		const unsigned of_caller = 1, of_map = 1, of_data = disk_find(&d->disk, n->id) != NULL;

		/* While the removal is pending, the file may come back with the stores that it has had. */
		if (n->refs > of_caller + of_map + of_data + n->is_kept)
			disk_map_look(d, n);
		disk_map_free(d, n);
		n->was_mapped = true;
		dnode_drop(d, n);
	}
	if (n->was_mapped && !n->map)
		drop_unreachable_data(d, n);
	if (n->is_kept && n->refs == 2) {
		n->is_kept = false;
		dnode_drop(d, n);
	}
}

void disk_forget_removed(struct disks *d)
{
	while (!list_empty(&d->to_check)) {
		struct dnode *n = dnode_ref(list_first(&d->to_check, struct dnode, in_check));

		check(d, n);
		list_del(&n->in_check);
		dnode_drop_unchecked(d, n);
	}
}
