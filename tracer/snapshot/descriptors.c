/* The supervisor's descriptors in a snapshot, and those that it keeps of the guests' shared memory. */
#include "arch/arch.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/sandbox/files.h"
#include "tracer/snapshot/branch.h"
#include "tracer/snapshot/state.h"
#include "tracer/core/maps.h"
#include "tracer/core/maps_index.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/parts.h"
#include "tracer/vfs/bigfile.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include <xxhash.h>

uint64_t path_hash(const char *path)
{
	return XXH3_64bits(path, strlen(path));
}

/* ---- shared memory ---- */

int branch_anonymous_file(struct sim *s, const uint64_t arg[6])
{
	const uint64_t page = ARCH_PAGE;
	struct sysinfo host;
	int fd;

	if (!s->branching || !s->branching->wants_more || (arg[3] & MAP_TYPE) != MAP_SHARED || !arg[1] || arg[5])
		return -1;
	/* The kernel may refuse a large anonymous mapping, but never one of a file. */
	if (sysinfo(&host) < 0 || arg[1] > host.totalram * host.mem_unit / 2)
		return -1;
	fd = memfd_create(ANONYMOUS_MEMFD, MFD_CLOEXEC);
	if (fd < 0 || !ftruncate(fd, (off_t)((arg[1] + page - 1) / page * page)))
		return fd;
	close(fd);
	return -1;
}

struct shared_file *shared_file_of(const struct branching *b, uint64_t file)
{
	each_in(f, &b->shared_files, struct shared_file)
		if (f->file == file)
			return f;
	return NULL;
}

void shared_files_prune(struct branching *b)
{
	struct shared_file *all = (struct shared_file *)b->shared_files.data;
	size_t kept = 0;

	each_in(f, &b->shared_files, struct shared_file) {
		if (f->mapped)
			all[kept++] = *f;
		else
			close(f->fd);
	}
	b->shared_files.len = kept * sizeof *all;
	b->shared_files_limit = 2 * kept;
}

/* munmap is not intercepted, and a descriptor would keep the memory. */
static void forget_unmapped(struct sim *s)
{
	each_in(f, &s->branching->shared_files, struct shared_file)
		f->mapped = false;
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		struct maps it;

		if (!p->nthreads || !p->mm->has_shared)
			continue;
		maps_open(&it, s->host_proc, thread_task(proc_main_thread(p))->tid);
		while (maps_next(&it)) {
			struct shared_file *f =
				shared_file_of(s->branching, inodes_key(makedev(it.m.major, it.m.minor), it.m.ino));

			if (f)
				f->mapped = true;
		}
		maps_close(&it);
	}
	shared_files_prune(s->branching);
}

static void touch(int fd)
{
	struct stat st;

	if (!fstat(fd, &st) && st.st_nlink)
		fchmodat(sandbox.proc, proc_path(fd, "").text, st.st_mode & 07777, 0);
}

void shared_files_touch(const struct branching *b)
{
	each_in(f, &b->shared_files, const struct shared_file)
		if (f->writable)
			touch(f->fd);
}

