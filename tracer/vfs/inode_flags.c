#include "tracer/vfs/inode_flags.h"

#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>

static uint32_t flags_of(const struct sim *s, dev_t dev, ino_t ino)
{
	const struct inodes *in = &s->vfs->inodes;
	const struct inode_times *t = in->any_flags ? inodes_find_times(in, dev, ino) : NULL;

	return t ? t->flags : 0;
}

uint32_t iflags_of(const struct sim *s, const struct stat *st)
{
	return flags_of(s, st->st_dev, st->st_ino);
}

uint32_t iflags_of_fd(const struct sim *s, int fd)
{
	struct stat st;

	return s->vfs->inodes.any_flags && !view_fstat(fd, &st) ? iflags_of(s, &st) : 0;
}

uint32_t iflags_of_file(const struct sim *s, const struct file *f)
{
	const struct realfile *rf = realfile_of(f);

	return rf ? flags_of(s, rf->dev, rf->ino) : 0;
}

void iflags_set(struct sim *s, const struct stat *st, uint32_t flags)
{
	inodes_times(&s->vfs->inodes, st)->flags = flags;
	s->vfs->inodes.any_flags |= flags != 0;
}

/* EXT4_FL_INHERITED and ext4_mask_flags() in fs/ext4/ext4.h. */
void iflags_inherit(struct sim *s, int parent, const char *name)
{
	uint32_t flags = iflags_of_fd(s, parent) & ~(uint32_t)(IFLAGS_PROTECTED | FS_TOPDIR_FL);
	struct stat st;

	if (!flags || view_fstatat(parent, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return;
	if (S_ISREG(st.st_mode))
		flags &= ~(uint32_t)(FS_DIRSYNC_FL | FS_PROJINHERIT_FL);
	else if (!S_ISDIR(st.st_mode))
		flags &= FS_NODUMP_FL | FS_NOATIME_FL;
	iflags_set(s, &st, flags);
}

/* may_open() in fs/namei.c */
int iflags_may_open(uint32_t flags, uint64_t open_flags)
{
	bool writes = (open_flags & O_ACCMODE) != O_RDONLY;

	if ((flags & IFLAGS_PROTECTED) && (open_flags & O_TRUNC))
		return -EPERM;
	if (writes && (flags & IFLAG_IMMUTABLE))
		return -EPERM;
	return writes && (flags & IFLAG_APPEND) && !(open_flags & O_APPEND) ? -EPERM : 0;
}
