/* open(2) and its relatives. */
#include "tracer/core/call.h"

#include "arch/arch.h"
#include "kernel/abi/guest_paths.h"
#include "base/err.h"
#include "base/mem.h"
#include "kernel/chardev.h"
#include "kernel/pipe.h"
#include "tracer/core/host/fds.h"
#include "tracer/disk/disks.h"
#include "tracer/fault/fault.h"
#include "tracer/procfs/procfs.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/inode_flags.h"
#include "tracer/vfs/pts.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/resolve.h"
#include "tracer/sandbox/copy_up.h"
#include "tracer/vfs/simrun_alias.h"
#include "tracer/scenario/sdk_file.h"
#include "tracer/core/sim.h"
#include "tracer/sys/file/sys_tty.h"
#include "tracer/sys/table.h"
#include "tracer/sandbox/set_id.h"
#include "tracer/vfs/vfs.h"
#include "tracer/vfs/watch.h"
#include "tracer/vfs/mapped_links.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

/* One open in progress. */
struct opening {
	struct call *c;
	int dirfd;
	uint64_t flags, mode, resolve;
	char path[PATH_MAX];
};

/* Not an errno: the path must be resolved step by step. */
enum { WALK = -4096 };

#define TMPFILE_BIT ((uint64_t)(O_TMPFILE & ~O_DIRECTORY))

/* Where losses of power can happen, what is cut off is looked at before. */
static bool truncates_itself(const struct opening *o)
{
	return (o->flags & O_TRUNC) && o->c->sim->disks && (o->flags & O_ACCMODE) != O_RDONLY;
}

/* The data that is there would be copied up: not by O_TRUNC, which is how most files are opened for writing. */
static bool writes_into(const struct opening *o)
{
	return (o->flags & O_ACCMODE) != O_RDONLY && !(o->flags & (O_PATH | TMPFILE_BIT)) && (!(o->flags & O_TRUNC) || truncates_itself(o));
}

/* What the supervisor's own open gets. Never O_APPEND: pwrite(2) would append then, whatever the position. O_NONBLOCK: a
 * fifo that turns up unexpectedly must not hold the simulator up. */
static int host_flags(const struct opening *o)
{
	uint64_t keep = O_ACCMODE | O_TRUNC | O_DIRECTORY | O_NOFOLLOW | O_NOATIME | O_PATH | TMPFILE_BIT;

	if (truncates_itself(o))
		keep &= ~(uint64_t)O_TRUNC;
	if (o->flags & TMPFILE_BIT)
		keep |= O_EXCL; /* it shall never get a name */
	return (int)(o->flags & keep) | (o->flags & O_PATH ? 0 : O_NONBLOCK | O_NOCTTY) | O_CLOEXEC;
}

static mode_t new_mode(const struct opening *o)
{
	return (mode_t)(o->mode & 07777 & ~(uint64_t)call_fs(o->c)->umask);
}

static int open_device(struct opening *o, const struct devnode *d, struct file **out)
{
	uint32_t shown = realfile_shown_flags((uint32_t)o->flags);

	if (pts_index(d) >= 0)
		return tty_open_index(o->c, pts_index(d), o->flags, shown, out);
	if (!strcmp(d->name, "ptmx"))
		return tty_open_master(o->c, shown, out);
	if (!strcmp(d->name, "tty"))
		return tty_open_controlling(o->c, o->flags, shown, out);
	if (!strncmp(d->name, "simrun/", 7)) {
		*out = sdk_file_open(o->c->sim, !strcmp(d->name, "simrun/sdk.jsonl"), shown);
		return 0;
	}
	*out = chardev_open(o->c->k, d->name, shown);
	return *out ? 0 : (int)call_refuse(o->c, ENXIO, "open of /dev/%s", d->name).value;
}

/* fd: of the fifo's inode, or -1, for a pipe that has no name. */
static int open_fifo(struct opening *o, struct pipe *p, int fd, struct file **out)
{
	int rc = pipe_open(o->c->k, p, realfile_shown_flags((uint32_t)o->flags), out);

	if (!rc && fd >= 0)
		vfs_fifo_opened(o->c->sim, *out, fd);
	return rc;
}

