/* The stat family, access, and statfs: what the host says, made repeatable. */
#include "tracer/core/call.h"

#include "binary/simrun_note.h"
#include "kernel/chardev.h"
#include "kernel/cred.h"
#include "kernel/ipc/mqueue.h"
#include "kernel/pipe.h"
#include "tracer/fault/fault.h"
#include "tracer/fault/space/disk_space.h"
#include "tracer/procfs/procfs.h"
#include "tracer/procfs/stat_file.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/inode_flags.h"
#include "tracer/vfs/mapped_times.h"
#include "tracer/vfs/pts.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/resolve.h"
#include "tracer/sandbox/copy_up.h"
#include "tracer/core/sim.h"
#include "tracer/sys/table.h"
#include "tracer/vfs/simrun_alias.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/magic.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

/*
 * Index into call.s: the path names a simrun binary. A shell asks for its attributes when it searches the PATH. They
 * differ between builds, so they stay out of the hash.
 */
enum { OF_SIMRUN };
/* Index into call.s: the inode flags of the file, for statx. */
enum { INODE_FLAGS = OF_SIMRUN + 1 };

/* --- what is shown --- */

static int stat_vpath(struct call *c, struct vpath *v, struct stat *st, struct timespec *btime)
{
	*btime = (struct timespec){0};
	if (v->kind == VPATH_SYNTH)
		return procfs_stat(c, v->text, st, btime);
	if (v->kind == VPATH_FILE)
		return vfs_stat_file(c, v->file, st, btime);
	*st = v->st;
	mapped_times_update(c->sim, v->fd, st);
	c->s[INODE_FLAGS] = iflags_of(c->sim, st);
	c->s[OF_SIMRUN] = tool_mask_stat(c->sim, v->fd, st);
	show_real(c, st, btime);
	return 0;
}

/* By one call to the host, if that will do: true. */
static bool stat_at_once(struct call *c, int dirfd, const char *path, unsigned flags, struct stat *st, int *rc)
{
	const char *synth;
	int base;

	if (call_fs(c)->root >= 0 || path_base(c, dirfd, path, &base, &synth) < 0 || synth)
		return false;
	*rc = lookup_stat(c, base, path, st);
	return *rc < 0 || (!*rc && (!S_ISLNK(st->st_mode) || (flags & RESOLVE_F_NOFOLLOW)));
}

static int stat_fd(struct call *c, int fd, struct stat *st, struct timespec *btime)
{
	struct file *f = call_file(c, (uint64_t)fd);

	if (!f)
		return -EBADF;
	c->s[INODE_FLAGS] = iflags_of_file(c->sim, f);
	return vfs_stat_file(c, f, st, btime);
}

/* What is shown of this file depends on its contents or its flags. */
static bool needs_more(struct call *c, const struct stat *st)
{
	return (run_has(c->sim->cfg, BEHAVIOUR_BUILTIN_TOOL) && tool_may_be_simrun(st)) || mapped_times_wanted(c->sim, st) ||
	       iflags_of(c->sim, st);
}

static int stat_path(struct call *c, int dirfd, uint64_t path_addr, unsigned flags, struct stat *st, struct timespec *btime)
{
	char given[PATH_MAX];
	const char *path = given;
	struct vpath v;
	int rc = path_arg(c, path_addr, given);

	if (rc < 0)
		return rc;
	/* fstat in disguise, as glibc makes it. */
	if (!path[0] && (flags & RESOLVE_F_EMPTY) && dirfd != AT_FDCWD)
		return stat_fd(c, dirfd, st, btime);
	fault_hosts_path(c, given, sizeof given);
	vfs_enter_ids(c);
	path = simrun_alias(c, path);
	if (stat_at_once(c, dirfd, path, flags, st, &rc) && (rc || !needs_more(c, st))) {
		vfs_leave_ids(c);
		if (!rc)
			show_real(c, st, btime);
		return rc;
	}
	rc = resolve_path(c, dirfd, path, flags, &v);
	vfs_leave_ids(c);
	if (rc < 0)
		return rc;
	rc = stat_vpath(c, &v, st, btime);
	vpath_release(&v);
	if (!rc && path != given)
		simrun_alias_stat(c, given, st);
	return rc;
}

