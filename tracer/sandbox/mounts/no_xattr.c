#include "tracer/sandbox/mounts/no_xattr.h"

#include "base/io.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/remount.h"
#include "tracer/sandbox/vdir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/xattr.h>
#include <unistd.h>

/* A directory entry in both layers. */
struct entry {
	char path[PATH_MAX];
	const char *name;
	int upper_dir;
	int lower; /* the entry itself; -1: the host has none */
};

static bool begin(struct upper_edit *ed, struct sim *s, int dir)
{
	const int error = errno;
	int fd = reopen_fd(sandbox.scratch, O_RDONLY | O_DIRECTORY);
	bool applies = fd >= 0 && fgetxattr(fd, "user.overlay.opaque", NULL, 0) < 0 && errno == EOPNOTSUPP;

	close_keeping_errno(fd);
	applies = applies && !upper_edit_begin(ed, s, dir);
	errno = error;
	return applies;
}

/* Close it also after a failure. */
static int entry_open(const struct upper_edit *ed, struct entry *e, int dir, const char *name)
{
	e->upper_dir = e->lower = -1;
	if (upper_edit_path(ed, dir, name, e->path) < 0)
		return -1;
	e->lower = open_below(ed->lower, e->path);
	e->upper_dir = open_parent_below(ed->upper, e->path, &e->name);
	return e->upper_dir < 0 ? -1 : 0;
}

static void entry_close(struct entry *e)
{
	close_keeping_errno(e->upper_dir);
	close_keeping_errno(e->lower);
}

static bool is_directory(int fd)
{
	struct stat st;

	return fd >= 0 && !fstat(fd, &st) && S_ISDIR(st.st_mode);
}

static int list(int dir, struct vdir *out)
{
	int fd = reopen_fd(dir, O_RDONLY | O_DIRECTORY), rc = fd < 0 ? -errno : vdir_read(out, fd);

	close_keeping_errno(fd);
	errno = -rc;
	return rc < 0 ? -1 : 0;
}

static int whiteout(int dir, const char *name)
{
	return mknodat(dir, name, S_IFCHR, 0);
}

/* Removes the upper layer's whiteout of this name, or its directory that holds nothing but whiteouts. */
static int clear_upper(const struct entry *e)
{
	int fd = open_below(e->upper_dir, e->name), rc;
	struct vdir names = {0};

	if (fd < 0)
		return errno == ENOENT ? 0 : -1;
	if (is_directory(fd)) {
		rc = list(fd, &names);
		for (size_t i = 0; !rc && i < names.n; i++)
			if (names.ent[i].type == DT_CHR)
				rc = unlinkat(fd, vdir_name(&names, i), 0);
		rc = rc < 0 ? rc : unlinkat(e->upper_dir, e->name, AT_REMOVEDIR);
	} else {
		rc = unlinkat(e->upper_dir, e->name, 0);
	}
	vdir_clear(&names);
	close_keeping_errno(fd);
	return rc;
}

/* Keeps the entries of `lower` from showing through the upper directory parent/name. */
static int mask(int parent, const char *name, int lower)
{
	int upper = open_below(parent, name), rc = upper < 0 ? -1 : 0;
	struct vdir names = {0};

	if (is_directory(upper) && is_directory(lower))
		rc = list(lower, &names);
	for (size_t i = 0; !rc && i < names.n; i++) {
		const char *sub = vdir_name(&names, i);
		int below;

		if (vdir_is_dots(sub) || !whiteout(upper, sub))
			continue;
		below = errno == EEXIST ? open_below(lower, sub) : -1;
		rc = below < 0 ? -1 : mask(upper, sub, below);
		close_keeping_errno(below);
	}
	vdir_clear(&names);
	close_keeping_errno(upper);
	return rc;
}

/* True if no entry of `lower` shows through the upper directory parent/name. */
static bool is_masked(int parent, const char *name, int lower)
{
	int upper = open_below(parent, name);
	struct vdir names = {0};
	bool masked = upper >= 0 && (!is_directory(upper) || !is_directory(lower) || !list(lower, &names));

	for (size_t i = 0; masked && i < names.n; i++) {
		const char *sub = vdir_name(&names, i);
		int below = vdir_is_dots(sub) ? -1 : open_below(lower, sub);

		masked = below < 0 || is_masked(upper, sub, below);
		close_keeping_errno(below);
	}
	vdir_clear(&names);
	close_keeping_errno(upper);
	return masked;
}