/* fd, just opened, is taken over. */
static int take_real(struct opening *o, int fd, bool created, struct file **out)
{
	struct sim *s = o->c->sim;
	const struct devnode *dev;
	struct stat st;
	int rc = 0;

	if (view_fstat(fd, &st) < 0)
		BUG("cannot stat an open file: %s", strerror(errno));
	dev = vfs_devnode(s->vfs, &st);
	if (st.st_dev == s->vfs->proc_dev || st.st_dev == s->vfs->sys_dev)
		rc = WALK;
	else if (S_ISDIR(st.st_mode) && (o->flags & O_CREAT))
		rc = -EISDIR;
	if (!rc && !(dev || S_ISFIFO(st.st_mode))) {
		if (!created && (o->flags & (O_WRONLY | O_RDWR | O_TRUNC)))
			mapped_links_check(s, &st);
		if (!created && S_ISREG(st.st_mode) && truncates_itself(o)) {
			if (run_has(s->cfg, BEHAVIOUR_TRUNCATION_DROPS_HOST_TIMES))
				inodes_drop_host_times(&s->vfs->inodes, &st);
			disks_will_resize(s, fd, 0);
			if (ftruncate(fd, 0) < 0) {
				rc = -errno; /* a sealed memfd */
				close(fd);
				return rc;
			}
			disks_resized(s, 0);
		}
		if (!created && S_ISREG(st.st_mode) && (o->flags & O_TRUNC)) {
			bigfile_replace(bigfile_of(s, st.st_dev, st.st_ino), 0, UINT64_MAX);
			vfs_note_emptied(s, fd);
			set_id_note_mode(s, st.st_mode);
			set_id_clear(s, fd);
		}
		if (created)
			vfs_created(o->c, &st);
		else if ((o->flags & O_TRUNC) && S_ISREG(st.st_mode))
			inodes_touch(&s->vfs->inodes, &st, TOUCH_MTIME | TOUCH_CTIME, vfs_now(s));
		if (!(o->flags & O_PATH))
			watch_fd(s, fd, IN_OPEN);
		if (!created && (o->flags & O_TRUNC))
			watch_fd(s, fd, IN_MODIFY);
		*out = realfile_new(o->c, fd, &st, (uint32_t)o->flags);
		return 0;
	}
	if (!rc && (o->flags & O_PATH)) {
		*out = realfile_new(o->c, fd, &st, (uint32_t)o->flags);
		return 0;
	}
	if (!rc)
		rc = dev ? open_device(o, dev, out) : open_fifo(o, vfs_fifo(s, &st), fd, out);
	close(fd);
	return rc;
}

static int create_at(struct opening *o, int parent, const char *name, struct file **out)
{
	int fd;

	if (name[strlen(name) - 1] == '/')
		return (o->flags & O_EXCL) && path_is_dots(name) ? -EEXIST : -EISDIR;
	if (iflags_of_fd(o->c->sim, parent) & IFLAG_IMMUTABLE)
		return !view_has_entry(parent, name) ? -EPERM : -EEXIST;
	fd = (int)WITH_COPY_UP(o->c->sim, parent,
			       view_openat(parent, name, (host_flags(o) & ~O_TRUNC) | O_CREAT | O_EXCL | O_NOFOLLOW, new_mode(o)));
	if (fd < 0)
		return -errno;
	vfs_touch_fd(o->c->sim, parent, TOUCH_MTIME | TOUCH_CTIME);
	iflags_inherit(o->c->sim, parent, name);
	watch_entry(o->c->sim, parent, name, IN_CREATE, false, 0);
	if (o->c->sim->disks)
		disks_made(o->c->sim, parent, name);
	return take_real(o, fd, true, out);
}

static int create_new(struct opening *o, struct file **out)
{
	struct vpath v;
	int rc = resolve_path(o->c, o->dirfd, o->path, RESOLVE_F_PARENT, &v);

	if (rc < 0)
		return rc;
	rc = v.kind == VPATH_REAL ? create_at(o, v.parent, v.text, out) : WALK;
	vpath_release(&v);
	/* There is a name after all: a symbolic link to nowhere (yet), or something that only the walk can reach. */
	return rc == -EEXIST && !(o->flags & O_EXCL) ? WALK : rc;
}