static struct verdict reply_stat(struct call *c, int rc, const struct stat *st, uint64_t addr)
{
	if (rc < 0)
		return FAIL(-rc);
	return (c->s[OF_SIMRUN] ? copy_out_raw : copy_out)(c, addr, st, sizeof *st) ? FAIL(EFAULT) : REPLY(0);
}

struct verdict sys_stat(struct call *c)
{
	struct timespec btime;
	struct stat st;

	return reply_stat(c, stat_path(c, AT_FDCWD, c->arg[0], 0, &st, &btime), &st, c->arg[1]);
}

struct verdict sys_lstat(struct call *c)
{
	struct timespec btime;
	struct stat st;

	return reply_stat(c, stat_path(c, AT_FDCWD, c->arg[0], RESOLVE_F_NOFOLLOW, &st, &btime), &st, c->arg[1]);
}

struct verdict sys_fstat(struct call *c)
{
	struct file *f = call_file(c, c->arg[0]);
	struct timespec btime;
	struct stat st;

	if (!f)
		return FAIL(EBADF);
	return reply_stat(c, vfs_stat_file(c, f, &st, &btime), &st, c->arg[1]);
}

struct verdict sys_newfstatat(struct call *c)
{
	struct timespec btime;
	struct stat st;

	if (c->arg[3] & ~(uint64_t)(AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_EMPTY_PATH))
		return FAIL(EINVAL);
	return reply_stat(c, stat_path(c, (int)c->arg[0], c->arg[1], resolve_at_flags(c->arg[3]), &st, &btime), &st, c->arg[2]);
}

static struct statx_timestamp statx_time(struct timespec t)
{
	return (struct statx_timestamp){.tv_sec = t.tv_sec, .tv_nsec = (uint32_t)t.tv_nsec};
}

struct verdict sys_statx(struct call *c)
{
	const unsigned at_known = AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_EMPTY_PATH | AT_STATX_SYNC_TYPE;
	unsigned flags = (unsigned)c->arg[2], mask = (unsigned)c->arg[3];
	struct timespec btime;
	struct statx x;
	struct stat st;
	int rc;

	if ((mask & STATX__RESERVED) || (flags & ~at_known) || (flags & AT_STATX_SYNC_TYPE) == AT_STATX_SYNC_TYPE)
		return FAIL(EINVAL);
	/* Since Linux 6.11 a NULL path is an empty one. */
	if (!c->arg[1] && (flags & AT_EMPTY_PATH) && (int)c->arg[0] != AT_FDCWD) {
		rc = stat_fd(c, (int)c->arg[0], &st, &btime);
	} else {
		rc = stat_path(c, (int)c->arg[0], c->arg[1], resolve_at_flags(flags), &st, &btime);
	}
	if (rc < 0)
		return FAIL(-rc);
	memset(&x, 0, sizeof x);
	x.stx_mask = STATX_BASIC_STATS | (btime.tv_sec ? STATX_BTIME : 0);
	x.stx_blksize = (uint32_t)st.st_blksize;
	/* These attributes have the values of their inode flags. */
	if (run_has(c->sim->cfg, BEHAVIOUR_HOLES_AND_INODE_FLAGS))
		x.stx_attributes_mask = STATX_ATTR_COMPRESSED | STATX_ATTR_IMMUTABLE | STATX_ATTR_APPEND | STATX_ATTR_NODUMP;
	x.stx_attributes = c->s[INODE_FLAGS] & x.stx_attributes_mask;
	x.stx_nlink = (uint32_t)st.st_nlink;
	x.stx_uid = st.st_uid;
	x.stx_gid = st.st_gid;
	x.stx_mode = (uint16_t)st.st_mode;
	x.stx_ino = st.st_ino;
	x.stx_size = (uint64_t)st.st_size;
	x.stx_blocks = (uint64_t)st.st_blocks;
	x.stx_atime = statx_time(st.st_atim);
	x.stx_mtime = statx_time(st.st_mtim);
	x.stx_ctime = statx_time(st.st_ctim);
	x.stx_btime = statx_time(btime);
	x.stx_rdev_major = major(st.st_rdev);
	x.stx_rdev_minor = minor(st.st_rdev);
	x.stx_dev_major = major(st.st_dev);
	x.stx_dev_minor = minor(st.st_dev);
	return (c->s[OF_SIMRUN] ? copy_out_raw : copy_out)(c, c->arg[4], &x, sizeof x) ? FAIL(EFAULT) : REPLY(0);
}

