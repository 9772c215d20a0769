/*
 * fallocate(2). What tmpfs does not have (shmem_fallocate() knows holes only) is done by hand, as ext4 and xfs do it: a file
 * system that a server runs on has these, and one without would be another program's world.
 */
#include "tracer/sys/file/sys_attr.h"

#include "base/err.h"
#include "base/mem.h"
#include "kernel/pipe.h"
#include "tracer/vfs/bigfile.h"
#include "tracer/disk/disks.h"
#include "tracer/vfs/realfile.h"
#include "tracer/core/sim.h"
#include "tracer/sys/file/sys_rw.h"
#include "tracer/sys/table.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/falloc.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { BLOCK = 4096, CHUNK = 1 << 20 };

struct range {
	struct realfile *rf;
	int64_t off, len, end, size;
};

/* Space is not really set aside: it would fill the memory that holds the view's changes. */
static int reserve(struct call *c, const struct range *r, unsigned mode)
{
	if ((mode & FALLOC_FL_KEEP_SIZE) || r->end <= r->size)
		return 0;
	if (rw_limit(c, call_file(c, c->arg[0]), r->end - 1, 1) < 0) /* inode_newsize_ok() */
		return -EFBIG;
	return file_resize(c, r->rf->fd, r->end);
}

static int punch(struct call *c, const struct range *r)
{
	if (c->sim->disks)
		disks_will_punch(c->sim, r->rf->fd, (uint64_t)r->off, (uint64_t)r->len);
	if (bigfile_replace(bigfile_of(c->sim, r->rf->dev, r->rf->ino), (uint64_t)r->off, (uint64_t)r->len))
		return -EIO;
	if (fallocate(r->rf->fd, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, r->off, r->len) < 0)
		return -errno;
	if (c->sim->disks)
		disks_punched(c->sim);
	return 0;
}

static int zero(struct call *c, const struct range *r, unsigned mode)
{
	int rc = r->off < r->size ? punch(c, r) : 0;

	return rc ? rc : reserve(c, r, mode);
}

/* Bytes [from, size) move to `to`. */
static int move(const struct range *r, int64_t from, int64_t to)
{
	int64_t n = r->size - from, done = 0;
	char *b = xmalloc(CHUNK);
	int rc = 0;

	while (!rc && done < n) {
		int64_t len = MIN(n - done, (int64_t)CHUNK), at = to < from ? done : n - done - len;
		ssize_t got = pread(r->rf->fd, b, (size_t)len, from + at);
		if (got != len || pwrite(r->rf->fd, b, (size_t)len, to + at) != len)
			rc = -EIO;
		done += len;
	}
	free(b);
	return rc;
}

/* For a loss of power it is one operation, as it is one transaction of a file system. */
static int shift(struct call *c, const struct range *r, bool insert)
{
	int fd = r->rf->fd, rc;

	if (bigfile_fill_fd(c->sim, fd, 0, UINT64_MAX))
		return -EIO;
	if (c->sim->disks)
		disks_will_shift(c->sim, fd, (uint64_t)r->off, (uint64_t)r->len, insert);
	rc = insert ? move(r, r->off, r->end) : move(r, r->end, r->off);
	if (!rc)
		rc = insert ? fallocate(fd, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, r->off, r->len) : ftruncate(fd, r->size - r->len);
	if (rc == -1)
		rc = -errno;
	if (!rc && c->sim->disks)
		disks_shifted(c->sim, (uint64_t)r->len, insert);
	else if (c->sim->disks)
		disks_changed_untold(c->sim);
	return rc;
}

/* ext4_collapse_range() in fs/ext4/extents.c */
static int collapse(struct call *c, const struct range *r)
{
	return r->off % BLOCK || r->len % BLOCK || r->end >= r->size ? -EINVAL : shift(c, r, false);
}

/* ext4_insert_range() */
static int insert(struct call *c, const struct range *r)
{
	if (r->off % BLOCK || r->len % BLOCK || r->off >= r->size)
		return -EINVAL;
	return r->len > INT64_MAX - r->size ? -EFBIG : shift(c, r, true);
}

/* vfs_fallocate(): which modes go together. */
static bool mode_ok(unsigned mode)
{
	switch (mode & ~(unsigned)FALLOC_FL_KEEP_SIZE) {
	case 0:
	case FALLOC_FL_ZERO_RANGE:
		return true;
	case FALLOC_FL_PUNCH_HOLE:
		return mode & FALLOC_FL_KEEP_SIZE;
	case FALLOC_FL_COLLAPSE_RANGE:
	case FALLOC_FL_INSERT_RANGE:
		return !(mode & FALLOC_FL_KEEP_SIZE);
	default:
		return false;
	}
}

static int perform(struct call *c, const struct range *r, unsigned mode)
{
	switch (mode & ~(unsigned)FALLOC_FL_KEEP_SIZE) {
	case FALLOC_FL_PUNCH_HOLE:
		return punch(c, r);
	case FALLOC_FL_ZERO_RANGE:
		return zero(c, r, mode);
	case FALLOC_FL_COLLAPSE_RANGE:
		return collapse(c, r);
	case FALLOC_FL_INSERT_RANGE:
		return insert(c, r);
	default:
		return reserve(c, r, mode);
	}
}

struct verdict sys_fallocate(struct call *c)
{
	struct range r = {.off = (int64_t)c->arg[2], .len = (int64_t)c->arg[3]};
	unsigned mode = (unsigned)c->arg[1];
	struct stat st;
	int rc;

	if (!call_file(c, c->arg[0]) || (call_file(c, c->arg[0])->flags & O_PATH))
		return FAIL(EBADF);
	if (r.off < 0 || r.len <= 0)
		return FAIL(EINVAL);
	if (!mode_ok(mode & ~(unsigned)FALLOC_FL_UNSHARE_RANGE))
		return FAIL(EOPNOTSUPP);
	r.rf = writable_file(c, c->arg[0], EBADF, &rc);
	if (rc < 0)
		return FAIL(-rc);
	if (!r.rf)
		return FAIL(file_pipe(call_file(c, c->arg[0])) ? ESPIPE : ENODEV);
	if (S_ISDIR(r.rf->type))
		return FAIL(EISDIR);
	if (mode & FALLOC_FL_UNSHARE_RANGE)
		return FAIL(EOPNOTSUPP); /* by the file system: nothing is shared on this one */
	if (r.rf->memfd && (mode & (FALLOC_FL_ZERO_RANGE | FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)))
		return FAIL(EOPNOTSUPP); /* that one is tmpfs natively too */
	if (c->sim->cfg->disk == DISK_BTRFS && (mode & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)))
		return FAIL(EOPNOTSUPP); /* btrfs_fallocate() */
	if (__builtin_add_overflow(r.off, r.len, &r.end))
		return FAIL(EFBIG);
	if (fstat(r.rf->fd, &st) < 0)
		return FAIL(errno);
	r.size = st.st_size;
	rc = perform(c, &r, mode);
	if (!rc)
		touch_open(c, r.rf);
	return REPLY(rc);
}