/* A descriptor link to an object of the simulation, opened again. */
static int reopen_virtual(struct opening *o, struct file *f, struct file **out)
{
	struct devnode dev = {.name = f->ops->kind};

	if (o->flags & O_DIRECTORY)
		return -ENOTDIR;
	if (file_pipe(f))
		return open_fifo(o, file_pipe(f), -1, out);
	if (chardev_minor(f) >= 0 || sdk_file_minor(f) >= 0 || tty_is_master(f))
		return open_device(o, &dev, out);
	if (tty_of(f))
		return tty_open_index(o->c, tty_of(f)->index, o->flags, realfile_shown_flags((uint32_t)o->flags), out);
	if (!file_is_sink(f))
		return -ENXIO; /* sockets, and whatever has no inode of its own */
	*out = file_ref(f);
	return 0;
}

static int reopen_real(struct opening *o, struct vpath *v, struct file **out)
{
	int fd;

	if (S_ISLNK(v->st.st_mode) && !(o->flags & O_PATH))
		return -ELOOP;
	if (S_ISSOCK(v->st.st_mode) && !(o->flags & O_PATH))
		return -ENXIO;
	if (S_ISFIFO(v->st.st_mode) && !(o->flags & (O_PATH | O_DIRECTORY)))
		return open_fifo(o, vfs_fifo(o->c->sim, &v->st), v->fd, out);
	if ((o->flags & O_PATH) && (!(o->flags & O_DIRECTORY) || S_ISDIR(v->st.st_mode))) {
		fd = v->fd;
		v->fd = -1;
	} else {
		if (writes_into(o))
			bigfile_before_open(o->c->sim, v->fd, &v->st);
		fd = vfs_reopen(o->c->sim, v->fd, host_flags(o) & ~O_NOFOLLOW);
	}
	return fd < 0 ? fd : take_real(o, fd, false, out);
}

static int open_walking(struct opening *o, struct file **out)
{
	bool excl = (o->flags & O_CREAT) && (o->flags & O_EXCL);
	unsigned flags = ((o->flags & O_NOFOLLOW) || excl ? RESOLVE_F_NOFOLLOW : 0) | (o->flags & O_CREAT ? RESOLVE_F_MISSING : 0) |
			 (o->resolve & RESOLVE_NO_MAGICLINKS ? RESOLVE_F_NOMAGIC : 0);
	struct vpath v;
	int rc = resolve_path(o->c, o->dirfd, o->path, flags, &v);

	if (rc < 0 && (o->flags & O_ACCMODE) != O_RDONLY)
		procfs_write_refused(o->c, o->path, rc);
	if (rc < 0)
		return rc;
	if (v.kind == VPATH_MISSING)
		rc = create_at(o, v.parent, v.text, out);
	else if (excl)
		rc = -EEXIST;
	else if (v.kind == VPATH_REAL)
		rc = reopen_real(o, &v, out);
	else if (v.kind == VPATH_SYNTH)
		rc = procfs_open(o->c, v.text, (uint32_t)o->flags, out);
	else
		rc = reopen_virtual(o, v.file, out);
	vpath_release(&v);
	return rc;
}

/* A fifo or socket under a name that has to be resolved by the kernel. */
static int open_strictly(struct opening *o, int base, struct file **out)
{
	struct open_how how = {.flags = O_PATH | O_CLOEXEC | (o->flags & O_NOFOLLOW), .resolve = o->resolve | RESOLVE_NO_MAGICLINKS};
	struct vpath v = {.kind = VPATH_REAL, .fd = view_openat2(base, o->path, &how)};
	int rc;

	if (v.fd < 0 || view_fstat(v.fd, &v.st) < 0)
		return -errno;
	rc = reopen_real(o, &v, out);
	if (v.fd >= 0)
		close(v.fd);
	return rc;
}

/* Where the open is for writing, before it is: overlayfs copies a file of the host then. */
static void spare_big(struct opening *o, int base)
{
	struct open_how how = {.flags = O_PATH | O_CLOEXEC | (o->flags & O_NOFOLLOW), .resolve = o->resolve | RESOLVE_NO_MAGICLINKS};
	struct stat st;
	int fd;

	if (!writes_into(o))
		return;
	fd = view_openat2(base, o->path, &how);
	if (fd < 0)
		return;
	if (!view_fstat(fd, &st))
		bigfile_before_open(o->c->sim, fd, &st);
	close(fd);
}

/* Opens the path with O_PATH, which has no effect on the file. */
static int locate(const struct opening *o, int base)
{
	struct open_how how = {.flags = O_PATH | O_CLOEXEC | (o->flags & O_NOFOLLOW), .resolve = o->resolve | RESOLVE_NO_MAGICLINKS};

	return view_openat2(base, o->path, &how);
}

