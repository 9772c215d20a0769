/*
 * The mounts of a snapshot. A family shares one mount namespace, and an ordinary user's run changes it in two ways.
 *
 * It replaces an overlay with a new instance on the same layers (sandbox/remount.h). That is not undone: every snapshot
 * moves on to the new instance. It also binds files of /dev/simrun over the host's, such as /etc/hosts. Those are
 * unmounted before the files are restored, and the snapshot's own are mounted again afterwards.
 */
#include "kernel/abi/guest_paths.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/snapshot/state.h"
#include "tracer/roots/volume.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/parts.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/mount.h>
#include <unistd.h>

static bool mount_is_own_file(const struct sim *s, const struct mount_entry *m)
{
	return m->dev == s->vfs->dev_dev && !path_within(m->path, "/dev");
}

static bool is_overlay_instance(const struct tree *t, const struct mount_entry *m)
{
	each_in(root, &t->roots, const struct saved_root)
		if (root->upper >= 0 && !strcmp(root->top.name, m->path) && !strcmp(m->type, "overlay"))
			return true;
	return false;
}

/* Of the mounts that must stay as they are. Their order may change. */
static uint64_t hash_of_others(const struct sim *s, const struct tree *t, const struct mount_table *mounts)
{
	uint64_t sum = 0;

	for (const struct mount_entry *m = mounts->entry; m < mounts->entry + mounts->n; m++)
		if (!mount_is_own_file(s, m) && !is_overlay_instance(t, m))
			sum += path_hash(m->path) * (2 * m->id + 1);
	return sum;
}

/* Each change of the namespace is reported once to each open mountinfo file (proc_pid_mounts(5)). */
static bool has_changed(const struct tree *t)
{
	struct pollfd watch = {.fd = t->mount_watch, .events = POLLPRI};

	return poll(&watch, 1, 0) != 0;
}

int mounts_save(struct sim *s, struct tree_walk *w)
{
	struct tree *t = w->tree;
	struct mount_table mounts;
	int rc;

	if (sandbox.plain)
		return tree_save_store(w);
	if (volumes_verify(w->e) < 0)
		return -1;
	rc = mount_table_read(&mounts, sandbox.proc, w->e);
	for (const struct mount_entry *m = mounts.entry; !rc && m < mounts.entry + mounts.n; m++)
		if (mount_is_own_file(s, m))
			strvec_add(&t->own_files, m->path);
		else
			rc = tree_save_mount(w, m);
	t->other_mounts = hash_of_others(s, t, &mounts);
	mount_table_clear(&mounts);
	t->mount_watch = openat(sandbox.proc, "self/mountinfo", O_RDONLY | O_CLOEXEC);
	return !rc && t->mount_watch < 0 ? err_set(w->e, errno, "cannot open the mount table") : rc;
}

static int follow_overlay(struct saved_root *root, struct err *e)
{
	const uint64_t id = mount_id_at(AT_FDCWD, root->top.name);
	struct stat before, now;
	struct part *part;
	int view;

	if (id == root->mount_id)
		return 0;
	view = open(root->top.name, O_PATH | O_DIRECTORY | O_CLOEXEC);
	if (view < 0 || fstat(root->view, &before) < 0 || fstat(view, &now) < 0) {
		close_keeping_errno(view);
		return err_set(e, errno, "cannot open %s after a run has mounted it again", root->top.name);
	}
	alias_device(now.st_dev, before.st_dev);
	part = map_del(&sandbox.parts, root->mount_id);
	part->mount_id = root->mount_id = id;
	map_put(&sandbox.parts, id, part);
	close(root->view);
	root->view = view;
	return 0;
}

static int follow_mounts(struct sim *s, struct tree *t, struct err *e)
{
	struct mount_table mounts;
	int rc = mount_table_read(&mounts, sandbox.proc, e);

	if (!rc && hash_of_others(s, t, &mounts) != t->other_mounts)
		rc = err_set(e, 0,
			     "a run has mounted the root of a node, or changed a file that the sandbox had mounted");
	for (size_t i = mounts.n; !rc && i--;)
		if (mount_is_own_file(s, &mounts.entry[i]) && umount2(mounts.entry[i].path, MNT_DETACH) < 0)
			rc = err_set(e, errno, "cannot unmount %s", mounts.entry[i].path);
	mount_table_clear(&mounts);
	each_in(root, &t->roots, struct saved_root)
		if (!rc && root->upper >= 0)
			rc = follow_overlay(root, e);
	t->remounted = true;
	return rc;
}

static int bind_own_files(const struct tree *t, struct err *e)
{
	for (size_t i = 0; i < t->own_files.n; i++) {
		const char *path = t->own_files.v[i];
		char *own = xasprintf(SIMRUN_DEV "%s", strrchr(path, '/'));
		const int rc = mount(own, path, NULL, MS_BIND, NULL);

		free(own);
		if (rc < 0)
			return err_set(e, errno, "cannot mount %s again", path);
	}
	return 0;
}

int mounts_restore(struct sim *s, struct tree_walk *w)
{
	const bool changed = !sandbox.plain && has_changed(w->tree);

	if ((changed && follow_mounts(s, w->tree, w->e) < 0) || tree_restore(w) < 0 ||
	    (changed && bind_own_files(w->tree, w->e) < 0) || (!sandbox.plain && volumes_verify(w->e) < 0))
		return -1;
	if (changed)
		has_changed(w->tree); /* by this function */
	return 0;
}
