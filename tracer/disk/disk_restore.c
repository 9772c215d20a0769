/*
 * Names as they are after a loss of power. The model says for each entry of a directory which inode it stood for (now) and
 * which it stands for (then). What must go from its place is moved out of the way under a name that no guest sees, since no
 * guest runs meanwhile; then every entry gets what belongs there: from where it was put, by a link, or, when its last name had
 * been removed, made anew from the inode that is held; what remains out of the way is removed.
 */
#include "tracer/disk/disk_int.h"

#include "base/io.h"
#include "base/mem.h"
#include "run/behaviour.h"
#include "tracer/sandbox/acting_root.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/entries.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

/* Something out of the way. */
struct aside {
	struct dnode *node, *dir;
	char name[32];
};

struct restoring {
	struct disks *d;
	struct disk_crash *c;
	struct aside *aside;
	size_t naside;
	bool *placed;     /* by entry */
};

static bool stands_at(const struct dnode *n, const struct dnode *dir, const char *name)
{
	struct stat st;

	return !view_fstatat(dir->path_fd, name, &st, AT_SYMLINK_NOFOLLOW) && inodes_key(st.st_dev, st.st_ino) == n->key;
}

static void put_aside(struct restoring *r, const struct disk_entry *e)
{
	struct dnode *n = dnode_of(r->d, e->now), *dir = dnode_of(r->d, e->dir);
	struct aside *a = &r->aside[r->naside];

	if (!n || !dir || !stands_at(n, dir, e->name))
		return; /* somebody else has changed it since */
	snprintf(a->name, sizeof a->name, ".simrun-aside-%zu", r->naside);
	if (sandbox_renameat(r->d->s, dir->path_fd, e->name, dir->path_fd, a->name, 0) < 0) {
		sim_warn(r->d->s, "cannot roll back a directory entry: %s", strerror(errno));
		return;
	}
	a->node = n;
	a->dir = dir;
	n->spot = dir;
	n->lost_name = true;
	memcpy(n->spot_name, a->name, sizeof n->spot_name);
	r->naside++;
}

/* ---- making an inode anew ---- */

static void copy_bytes(int from, int to)
{
	struct stat st;
	off_t at = 0;

	if (view_fstat(from, &st) < 0 || ftruncate(to, st.st_size) < 0)
		BUG("cannot make a file anew: %s", strerror(errno));
	while (at < st.st_size) {
		off_t data = lseek(from, at, SEEK_DATA), hole = data < 0 ? -1 : lseek(from, data, SEEK_HOLE);
		if (data < 0)
			break;
		for (at = data; at < hole;) {
			char b[65536];
			ssize_t n = pread(from, b, MIN(sizeof b, (size_t)(hole - at)), at);
			if (n <= 0 || pwrite(to, b, (size_t)n, at) != n)
				BUG("cannot make a file anew: %s", strerror(errno));
			at += n;
		}
	}
}

static void copy_xattrs(int from, int to)
{
	char names[4096], value[65536];
	struct xattr_call x = {.op = XATTR_LIST, .value = names, .size = sizeof names};
	ssize_t n = from >= 0 && to >= 0 ? view_xattr(from, &x) : 0;

	for (ssize_t at = 0; at < n; at += (ssize_t)strlen(names + at) + 1) {
		ssize_t len;

		x = (struct xattr_call){.op = XATTR_GET, .value = value, .size = sizeof value};
		snprintf(x.name, sizeof x.name, "%.*s", XATTR_NAME_MAX, names + at);
		len = view_xattr(from, &x);
		x.op = XATTR_SET;
		x.size = (size_t)len;
		if (len >= 0 && strncmp(names + at, "trusted.overlay.", 16) && strncmp(names + at, "user.overlay.", 13))
			view_xattr(to, &x);
	}
}

