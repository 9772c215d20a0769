#include "tracer/vfs/bigfile.h"

#include "base/mem.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/space.h"
#include "tracer/vfs/inode.h"
#include "tracer/core/gmem.h"
#include "tracer/core/sim.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
	BIG = 16 << 20,    /* less is sooner copied than thought about */
	BLOCK = 64 << 10,
	RESIDENT = 8 << 20 /* after so much reading our page tables let go of the host's file */
};

struct bigfile {
	const char *data; /* the host's file, mapped before the view had one of its own */
	uint64_t size;    /* of that */
	uint64_t *here;   /* a bit for each block: its data is in the view */
	uint64_t away;    /* how many are not */
	uint64_t looked;
	int fd;           /* of the view's */
};

static uint64_t blocks(const struct bigfile *b)
{
	return (b->size + BLOCK - 1) / BLOCK;
}

static bool is_here(const struct bigfile *b, uint64_t block)
{
	return b->here[block / 64] >> block % 64 & 1;
}

static void came(struct bigfile *b, uint64_t block)
{
	b->away -= !is_here(b, block);
	b->here[block / 64] |= 1ull << block % 64;
	if (b->away || b->fd < 0)
		return;
	close(b->fd); /* it is writable, so execve of the file would fail with ETXTBSY */
	b->fd = -1;
}

struct bigfile *bigfile_of(struct sim *s, dev_t dev, ino_t ino)
{
	struct bigfile *b = s->vfs->big.all.len ? map_get(&s->vfs->big.all, inodes_key(dev, ino)) : NULL;

	return b && b->away ? b : NULL;
}

uint64_t bigfile_next_in_view(const struct bigfile *b, uint64_t off)
{
	while (off < b->size && !is_here(b, off / BLOCK))
		off = MIN((off / BLOCK + 1) * BLOCK, b->size);
	return off;
}

/* Not by the pointer: the host may have cut the file since, and to touch what is beyond its end kills. */
static int look(struct bigfile *b, void *buf, uint64_t off, size_t len)
{
	if (gm_read_raw(getpid(), buf, (uintptr_t)b->data + off, len))
		return -EIO;
	b->looked += len;
	if (b->looked >= RESIDENT) {
		madvise((void *)(uintptr_t)b->data, b->size, MADV_DONTNEED);
		b->looked = 0;
	}
	return 0;
}

int64_t bigfile_pread(struct bigfile *b, int fd, void *buf, size_t len, int64_t pos)
{
	char *at = buf;
	size_t done = 0;

	while (done < len) {
		uint64_t off = (uint64_t)pos + done, end = off, block;
		bool here = off >= b->size || is_here(b, off / BLOCK);
		ssize_t n;

		/* As far as it is all here, or all away. */
		for (block = off / BLOCK; end < b->size && end - off < len - done && is_here(b, block) == here; block++)
			end = MIN((block + 1) * BLOCK, b->size);
		if (here) {
			n = pread(fd, at + done, off >= b->size || end == b->size ? len - done : MIN(len - done, end - off), (off_t)off);
			if (n <= 0)
				return done ? (int64_t)done : n < 0 ? -errno : 0;
		} else {
			n = (ssize_t)MIN(len - done, end - off);
			if (look(b, at + done, off, (size_t)n))
				return done ? (int64_t)done : -EIO;
		}
		done += (size_t)n;
	}
	return (int64_t)done;
}

static int fill_block(struct bigfile *b, uint64_t block)
{
	static char buf[BLOCK];
	size_t len = MIN(b->size - block * BLOCK, (uint64_t)BLOCK);
	struct stat st;

	if (is_here(b, block))
		return 0;
	if (look(b, buf, block * BLOCK, len) || view_fstat(b->fd, &st) < 0)
		return -EIO;
	if (view_pwrite(b->fd, buf, len, (off_t)(block * BLOCK)) != (ssize_t)len)
		return -ENOSPC;
	view_set_times(b->fd, (struct timespec[2]){st.st_atim, st.st_mtim}); /* the file has not changed */
	came(b, block);
	return 0;
}

/* The end of a part inside the host's data. */
static uint64_t end_of(const struct bigfile *b, uint64_t off, uint64_t len)
{
	return off >= b->size || len >= b->size - off ? b->size : off + len;
}

