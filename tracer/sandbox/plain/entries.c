/* Makes, removes and renames entries. The checks are in the order of fs/namei.c. */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/binds.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/lookup.h"
#include "tracer/sandbox/plain/rights.h"
#include "tracer/sandbox/plain/store.h"
#include "base/mem.h"
#include "tracer/sandbox/parts.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

/* filename_create() */
static int find_free_place(struct place *p, int dir, const char *path, bool for_dir)
{
	if (lookup_place(p, dir, path, LINK_AS_ENTRY, 0) < 0)
		return -1;
	if (p->inode)
		return fail_with(EEXIST);
	return (p->slash && !for_dir) || p->dir->removed ? fail_with(ENOENT) : bind_may_write(p->bind);
}

int plain_make(int dir, const char *path, mode_t mode, const char *target)
{
	struct inode *n;
	struct place p;

	if (find_free_place(&p, dir, path, S_ISDIR(mode)) < 0 || may_create_in(p.dir) < 0)
		return -1;
	n = inode_of_caller(p.dir, mode);
	n->target = target ? xstrdup(target) : NULL;
	return store_create(&p, n);
}

/* As with fs.protected_hardlinks=1, which distributions set. */
static bool may_link(const struct inode *n)
{
	const bool sets_id = (n->mode & S_ISUID) || ((n->mode & S_ISGID) && (n->mode & S_IXGRP));

	return caller_owns(n) || (S_ISREG(n->mode) && !sets_id && !may_access(n, R_OK | W_OK));
}

int plain_link(int fd, int dir, const char *path)
{
	struct inode *n = inode_of_fd(fd);
	struct place p;

	if (find_free_place(&p, dir, path, false) < 0)
		return -1;
	if (!n || n->dev != p.dir->dev || descriptor_bind(fd) != p.bind)
		return fail_with(EXDEV);
	if (!may_link(n))
		return fail_with(EPERM);
	if (may_create_in(p.dir) < 0)
		return -1;
	return S_ISDIR(n->mode) ? fail_with(EPERM) : store_link(fd, n, &p);
}

/* may_delete() */
static int may_remove_as(const struct place *p, bool as_dir)
{
	if (may_remove(p) < 0)
		return -1;
	if (as_dir != S_ISDIR(p->inode->mode))
		return fail_with(as_dir ? ENOTDIR : EISDIR);
	return p->inode->dev == p->dir->dev && !p->inode->covered ? 0 : fail_with(EBUSY);
}

static int must_be_empty(struct inode *n)
{
	struct vdir names = {0};
	const int rc = S_ISDIR(n->mode) ? entries_list(n, &names) : 0;
	const bool empty = !names.n;

	vdir_clear(&names);
	return rc < 0 || empty ? rc : fail_with(ENOTEMPTY);
}

int plain_unlink(int dir, const char *path, int flags)
{
	const bool as_dir = flags & AT_REMOVEDIR;
	struct place p;

	if (lookup_place(&p, dir, path, LINK_AS_ENTRY, 0) < 0)
		return -1;
	if (vdir_is_dots(p.name))
		return fail_with(!as_dir ? EISDIR : p.name[1] ? ENOTEMPTY : EINVAL);
	if (bind_may_write(p.bind) < 0)
		return -1;
	if (!p.inode)
		return fail_with(ENOENT);
	if (p.slash && !as_dir)
		return fail_with(S_ISDIR(p.inode->mode) ? EISDIR : ENOTDIR);
	return may_remove_as(&p, as_dir) < 0 || must_be_empty(p.inode) < 0 ? -1 : store_remove(&p);
}

/* do_renameat2(). Returns an errno, or 0. */
static int error_of_names(const struct place *from, const struct place *to, unsigned flags)
{
	const bool exchange = flags & RENAME_EXCHANGE;

	if (from->dir->dev != to->dir->dev || from->bind != to->bind)
		return EXDEV;
	if (vdir_is_dots(from->name) || vdir_is_dots(to->name))
		return EBUSY;
	if (bind_may_write(from->bind) < 0)
		return EROFS;
	if (!from->inode || (exchange && !to->inode) || to->dir->removed)
		return ENOENT;
	if (to->inode && (flags & RENAME_NOREPLACE))
		return EEXIST;
	if ((from->slash && !S_ISDIR(from->inode->mode)) ||
	    (to->slash && !S_ISDIR((exchange ? to : from)->inode->mode)))
		return ENOTDIR;
	if (inode_is_within(to->dir, from->inode))
		return EINVAL;
	if (to->inode && inode_is_within(from->dir, to->inode))
		return exchange ? EINVAL : ENOTEMPTY;
	return 0;
}

/*
 * An ordinary user cannot rename a host's directory in the other sandbox. Allowing it here would make runs that do not
 * replay there.
 */
static int may_move(const struct place *p, const struct inode *to_dir)
{
	if (!S_ISDIR(p->inode->mode))
		return 0;
	if (p->dir != to_dir && may_access(p->inode, W_OK) < 0) /* its ".." changes */
		return -1;
	return sandbox.uid && p->inode->source ? fail_with(EXDEV) : 0;
}

/* vfs_rename() */
static int may_rename(const struct place *from, const struct place *to, bool exchange)
{
	if (may_remove_as(from, S_ISDIR(from->inode->mode)) < 0)
		return -1;
	if (!to->inode)
		return may_create_in(to->dir) < 0 ? -1 : may_move(from, to->dir);
	if (may_remove_as(to, S_ISDIR((exchange ? to : from)->inode->mode)) < 0 || may_move(from, to->dir) < 0)
		return -1;
	return exchange ? may_move(to, from->dir) : must_be_empty(to->inode);
}

int plain_rename(int from_dir, const char *from_path, int to_dir, const char *to_path, unsigned flags)
{
	const bool exchange = flags & RENAME_EXCHANGE;
	struct place from, to;
	int error;

	if (lookup_place(&from, from_dir, from_path, LINK_AS_ENTRY, 0) < 0 ||
	    lookup_place(&to, to_dir, to_path, LINK_AS_ENTRY, 0) < 0)
		return -1;
	error = error_of_names(&from, &to, flags);
	if (error)
		return fail_with(error);
	if (to.inode && to.inode->ino == from.inode->ino)
		return 0;
	return may_rename(&from, &to, exchange) < 0 ? -1 : store_rename(&from, &to, exchange);
}
