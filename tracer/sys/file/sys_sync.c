/* Calls about durability and caching. What is written to a real file is in the view at once; what survives a loss of power
 * is the simulator's business (disks.h), so nothing is asked of the host. */
#include "tracer/core/call.h"

#include "arch/arch.h"
#include "base/buf.h"
#include "kernel/pipe.h"
#include "tracer/disk/disks.h"
#include "tracer/core/maps_index.h"
#include "tracer/procfs/procfs_rows.h"
#include "tracer/vfs/mapped_times.h"
#include "tracer/vfs/realfile.h"
#include "tracer/core/sim.h"
#include "tracer/sys/aio/request.h"
#include "tracer/sys/file/sys_rw.h"
#include "tracer/sys/table.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

static struct verdict do_fsync(struct call *c, bool data_only)
{
	struct file *f = call_file(c, c->arg[0]);
	struct realfile *rf;

	if (!f || (f->flags & O_PATH))
		return FAIL(EBADF);
	rf = realfile_io(f);
	if (!rf)
		return FAIL(EINVAL); /* no ->fsync: vfs_fsync_range() */
	if (!c->aio)
		requests_overtaken(c->sim, rf);
	return REPLY(c->sim->disks ? -disks_sync(c->sim, rf, data_only, c->aio ? c->aio->sync_upto : UINT64_MAX) : 0);
}

struct verdict sys_fsync(struct call *c)
{
	return do_fsync(c, false);
}

struct verdict sys_fdatasync(struct call *c)
{
	return do_fsync(c, true);
}

struct verdict sys_sync(struct call *c)
{
	if (c->sim->disks)
		disks_sync_all(c->sim, NULL);
	return REPLY(0);
}

struct verdict sys_syncfs(struct call *c)
{
	struct file *f = call_file(c, c->arg[0]);

	if (!f || (f->flags & O_PATH))
		return FAIL(EBADF);
	return REPLY(c->sim->disks && realfile_io(f) ? -disks_sync_all(c->sim, realfile_io(f)) : 0);
}

struct verdict sys_sync_file_range(struct call *c)
{
	struct file *f = call_file(c, c->arg[0]);
	int64_t off = (int64_t)c->arg[1], len = (int64_t)c->arg[2], end;
	unsigned flags = (unsigned)c->arg[3];

	if (!f || (f->flags & O_PATH))
		return FAIL(EBADF);
	if (flags & ~(unsigned)(SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER))
		return FAIL(EINVAL);
	if (off < 0 || len < 0 || __builtin_add_overflow(off, len, &end))
		return FAIL(EINVAL);
	return realfile_io(f) ? REPLY(0) : FAIL(ESPIPE);
}

/* POSIX_FADV_DONTNEED keeps a page that the range covers in part, except the file's last (mm/fadvise.c). */
static void drop_cached_pages(struct call *c, struct file *f, int64_t off, int64_t len)
{
	const int64_t size = f->ops->end(c->k, f);
	const uint64_t from = ((uint64_t)off + DISK_PAGE - 1) / DISK_PAGE * DISK_PAGE;
	const uint64_t end = !len || len >= size - off ? UINT64_MAX : (uint64_t)(off + len) / DISK_PAGE * DISK_PAGE;

	if (from < end)
		disks_evict(c->sim, realfile_io(f), from, end);
}

struct verdict sys_fadvise64(struct call *c)
{
	struct file *f = call_file(c, c->arg[0]);
	int advice = (int)c->arg[3];

	if (!f || (f->flags & O_PATH))
		return FAIL(EBADF);
	if (file_pipe(f))
		return FAIL(ESPIPE);
	if ((int64_t)c->arg[2] < 0 || advice < 0 || advice > POSIX_FADV_NOREUSE)
		return FAIL(EINVAL);
	if (advice == POSIX_FADV_DONTNEED && c->sim->disks && realfile_io(f) && f->ops->end && (int64_t)c->arg[1] >= 0)
		drop_cached_pages(c, f, (int64_t)c->arg[1], (int64_t)c->arg[2]);
	return REPLY(0);
}

struct verdict sys_readahead(struct call *c)
{
	struct file *f = call_file(c, c->arg[0]);
	struct realfile *rf;

	if (!f || !file_readable(f))
		return FAIL(EBADF);
	rf = realfile_io(f);
	return rf && S_ISREG(rf->type) ? REPLY(0) : FAIL(EINVAL);
}

struct verdict sys_msync(struct call *c)
{
	uint64_t addr = c->arg[0], len = arch_page_up(c->arg[1]);
	int flags = (int)c->arg[2];
	struct mapping m;

	if ((flags & ~(MS_ASYNC | MS_INVALIDATE | MS_SYNC)) || addr % ARCH_PAGE || (flags & (MS_ASYNC | MS_SYNC)) == (MS_ASYNC | MS_SYNC))
		return FAIL(EINVAL);
	if (addr + len < addr || len < c->arg[1])
		return FAIL(ENOMEM);
	for (uint64_t at = addr; at < addr + len; at = m.hi) {
		if (!maps_find(c->task, at, addr + len, &m) || m.lo > at) /* programs use it to find out */
			return FAIL(ENOMEM);
		if (m.perm[3] == 's')
			mapped_times_synced(c->sim, m.path);
	}
	if (c->sim->disks && (flags & MS_SYNC) && len)
		return REPLY(-disks_msync(c->sim, c->task, addr, len));
	return REPLY(0);
}
