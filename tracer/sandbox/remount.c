#include "tracer/sandbox/remount.h"

#include "base/array.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/core/host/fds.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/builder.h"
#include "tracer/core/sim.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/mount.h>
#include <unistd.h>

#define STAGE "stage"

int elevation_begin(struct elevation *el)
{
	cap_t all;
	int rc;

	el->caps = cap_get_proc();
	if (!el->caps)
		return -1;
	el->caller = sandbox.caller;
	sandbox.caller = (struct file_caller){.uid = sandbox.uid, .gid = sandbox.gid, .caps = UINT64_MAX};
	el->fsuid = (uid_t)setfsuid(geteuid());
	el->fsgid = (gid_t)setfsgid(getegid());
	all = cap_dup(el->caps);
	rc = !all || cap_fill(all, CAP_EFFECTIVE, CAP_PERMITTED) < 0 ? -1 : cap_set_proc(all);
	cap_free(all);
	el->cwd = host_fds_note(openat(sandbox.proc, "self/cwd", O_PATH | O_CLOEXEC));
	if (!rc && el->cwd >= 0 && !fchdir(sandbox.proc))
		return 0;
	elevation_end(el);
	return -1;
}

void elevation_end(struct elevation *el)
{
	int saved = errno;

	if (el->cwd >= 0 && fchdir(el->cwd) < 0 && chdir("/") < 0)
		BUG("cannot leave the host's /proc: %s", strerror(errno));
	close_keeping_errno(el->cwd);
	sandbox.caller = el->caller;
	setfsgid(el->fsgid);
	setfsuid(el->fsuid);
	if (cap_set_proc(el->caps) < 0)
		BUG("cannot drop capabilities: %s", strerror(errno));
	cap_free(el->caps);
	errno = saved;
}

/* ---- descriptors ---- */