/* --- access --- */

/* Synthetic files and simulated objects have nothing but their mode bits. */
static int access_by_mode(struct call *c, const struct stat *st, unsigned mode, bool real)
{
	const uint32_t uid = real ? c->proc->uid : c->proc->euid, gid = real ? c->proc->gid : c->proc->egid;
	unsigned bits = st->st_mode & 7;

	/* generic_permission() */
	if (!run_has(c->sim->cfg, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES)
	    ? uid == 0 : vfs_file_caps(c, real) & CRED_CAPBIT(CAP_DAC_OVERRIDE))
		return (mode & X_OK) && !S_ISDIR(st->st_mode) && !(st->st_mode & 0111) ? -EACCES : 0;
	if (uid == st->st_uid)
		bits = (st->st_mode >> 6) & 7;
	else if (gid == st->st_gid)
		bits = (st->st_mode >> 3) & 7;
	return mode & ~bits ? -EACCES : 0;
}

static int access_vpath(struct call *c, struct vpath *v, unsigned mode, bool real)
{
	struct timespec btime;
	struct stat st;
	int rc;

	if (mode == F_OK)
		return 0;
	if (v->kind == VPATH_REAL && (mode & W_OK) && (iflags_of(c->sim, &v->st) & IFLAG_IMMUTABLE))
		return -EPERM;
	if (v->kind == VPATH_REAL && !vfs_devnode(c->sim->vfs, &v->st)) {
		/* By the present file-system identity: the caller of this has put on the right one. */
		long n = view_access(v->fd, mode);
		rc = n < 0 ? -errno : 0;
		return rc == -EROFS && copy_up_is_pending(v->fd, "") ? 0 : rc;
	}
	rc = stat_vpath(c, v, &st, &btime);
	return rc < 0 ? rc : access_by_mode(c, &st, mode, real);
}

static struct verdict do_access(struct call *c, int dirfd, uint64_t path_addr, unsigned mode, unsigned flags)
{
	bool real = !(flags & AT_EACCESS);
	char given[PATH_MAX];
	const char *path;
	struct stat st;
	struct vpath v;
	int rc;

	if ((mode & ~7u) || (flags & ~(unsigned)(AT_EACCESS | AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)))
		return FAIL(EINVAL);
	rc = path_arg(c, path_addr, given);
	if (rc < 0)
		return FAIL(-rc);
	/* access(2) asks for the real identity. */
	if (real)
		vfs_enter_real_ids(c);
	else
		vfs_enter_ids(c);
	path = simrun_alias(c, given);
	if (mode == F_OK && stat_at_once(c, dirfd, path, resolve_at_flags(flags), &st, &rc)) {
		vfs_leave_ids(c);
		return REPLY(rc);
	}
	rc = resolve_path(c, dirfd, path, resolve_at_flags(flags), &v);
	if (!rc) {
		rc = access_vpath(c, &v, mode, real);
		vpath_release(&v);
	}
	vfs_leave_ids(c);
	return REPLY(rc);
}

struct verdict sys_access(struct call *c)
{
	return do_access(c, AT_FDCWD, c->arg[0], (unsigned)c->arg[1], 0);
}

struct verdict sys_faccessat(struct call *c)
{
	return do_access(c, (int)c->arg[0], c->arg[1], (unsigned)c->arg[2], 0);
}

