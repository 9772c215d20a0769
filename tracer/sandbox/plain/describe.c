/* Answers questions about files. */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/binds.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/lookup.h"
#include "tracer/sandbox/plain/rights.h"
#include "tracer/sandbox/plain/store.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/source.h"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

static void show_as(const struct inode *n, struct stat *real)
{
	if (n) {
		inode_show(n, real);
	} else if (plain.root && real->st_dev == plain.memfd_dev) {
		real->st_uid = sandbox.uid;
		real->st_gid = sandbox.gid;
	}
}

void plain_show(struct stat *real)
{
	show_as(plain_inode_of(real), real);
}

int plain_fstat(int fd, struct stat *st)
{
	if (kernel_calls.fstat(fd, st) < 0)
		return -1;
	show_as(inode_of_real_fd(fd, st), st);
	return 0;
}

int plain_stat(int dir, const char *path, struct stat *st, int flags)
{
	struct place p;

	if (!*path && (flags & AT_EMPTY_PATH))
		return plain_fstat(dir, st);
	if (lookup_place(&p, dir, path, flags & AT_SYMLINK_NOFOLLOW ? LINK_NOFOLLOW : LINK_FOLLOW, 0) < 0 ||
	    place_must_exist(&p) < 0)
		return -1;
	if (is_bound_file(&p))
		return plain_fstat(p.bind->fd, st);
	if ((p.inode->stored ? store_stat(&p, st) : source_stat(p.inode->source, st)) < 0)
		return -1;
	inode_show(p.inode, st);
	return 0;
}

int plain_access(int fd, int mode)
{
	const struct inode *n = inode_of_fd(fd);

	if (!n)
		return kernel_calls.access(fd, mode);
	if (may_access(n, mode) < 0)
		return -1;
	return (mode & W_OK) && !S_ISFIFO(n->mode) && !S_ISSOCK(n->mode) ? bind_may_write(descriptor_bind(fd)) : 0;
}

unsigned plain_rights(int fd)
{
	const struct file_caller caller = sandbox.caller;
	unsigned rights = 0;

	sandbox.caller = (struct file_caller){.uid = sandbox.uid, .gid = sandbox.gid};
	for (int right = X_OK; right <= R_OK; right <<= 1)
		rights |= plain_access(fd, right) && errno != EROFS ? 0 : right;
	sandbox.caller = caller;
	return rights;
}

ssize_t plain_read_link(int fd, char *out, size_t size)
{
	const struct inode *n = inode_of_fd(fd);

	if (!n || !n->target)
		return kernel_calls.read_link(fd, out, size);
	size = strnlen(n->target, size);
	memcpy(out, n->target, size);
	return (ssize_t)size;
}

int plain_list(struct vdir *out, int fd)
{
	struct inode *dir = inode_of_fd(fd);

	if (!dir || dir->removed)
		return -ENOENT;
	if (entries_list(dir, out) < 0)
		return -errno;
	vdir_add(out, ".", DT_DIR, dir->ino);
	vdir_add(out, "..", DT_DIR, dir->parent->dev == dir->dev ? dir->parent->ino : dir->ino);
	return 0;
}

uint64_t plain_mount_id(int dir, const char *name)
{
	struct place p = {.inode = inode_of_fd(dir), .bind = descriptor_bind(dir)};

	if ((*name && lookup_place(&p, dir, name, LINK_NOFOLLOW, 0) < 0) || !p.inode)
		return 0;
	return p.inode->dev ^ (uintptr_t)p.bind;
}

bool plain_is_on_host(int fd)
{
	const struct inode *n = inode_of_fd(fd);

	return n && !n->stored && !plain.recorded;
}

const char *plain_take_warning(void)
{
	const char *warning = plain.warning;

	plain.warning = NULL;
	return warning;
}

bool plain_was_renamed(int fd)
{
	const struct inode *n = inode_of_fd(fd);

	return n && n->source && n->renamed;
}
