/*
 * Decides how each part of the host's tree appears in the sandbox, and mounts it. In order of preference a directory is
 *
 *   overlaid;
 *   rebuilt: in a user namespace the host's mounts are locked, and a directory with one below it cannot be a lower
 *     layer. It is recreated in the tmpfs, and each of its entries is placed by itself;
 *   bound read-only;
 *   hidden.
 *
 * Every mount of the host is read-only by now, so no decision here can expose the host to a write.
 */
#include "tracer/sandbox/builder.h"

#include "base/io.h"
#include "base/mem.h"
#include "tracer/guest/guest_files.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/restriction.h"
#include "tracer/sandbox/substitute.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <unistd.h>

/* What the directory of a target is. */
enum ground {
	ON_REBUILT,  /* the target does not exist yet */
	ON_OVERLAY,  /* the target exists, and shows what the host's mount covers */
	ON_READ_ONLY /* the target exists, and may show the host's mount itself */
};

/* A file or directory of the host, and the target at which it is to appear. */
struct item {
	const char *path;
	enum ground ground;
	int dir;
	const char *name;
	bool top;    /* the root of the tree, or of -at */
	bool nested; /* below a rebuilt directory other than "/" */
	/* Filled in by place(). */
	const char *shown; /* its path for guests */
	const struct mount_entry *mount;
	bool mount_point;
	int fd;
	struct stat st;
};

static int place(struct builder *b, struct item *it);

static int fail(const struct builder *b, const struct item *it)
{
	return err_set(b->e, errno, "cannot add %s to the sandbox", it->path);
}

static char *join(const char *dir, const char *name)
{
	return xasprintf("%s%s%s", dir, *name && strcmp(dir, "/") != 0 ? "/" : "", name);
}

static bool is_root(const struct builder *b, const struct item *it)
{
	return it->top && !b->at;
}

/* Paths that the sandbox provides itself, or that the user has hidden. */
static bool left_out(const struct builder *b, const char *path)
{
	for (const char **hidden = b->hidden; *hidden; hidden++)
		if (!strcmp(path, *hidden))
			return true;
	return !strcmp(path, "/proc") || !strcmp(path, "/sys") || !strcmp(path, "/dev");
}

static int bind_mount(int from, const char *from_name, int dir, const char *name, unsigned long flags)
{
	return mount(proc_path(from, from_name).text, proc_path(dir, name).text, NULL, MS_BIND | flags, NULL);
}

/* Mounts an empty directory or file of the tmpfs on dir/name. */
static int cover(int dir, const char *name, bool is_dir)
{
	const struct scratch_name own = scratch_name('c', sandbox.names++);

	if ((is_dir ? mkdirat(sandbox.scratch, own.text, 0755) : put_file(sandbox.scratch, own.text, "", 0, 0444)) < 0)
		return -1;
	return bind_mount(sandbox.scratch, own.text, dir, name, 0);
}

/* Creates the missing directories of `path`, which is resolved as if `root` were "/". A descriptor, or -1. */
static int make_dirs(int root, const char *path)
{
	struct open_how how = {.flags = O_PATH | O_DIRECTORY | O_CLOEXEC, .resolve = RESOLVE_IN_ROOT};
	int fd = open_below(root, "");

	for (size_t start = strspn(path, "/"); fd >= 0 && path[start]; start += strspn(path + start, "/")) {
		size_t end = start + strcspn(path + start, "/");
		char *prefix = xstrndup(path, end);
		int parent = fd;

		fd = -1;
		if (!mkdirat(parent, prefix + start, 0755) || errno == EEXIST)
			do /* EAGAIN: a rename anywhere on the machine raced with the lookup of ".." */
				fd = (int)syscall(SYS_openat2, root, prefix, &how, sizeof how);
			while (fd < 0 && errno == EAGAIN);
		close_keeping_errno(parent);
		free(prefix);
		start = end;
	}
	return fd;
}

