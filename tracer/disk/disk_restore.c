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
	struct map first_entry; /* by dnode.id: 1 + the index of the first entry that the file belongs at */
};

static void put_aside(struct restoring *r, const struct disk_entry *e)
{
	struct dnode *n = dnode_of(r->d, e->now), *dir = dnode_of(r->d, e->dir);
	struct aside *a = &r->aside[r->naside];

	if (!n || !dir || dnode_fd(r->d, n) < 0 || !dnode_stands_at(r->d, n, dir, e->name))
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

/* Creates the entry `name` with the type and the contents of the copy. Returns 0, or -1 with errno. */
static int create_from(struct disks *d, const struct file_copy *c, int dir, const char *name)
{
	const mode_t mode = c->st.st_mode;
	int fd;

	if (S_ISLNK(mode))
		return view_symlinkat(c->target ?: "", dir, name);
	if (!S_ISDIR(mode) && !S_ISREG(mode))
		return view_mknodat(dir, name, mode);
	if (S_ISDIR(mode) && sandbox_mkdirat(d->s, dir, name, mode & 07777) < 0)
		return -1;
	fd = S_ISDIR(mode) ? view_openat(dir, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC, 0)
			   : view_openat(dir, name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return -1;
	file_copy_fill(d, c, fd);
	return close(fd);
}

/* A new inode as n was, at this place. A descriptor of O_PATH, or -1. */
static int make_anew(struct restoring *r, struct dnode *n, int dir, const char *name)
{
	struct sim *s = r->d->s;
	const int old = dnode_fd(r->d, n);
	struct file_copy *copy = n->copy ?: file_copy_new(r->d, old, false);
	struct stat st, made;
	int fd, rc;

	if (!copy)
		return -1;
	st = copy->st;
	rc = create_from(r->d, copy, dir, name);
	if (copy != n->copy)
		file_copy_free(copy);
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
	const size_t first = map_count(&r->first_entry, dir->id);

	for (size_t i = first - 1; first && dir->removed && i < r->c->nentries; i++)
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

static bool from_aside(struct disks *d, struct dnode *n, struct dnode *dir, const char *name)
{
	int from, to;

	if (!n->spot)
		return false;
	from = dnode_fd(d, n->spot);
	to = dnode_fd(d, dir);
	if (!S_ISDIR(n->mode))
		return link_entry(from, n->spot_name, to, name);
	if (dnode_fd(d, n) < 0 || sandbox_renameat(d->s, from, n->spot_name, to, name, 0) < 0)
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
	if (!n || !dir || !directory_is_there(r, dir) || view_has_entry(dnode_fd(r->d, dir), e->name))
		return;
	if (from_aside(r->d, n, dir, e->name) ||
	    (!S_ISDIR(n->mode) && dnode_fd(r->d, n) >= 0 && !view_link(n->path_fd, dir->path_fd, e->name))) {
		dnode_note_link(r->d, n, dir, e->name);
		return;
	}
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
	struct dnode *n = map_get(&d->by_key, inodes_key(st->st_dev, st->st_ino));

	if (n && dnode_fd(d, n) >= 0)
		dnode_check_later(d, n);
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
		if (!S_ISDIR(a->node->mode) || a->node->spot) {
			const int dir = view_dup(dnode_fd(r->d, a->dir)); /* a large tree would park the directory */

			remove_tree(r->d, dir, a->name);
			close_keeping_errno(dir);
		}
		a->node->spot = NULL;
	}
}

static void take_restored_name(struct disks *d, const struct disk_entry *e)
{
	struct dnode *n = dnode_of(d, e->then), *dir = dnode_of(d, e->dir);
	int fd;

	if (!n || !dir || !n->lost_name || n->copy || !dnode_stands_at(d, n, dir, e->name))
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
	for (size_t i = c->nentries; i > 0; i--)
		map_put(&r.first_entry, c->entry[i - 1].then, (void *)i);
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
	map_clear(&r.first_entry);
	free(r.placed);
	free(r.aside);
}
