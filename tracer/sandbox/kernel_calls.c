/* files.h in the sandbox with namespaces. The supervisor stands in the guests' mounts, so the kernel does the work. */
#include "tracer/sandbox/file_calls.h"

#include "base/io.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/substitute.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <unistd.h>

/* Unlike openat2(2), openat(2) ignores flags that do not apply. */
static int open_path(int dir, const char *path, const struct open_how *how)
{
	if (!how->resolve)
		return openat(dir, path, (int)how->flags, (mode_t)how->mode);
	return (int)syscall(SYS_openat2, dir, path, how, sizeof *how);
}

static int duplicate(int fd)
{
	return fcntl(fd, F_DUPFD_CLOEXEC, 3);
}

static int check_access(int fd, int mode)
{
	return (int)syscall(SYS_faccessat2, fd, "", mode, AT_EMPTY_PATH | AT_EACCESS);
}

static ssize_t read_link(int fd, char *out, size_t size)
{
	return readlinkat(fd, "", out, size);
}

/* A tmpfs has no extents. */
static bool has_extents(int fd)
{
	struct fiemap m = {.fm_length = UINT64_MAX};

	return !ioctl(fd, FS_IOC_FIEMAP, &m);
}

static const char *same_path(const char *real)
{
	return real;
}

static int make(int dir, const char *path, mode_t mode, const char *target)
{
	if (S_ISLNK(mode))
		return symlinkat(target, dir, path);
	return S_ISDIR(mode) ? mkdirat(dir, path, mode & ALLPERMS) : mknodat(dir, path, mode, 0);
}

/* Through /proc: AT_EMPTY_PATH would need a capability. */
static int link_file(int fd, int dir, const char *path)
{
	return linkat(sandbox.proc, proc_path(fd, "").text, dir, path, AT_SYMLINK_FOLLOW);
}

static int bind_mount(int source, const char *path, bool read_only)
{
	struct mount_attr attr = {.attr_set = read_only ? MOUNT_ATTR_RDONLY : 0};
	const int tree = open_tree(source, "", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_EMPTY_PATH);
	const bool mounted = tree >= 0 && !mount_setattr(tree, "", AT_EMPTY_PATH, &attr, sizeof attr) &&
			     !move_mount(tree, "", AT_FDCWD, path, MOVE_MOUNT_F_EMPTY_PATH);

	close_keeping_errno(tree);
	return mounted ? 0 : -1;
}

static int set_mode(int fd, mode_t mode)
{
	return fchmodat(sandbox.proc, proc_path(fd, "").text, mode, 0);
}

static int set_owner(int fd, uid_t uid, gid_t gid)
{
	return fchownat(fd, "", uid, gid, AT_EMPTY_PATH);
}

static int set_times(int fd, const struct timespec times[2])
{
	return utimensat(fd, "", times, AT_EMPTY_PATH);
}

/* This reaches the descriptor's own file, whatever has become of its name. It needs the host's /proc at its place. */
static ssize_t xattr_through_proc(int fd, const struct xattr_call *x)
{
	char path[32];

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	if (x->op == XATTR_GET)
		return getxattr(path, x->name, x->value, x->size);
	if (x->op == XATTR_LIST)
		return listxattr(path, x->value, x->size);
	return x->op == XATTR_REMOVE ? removexattr(path, x->name)
				     : setxattr(path, x->name, x->value, x->size, x->flags);
}

/* The syscalls for descriptors refuse one with O_PATH. */
static ssize_t xattr(int fd, const struct xattr_call *x)
{
	const bool by_path = fcntl(fd, F_GETFL) & O_PATH;
	char path[PATH_MAX];

	if (by_path && sandbox.plain)
		return xattr_through_proc(fd, x);
	if (by_path && path_of_fd(fd, path) < 0) {
		errno = ENOENT;
		return -1;
	}
	if (x->op == XATTR_GET)
		return by_path ? lgetxattr(path, x->name, x->value, x->size)
			       : fgetxattr(fd, x->name, x->value, x->size);
	if (x->op == XATTR_LIST)
		return by_path ? llistxattr(path, x->value, x->size) : flistxattr(fd, x->value, x->size);
	if (x->op == XATTR_REMOVE)
		return by_path ? lremovexattr(path, x->name) : fremovexattr(fd, x->name);
	return by_path ? lsetxattr(path, x->name, x->value, x->size, x->flags)
		       : fsetxattr(fd, x->name, x->value, x->size, x->flags);
}

const struct file_calls kernel_calls = {
	.open = open_path,
	.reopen = reopen_fd,
	.dup = duplicate,
	.stat = fstatat,
	.fstat = fstat,
	.access = check_access,
	.rights = original_rights,
	.read_link = read_link,
	.list = vdir_read,
	.mount_id = mount_id_at,
	.is_on_host = has_extents,
	.path_of = path_of_fd,
	.getcwd = getcwd,
	.shown_path = same_path,
	.make = make,
	.link = link_file,
	.unlink = unlinkat,
	.rename = renameat2,
	.bind_mount = bind_mount,
	.chmod = set_mode,
	.chown = set_owner,
	.set_times = set_times,
	.xattr = xattr,
};