void branch_mapped_shared(struct task *t, int fd, uint64_t address)
{
	enum { SPARE_FILES = 8 };
	struct branching *b = t->sim->branching;
	const bool writable = (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDWR;
	struct shared_file file = {.mapped = true};
	struct mapping m;
	struct stat st;

	if (writable)
		touch(fd);
	if (fstat(fd, &st) < 0)
		return;
	file.key = saved_key(st);
	/* In a straight run, the mapping might not show later writes (realfile_before_shared_map()). */
	if (!writable && map_get(&b->big_copies, file.key))
		branch_abandon(t->sim, "a process maps a large file of the host that another run has changed");
	if (!b->wants_more)
		return;
	each_in(f, &b->shared_files, const struct shared_file)
		if (f->key == file.key)
			return;
	if (b->shared_files.len / sizeof file > b->shared_files_limit + SPARE_FILES)
		forget_unmapped(t->sim);
	file.fd = maps_find(t, address, address + 1, &m) ? reopen_fd(fd, O_PATH) : -1;
	if (file.fd < 0)
		return; /* no snapshot is taken while it is mapped */
	file.file = inodes_key(makedev(m.major, m.minor), m.ino);
	buf_add(&b->shared_files, &file, sizeof file);
}

/* ---- the other descriptors ---- */

/* Lists the open descriptors. The result is one more, which the list has too; or -1 with errno. */
static int list_descriptors(int proc, const char *path, struct vdir *names)
{
	const int dir = openat(proc, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (dir < 0 || vdir_read(names, dir) >= 0)
		return dir;
	close_keeping_errno(dir);
	return -1;
}

static int number_at(const struct vdir *names, size_t i)
{
	return vdir_is_dots(vdir_name(names, i)) ? -1 : (int)strtol(vdir_name(names, i), NULL, 10);
}

void descriptors_note_inherited(struct branching *b)
{
	struct vdir names = {0};
	const int dir = list_descriptors(AT_FDCWD, "/proc/self/fd", &names);

	for (size_t i = 0; i < names.n; i++)
		if (number_at(&names, i) >= 0 && number_at(&names, i) != dir)
			map_put(&b->inherited_fds, (uint64_t)number_at(&names, i), b);
	close_keeping_errno(dir);
	vdir_clear(&names);
}

/* Such as /proc/PID/mem and /proc/PID/statm. */
static struct task *task_of_proc_file(const struct sim *s, int fd, char *path, const char **name)
{
	char *slash = strrchr(path, '/');
	const char *number;
	struct statfs fs;

	if (!slash || fstatfs(fd, &fs) < 0 || fs.f_type != PROC_SUPER_MAGIC)
		return NULL;
	*slash = 0;
	*name = slash + 1;
	number = strrchr(path, '/');
	return number ? map_get(&s->tasks, strtoull(number + 1, NULL, 10)) : NULL;
}

static bool is_memfd(const char *path)
{
	return !strncmp(path, "/memfd:", strlen("/memfd:"));
}

static int save_descriptor(struct sim *s, struct run_snapshot *snap, struct tree_walk *w, int fd)
{
	struct held_fd held = {.fd = fd};
	char path[PATH_MAX];
	const char *name = path;
	struct stat st;

	if (map_get(&s->branching->inherited_fds, (uint64_t)fd) || fstat(fd, &st) < 0 || !(st.st_mode & S_IFMT) ||
	    path_of_fd(fd, path) < 0 || *path != '/')
		return 0;
	if (S_ISREG(st.st_mode) && !st.st_size)
		held.task = task_of_proc_file(s, fd, path, &name);
	if (name != path && !held.task)
		return 0;
	held.deleted = !st.st_nlink;
	if (held.deleted && S_ISREG(st.st_mode) && tree_save_nameless(w, fd, &st) < 0)
		return -1;
	if (held.deleted && is_memfd(path))
		return 0;
	held.key = saved_key(st);
	if (held.deleted && S_ISDIR(st.st_mode) && !fstatat(fd, "..", &st, 0))
		held.parent = saved_key(st);
	held.mount_id = mount_id_at(fd, "");
	held.path = xstrdup(name);
	buf_add(&snap->held, &held, sizeof held);
	return 0;
}

int descriptors_save(struct sim *s, struct run_snapshot *snap, struct tree_walk *w, int own)
{
	struct vdir names = {0};
	const int dir = list_descriptors(sandbox.proc, "self/fd", &names);
	int rc = dir < 0 || !s->branching->inherited_fds.len ? err_set(w->e, errno, "cannot list the descriptors") : 0;

	/* `dir` stays open, or a descriptor that is opened meanwhile could get a number from the list. */
	for (size_t i = 0; !rc && i < names.n; i++)
		if (number_at(&names, i) >= 0 && number_at(&names, i) != dir && number_at(&names, i) != own)
			rc = save_descriptor(s, snap, w, number_at(&names, i));
	close_keeping_errno(dir);
	vdir_clear(&names);
	return rc;
}

/* The path of a descriptor had no symbolic link. If it has one now, it leads to another file. */
static int open_without_links(int dir, const char *path, int flags)
{
	const struct open_how how = {.flags = (unsigned)flags | O_NOFOLLOW | O_CLOEXEC, .resolve = RESOLVE_NO_SYMLINKS};

	return (int)syscall(SYS_openat2, dir, path, &how, sizeof how);
}

static int open_again(int fd, int dir, const char *path)
{
	const int flags = fcntl(fd, F_GETFL) & (O_ACCMODE | O_PATH | O_NONBLOCK);
	const int fresh = open_without_links(dir, path, flags);
	const int rc = fresh < 0 ? -1 : dup3(fresh, fd, O_CLOEXEC);

	close_keeping_errno(fresh);
	return rc < 0 ? -1 : 0;
}

/*
 * A file that was opened by a name that is gone, and that has another. /proc/PID/fd shows the old name, so that one is
 * linked again for a moment. Its directory keeps its modification time.
 */
static int open_by_removed_name(const struct held_fd *held, const struct saved_inode *n)
{
	static const char mark[] = " (deleted)";
	const char *name = strrchr(held->path, '/') + 1;
	const size_t length = strlen(name);
	char *parent, *old;
	struct stat st;
	int dir, rc = -1;

	if (!n || length < sizeof mark || strcmp(name + length - strlen(mark), mark) != 0)
		return -1;
	parent = xstrndup(held->path, (size_t)(name - held->path));
	old = xstrndup(name, length - strlen(mark));
	dir = open_without_links(AT_FDCWD, parent, O_PATH | O_DIRECTORY);
	if (dir >= 0 && !fstat(dir, &st) && !linkat(AT_FDCWD, n->path, dir, old, 0)) {
		rc = open_again(held->fd, dir, old);
		if (unlinkat(dir, old, 0) < 0 ||
		    utimensat(dir, ".", (struct timespec[2]){{.tv_nsec = UTIME_OMIT}, st.st_mtim}, 0) < 0)
			rc = -1;
	}
	close_keeping_errno(dir);
	free(parent);
	free(old);
	return rc;
}

/* The real processes hold copies of some descriptors, and have current directories. False: one has it as its root. */
static bool forget_in_guests(struct sim *s, int fd)
{
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		struct hostproc *h = proc_host(p);

		if (!h)
			continue;
		if (h->fs->root == fd && !sandbox.plain)
			return false;
		s->branching->lost_directories |= h->fs->followed && h->fs->cwd == fd;
		h->fs->followed &= h->fs->cwd != fd;
		for (unsigned i = 0; i < h->ninstalled; i++)
			if (hostproc_installed(h, i) && vfs_host_fd(hostproc_installed(h, i)) == fd)
				hostproc_forget_fd(h, i);
	}
	return true;
}

/* Simulated devices are known by the real inode numbers of their files. */
static void follow_device(struct vfs *v, ino_t before, ino_t now)
{
	struct devnode *pts = map_del(&v->pts, before);

	if (pts) {
		pts->ino = now;
		map_put(&v->pts, now, pts);
	}
	for (size_t i = 0; i < DEVNODES; i++)
		if (v->node[i].ino == before)
			v->node[i].ino = now;
}

/*
 * Whether the images' private mappings of a changed file are lost. A truncation discards their own pages. A mapping
 * without such pages shows the restored contents, or moves to the file that was created again.
 */
static bool spoils_mappings(struct run_snapshot *snap, const struct saved_inode *n)
{
	const uint64_t path = path_hash(view_shown_path(n->path)), key = n->key;
	const bool by_path = map_get(&snap->private_files, path), replaced = n->ino != n->st.st_ino;

	if (!by_path && !map_get(&snap->private_files, key))
		return false;
	if (n->of_host) /* the mapping is of the lower layer */
		return replaced;
	if (replaced)
		map_put(&snap->replaced_files, path, (void *)n);
	return map_get(&snap->pinned_files, path) || map_get(&snap->pinned_files, key) || (replaced && !by_path);
}

static int follow_inode(struct sim *s, struct run_snapshot *snap, const struct saved_inode *n, struct err *e)
{
	const bool replaced = n->ino != n->st.st_ino;
	struct stat now = n->st;

	s->branching->lost_tmpfiles |= n->touched && !n->st.st_nlink && !is_memfd(n->path);
	if (n->of_host && n->st.st_size > COPY_UP_MAX)
		map_put(&s->branching->big_copies, n->key, s);
	if (n->touched && spoils_mappings(snap, n))
		return err_set(e, 0, "a run has changed %s, which the snapshot has mapped privately", n->path);
	if (!replaced)
		return 0;
	now.st_ino = n->ino;
	if (n->plain) {
		plain_restored(n->plain, &now);
		return 0;
	}
	alias_inode(&now, &n->st);
	if (now.st_dev == s->vfs->dev_dev)
		follow_device(s->vfs, n->st.st_ino, n->ino);
	return 0;
}

static bool has_moved(const struct held_fd *held)
{
	char path[PATH_MAX];

	return path_of_fd(held->fd, path) < 0 || strcmp(path, held->path) != 0;
}

/* A deleted file stays below its old directory, which a run may have renamed or removed. */
static bool is_orphaned(const struct run_snapshot *snap, const struct held_fd *held)
{
	const struct saved_inode *parent = held->parent ? map_get(&snap->tree.inodes, held->parent) : NULL;

	return has_moved(held) || (parent && parent->ino != parent->st.st_ino);
}

/* The disk model also holds deleted files, and never asks where they are. */
static bool is_of_a_guest(struct sim *s, int fd)
{
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		if (proc_host(p) && proc_host(p)->fs->cwd == fd)
			return true;
		for (unsigned i = 0; p->fds && i < p->fds->cap; i++) {
			const struct realfile *rf = p->fds->ent[i].file ? realfile_of(p->fds->ent[i].file) : NULL;

			if (rf && rf->fd == fd)
				return true;
		}
	}
	return false;
}