static bool is_fifo(const struct opening *o, int base)
{
	int fd = locate(o, base);
	struct stat st;
	bool fifo = fd >= 0 && !view_fstat(fd, &st) && S_ISFIFO(st.st_mode);

	if (fd >= 0)
		close(fd);
	return fifo;
}

/* The open has failed with errno. True: the file has been copied, so the next one may succeed. */
static bool copied_up(const struct opening *o, int base)
{
	int reason = errno, fd = reason == EROFS || reason == EOVERFLOW ? locate(o, base) : -1;
	bool again;

	errno = reason;
	if (fd < 0)
		return false;
	again = copy_up_after_open(o->c->sim, fd, host_flags(o));
	reason = errno;
	close(fd);
	errno = reason;
	return again;
}

/* What is there cannot be opened. With O_CREAT another reason may come first (EISDIR, where a link leads to "file/" or to a
 * directory), and nothing can be made any more. */
static int why_not_opened(const struct opening *o, int base, struct open_how how)
{
	int fd, reason = errno;

	if (!(o->flags & O_CREAT) || (reason != ENOTDIR && reason != EACCES && reason != ELOOP))
		return reason;
	how.flags |= O_CREAT;
	fd = view_openat2(base, o->path, &how);
	if (fd < 0)
		return errno;
	close(fd);
	return reason;
}

/* One openat2, without creating: that is told apart by trying. WALK when it does not decide. */
static int open_short(struct opening *o, struct file **out)
{
	const uint64_t strict = RESOLVE_BENEATH | RESOLVE_IN_ROOT | RESOLVE_NO_XDEV | RESOLVE_NO_SYMLINKS;
	struct open_how how = {.flags = (uint64_t)host_flags(o), .resolve = o->resolve | RESOLVE_NO_MAGICLINKS};
	const char *synth;
	int base, fd, why, rc = path_base(o->c, o->dirfd, o->path, &base, &synth);

	if (rc < 0)
		return rc;
	if (synth || call_fs(o->c)->root >= 0 || (path_is_special(o->path) && !(o->resolve & strict)))
		return WALK;
	how.mode = o->flags & TMPFILE_BIT ? new_mode(o) : 0;
	if (sandbox_shows_host_fifos() && is_fifo(o, base))
		return open_strictly(o, base, out);
	spare_big(o, base);
	do
		fd = view_openat2(base, o->path, &how);
	while (fd < 0 && copied_up(o, base));
	if (fd >= 0)
		return take_real(o, fd, (o->flags & TMPFILE_BIT) != 0, out);
	why = why_not_opened(o, base, how);
	if (why == ENOENT && ((o->flags & O_CREAT) || (o->resolve & strict)))
		return -ENOENT;
	if (why == ENOENT && !path_missing(o->c, base, o->path))
		return WALK;
	if (why == ENXIO && (o->resolve & strict))
		return open_strictly(o, base, out);
	if (why == ELOOP && (o->resolve & strict))
		return -ELOOP;
	return why == ELOOP || why == ENXIO ? WALK : -why;
}

/* Inode flags are checked before the host's open, which may truncate the file. 0 or -EPERM. */
static int check_inode_flags(struct opening *o)
{
	struct vpath v;
	int rc = 0;

	if (!o->c->sim->vfs->inodes.any_flags || !(o->flags & (O_ACCMODE | O_TRUNC)))
		return 0;
	if ((o->flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL) ||
	    resolve_path(o->c, o->dirfd, o->path, o->flags & O_NOFOLLOW ? RESOLVE_F_NOFOLLOW : 0, &v) < 0)
		return 0;
	if (v.kind == VPATH_REAL && (o->flags & TMPFILE_BIT))
		rc = iflags_of(o->c->sim, &v.st) & IFLAG_IMMUTABLE ? -EPERM : 0;
	else if (v.kind == VPATH_REAL && S_ISREG(v.st.st_mode))
		rc = iflags_may_open(iflags_of(o->c->sim, &v.st), o->flags);
	vpath_release(&v);
	return rc;
}

