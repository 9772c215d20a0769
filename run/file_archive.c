#include "run/file_archive.h"

#include "base/io.h"
#include "base/mem.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

enum { BLOCK = 4096, CHUNK = 16 * BLOCK };
#define ENTRY UINT64_MAX

/* Precedes a piece of data, or a struct file_entry with its three strings. */
struct record {
	uint64_t offset; /* of the data in its file, or ENTRY */
	uint64_t len;
};

int file_archive_add_data(int archive, uint64_t offset, const void *data, size_t n)
{
	const struct record head = {offset, n};

	return write_fully(archive, &head, sizeof head) < 0 ? -1 : write_fully(archive, data, n);
}

int file_archive_add(int archive, const struct file_entry *f)
{
	const char *const strings[] = {f->path, f->target, f->reason};
	struct buf b = {0};
	int rc;

	buf_add(&b, f, sizeof *f);
	for (size_t i = 0; i < ARRAY_LEN(strings); i++)
		buf_add(&b, strings[i], strlen(strings[i]) + 1);
	rc = file_archive_add_data(archive, ENTRY, b.data, b.len);
	buf_clear(&b);
	return rc;
}

static bool read_at(const struct file_reader *r, void *to, size_t n, off_t at)
{
	return TEMP_FAILURE_RETRY(pread(r->archive, to, n, at)) == (ssize_t)n;
}

bool file_reader_next(struct file_reader *r, struct file_entry *f)
{
	struct record head;

	do {
		if (!read_at(r, &head, sizeof head, r->at))
			return false;
		r->at += (off_t)(sizeof head + head.len);
	} while (head.offset != ENTRY);
	buf_reset(&r->strings);
	if (!read_at(r, buf_reserve(&r->strings, head.len), head.len, r->at - (off_t)head.len))
		return false;
	memcpy(f, r->strings.data, sizeof *f);
	f->path = r->strings.data + sizeof *f;
	f->target = f->path + strlen(f->path) + 1;
	f->reason = f->target + strlen(f->target) + 1;
	return true;
}

static bool is_zero(const char *data, size_t n)
{
	return !data[0] && memcmp(data, data + 1, n - 1) == 0;
}

static int write_sparse(int to, const char *data, size_t n, uint64_t offset)
{
	for (size_t start = 0, end; start < n; start = end + BLOCK) {
		for (end = start; end < n && !is_zero(data + end, MIN(n - end, (size_t)BLOCK));)
			end = MIN(end + BLOCK, n);
		if (end > start && (lseek(to, (off_t)(offset + start), SEEK_SET) < 0 ||
				    write_fully(to, data + start, end - start) < 0))
			return -1;
	}
	return 0;
}

int file_reader_copy(struct file_reader *r, const struct file_entry *f, int to)
{
	char chunk[CHUNK];
	struct record head;

	while (read_at(r, &head, sizeof head, r->at) && head.offset != ENTRY) {
		const off_t data = r->at + (off_t)sizeof head;

		r->at = data + (off_t)head.len;
		for (uint64_t done = 0; done < head.len; done += CHUNK) {
			const size_t n = MIN(head.len - done, (uint64_t)CHUNK);

			errno = EIO;
			if (!read_at(r, chunk, n, data + (off_t)done) ||
			    write_sparse(to, chunk, n, head.offset + done) < 0)
				return -1;
		}
	}
	return ftruncate(to, (off_t)(f->size - f->skipped));
}

void file_reader_clear(struct file_reader *r)
{
	buf_clear(&r->strings);
}
