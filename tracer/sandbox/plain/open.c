/* Opens files. The checks are in the order of do_open() and may_open() in fs/namei.c. */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/lookup.h"
#include "tracer/sandbox/plain/rights.h"
#include "tracer/sandbox/plain/store.h"
#include "base/io.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/source.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <unistd.h>

static bool changes(int flags)
{
	return flags & (O_ACCMODE | O_TRUNC);
}

/* No FIFO, socket or device is ever opened: that could reach a process of the host. The caller simulates FIFOs. */
static int may_open(const struct inode *n, int flags)
{
	const int mode = ((flags & O_ACCMODE) == O_WRONLY ? 0 : R_OK) | (changes(flags) ? W_OK : 0);

	if ((flags & O_DIRECTORY) && !S_ISDIR(n->mode))
		return fail_with(ENOTDIR);
	if (flags & O_PATH)
		return 0;
	if (S_ISLNK(n->mode))
		return fail_with(ELOOP);
	if (S_ISDIR(n->mode) && (changes(flags) || (flags & O_CREAT)))
		return fail_with(EISDIR);
	if (S_ISCHR(n->mode) || S_ISBLK(n->mode) || may_access(n, mode) < 0)
		return fail_with(EACCES);
	if ((flags & O_NOATIME) && !caller_owns(n))
		return fail_with(EPERM);
	return S_ISREG(n->mode) || S_ISDIR(n->mode) ? 0 : fail_with(ENXIO);
}

static int prepare(struct inode *n, int flags)
{
	return may_open(n, flags) < 0 ? -1 : changes(flags) ? store_claim(n, !(flags & O_TRUNC)) : 0;
}

/*
 * A descriptor leads to its inode through the real file's identity. So a host's file can be open under only one name at
 * a time. A second name, by a hard link or by -at, gets a copy.
 */
static int open_original(const struct place *p, int flags)
{
	struct inode *n = p->inode;
	const int fd = source_open(n->source, flags & (O_PATH | O_DIRECTORY));
	const struct inode *other;
	struct stat st;

	if (fd < 0 || kernel_calls.fstat(fd, &st) < 0) {
		close_keeping_errno(fd);
		return -1;
	}
	other = plain_inode_of(&st);
	if (other && other != n && !other->stored && descriptors_exist(other, fd)) {
		close(fd);
		return store_copy(n, true) < 0 ? -1 : store_open(p, flags);
	}
	inode_bind(n, &st);
	map_put(&plain.by_source, text_key(n->source), n);
	return fd;
}

static int create(const struct place *p, const struct inode *dir, int flags, mode_t mode)
{
	if (!S_ISDIR(dir->mode))
		return fail_with(ENOTDIR);
	return may_create_in(dir) < 0 ? -1
				      : store_create_open(p, inode_of_caller(dir, S_IFREG | (mode & ALLPERMS)), flags);
}

static int applicable(int flags)
{
	return O_CLOEXEC | (flags & O_PATH ? flags & (O_PATH | O_DIRECTORY | O_NOFOLLOW) : flags);
}

int plain_open(int dir, const char *path, const struct open_how *how)
{
	const int flags = applicable((int)how->flags);
	const bool exclusive = (flags & O_CREAT) && (flags & O_EXCL);
	const enum last_link last = exclusive ? LINK_AS_ENTRY : flags & O_NOFOLLOW ? LINK_NOFOLLOW : LINK_FOLLOW;
	struct place p;

	if (lookup_place(&p, dir, path, last, how->resolve) < 0)
		return -1;
	if ((flags & O_CREAT) && p.slash)
		return fail_with(EISDIR);
	if ((flags & O_CREAT) && !p.inode)
		return create(&p, p.dir, flags, (mode_t)how->mode);
	if (exclusive)
		return fail_with(EEXIST);
	if (place_must_exist(&p) < 0)
		return -1;
	if ((flags & O_TMPFILE) == O_TMPFILE)
		return create(&p, p.inode, flags, (mode_t)how->mode);
	if (prepare(p.inode, flags) < 0)
		return -1;
	return p.inode->stored ? store_open(&p, flags) : open_original(&p, flags);
}

int plain_reopen(int fd, int flags)
{
	struct inode *n = inode_of_fd(fd);

	flags = applicable(flags);
	if ((flags & O_TMPFILE) == O_TMPFILE)
		return plain_open(fd, ".", &(struct open_how){.flags = (unsigned)flags, .mode = S_IRUSR | S_IWUSR});
	if (n && prepare(n, flags) < 0)
		return -1;
	return changes(flags) ? store_reopen(fd, flags) : kernel_calls.reopen(fd, flags);
}