/* Places the host's mounts that lie directly below a directory, on the mount points that its target shows. */
static int place_mounts(struct builder *b, const struct item *it, enum ground ground)
{
	int top = -1, rc = 0;

	for (const struct mount_entry *m = b->mounts.entry; !rc && m < b->mounts.entry + b->mounts.n; m++) {
		const char *rest = m->visible && m->above == it->mount ? path_within(m->path, it->path) : NULL;
		struct item sub = {.path = m->path, .ground = ground};

		if (!rest || left_out(b, m->path))
			continue;
		if (top < 0)
			top = open_below(it->dir, it->name);
		if (top < 0)
			return fail(b, it);
		if (!strcmp(it->mount->type, "autofs"))
			close_keeping_errno(make_dirs(top, rest));
		sub.dir = open_parent_below(top, rest, &sub.name);
		if (sub.dir >= 0 && mount_id_at(sub.dir, sub.name))
			rc = place(b, &sub);
		close_keeping_errno(sub.dir);
	}
	close_keeping_errno(top);
	return rc;
}

/* Guests see an empty directory, no file, or what the host's mount covers. */
static int hide(struct builder *b, const struct item *it, bool is_dir, const char *reason)
{
	restriction_add(it->shown, true, reason);
	if (it->ground == ON_READ_ONLY && cover(it->dir, it->name, is_dir) < 0 &&
	    (errno != ENOTDIR || cover(it->dir, it->name, !is_dir) < 0))
		return fail(b, it);
	if (it->ground == ON_REBUILT && is_dir && mkdirat(it->dir, it->name, 0555) < 0 && errno != EEXIST)
		return fail(b, it);
	return 0;
}

static int hide_after_error(struct builder *b, const struct item *it, bool is_dir)
{
	char reason[256];

	if (errno == ENOENT && it->ground == ON_REBUILT) { /* it has been removed from the host meanwhile */
		unlinkat(it->dir, it->name, is_dir ? AT_REMOVEDIR : 0);
		return 0;
	}
	if (errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOSPC)
		return fail(b, it);
	snprintf(reason, sizeof reason, "cannot access or mount it (%s)", strerror(errno));
	return hide(b, it, is_dir, reason);
}

static int hide_pseudo(struct builder *b, struct item *it)
{
	const bool automount = !strcmp(it->mount->type, "autofs");
	char reason[256];
	bool is_dir;

	it->fd = automount ? -1 : open_below(sandbox.host, it->path);
	is_dir = it->fd < 0 || fstat(it->fd, &it->st) < 0 || S_ISDIR(it->st.st_mode);
	if (automount)
		snprintf(reason, sizeof reason, "it was not automounted when the run began; access it before the run");
	else
		snprintf(reason, sizeof reason, "it is a mount of the kernel's %s", it->mount->type);
	if (hide(b, it, is_dir, reason) < 0)
		return -1;
	return is_dir ? place_mounts(b, it, ON_OVERLAY) : 0;
}

/* ---- files ---- */

static int place_file(struct builder *b, const struct item *it)
{
	const struct part part = {.kind = PART_FILE, .mount_point = it->mount_point};
	const bool device = S_ISCHR(it->st.st_mode) || S_ISBLK(it->st.st_mode);
	struct stat placeholder;

	if (it->ground == ON_REBUILT && !it->nested && !b->root_files && !S_ISLNK(it->st.st_mode))
		return hide(b, it, false, "an ordinary user's run shows no files in the root directory");
	if (it->ground == ON_REBUILT) {
		if (substitute_create(it->dir, it->name, it->fd, &it->st) < 0 ||
		    fstatat(it->dir, it->name, &placeholder, AT_SYMLINK_NOFOLLOW) < 0)
			return fail(b, it);
		if (S_ISLNK(it->st.st_mode) && !it->nested)
			return stamp_as_new(it->dir, it->name) < 0 ? fail(b, it) : 0;
		/* FIFOs and sockets are names of simulated objects, so a new node is as good as the host's. */
		if (!S_ISREG(it->st.st_mode) && !device) {
			if (substitute_finish(it->dir, it->name, it->fd, &it->st, true) < 0 ||
			    substitute_disguise(it->dir, it->name, it->fd, &it->st) < 0)
				return fail(b, it);
			return 0;
		}
		if (!it->mount_point)
			alias_inode(&placeholder, &it->st);
	}
	if (bind_mount(it->fd, "", it->dir, it->name, 0) < 0)
		return hide_after_error(b, it, false);
	sandbox.host_fifos |= S_ISFIFO(it->st.st_mode);
	if (!S_ISREG(it->st.st_mode) || it->mount->read_only)
		return 0;
	map_increment(&sandbox.bound_files, inodes_key(it->st.st_dev, it->st.st_ino));
	return part_register(&part, it->dir, it->name) ? 0 : fail(b, it);
}

