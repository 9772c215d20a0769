/*
 * Which file system each run of a hunt has, unless the user has given -disk. No real file system allows every state
 * that the others do, so the runs with a power loss take turns:
 *
 *     ext4   leaves zeros in place of appended data, and tears what is overwritten
 *     xfs    leaves an empty file after a rename, and commits names only after 30 s
 *     btrfs  loses most names, because the sync of one file commits nothing of the others
 *
 * Most other runs stay on ext4, so that they can share their snapshots. A hunt never chooses posix.
 */
#ifndef HUNT_DISKS_H
#define HUNT_DISKS_H

#include "search/hunt/generator.h"

/*
 * Sets t->disk to the file system on which a power loss can take most directory changes, unless the hunt may not vary
 * the file system. Only the run's main generator may call this.
 */
void disks_prefer_lost_names(const struct hunt_context *h, struct recipe *t);
/* Sets t->disk to the file system whose turn it is, unless the hunt may not vary the file system. */
void disks_take_turn(struct hunt_context *h, struct recipe *t);
/* Sets t->disk, after all generators have added to the run. It uses none of the search's random numbers. */
void disks_choose(struct hunt_context *h, struct recipe *t);
/* Lists the file systems that no power loss has tested. `tested` has a bit for each that had one. */
void disks_describe(const struct hunt_context *h, unsigned tested, struct hunt_scope *scope);

#endif