static int open_file(struct opening *o, struct file **out)
{
	bool creat = o->flags & O_CREAT;
	/* No file is made under a name that ends like a directory's, and none is opened: open_last_lookups(). */
	bool no_file = creat && o->path[strlen(o->path) - 1] == '/' && strspn(o->path, "/") != strlen(o->path);
	int rc = creat && ((o->flags & O_EXCL) || no_file) ? -ENOENT : open_short(o, out);

	if (rc == -ENOENT && (o->flags & O_CREAT))
		rc = create_new(o, out);
	if (rc != WALK)
		return rc;
	if (o->resolve & ~(uint64_t)RESOLVE_NO_MAGICLINKS)
		return (int)call_refuse(o->c, ENOSYS, "openat2 with resolve flags of %s", o->path).value;
	return open_walking(o, out);
}

/*
 * Installing costs two switches, mapping a file that is not installed several: worth it for what the dynamic linker opens,
 * in order to map its parts one by one, and for programs, which fexecve(3) has the kernel find as /proc/self/fd/N.
 * It also pays for a file that was mapped before, such as a locale. With several threads the real descriptor would outlive the
 * guest's (sys_close()), and keep a deleted file's space in use.
 */
static bool likely_mapped(const struct call *c, const struct file *f)
{
	const struct realfile *rf = realfile_io(f);

	return rf && (rf->executable || strstr(c->note, ".so") || (c->proc->nthreads == 1 && realfile_was_mapped(c->sim, rf)));
}

/* A fifo waits for its other end (fifo(7)); everything else gets its descriptor. f is taken over. */
static struct verdict finish_open(struct call *c, struct file *f, bool cloexec)
{
	int fd;

	/* io_uring opens with O_NONBLOCK: io_openat2() in io_uring/openclose.c. */
	if (c->aio && file_pipe(f) && pipe_open_waits(f) && file_writable(f)) {
		file_unref(c->k, f);
		return FAIL(ENXIO);
	}
	if (!c->aio && file_pipe(f) && pipe_open_waits(f)) {
		c->thread->wait_what = "open of a fifo";
		c->thread->wait_detail = f->id;
		thread_wait_on(c->k, c->thread, pipe_open_wq(f));
		if (c->held != f)
			call_keep(c, f);
		file_unref(c->k, f);
		return BLOCK(-K_ERESTARTSYS);
	}
	fd = call_install(c, f, cloexec);
	if (fd >= 0 && !c->aio && likely_mapped(c, f))
		realfile_install(c, f, fd);
	return REPLY(fd);
}

/* The number is found before the path is looked at: a full table creates no file (do_sys_openat2()). */
static bool table_full(const struct call *c)
{
	enum { NOFILE = 7 };
	const struct fdtab *t = c->proc->fds;
	uint64_t limit = c->proc->rlim[NOFILE][0];
	unsigned fd = t->lowest;

	while (fd < t->cap && t->ent[fd].file)
		fd++;
	return fd >= limit;
}

static struct verdict do_open(struct call *c, int dirfd, uint64_t path, uint64_t flags, uint64_t mode, uint64_t resolve)
{
	struct opening o = {.c = c, .dirfd = dirfd, .flags = flags, .mode = mode, .resolve = resolve};
	struct file *f = NULL;
	int rc;

	if (c->held)
		return finish_open(c, file_ref(c->held), (flags & O_CLOEXEC) != 0);
	if (flags & O_PATH)
		o.flags &= O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
	if ((o.flags & TMPFILE_BIT) && (!(o.flags & O_DIRECTORY) || (o.flags & O_CREAT) || (o.flags & O_ACCMODE) == O_RDONLY))
		return FAIL(EINVAL);
	if ((o.flags & (O_CREAT | O_DIRECTORY)) == (O_CREAT | O_DIRECTORY))
		return FAIL(EINVAL);
	rc = path_arg(c, path, o.path);
	if (rc < 0)
		return FAIL(-rc);
	if (table_full(c))
		return FAIL(EMFILE);
	if (!o.path[0])
		return FAIL(ENOENT);
	fault_hosts_path(c, o.path, sizeof o.path);
	vfs_enter_ids(c);
	if (!(o.flags & (O_ACCMODE | O_CREAT | O_TRUNC)) && !resolve && simrun_alias(c, o.path) != o.path)
		strcpy(o.path, OWN_BINARY_PATH);
	rc = check_inode_flags(&o);
	if (!rc)
		rc = open_file(&o, &f);
	vfs_leave_ids(c);
	return rc < 0 ? FAIL(-rc) : finish_open(c, f, (flags & O_CLOEXEC) != 0);
}