/* ---- directories ---- */

/* 1: mounted. 0: overlayfs has refused, with errno. */
static int try_overlay(struct builder *b, const struct item *it)
{
	struct part part = {.kind = PART_OVERLAY, .mount_point = it->mount_point || !it->nested};
	struct stat covered, root, listed, parent;

	part.lower = (char *)it->path;
	part.number = sandbox.names++;
	if (it->nested && !sandbox.privileged)
		part.flags = (it->mount->read_only ? MS_RDONLY : 0) | (it->mount->no_exec ? MS_NOEXEC : 0);
	if (fstatat(it->dir, it->name, &covered, AT_SYMLINK_NOFOLLOW) < 0 ||
	    upper_prepare(b, &part, it->fd, &it->st) < 0 || overlay_mount(&part, it->dir, it->name) < 0) {
		b->overlay_error = b->overlay_error ? b->overlay_error : errno;
		return 0;
	}
	b->overlays++;
	if (!part_register(&part, it->dir, it->name) || own_device_at(it->dir, it->name) < 0 ||
	    fstatat(it->dir, it->name, &root, 0) < 0)
		return fail(b, it);
	if (!it->nested)
		return 1;
	/* To guests a rebuilt tree is one file system, as it is on the host. */
	alias_show_device(root.st_dev, it->st.st_dev);
	alias_attributes(&root, &it->st, original_is_foreign(it->fd, &it->st));
	if (it->mount_point)
		return 1;
	alias_inode(&covered, &root);
	/* Listings give ".." the inode number of the upper directory's parent. */
	if (fstat(sandbox.scratch, &listed) < 0 || fstat(it->dir, &parent) < 0)
		return fail(b, it);
	listed.st_dev = root.st_dev;
	alias_inode(&listed, &parent);
	return 1;
}

/* A read-only directory can have no whiteouts, so what -hide names there is covered. */
static int cover_hidden(const struct builder *b, const struct item *it, int top)
{
	for (const char **path = b->hidden; *path; path++) {
		const char *rest = path_within(*path, it->path), *name;
		int dir = rest && *rest ? open_parent_below(top, rest, &name) : -1, rc = 0;
		struct stat st;

		if (dir >= 0 && !fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) && !S_ISLNK(st.st_mode))
			rc = cover(dir, name, S_ISDIR(st.st_mode));
		close_keeping_errno(dir);
		if (rc < 0)
			return err_set(b->e, errno, "cannot hide %s", *path);
	}
	return 0;
}

/* 1: bound. 0: hidden instead. */
static int bind_read_only(struct builder *b, const struct item *it, const char *reason)
{
	const char *type = it->mount->type;
	struct part part = {.kind = PART_READ_ONLY, .mount_point = true};
	int top, rc;

	if (bind_mount(it->fd, "", it->dir, it->name, sandbox.privileged ? 0 : MS_REC) < 0)
		return hide_after_error(b, it, true);
	sandbox.host_fifos |= strcmp(type, "vfat") != 0 && strcmp(type, "exfat") != 0;
	part.restriction = restriction_add(it->shown, false, reason);
	top = open_below(it->dir, it->name);
	rc = top < 0 || !part_register(&part, top, "") ? fail(b, it) : cover_hidden(b, it, top);
	close_keeping_errno(top);
	return rc < 0 ? -1 : 1;
}