struct verdict sys_faccessat2(struct call *c)
{
	return do_access(c, (int)c->arg[0], c->arg[1], (unsigned)c->arg[2], (unsigned)c->arg[3]);
}

/* --- statfs --- */

enum fs_kind { FS_DISK, FS_TMPFS, FS_PROC, FS_SYS, FS_PIPE, FS_SOCK, FS_ANON };

/* A disk of 64 GiB, whatever the host has. Half of it is free, unless a disk-full fault leaves less. */
static void fill_statfs(struct call *c, struct statfs *b, enum fs_kind kind)
{
	static const long magic[] = {[FS_DISK] = EXT4_SUPER_MAGIC, [FS_TMPFS] = TMPFS_MAGIC, [FS_PROC] = PROC_SUPER_MAGIC,
				     [FS_SYS] = SYSFS_MAGIC, [FS_PIPE] = PIPEFS_MAGIC, [FS_SOCK] = SOCKFS_MAGIC,
				     [FS_ANON] = ANON_INODE_FS_MAGIC};
	bool space = kind == FS_DISK || kind == FS_TMPFS;

	memset(b, 0, sizeof *b);
	b->f_type = magic[kind];
	b->f_bsize = b->f_frsize = 4096;
	b->f_namelen = 255;
	b->f_flags = 0x20 /* ST_VALID */ | 0x1000 /* ST_RELATIME */;
	if (!space)
		return;
	b->f_blocks = kind == FS_DISK ? 1u << 24 : 1u << 18;
	b->f_bfree = b->f_bavail = kind == FS_DISK ? disk_space_show_free(c, b->f_blocks / 2) : b->f_blocks / 2;
	b->f_files = 1u << 22;
	b->f_ffree = 1u << 21;
}

static enum fs_kind fs_kind_real(struct call *c, const struct stat *st)
{
	const struct inode_times *t = inodes_find_times(&c->sim->vfs->inodes, st->st_dev, st->st_ino);

	return st->st_dev == c->sim->vfs->dev_dev || (t && t->memfd) ? FS_TMPFS : FS_DISK;
}

static enum fs_kind fs_kind_synth(const char *path)
{
	return !strncmp(path, "/proc", 5) ? FS_PROC : FS_SYS;
}

static enum fs_kind fs_kind_file(struct call *c, struct file *f)
{
	struct realfile *rf = realfile_of(f);
	struct timespec btime;
	struct stat st;

	if (rf) {
		st.st_dev = rf->dev;
		st.st_ino = rf->ino;
		return fs_kind_real(c, &st);
	}
	if (procfs_path_of(f))
		return fs_kind_synth(procfs_path_of(f));
	vfs_stat_file(c, f, &st, &btime);
	return S_ISFIFO(st.st_mode) ? FS_PIPE : S_ISSOCK(st.st_mode) ? FS_SOCK : S_ISCHR(st.st_mode) ? FS_TMPFS : FS_ANON;
}

struct verdict sys_statfs(struct call *c)
{
	char path[PATH_MAX];
	struct statfs b;
	struct vpath v;
	int rc = path_arg(c, c->arg[0], path);

	if (rc < 0)
		return FAIL(-rc);
	vfs_enter_ids(c);
	rc = resolve_path(c, AT_FDCWD, path, 0, &v);
	vfs_leave_ids(c);
	if (rc < 0)
		return FAIL(-rc);
	fill_statfs(c, &b, v.kind == VPATH_REAL  ? fs_kind_real(c, &v.st) :
			v.kind == VPATH_SYNTH ? fs_kind_synth(v.text) :
						fs_kind_file(c, v.file));
	vpath_release(&v);
	return copy_out(c, c->arg[1], &b, sizeof b) ? FAIL(EFAULT) : REPLY(0);
}

struct verdict sys_fstatfs(struct call *c)
{
	struct file *f = call_file(c, c->arg[0]);
	struct statfs b;

	if (!f)
		return FAIL(EBADF);
	fill_statfs(c, &b, fs_kind_file(c, f));
	return copy_out(c, c->arg[1], &b, sizeof b) ? FAIL(EFAULT) : REPLY(0);
}