static int copy_file_anew(struct sim *s, const struct dnode *n, int dir, const char *name)
{
	int fd = view_openat(dir, name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
	int from = n->rw_fd >= 0 ? view_dup(n->rw_fd) : vfs_reopen(s, n->path_fd, O_RDONLY);
	int rc = fd < 0 || from < 0 ? -1 : 0;

	if (!rc) {
		if (bigfile_fill_fd(s, from, 0, UINT64_MAX))
			BUG("cannot recreate a file: its data is unavailable");
		copy_bytes(from, fd);
		copy_xattrs(from, fd);
	}
	if (fd >= 0)
		close(fd);
	if (from >= 0)
		close(from);
	return rc;
}

static int make_dir_anew(struct sim *s, const struct dnode *n, int dir, const char *name, mode_t mode)
{
	int from, to;

	if (sandbox_mkdirat(s, dir, name, mode & 07777) < 0)
		return -1;
	from = vfs_reopen(s, n->path_fd, O_RDONLY | O_DIRECTORY);
	to = view_openat(dir, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC, 0);
	copy_xattrs(from, to);
	if (from >= 0)
		close(from);
	if (to >= 0)
		close(to);
	return 0;
}

static int make_link_anew(const struct dnode *n, int dir, const char *name)
{
	char target[PATH_MAX];
	ssize_t len = view_readlink(n->path_fd, target, sizeof target - 1);

	if (len < 0)
		return -1;
	target[len] = 0;
	return view_symlinkat(target, dir, name);
}

/* A new inode as n was, at this place. A descriptor of O_PATH, or -1. */
static int make_anew(struct restoring *r, const struct dnode *n, int dir, const char *name)
{
	struct sim *s = r->d->s;
	struct stat st, made;
	int fd, rc;

	if (view_fstat(n->path_fd, &st) < 0)
		return -1;
	if (S_ISDIR(n->mode))
		rc = make_dir_anew(s, n, dir, name, st.st_mode);
	else if (S_ISLNK(n->mode))
		rc = make_link_anew(n, dir, name);
	else if (S_ISREG(n->mode))
		rc = copy_file_anew(s, n, dir, name);
	else
		rc = view_mknodat(dir, name, st.st_mode);
	fd = rc < 0 ? -1 : view_openat(dir, name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
	if (fd < 0)
		return -1;
	/* EINVAL: the owner or group is not mapped in an ordinary user's namespace. */
	if ((view_chown(fd, st.st_uid, st.st_gid) < 0 && errno != EINVAL) ||
	    (!S_ISLNK(n->mode) && view_chmod(fd, st.st_mode & 07777) < 0))
		sim_warn(s, "cannot set the owner or mode of a restored file: %s", strerror(errno));
	if (view_fstat(fd, &made) < 0)
		return fd;
	inodes_touch(&s->vfs->inodes, &made, TOUCH_CREATED, vfs_now(s));
	if (run_has(s->cfg, BEHAVIOUR_RESTORED_INODES))
		inodes_restored(&s->vfs->inodes, &made, n->key);
	acting_root_restored(&made, &st);
	return fd;
}

/* ---- putting things in their places ---- */

static void place(struct restoring *r, size_t i);

/* A directory that was removed comes back first, when it does. */
static bool directory_is_there(struct restoring *r, const struct dnode *dir)
{
	for (size_t i = 0; dir->removed && i < r->c->nentries; i++)
		if (r->c->entry[i].then == dir->id && !r->placed[i])
			place(r, i);
	return !dir->removed;
}

static bool link_entry(int from_dir, const char *from, int dir, const char *name)
{
	const int fd = view_openat(from_dir, from, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
	const bool linked = fd >= 0 && !view_link(fd, dir, name);

	close_keeping_errno(fd);
	return linked;
}

static bool from_aside(struct sim *s, struct dnode *n, const struct dnode *dir, const char *name)
{
	if (!n->spot)
		return false;
	if (!S_ISDIR(n->mode))
		return link_entry(n->spot->path_fd, n->spot_name, dir->path_fd, name);
	if (sandbox_renameat(s, n->spot->path_fd, n->spot_name, dir->path_fd, name, 0) < 0)
		return false;
	n->spot = NULL;
	return true;
}

static void place(struct restoring *r, size_t i)
{
	const struct disk_entry *e = &r->c->entry[i];
	struct dnode *n = dnode_of(r->d, e->then), *dir = dnode_of(r->d, e->dir);
	int fd;

	r->placed[i] = true;
	if (!n || !dir || !directory_is_there(r, dir) || view_has_entry(dir->path_fd, e->name))
		return;
	if (from_aside(r->d->s, n, dir, e->name))
		return;
	if (!S_ISDIR(n->mode) && !view_link(n->path_fd, dir->path_fd, e->name))
		return;
	if (S_ISDIR(n->mode) && !n->removed)
		return; /* it stands elsewhere; a directory has one name */
	fd = make_anew(r, n, dir->path_fd, e->name);
	if (fd < 0)
		sim_warn(r->d->s, "cannot restore a file: %s", strerror(errno));
	else
		dnode_become(r->d, n, fd);
}

/* ---- removing ---- */

static void remove_entry(struct disks *d, int parent, const char *name, const struct stat *st)
{
	if (sandbox_unlinkat(d->s, parent, name, S_ISDIR(st->st_mode) ? AT_REMOVEDIR : 0) < 0)
		sim_warn(d->s, "cannot roll back a directory entry: %s", strerror(errno));
	else if (S_ISDIR(st->st_mode) || st->st_nlink <= 1)
		vfs_unlinked(d->s, st);
	else
		inodes_lost_name(&d->s->vfs->inodes, st->st_dev, st->st_ino);
}

static void remove_tree(struct disks *d, int parent, const char *name)
{
	struct vdir names = {0};
	struct stat st;
	int dir;

	if (view_fstatat(parent, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return;
	dir = S_ISDIR(st.st_mode) ? view_openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC, 0) : -1;
	if (dir >= 0)
		view_list(&names, dir);
	for (size_t i = 0; i < names.n; i++)
		if (!vdir_is_dots(vdir_name(&names, i)))
			remove_tree(d, dir, vdir_name(&names, i));
	vdir_clear(&names);
	close_keeping_errno(dir);
	remove_entry(d, parent, name, &st);
}

static void remove_asides(struct restoring *r)
{
	for (size_t i = 0; i < r->naside; i++) {
		struct aside *a = &r->aside[i];
		if (a->node->spot && S_ISDIR(a->node->mode))
			a->node->removed = true;
		if (!S_ISDIR(a->node->mode) || a->node->spot)
			remove_tree(r->d, a->dir->path_fd, a->name);
		a->node->spot = NULL;
	}
}

static void take_restored_name(struct disks *d, const struct disk_entry *e)
{
	struct dnode *n = dnode_of(d, e->then), *dir = dnode_of(d, e->dir);
	int fd;

	if (!n || !dir || !n->lost_name || !stands_at(n, dir, e->name))
		return;
	fd = view_openat(dir->path_fd, e->name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
	if (fd >= 0)
		dnode_take_name(d, n, fd);
	close_keeping_errno(fd);
}

void disk_restore_names(struct disks *d, struct disk_crash *c)
{
	struct restoring r = {.d = d, .c = c};
	struct elevation el;

	disk_elevate(&el);
	d->s->vfs->lookups.moved++;
	r.aside = xcalloc(c->nentries + 1, sizeof *r.aside);
	r.placed = xcalloc(c->nentries + 1, sizeof *r.placed);
	for (size_t i = 0; i < c->nentries; i++)
		if (c->entry[i].now != c->entry[i].then)
			put_aside(&r, &c->entry[i]);
	for (size_t i = 0; i < c->nentries; i++)
		if (c->entry[i].now != c->entry[i].then && !r.placed[i])
			place(&r, i);
	remove_asides(&r);
	for (size_t i = 0; i < c->nentries; i++)
		take_restored_name(d, &c->entry[i]);
	elevation_end(&el);
	free(r.placed);
	free(r.aside);
}
