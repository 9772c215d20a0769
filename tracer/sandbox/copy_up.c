#include "tracer/sandbox/copy_up.h"

#include "base/io.h"
#include "base/mem.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/remount.h"
#include "tracer/sandbox/restriction.h"
#include "tracer/sandbox/substitute.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <unistd.h>

bool sandbox_shows_host_fifos(void)
{
	return sandbox.host_fifos;
}

/* ---- files that are bind mounts ---- */

bool copy_up_is_pending(int dir, const char *name)
{
	const struct part *p = part_at(dir, name);

	return p && p->kind == PART_FILE;
}

/* Fills dir/name. Two bind mounts of one file become two files. */
static int make_copy(int dir, const char *name, int host, bool data)
{
	struct stat st, copy;

	if (fstat(host, &st) < 0 || substitute_fill(dir, name, host, &st, data) < 0 ||
	    substitute_finish(dir, name, host, &st, true) < 0 || fstatat(dir, name, &copy, 0) < 0)
		return -1;
	alias_inode(&copy, map_count(&sandbox.bound_files, inodes_key(st.st_dev, st.st_ino)) > 1 ? NULL : &st);
	return substitute_disguise(dir, name, host, &st);
}

/* The file is a mount point on the host too, and remains one. */
static int bind_copy(int fd, const char *path, bool data)
{
	const struct scratch_name name = scratch_name('f', sandbox.names++);

	if (mknodat(sandbox.scratch, name.text, S_IFREG | 0600, 0) < 0 ||
	    make_copy(sandbox.scratch, name.text, fd, data) < 0)
		return -1;
	return mount(proc_path(sandbox.scratch, name.text).text, path, NULL, MS_BIND, NULL);
}

