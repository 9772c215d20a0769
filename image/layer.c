/* One reader decompresses and another reads the tar format, so that the digest can be taken between them. */
#include "image/layer.h"

#include "image/digest.h"
#include "image/libarchive.h"

enum { CHUNK = 128 << 10 };

struct stream {
	struct archive *raw;
	bool ended, failed;
	struct blob_digest digest;
};

static la_ssize_t next_chunk(struct archive *tar, void *ctx, const void **data)
{
	static char chunk[CHUNK];
	struct stream *s = ctx;
	const la_ssize_t n = s->ended ? 0 : libarchive.read_data(s->raw, chunk, sizeof chunk);

	s->ended = n <= 0;
	s->failed |= n < 0;
	if (n > 0 && s->digest.state)
		blob_digest_add(&s->digest, chunk, (size_t)n);
	*data = chunk;
	return n;
}

static void open_stream(struct stream *s, int fd)
{
	struct archive_entry *entry;
	int status;

	s->raw = libarchive.read_new();
	ENSURE(s->raw);
	libarchive.read_support_filter_gzip(s->raw);
	libarchive.read_support_filter_zstd(s->raw);
	libarchive.read_support_filter_xz(s->raw);
	libarchive.read_support_filter_bzip2(s->raw);
	libarchive.read_support_format_raw(s->raw);
	libarchive.read_support_format_empty(s->raw);
	status = libarchive.read_open_fd(s->raw, fd, CHUNK);
	if (status == ARCHIVE_OK)
		status = libarchive.read_next_header(s->raw, &entry);
	s->ended = status != ARCHIVE_OK;
	s->failed = s->ended && status != ARCHIVE_EOF;
}

static int read_tar(struct image_tree *t, struct stream *s, bool layer, struct err *e)
{
	struct archive *tar = libarchive.read_new();
	int rc;

	ENSURE(tar);
	libarchive.read_support_format_tar(tar);
	libarchive.read_support_format_empty(tar);
	if (libarchive.read_open(tar, s, NULL, next_chunk, NULL) != ARCHIVE_OK)
		rc = err_set(e, 0, "not a tar archive");
	else
		rc = image_tree_add(t, tar, layer, e);
	libarchive.read_free(tar);
	return rc;
}

int image_layer_unpack(struct image_tree *t, int fd, const char *diff_id, struct err *e)
{
	struct stream s = {0};
	struct err mismatch = {0};
	const void *ignored;
	int rc;

	if (libarchive_load(e) < 0 || (diff_id && blob_digest_begin(&s.digest, diff_id, e) < 0))
		return -1;
	open_stream(&s, fd);
	rc = read_tar(t, &s, diff_id != NULL, e);
	/* The padding counts too. After an error, the digest shows whether damage is the cause. */
	while ((diff_id || !rc) && next_chunk(NULL, &s, &ignored) > 0)
		continue;
	if (diff_id && blob_digest_end(&s.digest, &mismatch) < 0)
		rc = err_set(e, 0, "%s", mismatch.msg);
	if (s.failed)
		rc = libarchive_error(s.raw, e);
	libarchive.read_free(s.raw);
	return rc;
}
