#include "tracer/sandbox/node_root.h"

#include "kernel/abi/guest_paths.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/plain/plain.h"
#include "tracer/sandbox/remount.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static struct node_root *roots;

/* ---- mounting ---- */

/*
 * Applies one record of image_tree_owners(). An ordinary user only sees these owners, in both sandboxes. Root in the
 * plain sandbox has such records if it lacks CAP_CHOWN, and they then also govern permissions.
 */
static void show_owner(int root, char *record)
{
	struct stat real, shown = {0};

	shown.st_uid = (uid_t)strtoul(record, &record, 10);
	shown.st_gid = (gid_t)strtoul(record, &record, 10);
	shown.st_mode = (mode_t)strtoul(record, &record, 8);
	if (sandbox.plain && !sandbox.uid) {
		plain_set_attributes(root, record + 1, &shown);
	} else if (!view_fstatat(root, record + 1, &real, AT_SYMLINK_NOFOLLOW)) {
		shown.st_dev = real.st_dev;
		alias_attributes(&real, &shown, false);
	}
}

static int show_owners(int root, const char *owners)
{
	const int found = open_below(sandbox.host, owners), fd = found < 0 ? -1 : reopen_fd(found, O_RDONLY);
	FILE *file = fd < 0 ? NULL : fdopen(fd, "r");
	char *record = NULL;
	size_t size = 0;

	close_keeping_errno(found);
	if (!file)
		return -1;
	while (getdelim(&record, &size, 0, file) > 0)
		show_owner(root, record);
	free(record);
	return fclose(file);
}

/* The upper directory is the root that guests see. */
static int make_upper(const struct part *part)
{
	const struct scratch_name name = scratch_name('u', part->number);
	const int lower = open_below(sandbox.host, part->lower);
	struct stat st;
	int rc = -1;

	if (lower >= 0 && !fstat(lower, &st) && !mkdirat(sandbox.scratch, name.text, 0700))
		rc = fchmodat(sandbox.scratch, name.text, st.st_mode & 07777, 0);
	if (!rc && sandbox.privileged)
		rc = fchownat(sandbox.scratch, name.text, st.st_uid, st.st_gid, 0);
	close_keeping_errno(lower);
	return rc;
}

static int mount_overlay(const char *lower, int parent, const char *name)
{
	struct part part = {.kind = PART_OVERLAY, .mount_point = true, .number = sandbox.names++};

	part.lower = (char *)lower;
	if (make_upper(&part) < 0 || overlay_mount(&part, parent, name) < 0 || !part_register(&part, parent, name))
		return -1;
	return own_device_at(parent, name);
}

