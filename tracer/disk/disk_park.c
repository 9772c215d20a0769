/*
 * Bounds the descriptors that the disk model holds. The model knows every file that a node has made or changed, but
 * only the most recently used ones are open. The others are *parked*: their descriptors are closed, and they are
 * opened again by their directory and name. That directory may be parked too. A file without a name is replaced by a
 * copy in memory (disk_copy.c).
 *
 * The recorded name stays right because whatever removes or renames an entry first opens its file, with dnode_get()
 * or dnode_fd(). Guests cannot see whether a file is parked.
 */
#include "tracer/disk/disk_int.h"

#include "base/io.h"
#include "base/mem.h"
#include "run/behaviour.h"
#include "tracer/core/host/fds.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	OPEN_FILES = 256,          /* files are parked while more are open; each has one or two descriptors */
	OPEN_FILES_SCARCE = 64,    /* the same when the host has few descriptors left */
	ATTEMPTS = 4,              /* to park a file, for each one that is opened */
	COPY_BYTES_MAX = 16 << 20, /* a removed file with more data stays open; -max-files bounds their number */
};

/* An entry of a directory. It holds a reference to the directory. */
struct dname {
	struct dname *next;
	struct dnode *dir;
	char name[];
};

/* ---- names ---- */

static struct dname *name_new(struct dnode *dir, const char *name)
{
	struct dname *entry = xcalloc(1, sizeof *entry + strlen(name) + 1);

	entry->dir = dnode_ref(dir);
	memcpy(entry->name, name, strlen(name));
	return entry;
}

/* Removes the first name of a list. */
static void name_pop(struct disks *d, struct dname **list)
{
	struct dname *entry = *list;

	*list = entry->next;
	dnode_drop(d, entry->dir);
	free(entry);
}

static bool is_file_of(const struct dnode *n, const struct stat *st)
{
	return inodes_key(st->st_dev, st->st_ino) == n->key;
}

bool dnode_stands_at(struct disks *d, const struct dnode *n, struct dnode *dir, const char *name)
{
	struct stat st;

	return !view_fstatat(dnode_fd(d, dir), name, &st, AT_SYMLINK_NOFOLLOW) && is_file_of(n, &st);
}

/* Returns the entry through which `fd` has reached the file `n`, or NULL if it is gone or is a mount point. */
static struct dname *name_of(struct disks *d, const struct dnode *n, int fd)
{
	char path[PATH_MAX], *slash = vfs_fd_path(d->s, fd, path) < 0 ? NULL : strrchr(path, '/');
	struct dname *entry = NULL;
	struct dnode *dir;
	int dir_fd;