/* The copy goes into the empty file that the mount covers, so a failure loses nothing. */
static int uncover_copy(int fd, const char *path, bool data)
{
	const char *name = strrchr(path, '/') + 1;
	char *parent = xstrndup(path, (size_t)(name - path));
	int bare = open_tree(AT_FDCWD, parent, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
	int rc = bare < 0 || make_copy(bare, name, fd, data) < 0 ? -1 : umount2(path, MNT_DETACH | UMOUNT_NOFOLLOW);

	close_keeping_errno(bare);
	free(parent);
	return rc;
}

int copy_up_bound_file(int fd, bool data)
{
	struct part *p = part_at(fd, "");
	struct elevation el;
	char path[PATH_MAX];
	int rc = -1, copy;

	if (!p || path_of_fd(fd, path) < 0 || elevation_begin(&el) < 0)
		return -1;
	if (part_at(AT_FDCWD, path) != p)
		errno = EROFS; /* another mount covers it */
	else
		rc = p->mount_point ? bind_copy(fd, path, data) : uncover_copy(fd, path, data);
	if (!rc) {
		copy = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
		rc = copy < 0 ? -1 : redirect_to_file(p->mount_id, copy);
		close_keeping_errno(copy);
		part_remove(p);
	}
	elevation_end(&el);
	return rc;
}

/* ---- unmapped owners and groups ---- */

/* The same name in the three layers of an overlay. */
enum { LOWER, UPPER, MERGED, LAYERS };

static int copy_entry(struct upper_edit *ed, const int dir[LAYERS], const char *name, bool data)
{
	int host = open_below(dir[LOWER], name), rc = -1;
	struct stat st, shown, copy;

	if (host >= 0 && !fstat(host, &st) && !fstatat(dir[MERGED], name, &shown, AT_SYMLINK_NOFOLLOW) &&
	    !substitute_create(dir[UPPER], name, host, &st)) {
		if (!substitute_fill(dir[UPPER], name, host, &st, data) &&
		    !substitute_finish(dir[UPPER], name, host, &st, true))
			rc = fstatat(dir[UPPER], name, &copy, AT_SYMLINK_NOFOLLOW);
		if (rc < 0) {
			int reason = errno;

			unlinkat(dir[UPPER], name, S_ISDIR(st.st_mode) ? AT_REMOVEDIR : 0);
			errno = reason;
		}
	}
	if (!rc && (S_ISDIR(st.st_mode) || st.st_nlink == 1)) {
		copy.st_dev = shown.st_dev;
		copy.st_ino = shown.st_ino;
		alias_attributes(&copy, &shown, original_is_foreign(host, &st));
	}
	ed->changed |= !rc;
	close_keeping_errno(host);
	return rc;
}

/* Copies every component of `path` that the upper directory lacks. */
static int copy_path(struct upper_edit *ed, char *path, bool data)
{
	int dir[LAYERS] = {open_below(ed->lower, ""), open_below(ed->upper, ""), open_below(ed->merged, "")}, rc = 0;

	for (char *name; !rc && (name = strsep(&path, "/")) && *name;) {
		struct stat st;

		if (fstatat(dir[UPPER], name, &st, AT_SYMLINK_NOFOLLOW) < 0)
			rc = errno == ENOENT ? copy_entry(ed, dir, name, data) : -1;
		for (size_t i = 0; !rc && i < LAYERS; i++) {
			int next = open_below(dir[i], name);

			close_keeping_errno(dir[i]);
			dir[i] = next;
		}
	}
	for (size_t i = 0; i < LAYERS; i++)
		close_keeping_errno(dir[i]);
	return rc;
}

/* True if overlayfs cannot itself copy a component of `path` that the upper directory lacks. */
static bool meets_unmapped(const struct upper_edit *ed, char *path)
{
	int lower = open_below(ed->lower, ""), upper = open_below(ed->upper, "");
	bool unmapped = false;

	for (char *name; !unmapped && lower >= 0 && (name = strsep(&path, "/")) && *name;) {
		const int next_lower = open_below(lower, name), next_upper = upper < 0 ? -1 : open_below(upper, name);
		struct stat st;

		close_keeping_errno(lower);
		close_keeping_errno(upper);
		lower = next_lower;
		upper = next_upper;
		unmapped = upper < 0 && lower >= 0 && !fstat(lower, &st) &&
			   (st.st_uid != geteuid() || st.st_gid != getegid() || original_is_foreign(lower, &st));
	}
	close_keeping_errno(lower);
	close_keeping_errno(upper);
	return unmapped;
}

static bool is_behind_unmapped(struct sim *s, int fd)
{
	struct upper_edit ed;
	char path[PATH_MAX];
	bool unmapped;

	if (upper_edit_begin(&ed, s, fd) < 0)
		return false;
	unmapped = !upper_edit_path(&ed, fd, "", path) && meets_unmapped(&ed, path);
	upper_edit_end(&ed);
	return unmapped;
}

static bool copy_unmapped(struct sim *s, int fd, bool data)
{
	struct upper_edit ed;
	char path[PATH_MAX];
	int rc = -1;

	if (!upper_edit_begin(&ed, s, fd)) {
		rc = upper_edit_path(&ed, fd, "", path) < 0 ? -1 : copy_path(&ed, path, data);
		upper_edit_end(&ed);
		if (rc < 0)
			return false;
	}
	errno = EOVERFLOW;
	return !rc && ed.changed;
}

/* ---- after an error ---- */

static bool repair(struct sim *s, int fd, bool data)
{
	const int error = errno;
	const struct part *p = error == EROFS ? part_at(fd, "") : NULL;

	/* Only a volume is no part of the sandbox. */
	if (error == EOVERFLOW && !part_at(fd, ""))
		sim_warn(s,
			 "a node cannot change a file in a mounted host path, because it has another owner or group");
	errno = error;
	if (error == EOVERFLOW)
		return copy_unmapped(s, fd, data);
	if (p && p->kind == PART_FILE)
		return !copy_up_bound_file(fd, data);
	if (p)
		restriction_warn(s, p->restriction);
	errno = error;
	return false;
}

bool copy_up_after_error(struct sim *s, int fd)
{
	return repair(s, fd, true);
}

void copy_up_in_advance(struct sim *s, int fd)
{
	if (copy_up_is_pending(fd, ""))
		copy_up_bound_file(fd, true);
	else if (is_behind_unmapped(s, fd))
		copy_unmapped(s, fd, true);
}

bool copy_up_after_open(struct sim *s, int fd, int flags)
{
	const int error = errno, mode = (flags & O_ACCMODE) == O_WRONLY ? W_OK : R_OK | W_OK;

	/* With O_TRUNC, EROFS comes before the permission check, and the contents must not be dropped before it. */
	if (error == EROFS && view_access(fd, mode) < 0 && errno == EACCES)
		return false;
	errno = error;
	return repair(s, fd, !(flags & O_TRUNC));
}