/* Places the entries of a directory that `names` lists. */
static int place_entries(struct builder *b, const struct item *it, struct vdir *names, enum ground ground)
{
	int dir = open_below(it->dir, it->name), rc = dir < 0 ? fail(b, it) : 0;

	vdir_sort(names);
	for (size_t i = 0; !rc && i < names->n; i++) {
		const char *name = vdir_name(names, i);
		char *path = join(it->path, name);
		struct item sub = {.path = path, .ground = ground, .dir = dir, .name = name, .nested = !is_root(b, it)};

		if (!vdir_is_dots(name) && !left_out(b, path) && (!i || strcmp(name, vdir_name(names, i - 1)) != 0) &&
		    (ground == ON_REBUILT || mount_id_at(dir, name)) &&
		    strcmp(path, VOIDSTAR_DIR "/" VOIDSTAR_NAME) != 0)
			rc = place(b, &sub);
		free(path);
	}
	close_keeping_errno(dir);
	return rc;
}

static void add_first_component(struct vdir *names, const char *path, const char *dir)
{
	const char *rest = path ? path_within(path, dir) : NULL;
	char *name = rest ? xstrndup(rest, strcspn(rest, "/")) : NULL;

	if (name && *name && strlen(name) <= NAME_MAX)
		vdir_add(names, name, 0, 0);
	free(name);
}

/* The entries of a directory that the user may search but not read are unknown, except those on known paths. */
static int place_unlistable(struct builder *b, const struct item *it)
{
	struct vdir names = {0};
	int rc = bind_read_only(b, it, "it has a mount below it and cannot be listed");

	if (rc <= 0)
		return rc;
	for (size_t i = 0; i < b->mounts.n; i++)
		if (b->mounts.entry[i].visible)
			add_first_component(&names, b->mounts.entry[i].path, it->path);
	add_first_component(&names, b->cwd, it->path);
	add_first_component(&names, getenv("HOME"), it->path);
	rc = place_entries(b, it, &names, ON_READ_ONLY);
	vdir_clear(&names);
	return rc;
}

