/* The order of the checks is that of fs/file_attr.c and fs/ext4/ioctl.c in Linux. */
#include "tracer/sys/file/ioctl_flags.h"

#include "base/mem.h"
#include "kernel/cred.h"
#include "tracer/core/sim.h"
#include "tracer/procfs/stat_file.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/inode_flags.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <linux/capability.h>
#include <linux/fs.h>

enum {
	TMPFS_FLAGS = IFLAGS_PROTECTED | FS_NODUMP_FL | FS_NOATIME_FL,
	FILE_FLAGS = TMPFS_FLAGS | FS_SECRM_FL | FS_UNRM_FL | FS_COMPR_FL | FS_SYNC_FL | FS_NOTAIL_FL,
	DIR_FLAGS = FILE_FLAGS | FS_DIRSYNC_FL | FS_TOPDIR_FL | FS_PROJINHERIT_FL,
};

/* The flags that struct fsxattr has too. */
static const struct {
	uint32_t flag, xflag;
} xflags[] = {
	{FS_SYNC_FL, FS_XFLAG_SYNC},     {FS_IMMUTABLE_FL, FS_XFLAG_IMMUTABLE},
	{FS_APPEND_FL, FS_XFLAG_APPEND}, {FS_NOATIME_FL, FS_XFLAG_NOATIME},
	{FS_NODUMP_FL, FS_XFLAG_NODUMP}, {FS_PROJINHERIT_FL, FS_XFLAG_PROJINHERIT},
};

static bool on_tmpfs(const struct call *c, const struct realfile *rf)
{
	return rf->memfd || rf->dev == c->sim->vfs->dev_dev;
}

static struct verdict store(struct call *c, struct file *f, uint32_t flags)
{
	const struct realfile *rf = realfile_io(f);
	uint32_t old = iflags_of_file(c->sim, f), known = S_ISDIR(rf->type) ? DIR_FLAGS : FILE_FLAGS;
	struct timespec btime;
	struct stat shown, st;

	if (vfs_stat_file(c, f, &shown, &btime) < 0 || view_fstat(rf->fd, &st) < 0)
		return FAIL(EIO);
	if (shown.st_uid != cred_of(c->k, c->proc)->fsuid && !cred_capable(c->k, c->proc, CAP_FOWNER))
		return FAIL(EPERM);
	if (((flags ^ old) & IFLAGS_PROTECTED) && !cred_capable(c->k, c->proc, CAP_LINUX_IMMUTABLE))
		return FAIL(EPERM);
	if (on_tmpfs(c, rf))
		known = TMPFS_FLAGS;
	else
		flags &= ~(uint32_t)FS_EXTENT_FL;
	if (flags & ~known)
		return FAIL(EOPNOTSUPP);
	if ((old & flags & IFLAG_IMMUTABLE) && flags != old && !on_tmpfs(c, rf))
		return FAIL(EPERM);
	if (c->sim->disks && (flags & ~old & (FS_SYNC_FL | FS_DIRSYNC_FL)))
		sim_warn(c->sim, "the inode flags S and D of chattr make no change durable");
	iflags_set(c->sim, &st, flags);
	inodes_touch(&c->sim->vfs->inodes, &st, TOUCH_CTIME, vfs_now(c->sim));
	return REPLY(0);
}

static struct verdict get_flags(struct call *c, struct file *f)
{
	uint32_t flags = iflags_of_file(c->sim, f) | (on_tmpfs(c, realfile_io(f)) ? 0 : FS_EXTENT_FL);

	return REPLY(copy_out(c, c->arg[2], &flags, sizeof flags));
}

static struct verdict set_flags(struct call *c, struct file *f)
{
	uint32_t flags;

	return copy_in(c, &flags, c->arg[2], sizeof flags) ? FAIL(EFAULT) : store(c, f, flags);
}

static struct verdict get_fsxattr(struct call *c, struct file *f)
{
	uint32_t flags = iflags_of_file(c->sim, f);
	struct fsxattr x = {0};

	for (size_t i = 0; i < ARRAY_LEN(xflags); i++)
		x.fsx_xflags |= flags & xflags[i].flag ? xflags[i].xflag : 0;
	return REPLY(copy_out(c, c->arg[2], &x, sizeof x));
}

static struct verdict set_fsxattr(struct call *c, struct file *f)
{
	uint32_t flags = iflags_of_file(c->sim, f);
	struct fsxattr x;

	/* Callers need not fill in the other members. */
	if (copy_in_raw(c, &x, c->arg[2], sizeof x))
		return FAIL(EFAULT);
	saw_bytes(c, '<', &x.fsx_xflags, sizeof x.fsx_xflags);
	if (x.fsx_projid)
		return FAIL(EOPNOTSUPP); /* there are no project quotas */
	for (size_t i = 0; i < ARRAY_LEN(xflags); i++)
		flags = x.fsx_xflags & xflags[i].xflag ? flags | xflags[i].flag : flags & ~xflags[i].flag;
	return store(c, f, flags);
}

bool flags_ioctl(struct call *c, struct file *f, uint32_t cmd, struct verdict *v)
{
	if (!run_has(c->sim->cfg, BEHAVIOUR_HOLES_AND_INODE_FLAGS) || !realfile_io(f))
		return false;
	switch (cmd) {
	case FS_IOC_GETFLAGS:
		*v = get_flags(c, f);
		return true;
	case FS_IOC_SETFLAGS:
		*v = set_flags(c, f);
		return true;
	case FS_IOC_FSGETXATTR:
		*v = get_fsxattr(c, f);
		return true;
	case FS_IOC_FSSETXATTR:
		*v = set_fsxattr(c, f);
		return true;
	default:
		return false;
	}
}