/* Brings a part into the view: it is read there. NULL is allowed; to the end: UINT64_MAX. 0 or -errno. */
static int bigfile_fill(struct bigfile *b, uint64_t off, uint64_t len)
{
	int rc = 0;

	if (!b || !len)
		return 0;
	for (uint64_t k = off / BLOCK, end = end_of(b, off, len); k * BLOCK < end && !rc; k++)
		rc = fill_block(b, k);
	return rc;
}

int bigfile_replace(struct bigfile *b, uint64_t off, uint64_t len)
{
	uint64_t end;

	if (!b || !len || off >= b->size)
		return 0;
	end = end_of(b, off, len);
	if ((off % BLOCK && fill_block(b, off / BLOCK)) || (end % BLOCK && end < b->size && fill_block(b, end / BLOCK)))
		return -EIO;
	for (uint64_t k = off / BLOCK; k * BLOCK < end; k++)
		came(b, k);
	return 0;
}

static struct bigfile *of_fd(struct sim *s, int fd)
{
	struct stat st;

	return s->vfs->big.all.len && !view_fstat(fd, &st) ? bigfile_of(s, st.st_dev, st.st_ino) : NULL;
}

int bigfile_fill_fd(struct sim *s, int fd, uint64_t off, uint64_t len)
{
	return bigfile_fill(of_fd(s, fd), off, len);
}

int bigfile_replace_fd(struct sim *s, int fd, uint64_t off, uint64_t len)
{
	return bigfile_replace(of_fd(s, fd), off, len);
}

/* ---- the hole ---- */

static struct bigfile *make_hole(struct sim *s, int path_fd, int host, const struct stat *st)
{
	struct timespec times[2] = {st->st_atim, st->st_mtim};
	void *p = mmap(NULL, (size_t)st->st_size, PROT_READ, MAP_SHARED, host, 0);
	struct bigfile *b;
	int fd;

	if (p == MAP_FAILED)
		return NULL;
	/* With O_TRUNC no data is copied up (ovl_copy_up_one()). */
	fd = vfs_reopen(s, path_fd, O_RDWR | O_TRUNC);
	if (fd < 0) {
		munmap(p, (size_t)st->st_size);
		return NULL;
	}
	if (ftruncate(fd, st->st_size) < 0 || view_set_times(fd, times) < 0)
		BUG("cannot set the size of a sandbox file: %s", strerror(errno));
	b = xnew(struct bigfile);
	*b = (struct bigfile){.data = p, .size = (uint64_t)st->st_size, .fd = fd};
	b->away = blocks(b);
	b->here = xnewn(uint64_t, b->away / 64 + 1);
	return b;
}

void bigfile_mapped(struct sim *s, int fd, const struct stat *st)
{
	if (view_is_on_host(fd))
		map_put(&s->vfs->big.mapped, inodes_key(st->st_dev, st->st_ino), s);
}

static void warn_of_mapping(struct sim *s, int path_fd, const struct stat *st)
{
	char path[PATH_MAX];

	if (!s->vfs->big.mapped.len || !map_get(&s->vfs->big.mapped, inodes_key(st->st_dev, st->st_ino)))
		return;
	if (vfs_fd_path(s, path_fd, path) < 0)
		strcpy(path, "a big file");
	sim_warn(s, "%s was mapped shared before its first write: that mapping keeps its old contents", path);
}

void bigfile_before_open(struct sim *s, int path_fd, const struct stat *st)
{
	struct bigfile *b = NULL;
	struct stat now;
	int host;

	warn_of_mapping(s, path_fd, st);
	if (!S_ISREG(st->st_mode) || st->st_size < BIG || st->st_blocks < BIG / 512 ||
	    map_get(&s->vfs->big.all, inodes_key(st->st_dev, st->st_ino)))
		return;
	host = vfs_reopen(s, path_fd, O_RDONLY);
	if (host < 0)
		return;
	if (view_is_on_host(host))
		b = make_hole(s, path_fd, host, st);
	close(host);
	if (!b)
		return;
	if (view_fstat(b->fd, &now) < 0)
		BUG("cannot stat an open file: %s", strerror(errno));
	map_put(&s->vfs->big.all, inodes_key(now.st_dev, now.st_ino), b);
}
