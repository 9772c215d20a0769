#include "tracer/vfs/readcache.h"

#include "base/mem.h"
#include "tracer/vfs/realfile.h"
#include "tracer/core/sim.h"

#include <errno.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>
#include <unistd.h>

enum { BLOCK = 4096, SMALL = BLOCK / 4 };

#ifndef XFS_SUPER_MAGIC
#define XFS_SUPER_MAGIC 0x58465342
#endif

/* What is asked for twice is the same: not in /proc or /sys. */
static bool is_stored(int fd)
{
	struct statfs fs;

	if (fstatfs(fd, &fs) < 0)
		return false;
	switch ((unsigned long)fs.f_type) {
	case OVERLAYFS_SUPER_MAGIC:
	case TMPFS_MAGIC:
	case EXT4_SUPER_MAGIC:
	case XFS_SUPER_MAGIC:
	case BTRFS_SUPER_MAGIC:
		return true;
	default:
		return false;
	}
}

static bool has(const struct sim *s, const struct readcache *c, size_t len, int64_t pos)
{
	int64_t end = c->at + c->len;

	return c->block && c->time == s->files_changed && pos >= c->at && pos <= end && (c->len < BLOCK || (int64_t)len <= end - pos);
}

/* Close to where the last read ended, on either side. */
static bool goes_on(const struct sim *s, const struct readcache *c, int64_t pos)
{
	return !s->files_shared && !s->disks && c->next > 0 && pos >= 0 && pos > c->next - BLOCK && pos < c->next + BLOCK;
}

static bool may_read_ahead(struct realfile *rf)
{
	struct readcache *c = &rf->cache;

	if (c->block || c->never)
		return !c->never;
	c->never = rf->type != S_IFREG || !is_stored(rf->fd);
	if (!c->never)
		c->block = xmalloc(BLOCK);
	return !c->never;
}

static ssize_t read_ahead(const struct sim *s, struct realfile *rf, int64_t pos)
{
	struct readcache *c = &rf->cache;
	ssize_t n = pread(rf->fd, c->block, BLOCK, pos);

	c->at = pos;
	c->len = n > 0 ? (uint32_t)n : 0;
	c->time = s->files_changed;
	return n;
}

int64_t readcache_pread(struct sim *s, struct realfile *rf, void *buf, size_t len, int64_t pos)
{
	struct readcache *c = &rf->cache;
	ssize_t n = 0;

	if (s->files_shared || s->disks || !has(s, c, len, pos)) {
		bool ahead = len <= SMALL && goes_on(s, c, pos) && may_read_ahead(rf);
		n = ahead ? read_ahead(s, rf, pos) : pread(rf->fd, buf, len, pos);
		c->next = n > 0 ? pos + MIN(n, (ssize_t)len) : pos;
		if (!ahead || n < 0)
			return n < 0 ? -errno : n;
	}
	n = MIN((ssize_t)len, (ssize_t)(c->at + c->len - pos));
	memcpy(buf, c->block + (pos - c->at), (size_t)n);
	c->next = pos + n;
	return n;
}

void readcache_clear(struct readcache *c)
{
	free(c->block);
	c->block = NULL;
}
