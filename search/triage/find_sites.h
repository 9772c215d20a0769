/*
 * The site of a fault is the message (data=) or file (path=, lose=) that it names. -known tells bugs apart by it.
 * Two sites are the same if one has all words of the other. Numbers, directories and the node's name do not count.
 * A file is also the same as a glob that matches its name. Two whole HTTP routes must have the same words.
 *
 * A late message or a failing write acts on its site. For a crash or a pause the site only gives the time, and one bug
 * can have many such sites.
 */
#ifndef HUNT_FIND_SITES_H
#define HUNT_FIND_SITES_H

#include "run/config/plan/plan.h"

/* Whether the fault's path= is the same site as this file of the node. */
bool sites_is_file_of(const struct plan_entry *entry, const char *path, const char *node);
/* Whether faults of both plans act on messages, on files or by losing files, and none on a site of `pinned`. */
bool sites_differ(const struct plan *pinned, const struct plan *plan);
/* Removes the faults that act on other sites than those of `pinned`. Returns whether there were any. */
bool sites_remove_others(const struct plan *pinned, struct plan *plan);
/* Appends to `pinned` the faults of `plan` whose message, in the `log` of their run, fits a data= of `pinned` too. */
void sites_add_same_messages(struct plan *pinned, const struct plan *plan, const struct buf *log);
/* Makes the power losses, which took run_result.disks, spare other files than those. Returns whether they took any. */
bool sites_spare_other_files(const struct plan *pinned, struct plan *plan, const struct buf *disks);
/* The only fault of `pinned`, if it has data= or path=, and no fault of `plan` has that site; otherwise NULL. */
const struct plan_entry *sites_missed(const struct plan *pinned, const struct plan *plan);
/* The plan's only restart, if both it and `pinned` come before, or both after, syscalls on different files; or NULL. */
const struct plan_entry *sites_other_crash_point(const struct plan_entry *pinned, const struct plan *plan);

#endif
