/* Connects open files to the table of locks. */
#include "tracer/vfs/locks.h"
#include "kernel/chardev.h"
#include "kernel/tty/tty.h"
#include "tracer/core/sim.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/vfs.h"

/*
 * What stands for the inode. The ends of a pipe are one, so are all descriptors of a device; what has no inode of its own
 * (eventfd, timerfd …) shares the kernel's only one: fs/anon_inodes.c.
 */
void lock_key(const struct file *f, uint64_t key[2])
{
	enum { ANONYMOUS, OBJECT, DEVICE, TERMINAL };
	struct realfile *rf = realfile_io((struct file *)(uintptr_t)f);

	key[0] = UINT64_MAX;
	if (rf)
		vfs_key(&(struct stat){.st_dev = rf->dev, .st_ino = rf->ino}, key);
	else if (f->ops->unmoved)
		key[1] = ANONYMOUS;
	else if (chardev_minor(f) >= 0)
		key[1] = (uint64_t)chardev_minor(f) << 2 | DEVICE;
	else if (tty_of(f))
		key[1] = (uint64_t)tty_of(f)->index << 3 | (uint64_t)tty_is_master(f) << 2 | TERMINAL;
	else
		key[1] = f->ino << 2 | OBJECT;
}

void lock_closed(struct kern *k, const uint64_t inode[2], const struct proc *p)
{
	struct sim *s = k->host;
	uint64_t key[2];

	vfs_key(&(struct stat){.st_dev = inode[0], .st_ino = inode[1]}, key);
	locks_release_owner(&s->vfs->locks, key, LOCK_KIND_POSIX, p);
}

void lock_released(struct kern *k, const uint64_t inode[2], const struct file *f)
{
	struct sim *s = k->host;
	uint64_t key[2];

	vfs_key(&(struct stat){.st_dev = inode[0], .st_ino = inode[1]}, key);
	locks_release_owner(&s->vfs->locks, key, LOCK_KIND_FLOCK, f);
	locks_release_owner(&s->vfs->locks, key, LOCK_KIND_OFD, f);
}
