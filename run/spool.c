#include "run/spool.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/printable.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { BLOCK_BYTES = 65536 };

/* Precedes the node's name, with its NUL, and the text. Writer and reader are the same binary. */
struct record {
	int64_t time_ns;
	uint32_t text_len;
	uint16_t node_len;
	bool continues, is_log;
};

void spool_flush(struct spool_writer *w)
{
	if (!w->error && write_fully(w->fd, w->pending.data, w->pending.len) < 0)
		w->error = errno;
	buf_reset(&w->pending);
}

/* `simrun flaky` follows the progress of tests in the file. A run that prints more fills the buffer often enough. */
enum { UNBUFFERED_LINES = 50000 };

void spool_add(struct spool_writer *w, const struct spool_line *line)
{
	struct record r = {line->time_ns, (uint32_t)line->len, (uint16_t)(strlen(line->node) + 1), line->continues,
			   line->is_log};

	if (w->fd < 0)
		return;
	buf_add(&w->pending, &r, sizeof r);
	buf_add(&w->pending, line->node, r.node_len);
	buf_add(&w->pending, line->text, line->len);
	if (w->pending.len >= BLOCK_BYTES || w->lines++ < UNBUFFERED_LINES)
		spool_flush(w);
}

/* The size of the record at the start of `data`, or 0 if it is not complete. */
static size_t parse(const char *data, size_t len, struct spool_line *line)
{
	struct record r;

	if (len < sizeof r)
		return 0;
	memcpy(&r, data, sizeof r);
	if (len < sizeof r + r.node_len + r.text_len)
		return 0;
	*line = (struct spool_line){r.time_ns,  data + sizeof r, data + sizeof r + r.node_len,
				    r.text_len, r.continues,     r.is_log};
	return sizeof r + r.node_len + r.text_len;
}

int spool_each(int fd, uint64_t last_bytes, int (*visit)(void *ctx, const struct spool_line *line), void *ctx)
{
	struct buf block = {0};
	struct stat st;
	off_t start = 0; /* of the block in the file */
	int rc = 0;

	if (fd < 0 || fstat(fd, &st) < 0)
		return 0;
	while (!rc) {
		ssize_t n = pread(fd, buf_reserve(&block, BLOCK_BYTES), BLOCK_BYTES, start + (off_t)block.len);
		struct spool_line line;
		size_t at = 0;

		if (n <= 0)
			break;
		block.len += (size_t)n;
		for (size_t size; !rc && (size = parse(block.data + at, block.len - at, &line)); at += size)
			if ((uint64_t)(st.st_size - start) - at <= last_bytes)
				rc = visit(ctx, &line);
		buf_drop(&block, at);
		start += (off_t)at;
	}
	buf_clear(&block);
	return rc;
}

void spool_format(struct buf *out, const struct spool_line *line)
{
	int64_t us = line->time_ns / 1000;
	size_t len = line->len;

	if (len && line->text[len - 1] == '\r' && !line->continues)
		len--; /* the line ended in CR LF */
	buf_addf(out, "%" PRId64 ".%06" PRId64 "s ", us / 1000000, us % 1000000);
	printable_add(out, line->node, strlen(line->node));
	buf_adds(out, " | ");
	printable_add(out, line->text, len);
	buf_addc(out, '\n');
}