/* What upper_prepare() does for an overlay. */
static int furnish(const struct builder *b, const struct item *it)
{
	int dir = openat(it->dir, it->name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (dir < 0)
		return -1;
	if (!strcmp(it->path, VOIDSTAR_DIR))
		put_voidstar(dir);
	for (int i = 0; b->shared && i < SHARED_DIRS; i++) {
		struct shared_dir *d = &b->shared->dir[i];

		if (d->made < -1 || strcmp(it->path, shared_dir_path[i]) != 0)
			continue;
		close_keeping_errno(d->made);
		d->made = dir;
		d->rebuilt = true;
		return 0;
	}
	return close(dir);
}

/* Gives the target, an empty directory of the tmpfs, the attributes of the host's. */
static int finish_dir(const struct builder *b, const struct item *it)
{
	if (substitute_finish(it->dir, it->name, it->fd, &it->st, !it->mount->read_only) < 0 ||
	    substitute_disguise(it->dir, it->name, it->fd, &it->st) < 0)
		return fail(b, it);
	return 0;
}

/* Makes the target a mount of its own where guests expect one. In a listing of "/", ".." is "/" itself. */
static int mount_empty(const struct builder *b, const struct item *it)
{
	struct stat parent, root;

	if (!is_root(b, it))
		return it->ground != ON_REBUILT || it->mount_point || !it->nested ? cover(it->dir, it->name, true) : 0;
	if (mkdirat(sandbox.scratch, "top", 0755) < 0 || mkdirat(sandbox.scratch, "top/root", 0755) < 0 ||
	    fstatat(sandbox.scratch, "top", &parent, 0) < 0 || fstatat(sandbox.scratch, "top/root", &root, 0) < 0)
		return -1;
	alias_inode(&parent, &root);
	return bind_mount(sandbox.scratch, "top/root", it->dir, it->name, 0);
}

static int rebuild(struct builder *b, const struct item *it)
{
	int fd = reopen_fd(it->fd, O_RDONLY | O_DIRECTORY), rc;
	struct vdir names = {0};

	rc = fd < 0 ? -errno : vdir_read(&names, fd);
	close_keeping_errno(fd);
	errno = -rc;
	if (rc < 0 && !is_root(b, it))
		rc = rc == -EACCES ? place_unlistable(b, it) : hide_after_error(b, it, true);
	else if (rc < 0 || mount_empty(b, it) < 0)
		rc = fail(b, it);
	else if (place_entries(b, it, &names, ON_REBUILT) < 0)
		rc = -1;
	else if (!is_root(b, it))
		rc = furnish(b, it) < 0 ? fail(b, it) : finish_dir(b, it);
	vdir_clear(&names);
	return rc;
}

static int place_dir(struct builder *b, const struct item *it)
{
	char reason[256];
	int rc;

	if (it->ground == ON_REBUILT) {
		if (mkdirat(it->dir, it->name, 0755) < 0)
			return fail(b, it);
		if (it->nested && !original_permits(it->fd, X_OK) && !original_permits(it->fd, R_OK))
			return finish_dir(b, it); /* the user cannot see what it holds */
	}
	if (!sandbox.privileged && (is_root(b, it) || mount_table_any_below(&b->mounts, it->path)))
		return rebuild(b, it);
	rc = try_overlay(b, it);
	if (rc)
		return rc < 0 ? rc : place_mounts(b, it, ON_OVERLAY);
	if (is_root(b, it)) {
		/* Root of a user namespace, as in a rootless container, meets locked mounts too. */
		sandbox.privileged = in_initial_user_ns();
		b->root_files = true;
		return rebuild(b, it);
	}
	if (errno == ENOENT || errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOSPC)
		return hide_after_error(b, it, true);
	snprintf(reason, sizeof reason, "the kernel cannot overlay this %s file system (%s)", it->mount->type,
		 strerror(errno));
	rc = bind_read_only(b, it, reason);
	return rc <= 0 ? rc : place_mounts(b, it, ON_READ_ONLY);
}

static int place(struct builder *b, struct item *it)
{
	char *shown = b->at ? join(b->at, path_within(it->path, b->cwd)) : xstrdup(it->path);
	int rc;

	it->shown = shown;
	it->mount = mount_table_find(&b->mounts, it->path);
	it->mount_point = !strcmp(it->mount->path, it->path);
	it->fd = -1;
	restriction_exempt(shown);
	if (it->mount->unresponsive)
		rc = hide(b, it, true, "its server does not answer");
	else if (mount_is_pseudo(it->mount) && !is_root(b, it))
		rc = hide_pseudo(b, it);
	else if ((it->fd = open_below(sandbox.host, it->path)) < 0 || fstat(it->fd, &it->st) < 0)
		rc = hide_after_error(b, it, true);
	else
		rc = S_ISDIR(it->st.st_mode) ? place_dir(b, it) : place_file(b, it);
	close_keeping_errno(it->fd);
	free(shown);
	it->shown = NULL;
	return rc;
}

int tree_build(struct builder *b)
{
	struct item it = {.path = "/", .ground = ON_OVERLAY, .dir = sandbox.scratch, .name = "root", .top = true};
	int rc = mkdir(SANDBOX_ROOT, 0755) < 0 ? fail(b, &it) : place(b, &it);

	/* The root directory fails for a general reason, such as a kernel without overlayfs, if everything else does.
	 */
	if (!rc && !b->overlays)
		return err_set(b->e, b->overlay_error, "cannot mount the copy-on-write view of /");
	return rc;
}

int tree_add_launch_dir(struct builder *b, const char *at)
{
	struct item it = {.path = b->cwd, .ground = ON_OVERLAY, .top = true};
	int root = open_below(sandbox.scratch, "root"), target = root < 0 ? -1 : make_dirs(root, at), rc;
	char real[PATH_MAX];
	const char *rest = target < 0 || path_of_fd(target, real) < 0 ? NULL : path_within(real, SANDBOX_ROOT);

	if (!rest || !*rest) {
		rc = err_set(b->e, rest ? EBUSY : errno, "-at '%s': cannot create this directory in the sandbox", at);
	} else {
		b->at = rest - 1;
		b->shared = NULL;
		it.dir = open_parent_below(root, rest, &it.name);
		rc = it.dir < 0 ? fail(b, &it) : place(b, &it);
		close_keeping_errno(it.dir);
		b->at = NULL;
	}
	close_keeping_errno(target);
	close_keeping_errno(root);
	return rc;
}