/* What open and openat know of; they ignore the rest (include/linux/fcntl.h, VALID_OPEN_FLAGS). */
#define OPEN_FLAGS                                                                                                 \
	((uint64_t)(O_ACCMODE | O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_APPEND | O_NONBLOCK | O_SYNC | O_DSYNC | O_ASYNC | \
		    O_DIRECT | O_DIRECTORY | O_NOFOLLOW | O_NOATIME | O_CLOEXEC | O_PATH | O_TMPFILE | ARCH_O_LARGEFILE))

struct verdict sys_open(struct call *c)
{
	return do_open(c, AT_FDCWD, c->arg[0], c->arg[1] & OPEN_FLAGS, c->arg[2], 0);
}

struct verdict sys_creat(struct call *c)
{
	return do_open(c, AT_FDCWD, c->arg[0], O_CREAT | O_WRONLY | O_TRUNC, c->arg[1], 0);
}

struct verdict sys_openat(struct call *c)
{
	return do_open(c, (int)c->arg[0], c->arg[1], c->arg[2] & OPEN_FLAGS, c->arg[3], 0);
}

struct verdict sys_openat2(struct call *c)
{
	const uint64_t known = RESOLVE_NO_XDEV | RESOLVE_NO_MAGICLINKS | RESOLVE_NO_SYMLINKS | RESOLVE_BENEATH |
			       RESOLVE_IN_ROOT | RESOLVE_CACHED;
	struct open_how how = {0};
	char rest[256] = {0};
	uint64_t size = c->arg[3];

	if (size < sizeof how)
		return FAIL(EINVAL);
	if (size > sizeof how + sizeof rest)
		return FAIL(E2BIG);
	if (copy_in(c, &how, c->arg[2], sizeof how) || copy_in(c, rest, c->arg[2] + sizeof how, size - sizeof how))
		return FAIL(EFAULT);
	for (size_t i = 0; i < sizeof rest; i++)
		if (rest[i])
			return FAIL(E2BIG);
	if ((how.flags & ~OPEN_FLAGS) || (how.resolve & ~known) ||
	    (how.resolve & (RESOLVE_BENEATH | RESOLVE_IN_ROOT)) == (RESOLVE_BENEATH | RESOLVE_IN_ROOT))
		return FAIL(EINVAL);
	if (how.flags & (O_CREAT | TMPFILE_BIT) ? (how.mode & ~07777ull) != 0 : how.mode != 0)
		return FAIL(EINVAL);
	if ((how.flags & O_PATH) && (how.flags & ~(uint64_t)(O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)))
		return FAIL(EINVAL);
	if ((how.resolve & RESOLVE_CACHED) && (how.flags & (O_TRUNC | O_CREAT | TMPFILE_BIT)))
		return FAIL(EAGAIN);
	return do_open(c, (int)c->arg[0], c->arg[1], how.flags, how.mode, how.resolve & ~(uint64_t)RESOLVE_CACHED);
}

struct verdict sys_memfd_create(struct call *c)
{
	const unsigned known = MFD_CLOEXEC | MFD_ALLOW_SEALING | 8u /* NOEXEC_SEAL */ | 0x10u /* EXEC */;
	unsigned flags = (unsigned)c->arg[1];
	char name[250]; /* MFD_NAME_MAX_LEN and its NUL, mm/memfd.c */
	struct stat st;
	struct file *f;
	int fd, n;

	if (flags & ~known)
		return call_refuse(c, EINVAL, "memfd_create with flags 0x%x", flags);
	n = copy_in_str(c, name, sizeof name, c->arg[0]);
	if (n < 0)
		return FAIL(n == -EFAULT ? EFAULT : EINVAL);
	call_note(c, "%s", name);
	fd = host_fds_note(memfd_create(name, flags | MFD_CLOEXEC));
	if (fd < 0)
		return FAIL(errno);
	view_fstat(fd, &st);
	inodes_touch(&c->sim->vfs->inodes, &st, TOUCH_CREATED, vfs_now(c->sim));
	inodes_times(&c->sim->vfs->inodes, &st)->memfd = true;
	f = realfile_new(c, fd, &st, O_RDWR);
	inodes_unlinked(&c->sim->vfs->inodes, st.st_dev, st.st_ino);
	return REPLY(call_install(c, f, (flags & MFD_CLOEXEC) != 0));
}

/* --- for execve --- */
