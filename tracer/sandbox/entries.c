#include "tracer/sandbox/entries.h"

#include "base/io.h"
#include "tracer/sandbox/acting_root.h"
#include "tracer/sandbox/copy_up.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/mounts/no_xattr.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/substitute.h"
#include "tracer/sandbox/vdir.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mount.h>
#include <unistd.h>

/* The sandbox's mount on dir/name, if the host has none there. Preserves errno. */
static struct part *own_mount(int dir, const char *name, enum part_kind kind)
{
	const int error = errno;
	struct part *p = part_at(dir, name);

	if (p && (p->kind != kind || p->mount_point || p == part_at(dir, "")))
		p = NULL;
	errno = error;
	return p;
}

/* Also the earlier instances of an overlay, which lie below the present one. */
static bool unmount(struct part *p, int dir, const char *name)
{
	char parent[PATH_MAX], path[2 * PATH_MAX];

	if (path_of_fd(dir, parent) < 0)
		return false;
	snprintf(path, sizeof path, "%s/%s", parent, name);
	do
		if (umount2(path, MNT_DETACH | UMOUNT_NOFOLLOW) < 0)
			return false;
	while (mount_id_at(dir, name) != mount_id_at(dir, ""));
	part_remove(p);
	return true;
}

/* After EBUSY: unmounts an overlay on an entry of a rebuilt directory, if it is empty. Otherwise false with errno. */
static bool unmount_if_empty(int dir, const char *name)
{
	struct part *p = own_mount(dir, name, PART_OVERLAY);
	struct vdir list = {0};
	int fd, rc;

	if (!p)
		return false;
	fd = openat(dir, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	rc = fd < 0 ? -errno : vdir_read(&list, fd);
	close_keeping_errno(fd);
	if (!rc && list.n > 2)
		rc = -ENOTEMPTY;
	vdir_clear(&list);
	errno = -rc;
	return !rc && unmount(p, dir, name);
}

static bool copy_up_entry(struct sim *s, int dir, const char *name)
{
	const int error = errno;
	int fd = open_below(dir, name);
	bool again;

	errno = error;
	again = fd >= 0 && copy_up_after_error(s, fd);
	close_keeping_errno(fd);
	return again;
}

/* After EBUSY: turns a bound file of a rebuilt directory into a plain one. */
static bool unbind_file(struct sim *s, int dir, const char *name)
{
	if (errno != EBUSY || !own_mount(dir, name, PART_FILE))
		return false;
	errno = EROFS;
	return copy_up_entry(s, dir, name);
}

int sandbox_mkdirat(struct sim *s, int dir, const char *name, mode_t mode)
{
	if (sandbox.plain)
		return view_mkdirat(dir, name, mode);
	if (!WITH_COPY_UP(s, dir, mkdirat(dir, name, mode)))
		return 0;
	return errno == EIO ? no_xattr_mkdir(s, dir, name, mode) : -1;
}

int sandbox_unlinkat(struct sim *s, int dir, const char *name, int flags)
{
	struct part *file;

	if (sandbox.plain)
		return view_unlinkat(dir, name, flags);
	if (!WITH_COPY_UP(s, dir, unlinkat(dir, name, flags)))
		return 0;
	if (errno == EIO && (flags & AT_REMOVEDIR))
		return no_xattr_rmdir(s, dir, name);
	if (errno != EBUSY)
		return -1;
	file = own_mount(dir, name, PART_FILE);
	return (file ? unmount(file, dir, name) : unmount_if_empty(dir, name)) ? unlinkat(dir, name, flags) : -1;
}

static bool repair_rename(struct sim *s, int from_dir, const char *from, int to_dir, const char *to, unsigned flags)
{
	const bool exchange = flags & RENAME_EXCHANGE;

	if (errno == EROFS)
		return copy_up_after_error(s, to_dir);
	if (errno == EOVERFLOW)
		return copy_up_entry(s, from_dir, from) || copy_up_after_error(s, to_dir) ||
		       (exchange && copy_up_entry(s, to_dir, to));
	if (errno == EIO) /* the directory that is to be replaced holds whiteouts */
		return !exchange && !no_xattr_rmdir(s, to_dir, to);
	if (errno != EBUSY)
		return false;
	if (own_mount(from_dir, from, PART_OVERLAY) || (exchange && own_mount(to_dir, to, PART_OVERLAY))) {
		errno = EXDEV; /* as for every directory of the host: callers copy it */
		return false;
	}
	if (unbind_file(s, from_dir, from))
		return true;
	/* The destination may be unmounted only if the source is no obstacle. */
	if (errno != EBUSY || mount_id_at(from_dir, from) != mount_id_at(from_dir, ""))
		return false;
	return unbind_file(s, to_dir, to) || (errno == EBUSY && unmount_if_empty(to_dir, to));
}

int sandbox_renameat(struct sim *s, int from_dir, const char *from, int to_dir, const char *to, unsigned flags)
{
	if (sandbox.plain)
		return view_renameat(from_dir, from, to_dir, to, flags);
	while (renameat2(from_dir, from, to_dir, to, flags) < 0) {
		if (errno == EXDEV && !(flags & RENAME_EXCHANGE)) {
			const int rc = no_xattr_rename(s, from_dir, from, to_dir, to);

			if (rc < 0 && errno == EXDEV)
				acting_root_rename_failed(s, from_dir, to_dir);
			return rc;
		}
		if (!repair_rename(s, from_dir, from, to_dir, to, flags))
			return -1;
	}
	return 0;
}

/* The kernel's check of fs.protected_hardlinks, which the user would pass as the owner of a copy. */
static bool link_is_protected(int fd)
{
	int setting = openat(sandbox.proc, "sys/fs/protected_hardlinks", O_RDONLY | O_CLOEXEC);
	char value = '1';
	bool off = setting >= 0 && read(setting, &value, 1) == 1 && value == '0';
	struct stat st;

	close_keeping_errno(setting);
	return !off && !fstat(fd, &st) && original_is_foreign(fd, &st) && !original_permits(fd, R_OK | W_OK);
}

int sandbox_link(struct sim *s, int fd, int dir, const char *name)
{
	while (view_link(fd, dir, name) < 0) {
		const int error = errno;

		if (error == EXDEV && copy_up_is_pending(fd, "")) {
			if (link_is_protected(fd)) {
				errno = EPERM;
				return -1;
			}
			if (!copy_up_bound_file(fd, true))
				continue;
		}
		errno = error;
		if (!copy_up_after_error(s, dir) && !(errno == EOVERFLOW && copy_up_after_error(s, fd)))
			return -1;
	}
	return 0;
}