/* Guests hold their files through the supervisor, so these are their open files and current directories too. */
static int list_descriptors(uint64_t mount_id, int **fds, size_t *n)
{
	int dir = openat(sandbox.proc, "self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct vdir all = {0};
	int rc = dir < 0 ? -errno : vdir_read(&all, dir);

	close_keeping_errno(dir);
	for (size_t i = 0; i < all.n; i++) {
		int fd = (int)strtol(vdir_name(&all, i), NULL, 10);

		/* 0 to 2 are the command's, which may be on a file system that blocks. */
		if (fd > 2 && mount_id_at(fd, "") == mount_id)
			ARRAY_APPEND(*fds, *n, fd);
	}
	vdir_clear(&all);
	errno = -rc;
	return rc < 0 ? -1 : 0;
}

static int redirect(int fd, int to)
{
	int flags = fcntl(fd, F_GETFL), rc;
	int fresh = flags & O_PATH ? open_below(to, "") : reopen_fd(to, flags & (O_ACCMODE | O_NONBLOCK));

	rc = fresh < 0 || dup3(fresh, fd, O_CLOEXEC) < 0 ? -1 : 0;
	close_keeping_errno(fresh);
	return rc;
}

int redirect_to_file(uint64_t mount_id, int file)
{
	int *fds = NULL;
	size_t n = 0;
	int rc = list_descriptors(mount_id, &fds, &n);

	for (size_t i = 0; !rc && i < n; i++)
		rc = redirect(fds[i], file);
	free(fds);
	return rc;
}

/* Opens in the new instance what had this path in the old one. */
static int open_successor(const struct upper_edit *ed, int fresh, const char *path)
{
	const char *rest = ed->moved_from ? path_within(path, ed->moved_from) : NULL;
	int moved = rest ? open_below(fresh, ed->moved_to) : -1;
	int fd = rest ? open_below(moved, rest) : open_below(fresh, path);

	close_keeping_errno(moved);
	return fd;
}

/* The copy of a file with several hard links is a different file, as with overlayfs' own copies. */
static void keep_identity(const struct stat *now, const struct stat *before)
{
	if (S_ISDIR(now->st_mode) || now->st_nlink == before->st_nlink)
		alias_inode(now, before);
}

/* A file without a name stays on the old instance, which leads to the same inode. */
static int move_descriptors(const struct upper_edit *ed, int fresh)
{
	int *fds = NULL;
	size_t n = 0;
	int rc = list_descriptors(ed->part->mount_id, &fds, &n);

	for (size_t i = 0; !rc && i < n; i++) {
		int fd = fds[i], to;
		struct stat before, now;
		char path[PATH_MAX];

		if (upper_edit_path(ed, fd, "", path) < 0)
			continue;
		to = open_successor(ed, fresh, path);
		if (to >= 0 && !fstat(fd, &before) && !fstat(to, &now)) {
			keep_identity(&now, &before);
			rc = redirect(fd, to);
		}
		close_keeping_errno(to);
	}
	free(fds);
	return rc;
}

/* Without privilege, only the instance that has copied a file up remembers its original inode number. */
static void keep_identities(int upper, int old, int fresh, ino_t younger_than)
{
	int dir = reopen_fd(upper, O_RDONLY | O_DIRECTORY);
	struct vdir list = {0};

	if (dir >= 0)
		vdir_read(&list, dir);
	close_keeping_errno(dir);
	for (size_t i = 0; i < list.n; i++) {
		const char *name = vdir_name(&list, i);
		struct stat before, now;

		if (list.ent[i].type == DT_DIR && !vdir_is_dots(name)) {
			const int sub[3] = {open_below(upper, name), open_below(old, name), open_below(fresh, name)};

			if (sub[0] >= 0 && sub[1] >= 0 && sub[2] >= 0)
				keep_identities(sub[0], sub[1], sub[2], younger_than);
			for (size_t k = 0; k < ARRAY_LEN(sub); k++)
				close_keeping_errno(sub[k]);
		} else if (list.ent[i].type != DT_DIR && list.ent[i].type != DT_CHR && list.ent[i].ino > younger_than &&
			   !fstatat(old, name, &before, AT_SYMLINK_NOFOLLOW) &&
			   !fstatat(fresh, name, &now, AT_SYMLINK_NOFOLLOW)) {
			keep_identity(&now, &before);
		}
	}
	vdir_clear(&list);
}

/* ---- mounts ---- */

static int move_tree(int from, int to)
{
	return move_mount(from, "", to, "", MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH);
}

/* Such as the directory of -at, and the simulation's /etc/hosts. */
static int move_submounts(const struct upper_edit *ed, int fresh)
{
	int rc = 0;

	for (const struct mount_entry *m = ed->mounts.entry; !rc && m < ed->mounts.entry + ed->mounts.n; m++) {
		const char *rest = m->parent == ed->part->mount_id ? path_within(m->path, ed->where) : NULL;
		int from = rest && *rest ? open_below(ed->merged, rest) : -1, to;

		if (from < 0)
			continue;
		to = open_successor(ed, fresh, rest);
		rc = to < 0 ? -1 : move_tree(from, to);
		close_keeping_errno(from);
		close_keeping_errno(to);
	}
	return rc;
}

/* Real processes are still in directories of the old instance. They catch up before an execve of a relative path. */
static void forget_real_directories(struct sim *s)
{
	map_each(&s->kern.procs, i) {
		struct hostproc *h = proc_host(s->kern.procs.vals[i]);

		if (h && h->fs)
			h->fs->followed = false;
	}
}

static int take_over(struct upper_edit *ed, int fresh, ino_t old_mounted_at)
{
	struct stat before, now;
	int target, rc;

	if (fstat(ed->merged, &before) < 0 || fstat(fresh, &now) < 0)
		return -1;
	alias_device(now.st_dev, before.st_dev);
	keep_identities(ed->upper, ed->merged, fresh, old_mounted_at);
	if (move_submounts(ed, fresh) < 0 || move_descriptors(ed, fresh) < 0)
		return -1;
	/* An instance that is still in use stays below the new one, so that its files keep their paths. */
	if (umount2(ed->where, UMOUNT_NOFOLLOW) < 0 && errno != EBUSY)
		return -1;
	target = open(ed->where, O_PATH | O_DIRECTORY | O_CLOEXEC);
	rc = target < 0 ? -1 : move_tree(fresh, target);
	close_keeping_errno(target);
	map_del(&sandbox.parts, ed->part->mount_id);
	ed->part->mount_id = mount_id_at(fresh, "");
	map_put(&sandbox.parts, ed->part->mount_id, ed->part);
	forget_real_directories(ed->sim);
	return rc;
}

static int remount(struct upper_edit *ed)
{
	const ino_t old_mounted_at = ed->part->mounted_at;
	int fresh, rc;

	if ((mkdirat(sandbox.scratch, STAGE, 0755) < 0 && errno != EEXIST) ||
	    overlay_mount(ed->part, sandbox.scratch, STAGE) < 0)
		return -1;
	fresh = open_below(sandbox.scratch, STAGE);
	rc = fresh < 0 ? -1 : take_over(ed, fresh, old_mounted_at);
	close_keeping_errno(fresh);
	return rc;
}

/* ---- edits ---- */

int upper_edit_begin(struct upper_edit *ed, struct sim *s, int fd)
{
	struct err ignored = {0};

	*ed = (struct upper_edit){.sim = s, .part = part_at(fd, ""), .merged = -1, .upper = -1, .lower = -1};
	if (sandbox.privileged || !ed->part || ed->part->kind != PART_OVERLAY || elevation_begin(&ed->elevation) < 0)
		return -1;
	if (!mount_table_read(&ed->mounts, sandbox.proc, &ignored))
		for (size_t i = 0; i < ed->mounts.n; i++)
			if (ed->mounts.entry[i].id == ed->part->mount_id)
				ed->where = ed->mounts.entry[i].path;
	if (ed->where) {
		ed->merged = open(ed->where, O_PATH | O_DIRECTORY | O_CLOEXEC);
		ed->upper = open_below(sandbox.scratch, scratch_name('u', ed->part->number).text);
		ed->lower = open_below(sandbox.host, ed->part->lower);
	}
	if (ed->merged >= 0 && ed->upper >= 0 && ed->lower >= 0 && part_at(ed->merged, "") == ed->part)
		return 0;
	upper_edit_end(ed);
	return -1;
}

int upper_edit_path(const struct upper_edit *ed, int dir, const char *name, char out[PATH_MAX])
{
	char full[PATH_MAX];
	const char *rest = path_of_fd(dir, full) < 0 ? NULL : path_within(full, ed->where);

	/* A guest's name may end with a slash. */
	if (rest && snprintf(out, PATH_MAX, "%s%s%.*s", rest, *rest && *name ? "/" : "", (int)strcspn(name, "/"),
			     name) < PATH_MAX)
		return 0;
	errno = ENAMETOOLONG;
	return -1;
}

void upper_edit_end(struct upper_edit *ed)
{
	int saved = errno;

	if (ed->changed && ed->where && ed->part->has_volume)
		sim_warn(ed->sim,
			 "the overlay of %s was mounted again, as an ordinary user needs it; nodes may miss later "
			 "changes to the host paths that they have mounted from it; run as root, or use a named volume",
			 ed->part->lower);
	if (ed->changed && ed->where && remount(ed) < 0)
		sim_verdict(ed->sim, CLASS_HARNESS, "cannot remount the overlay of %s: %s", ed->part->lower,
			    strerror(errno));
	close_keeping_errno(ed->merged);
	close_keeping_errno(ed->upper);
	close_keeping_errno(ed->lower);
	mount_table_clear(&ed->mounts);
	elevation_end(&ed->elevation);
	errno = saved;
}