/* Removes the whiteouts below parent/name. Without a lower directory, listings would show them. */
static int unmask(int parent, const char *name)
{
	int upper = open_below(parent, name);
	struct vdir names = {0};
	int rc = upper < 0 ? -1 : list(upper, &names);

	for (size_t i = 0; !rc && i < names.n; i++) {
		const char *sub = vdir_name(&names, i);

		if (names.ent[i].type == DT_CHR)
			rc = unlinkat(upper, sub, 0);
		else if (names.ent[i].type == DT_DIR && !vdir_is_dots(sub))
			rc = unmask(upper, sub);
	}
	vdir_clear(&names);
	close_keeping_errno(upper);
	return rc;
}

static bool is_absent_or_empty(int dir, const char *name)
{
	int fd = open_below(dir, name);
	struct vdir names = {0};
	bool empty = fd < 0 || (!list(fd, &names) && names.n <= 2);

	vdir_clear(&names);
	close_keeping_errno(fd);
	return empty;
}

int no_xattr_rmdir(struct sim *s, int dir, const char *name)
{
	struct upper_edit ed;
	struct entry e;
	struct stat st;
	bool applies = !fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) && S_ISDIR(st.st_mode);
	int rc;

	errno = EIO;
	if (!applies || !begin(&ed, s, dir))
		return -1;
	rc = entry_open(&ed, &e, dir, name);
	ed.changed = !rc;
	if (!rc)
		rc = clear_upper(&e);
	if (!rc && e.lower >= 0)
		rc = whiteout(e.upper_dir, e.name);
	entry_close(&e);
	upper_edit_end(&ed);
	return rc;
}

int no_xattr_mkdir(struct sim *s, int dir, const char *name, mode_t mode)
{
	struct upper_edit ed;
	struct entry e;
	struct stat st;
	int rc;

	if (!begin(&ed, s, dir))
		return -1;
	rc = entry_open(&ed, &e, dir, name);
	ed.changed = !rc;
	if (!rc &&
	    (clear_upper(&e) < 0 || mkdirat(e.upper_dir, e.name, mode) < 0 || mask(e.upper_dir, e.name, e.lower) < 0))
		rc = -1;
	entry_close(&e);
	upper_edit_end(&ed);
	/* It has the inode number of the host's directory, but is another one. */
	if (!rc && !fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW))
		alias_inode(&st, NULL);
	return rc;
}

static int move_upper(const struct entry *from, const struct entry *to)
{
	if (clear_upper(to) < 0 || renameat(from->upper_dir, from->name, to->upper_dir, to->name) < 0 ||
	    unmask(to->upper_dir, to->name) < 0 || mask(to->upper_dir, to->name, to->lower) < 0)
		return -1;
	return from->lower >= 0 ? whiteout(from->upper_dir, from->name) : 0;
}

int no_xattr_rename(struct sim *s, int from_dir, const char *from, int to_dir, const char *to)
{
	struct entry source, target = {.upper_dir = -1, .lower = -1};
	bool one_mount = mount_id_at(from_dir, "") == mount_id_at(to_dir, "");
	struct upper_edit ed;
	int moved, rc = -1;

	errno = EXDEV;
	if (!one_mount || !begin(&ed, s, from_dir))
		return -1;
	moved = open_below(from_dir, from); /* an open directory keeps its identity in the new instance */
	/* A directory with entries of the host cannot be renamed on any kernel. */
	if (!entry_open(&ed, &source, from_dir, from) && !entry_open(&ed, &target, to_dir, to) && is_directory(moved) &&
	    is_masked(source.upper_dir, source.name, source.lower) && is_absent_or_empty(to_dir, to)) {
		ed.changed = true;
		rc = move_upper(&source, &target);
		ed.moved_from = rc < 0 ? NULL : source.path;
		ed.moved_to = target.path;
	} else {
		errno = EXDEV;
	}
	entry_close(&source);
	entry_close(&target);
	upper_edit_end(&ed);
	close_keeping_errno(moved);
	return rc;
}
