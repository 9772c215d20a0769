/*
 * The site of a fault is the message (data=), the file (path=, lose=) or the action that it names. It is a part of a
 * failure's signature. Two messages or files are the same if one has all words of the other. Numbers, directories and
 * the node's name do not count. A file is also the same as a glob that matches its name. Two whole HTTP routes must
 * have the same words, and two actions the same name.
 *
 * A late message or a failing write acts on its site. For a crash or a pause the site only gives the time, and one bug
 * can have many such sites.
 */
#ifndef SEARCH_EXPLAIN_FINDS_FIND_SITES_H
#define SEARCH_EXPLAIN_FINDS_FIND_SITES_H

#include "fsfaults/selector.h"
#include "run/config/plan/plan.h"

/* Returns the selectors of the fault's lose=, or none if the fault had no effect. The caller clears them. */
struct disk_selectors sites_lost_by(const struct plan_entry *entry);
/*
 * Returns whether the fault's path= names the file `path` on `node`. Numbers, directories and the node's name are
 * ignored.
 */
bool sites_is_file_of(const struct plan_entry *entry, const char *path, const char *node);
/*
 * Returns whether the faults of the two plans hit different things: both hit messages, both hit files, both lose
 * files, or both run actions, and `plan` has none of those that `pinned` has.
 */
bool sites_differ(const struct plan *pinned, const struct plan *plan);
/* Returns whether `needed` has run an action that `plan` has not. */
bool sites_lack_action(const struct plan *needed, const struct plan *plan);
/* Returns whether `needed` has a disk error, and each one of `plan` hits another syscall or another file than that. */
bool sites_lack_disk_error(const struct plan *needed, const struct plan *plan);
/*
 * Removes from `plan` the faults that hit other messages or files than those of `pinned` do. Returns whether there were
 * any.
 */
bool sites_remove_others(const struct plan *pinned, struct plan *plan);
/*
 * Appends to `pinned` each fault of `plan` that hit a message which also matches a data= of `pinned`. `log` has the
 * messages of the run of `plan`.
 */
void sites_add_same_messages(struct plan *pinned, const struct plan *plan, const struct buf *log);
/*
 * Changes the power losses of `plan` to lose only those operations of `disks` (run_result.disks) whose files `pinned`
 * loses too. Returns whether that left out any operation.
 */
bool sites_lose_only_pinned_files(const struct plan *pinned, struct plan *plan, const struct buf *disks);
/*
 * Returns the only fault of `pinned` if it has data= or path=, and no fault of `plan` names the same message or file.
 * Otherwise returns NULL.
 */
const struct plan_entry *sites_missed(const struct plan *pinned, const struct plan *plan);
/*
 * Returns the plan's only restart if it and `pinned` fire at syscalls on different files, either both before or both
 * after their syscalls. Otherwise returns NULL.
 */
const struct plan_entry *sites_other_crash_point(const struct plan_entry *pinned, const struct plan *plan);

#endif
