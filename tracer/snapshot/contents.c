/* Saves and restores the bytes of one file. Guests can see holes with SEEK_HOLE, so those are kept as they are. */
#include "arch/arch.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/snapshot/state.h"
#include "tracer/sandbox/parts.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { CHUNK = 64 << 10, SEGMENT = 4 << 20 };

static char zeros[CHUNK], chunk[CHUNK];

static const char *store_add(struct store *store, const char *bytes, size_t size)
{
	char *at;

	ENSURE(size <= CHUNK);
	if (store->left < size) {
		at = mmap(NULL, SEGMENT, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
		if (at == MAP_FAILED)
			return NULL;
		store->next = at;
		store->left = SEGMENT;
	}
	at = memcpy(store->next, bytes, size);
	store->next += size;
	store->left -= size;
	store->used += size;
	return at;
}

static int read_chunk(int fd, off_t at, size_t size)
{
	const ssize_t n = pread(fd, chunk, size, at);

	if (n >= 0 && (size_t)n != size)
		errno = EIO;
	return (size_t)n == size ? 0 : -1;
}

static const char *bytes_of(const struct extent *x)
{
	return x->bytes ? x->bytes : zeros;
}

/* `*next` is the index in `earlier` from which to search. */
static const char *find_unchanged(const struct contents *earlier, size_t *next, const struct extent *x)
{
	const struct extent *old = earlier ? (const struct extent *)earlier->extents.data : NULL;
	const size_t n = old ? earlier->extents.len / sizeof *old : 0;

	while (*next < n && old[*next].at < x->at)
		++*next;
	if (*next < n && old[*next].bytes && old[*next].size >= x->size && !memcmp(old[*next].bytes, chunk, x->size))
		return old[*next].bytes;
	return NULL;
}

int contents_save(struct contents *c, struct store *store, int fd, off_t from, const struct contents *earlier)
{
	size_t next = 0;
	struct stat st;

	if (fstat(fd, &st) < 0)
		return -1;
	c->size = st.st_size;
	for (off_t at = from, hole = 0; at < c->size;) {
		struct extent x;

		if (at >= hole && ((at = lseek(fd, at, SEEK_DATA)) < 0 || (hole = lseek(fd, at, SEEK_HOLE)) < 0))
			return errno == ENXIO ? 0 : -1;
		x = (struct extent){at, (size_t)MIN(hole - at, CHUNK - at % CHUNK), NULL};
		if (read_chunk(fd, at, x.size) < 0)
			return -1;
		if (memcmp(chunk, zeros, x.size) != 0) {
			x.bytes = find_unchanged(earlier, &next, &x);
			x.bytes = x.bytes ? x.bytes : store_add(store, chunk, x.size);
			if (!x.bytes)
				return -1;
		}
		buf_add(&c->extents, &x, sizeof x);
		at += (off_t)x.size;
	}
	return 0;
}

int contents_append(const struct contents *c, int fd)
{
	each_in(x, &c->extents, const struct extent)
		if (write_fully(fd, bytes_of(x), x->size) < 0)
			return -1;
	return 0;
}

/* The file is opened for writing only if it differs: that fails while a snapshot executes it. */
struct target {
	int file, reader, writer;
	off_t data_until; /* the file has data from the last offset that was asked about to here */
};

static int writer_of(struct target *t)
{
	if (t->writer < 0)
		t->writer = reopen_fd(t->file, O_RDWR);
	return t->writer;
}

static int restore_hole(struct target *t, off_t from, off_t to)
{
	const off_t page = ARCH_PAGE, data = from < to ? lseek(t->reader, from, SEEK_DATA) : -1;

	if (data < 0 || data >= to)
		return 0;
	t->data_until = 0;
	to = (to + page - 1) / page * page; /* or the last page of the file would only be zeroed */
	return writer_of(t) < 0 ? -1
				: fallocate(t->writer, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, from, to - from);
}

static int restore_extent(struct target *t, const struct extent *x)
{
	const off_t end = x->at + (off_t)x->size;

	if (t->data_until < end)
		t->data_until = lseek(t->reader, x->at, SEEK_HOLE);
	if (t->data_until >= end && !read_chunk(t->reader, x->at, x->size) && !memcmp(chunk, bytes_of(x), x->size))
		return 0;
	errno = ENOSPC; /* of a short write */
	return writer_of(t) >= 0 && pwrite(t->writer, bytes_of(x), x->size, x->at) == (ssize_t)x->size ? 0 : -1;
}

static int restore(struct target *t, const struct contents *c)
{
	struct stat st;
	off_t at = 0;

	if (fstat(t->reader, &st) < 0 ||
	    (st.st_size != c->size && (writer_of(t) < 0 || ftruncate(t->writer, c->size) < 0)))
		return -1;
	each_in(x, &c->extents, const struct extent) {
		ENSURE(at <= x->at && x->size <= CHUNK);
		if (restore_hole(t, at, x->at) < 0 || restore_extent(t, x) < 0)
			return -1;
		at = x->at + (off_t)x->size;
	}
	return restore_hole(t, at, c->size);
}

int contents_restore(const struct contents *c, int file)
{
	struct target t = {.file = file, .reader = reopen_fd(file, O_RDONLY), .writer = -1};
	const int rc = t.reader < 0 ? -1 : restore(&t, c);

	close_keeping_errno(t.reader);
	close_keeping_errno(t.writer);
	return rc;
}