	if (!slash || !slash[1])
		return NULL;
	*slash = '\0';
	dir_fd = view_open(*path ? path : "/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	dir = dir_fd < 0 ? NULL : dnode_get(d, dir_fd);
	close_keeping_errno(dir_fd);
	if (dir && dnode_stands_at(d, n, dir, slash + 1) &&
	    view_mount_id(dnode_fd(d, dir), "") == view_mount_id(n->path_fd, ""))
		entry = name_new(dir, slash + 1);
	dnode_drop(d, dir);
	return entry;
}

static void push_link(struct dnode *n, struct dname *entry)
{
	if (!entry)
		return;
	entry->next = n->links;
	n->links = entry;
}

void dnode_note_link(struct disks *d, struct dnode *n, struct dnode *dir, const char *name)
{
	if (!S_ISDIR(n->mode) && run_has(d->s->cfg, BEHAVIOUR_LARGE_STORES))
		push_link(n, name_new(dir, name));
}

void disks_will_link(struct sim *s, int fd)
{
	struct dnode *n = run_has(s->cfg, BEHAVIOUR_LARGE_STORES) ? dnode_get(s->disks, fd) : NULL;

	if (n && !S_ISDIR(n->mode)) {
		dnode_keep(n);
		push_link(n, name_of(s->disks, n, fd));
	}
	dnode_drop(s->disks, n);
}

/* Returns a hard link that the file still has, or NULL. It forgets the links that it finds removed. */
static struct dname *remaining_link(struct disks *d, struct dnode *n)
{
	while (n->links && !dnode_stands_at(d, n, n->links->dir, n->links->name))
		name_pop(d, &n->links);
	return n->links ? name_new(n->links->dir, n->links->name) : NULL;
}

/* ---- parking ---- */

static void close_descriptors(struct disks *d, struct dnode *n)
{
	if (n->path_fd < 0)
		return;
	close(n->path_fd);
	close_keeping_errno(n->rw_fd);
	n->path_fd = n->rw_fd = -1;
	n->released = false;
	list_del(&n->in_open);
	d->nopen--;
}

/* Returns whether a copy can stand for the file: it has no name, no guest can change it, and it is not large. */
static bool may_copy(struct disks *d, const struct dnode *n)
{
	const struct inode_times *times = inodes_find_times(&d->s->vfs->inodes, n->dev, n->ino);
	struct stat st;

	if (n->map || dnode_is_open_in_guest(d, n) || view_fstat(n->path_fd, &st) < 0)
		return false;
	/* A removed file of the host keeps its link count. Without a record of links, it may have another name. */
	if (st.st_nlink && ((times && times->created) || !run_has(d->s->cfg, BEHAVIOUR_LARGE_STORES)))
		return false;
	return (bigfile_of(d->s, n->dev, n->ino) ? st.st_size : st.st_blocks * S_BLKSIZE) <= COPY_BYTES_MAX;
}

static void become_copy(struct disks *d, struct dnode *n, struct file_copy *copy)
{
	n->copy = copy;
	copy->st.st_nlink = 0;
	dnode_check_later(d, n);
}

static bool park_removed(struct disks *d, struct dnode *n)
{
	struct file_copy *copy;

	n->place = remaining_link(d, n);
	if (n->place) {
		n->path = NULL;
		n->lost_name = false;
		return true;
	}
	copy = may_copy(d, n) ? file_copy_new(d, n->path_fd, true) : NULL;
	if (copy)
		become_copy(d, n, copy);
	return copy != NULL;
}

/* Closes the descriptors of the file if it can be found again. */
static void park(struct disks *d, struct dnode *n)
{
	struct elevation el;
	bool is_parked;

	n->place = name_of(d, n, n->path_fd);
	is_parked = n->place != NULL;
	if (!is_parked) {
		disk_elevate(&el); /* the modes may have been the reason */
		n->place = name_of(d, n, n->path_fd);
		is_parked = n->place || (vfs_fd_is_unlinked(d->s, n->path_fd) && park_removed(d, n));
		elevation_end(&el);
	}
	if (is_parked)
		close_descriptors(d, n);
}

static void mark_used(struct disks *d, struct dnode *n)
{
	list_del(&n->in_open);
	list_add_tail(&d->open_nodes, &n->in_open);
}

/* Tries to park the least recently used files, until `kept` are open or it has made that many attempts. */
static void park_oldest(struct disks *d, unsigned attempts, unsigned kept)
{
	if (d->is_parking)
		return;
	d->is_parking = true;
	for (unsigned i = 0; i < attempts && d->nopen > kept; i++) {
		struct dnode *n = dnode_ref(list_first(&d->open_nodes, struct dnode, in_open));

		mark_used(d, n); /* if it stays open, the others get their turn */
		park(d, n);
		dnode_drop_unchecked(d, n);
	}
	d->is_parking = false;
}

void disks_park_all(struct sim *s)
{
	park_oldest(s->disks, s->disks->nopen, 0);
}

void dnode_release_file(struct disks *d, struct dnode *n)
{
	close_descriptors(d, n);
	file_copy_free(n->copy);
	n->copy = NULL;
	if (n->place)
		name_pop(d, &n->place);
}

void dnode_forget_links(struct disks *d, struct dnode *n)
{
	while (n->links)
		name_pop(d, &n->links);
}

void dnode_set_fd(struct disks *d, struct dnode *n, int path_fd)
{
	dnode_release_file(d, n);
	n->path_fd = path_fd;
	d->nopen++;
	mark_used(d, n);
	/* With so few attempts, parking never reaches a file whose descriptor a caller is using. */
	park_oldest(d, ATTEMPTS, host_fds_are_scarce() ? OPEN_FILES_SCARCE : OPEN_FILES);
}

/* ---- opening again ---- */

/* Opens a parked file with O_PATH, and leaves its directories parked. Returns -1 with errno if that fails. */
static int open_parked(const struct dnode *n)
{
	const struct dnode *dir = n->place->dir;
	const int dir_fd = dir->place ? open_parked(dir) : dir->path_fd;
	int fd = dir_fd < 0 ? -1 : view_openat(dir_fd, n->place->name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
	struct stat st;

	if (dir->place)
		close_keeping_errno(dir_fd);
	if (fd >= 0 && (view_fstat(fd, &st) < 0 || !is_file_of(n, &st))) {
		close(fd);
		errno = ENOENT;
		fd = -1;
	}
	return fd;
}

static void unpark(struct disks *d, struct dnode *n)
{
	int fd = open_parked(n);
	struct elevation el;
	char path[PATH_MAX];

	if (fd < 0) {
		disk_elevate(&el);
		fd = open_parked(n);
		if (fd < 0 && (errno == EMFILE || errno == ENFILE))
			BUG("cannot open a parked file: %s", strerror(errno));
		elevation_end(&el);
	}
	if (fd >= 0) {
		dnode_set_fd(d, n, fd);
		return;
	}
	/* simrun itself has removed the file with a node's tmpfs, or has mounted a volume over it. */
	dnode_path(d, n, path);
	if (disk_find(&d->disk, n->id))
		sim_warn(d->s, "disk faults leave %s unchanged: simrun cannot find the file again", path);
	dnode_release_file(d, n);
	become_copy(d, n, file_copy_new_empty(d, n->mode, path));
}

int dnode_fd(struct disks *d, struct dnode *n)
{
	if (n->place)
		unpark(d, n);
	else if (!n->copy)
		mark_used(d, n);
	return n->path_fd;
}

void dnode_path(struct disks *d, const struct dnode *n, char out[4096])
{
	if (n->copy) {
		snprintf(out, PATH_MAX, "%s", n->copy->path);
	} else if (n->place) {
		size_t length;

		dnode_path(d, n->place->dir, out);
		length = strcmp(out, "/") != 0 ? strlen(out) : 0;
		snprintf(out + length, PATH_MAX - length, "/%s", n->place->name);
	} else if (vfs_fd_path(d->s, n->path_fd, out) < 0) {
		snprintf(out, PATH_MAX, "?");
	}
}
