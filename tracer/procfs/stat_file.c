#include "tracer/procfs/stat_file.h"

#include "kernel/abi/guest_paths.h"
#include "binary/simrun_note.h"
#include "kernel/chardev.h"
#include "kernel/ipc/mqueue.h"
#include "kernel/pipe.h"
#include "tracer/core/sim.h"
#include "tracer/procfs/procfs.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/mapped_times.h"
#include "tracer/vfs/pts.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

enum { SIMRUN_MTIME_S = 1577836800 /* 2020-01-01 */ };
enum { OWN_BINARY_INODE = INT32_MAX }; /* beyond those of the files in /dev */

bool tool_mask_stat(struct sim *s, int fd, struct stat *st)
{
	struct stat own;
	bool found;

	if (!run_has(s->cfg, BEHAVIOUR_BUILTIN_TOOL) || !tool_may_be_simrun(st))
		return false;
	fd = vfs_reopen(s, fd, O_RDONLY);
	if (fd < 0)
		return false;
	found = tool_is_simrun(fd);
	close(fd);
	if (found)
		st->st_mtim = (struct timespec){.tv_sec = SIMRUN_MTIME_S};
	/* Devices are numbered as guests see them, so the one that holds simrun must not take a number. */
	if (found && !view_stat(OWN_BINARY_PATH, &own) && own.st_dev == st->st_dev && own.st_ino == st->st_ino) {
		st->st_dev = s->vfs->dev_dev;
		st->st_ino = OWN_BINARY_INODE;
	}
	return found;
}

static void show_devnode(const struct devnode *d, struct stat *st)
{
	st->st_mode = S_IFCHR | (pts_index(d) >= 0 ? st->st_mode & 07777 : 0666);
	st->st_rdev = d->rdev;
	st->st_size = 0;
	st->st_blocks = 0;
}

void show_real(struct call *c, struct stat *st, struct timespec *btime)
{
	const struct devnode *d = vfs_devnode(c->sim->vfs, st);

	inodes_show(&c->sim->vfs->inodes, st, btime);
	if (d)
		show_devnode(d, st);
}

/* Objects without a name: see stat(2) on a pipe, a socket, an epoll descriptor. */
static void show_object(struct call *c, struct file *f, struct stat *st)
{
	const char *kind = f->ops->kind;
	int minor_nr = chardev_minor(f);

	*st = (struct stat){.st_ino = f->ino, .st_nlink = 1, .st_blksize = 4096, .st_uid = c->proc->euid, .st_gid = c->proc->egid};
	if (minor_nr >= 0) {
		st->st_mode = S_IFCHR | 0666;
		st->st_rdev = makedev(1, (unsigned)minor_nr);
		st->st_dev = makedev(0, DEV_DEVTMPFS);
		st->st_ino = (ino_t)minor_nr;
		st->st_uid = st->st_gid = 0;
	} else if (sdk_file_minor(f) >= 0) {
		st->st_mode = S_IFCHR | 0666;
		st->st_rdev = makedev(SDK_FILE_MAJOR, (unsigned)sdk_file_minor(f));
		st->st_dev = makedev(0, DEV_DEVTMPFS);
		st->st_ino = 64 + (ino_t)sdk_file_minor(f);
		st->st_uid = st->st_gid = 0;
	} else if (mq_of(f)) {
		st->st_mode = S_IFREG | mq_mode(mq_of(f), &st->st_uid, &st->st_gid);
		st->st_dev = makedev(0, DEV_MQUEUE);
		st->st_size = f->ops->end(c->k, f);
	} else if (file_pipe(f) || file_is_sink(f)) {
		st->st_mode = S_IFIFO | 0600;
		st->st_dev = makedev(0, DEV_PIPEFS);
	} else if (!strcmp(kind, "epoll") || !strcmp(kind, "eventfd") || !strcmp(kind, "timerfd") || !strcmp(kind, "signalfd") ||
		   !strcmp(kind, "pidfd") || !strcmp(kind, "inotify") || !strcmp(kind, "io_uring")) {
		st->st_mode = 0600; /* one inode for all: fs/anon_inodes.c */
		st->st_dev = makedev(0, DEV_ANON);
		st->st_ino = 1;
		st->st_uid = st->st_gid = 0;
	} else {
		st->st_mode = S_IFSOCK | 0777;
		st->st_dev = makedev(0, DEV_SOCKFS);
	}
}

/* As its name; a slave whose master is closed has none any more. */
static int stat_terminal(struct call *c, struct file *f, struct stat *st, struct timespec *btime)
{
	char path[32];

	pts_path(f, path, sizeof path);
	if (!tty_hung_up(f) && !view_lstat(path, st)) {
		show_real(c, st, btime);
		return 0;
	}
	*st = (struct stat){.st_ino = f->ino, .st_mode = S_IFCHR | 0620, .st_blksize = 4096};
	st->st_rdev = makedev(136, (unsigned)tty_of(f)->index);
	return 0;
}

/* An open device is the inode of its name, by which copying programs know it again: install /dev/null FILE. */
static bool stat_device(struct call *c, struct file *f, struct stat *st, struct timespec *btime)
{
	const struct vfs *v = c->sim->vfs;
	const int device = chardev_minor(f), own = sdk_file_minor(f);
	const dev_t rdev = device >= 0 ? makedev(1, (unsigned)device) : makedev(SDK_FILE_MAJOR, (unsigned)own);
	char path[64];

	for (size_t i = 0; i < DEVNODES && (device >= 0 || own >= 0); i++) {
		if (v->node[i].rdev != rdev || !v->node[i].ino)
			continue;
		snprintf(path, sizeof path, "/dev/%s", v->node[i].name);
		if (view_lstat(path, st) < 0 || vfs_devnode(v, st) != &v->node[i])
			return false; /* it has lost its name */
		show_real(c, st, btime);
		return true;
	}
	return false;
}

int vfs_stat_file(struct call *c, struct file *f, struct stat *st, struct timespec *btime)
{
	struct realfile *rf = realfile_of(f);
	int fd = rf ? rf->fd : vfs_fifo_node(c->sim, f);

	*btime = (struct timespec){0};
	if (fd >= 0) {
		if (view_fstat(fd, st) < 0)
			return -errno;
		mapped_times_update(c->sim, fd, st);
		tool_mask_stat(c->sim, fd, st);
		show_real(c, st, btime);
		return 0;
	}
	if (procfs_path_of(f))
		return procfs_stat(c, procfs_path_of(f), st, btime);
	if (tty_of(f))
		return stat_terminal(c, f, st, btime);
	if (!stat_device(c, f, st, btime))
		show_object(c, f, st);
	return 0;
}