static bool is_stale(const struct run_snapshot *snap, const struct held_fd *held)
{
	const struct saved_inode *n = map_get(&snap->tree.inodes, held->key);

	each_in(root, &snap->tree.roots, const struct saved_root)
		if (root->upper >= 0 && root->first_mount_id == held->mount_id && root->mount_id != held->mount_id)
			return true;
	return n && n->touched && (n->ino != n->st.st_ino || has_moved(held));
}

int descriptors_follow_files(struct sim *s, struct run_snapshot *snap, struct err *e)
{
	map_each(&snap->tree.inodes, i)
		if (follow_inode(s, snap, snap->tree.inodes.vals[i], e) < 0)
			return -1;
	each_in(held, &snap->held, const struct held_fd) {
		if (held->deleted && is_orphaned(snap, held) && is_of_a_guest(s, held->fd))
			return err_set(e, 0, "a run has renamed or removed the directory of %s", held->path);
		if (held->task || (held->deleted && !held->parent) || !is_stale(snap, held))
			continue;
		if (!forget_in_guests(s, held->fd) ||
		    (open_again(held->fd, AT_FDCWD, held->path) < 0 &&
		     open_by_removed_name(held, map_get(&snap->tree.inodes, held->key)) < 0))
			return err_set(e, 0, "cannot open %s again after a run has removed it", held->path);
	}
	return 0;
}

void descriptors_follow_processes(struct sim *s, const struct run_snapshot *snap)
{
	each_in(held, &snap->held, const struct held_fd) {
		char path[64];

		if (!held->task)
			continue;
		snprintf(path, sizeof path, "%d/%s", held->task->tid, held->path);
		if (open_again(held->fd, s->host_proc, path) < 0)
			branch_abandon(s, "cannot open a file in /proc for the copy of a process");
	}
}
