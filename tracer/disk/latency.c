#include "tracer/disk/latency.h"

#include "tracer/core/call.h"
#include "tracer/vfs/realfile.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>

/* The open flags of the file in the first argument; -1 if it is not on a disk. */
static int64_t disk_file_flags(struct call *c)
{
	struct file *f = call_file(c, c->arg[0]);

	return f && !(f->flags & O_PATH) && realfile_io(f) ? (int64_t)f->flags : -1;
}

static bool has_flag(struct call *c, int flags)
{
	const int64_t has = disk_file_flags(c);

	return has >= 0 && (has & flags);
}

bool waits_for_disk(struct call *c)
{
	switch (c->nr) {
	case SYS_sync:
		return true;
	case SYS_msync:
		return c->arg[2] & MS_SYNC;
	case SYS_fsync:
	case SYS_fdatasync:
	case SYS_syncfs:
		return disk_file_flags(c) >= 0;
	case SYS_sync_file_range:
		return (c->arg[3] & SYNC_FILE_RANGE_WAIT_AFTER) && disk_file_flags(c) >= 0;
	case SYS_read:
	case SYS_readv:
	case SYS_pread64:
	case SYS_preadv:
	case SYS_preadv2:
		return has_flag(c, O_DIRECT);
	case SYS_write:
	case SYS_writev:
	case SYS_pwrite64:
	case SYS_pwritev:
		return has_flag(c, O_DIRECT | O_DSYNC);
	case SYS_pwritev2:
		return c->arg[5] & (RWF_DSYNC | RWF_SYNC) ? disk_file_flags(c) >= 0 : has_flag(c, O_DIRECT | O_DSYNC);
	default:
		return false;
	}
}

bool writes_synchronously(struct call *c)
{
	const bool writes = c->nr == SYS_write || c->nr == SYS_writev || c->nr == SYS_pwrite64 ||
			    c->nr == SYS_pwritev || c->nr == SYS_pwritev2;

	if (!writes || c->aio)
		return false;
	if (c->nr == SYS_pwritev2 && (c->arg[5] & (RWF_DSYNC | RWF_SYNC)))
		return disk_file_flags(c) >= 0;
	return has_flag(c, O_DSYNC);
}