static int mount_at(struct sim *s, struct node_root *r, const char *lower, const char *owners)
{
	const char *name = r->path + sizeof NODE_ROOTS;
	int parent, root = -1, rc = -1;
	struct stat st;

	if (view_mkdirat(AT_FDCWD, NODE_ROOTS, 0755) < 0 && errno != EEXIST)
		return -1;
	parent = view_open(NODE_ROOTS, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (parent >= 0 && !view_mkdirat(parent, name, 0755) &&
	    !(sandbox.plain ? plain_attach_image(s, lower, r->path) : mount_overlay(lower, parent, name)))
		root = view_openat(parent, name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
	if (root >= 0 && !view_fstat(root, &st)) {
		r->key = inodes_key(st.st_dev, st.st_ino);
		if (sandbox.uid)
			alias_show_root_as_owner(st.st_dev);
		rc = owners ? show_owners(root, owners) : 0;
	}
	close_keeping_errno(root);
	close_keeping_errno(parent);
	return rc;
}

struct node_root *node_root_mount(struct sim *s, const char *path, const char *source, const char *lower,
				  const char *owners, struct err *e)
{
	struct node_root r = {.path = (char *)path, .unpacked = owners != NULL, .next = roots};
	const mode_t mask = umask(0);
	struct elevation el;
	int rc = elevation_begin(&el);

	if (!rc) {
		rc = mount_at(s, &r, lower, owners);
		elevation_end(&el);
	}
	umask(mask);
	if (rc < 0 && errno == ENOEXEC) {
		err_set(e, 0, "the plain sandbox cannot run programs from %.300s, which is on a noexec mount; move %s",
			lower, owners ? "the cache with XDG_CACHE_HOME" : "it");
		return NULL;
	}
	if (rc < 0) {
		err_set(e, errno, "cannot mount it at %s%s", path,
			errno == EINVAL ? " (overlayfs refuses its file system, or a mount below it)" : "");
		return NULL;
	}
	r.path = xstrdup(path);
	r.source = xstrdup(source);
	roots = xmemdup(&r, sizeof r);
	return roots;
}

/* ---- paths ---- */

struct node_root *node_root_at(const char *path)
{
	struct node_root *r = roots;

	while (r && !path_within(path, r->path))
		r = r->next;
	return r;
}

struct node_root *node_root_of_fd(int fd)
{
	struct node_root *r = roots;
	struct stat st;

	if (!r || fd < 0 || view_fstat(fd, &st) < 0)
		return NULL;
	while (r && r->key != inodes_key(st.st_dev, st.st_ino))
		r = r->next;
	return r;
}

bool node_root_is_container(int root)
{
	const struct node_root *r = node_root_of_fd(root);

	return r && r->shm;
}

static bool is_sandbox_directory(const char *path, int dir)
{
	struct stat wanted, st;

	return !view_stat(path, &wanted) && !view_fstat(dir, &st) && st.st_dev == wanted.st_dev &&
	       st.st_ino == wanted.st_ino;
}

static bool at_own_shm(int root, int dir)
{
	return node_root_is_container(root) && is_sandbox_directory(node_root_of_fd(root)->shm, dir);
}

bool node_root_unpacked(const char *path)
{
	const struct node_root *r = node_root_at(path);

	return r && r->unpacked;
}

int open_in_root(int root, const char *path)
{
	struct open_how how = {.flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_IN_ROOT};
	int fd;

	do /* EAGAIN: a rename anywhere on the machine raced with the lookup of ".." */
		fd = view_openat2(root, path, &how);
	while (fd < 0 && errno == EAGAIN);
	return fd;
}

int node_root_read(int root, const char *path)
{
	const bool inside = !node_root_length(path) && node_root_of_fd(root);
	const int found = inside ? open_in_root(root, path) : view_open(path, O_PATH | O_CLOEXEC);
	struct stat st;
	int fd = -1;

	if (found >= 0 && !view_fstat(found, &st)) {
		errno = EACCES;
		fd = S_ISREG(st.st_mode) ? view_reopen(found, O_RDONLY) : -1;
	}
	close_keeping_errno(found);
	return fd;
}

static bool is_directory(int root, const char *path, int dir)
{
	const int fd = open_in_root(root, path);
	struct stat wanted, st;
	bool same;

	same = fd >= 0 && !view_fstat(fd, &wanted) && !view_fstat(dir, &st) && st.st_dev == wanted.st_dev &&
	       st.st_ino == wanted.st_ino;
	close_keeping_errno(fd);
	return same;
}

static const struct {
	const char *dir, *path;
} shared[] = {
	{"/", "/dev"},
	{"/", "/proc"},
	{"/", "/sys"},
	{"/etc", "/etc/hosts"},
	{"/etc", "/etc/resolv.conf"},
	{VOIDSTAR_DIR, VOIDSTAR_DIR "/" VOIDSTAR_NAME},
};

bool node_root_shares(const char *path)
{
	for (size_t i = 0; i < ARRAY_LEN(shared); i++)
		if (!strcmp(path, shared[i].path))
			return true;
	return false;
}

const char *node_root_shared(int root, int dir, const char *name)
{
	if (!strcmp(name, "shm") && node_root_is_container(root) && is_sandbox_directory("/dev", dir))
		return node_root_of_fd(root)->shm;
	if (!strcmp(name, "..") && at_own_shm(root, dir))
		return "/dev";
	for (size_t i = 0; roots && root >= 0 && i < ARRAY_LEN(shared); i++)
		if (!strcmp(name, strrchr(shared[i].path, '/') + 1) && node_root_of_fd(root) &&
		    is_directory(root, shared[i].dir, dir))
			return shared[i].path;
	return NULL;
}

void node_root_strip(int root, char *path)
{
	const size_t n = node_root_length(path);

	if (!strncmp(path, NODE_SHM_PREFIX, strlen(NODE_SHM_PREFIX)) && node_root_is_container(root) &&
	    path_within(path, node_root_of_fd(root)->shm)) {
		const char *rest = path + strlen(node_root_of_fd(root)->shm);

		memmove(path + strlen("/dev/shm"), rest, strlen(rest) + 1);
	}
	if (!n || !node_root_at(path) || node_root_at(path) != node_root_of_fd(root))
		return;
	if (path[n])
		memmove(path, path + n, strlen(path + n) + 1);
	else
		path[1] = 0;
}
