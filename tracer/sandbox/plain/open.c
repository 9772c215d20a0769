/* Opens files. The checks are in the order of do_open() and may_open() in fs/namei.c. */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/binds.h"
#include "tracer/sandbox/plain/lookup.h"
#include "tracer/sandbox/plain/programs.h"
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

/* A read-only mount refuses a truncation before the permission check, and other writes after it. */
static int prepare(struct inode *n, const struct bind *bind, int flags)
{
	if (S_ISREG(n->mode) && (flags & O_TRUNC) && !(flags & O_DIRECTORY) && bind_may_write(bind) < 0)
		return -1;
	if (may_open(n, flags) < 0)
		return -1;
	if (!changes(flags))
		return 0;
	if (program_is_busy(n))
		return fail_with(ETXTBSY);
	return bind_may_write(bind) < 0 ? -1 : store_claim(n, !(flags & O_TRUNC));
}

static int open_original(struct inode *n, int flags)
{
	const int fd = source_open(n->source, flags & (O_PATH | O_DIRECTORY));
	struct stat st;

	if (fd < 0 || kernel_calls.fstat(fd, &st) < 0) {
		close_keeping_errno(fd);
		return -1;
	}
	inode_bind(n, &st);
	source_opened(n);
	return fd;
}

static int create(const struct place *p, const struct inode *dir, int flags, mode_t mode)
{
	struct inode *n;
	int fd;

	if (!S_ISDIR(dir->mode))
		return fail_with(ENOTDIR);
	if (bind_may_write(p->bind) < 0 || may_create_in(dir) < 0)
		return -1;
	n = inode_of_caller(dir, S_IFREG | (mode & ALLPERMS));
	fd = store_create_open(p, n, flags);
	return fd < 0 ? -1 : descriptor_label(fd, n, p->bind);
}

/* Opens the file of `fd` again, as if it had been reached through `bind`. */
static int reopen_through(int fd, const struct bind *bind, int flags)
{
	struct inode *n = inode_of_fd(fd);

	if (n && prepare(n, bind, flags) < 0)
		return -1;
	return descriptor_label(changes(flags) ? store_reopen(fd, flags) : kernel_calls.reopen(fd, flags), n, bind);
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
	if (is_bound_file(&p))
		return reopen_through(p.bind->fd, p.bind, flags & ~(O_CREAT | O_NOFOLLOW));
	if (prepare(p.inode, p.bind, flags) < 0)
		return -1;
	return descriptor_label(p.inode->stored ? store_open(&p, flags) : open_original(p.inode, flags), p.inode,
				p.bind);
}

int plain_reopen(int fd, int flags)
{
	flags = applicable(flags);
	if ((flags & O_TMPFILE) == O_TMPFILE)
		return plain_open(fd, ".", &(struct open_how){.flags = (unsigned)flags, .mode = S_IRUSR | S_IWUSR});
	return reopen_through(fd, descriptor_bind(fd), flags);
}
