#include "image/blobs.h"

#include "base/mem.h"
#include "image/digest.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { CHUNK = 128 << 10, JSON_BYTES_MAX = 16 << 20 };

/* Returns 0 or an errno. */
static int add_file(struct blob_digest *d, int fd)
{
	static char chunk[CHUNK];
	ssize_t n;

	for (off_t at = 0; (n = pread(fd, chunk, sizeof chunk, at)) > 0; at += n)
		blob_digest_add(d, chunk, (size_t)n);
	return n < 0 ? errno : 0;
}

static int verify(int fd, const char *digest, struct err *e)
{
	struct blob_digest d;
	int error, rc;

	if (blob_digest_begin(&d, digest, e) < 0)
		return -1;
	error = add_file(&d, fd);
	rc = blob_digest_end(&d, e);
	return error ? err_set(e, error, "cannot read it") : rc;
}

char *blob_digest_of(int fd, struct err *e)
{
	struct blob_digest d;
	char *digest;
	int error;

	if (blob_digest_begin(&d, NULL, e) < 0)
		return NULL;
	error = add_file(&d, fd);
	digest = blob_digest_take(&d);
	if (!error)
		return digest;
	free(digest);
	err_set(e, error, "cannot read it");
	return NULL;
}

int blob_open(const struct blobs *b, const char *path, const char *digest, struct err *e)
{
	struct open_how how = {.flags = O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC,
			       .resolve = b->confined ? RESOLVE_IN_ROOT : 0};
	struct stat st;
	int fd;

	do /* EAGAIN: a rename anywhere on the machine raced with the lookup of ".." */
		fd = (int)syscall(SYS_openat2, b->dir, path, &how, sizeof how);
	while (fd < 0 && errno == EAGAIN);
	if (fd < 0)
		return err_set(e, errno, "cannot open it");
	if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		err_set(e, 0, "not a regular file");
	else if (!digest || !verify(fd, digest, e))
		return fd;
	close(fd);
	return -1;
}

json_t *blob_json(const struct blobs *b, const char *path, const char *digest, struct err *e)
{
	const int fd = blob_open(b, path, digest, e);
	FILE *file = fd < 0 ? NULL : fdopen(fd, "r");
	json_error_t error;
	json_t *j = NULL;
	struct stat st;

	if (file) {
		if (fstat(fd, &st) < 0 || st.st_size > JSON_BYTES_MAX)
			err_set(e, 0, "larger than %d MiB", JSON_BYTES_MAX >> 20);
		else if (!(j = json_loadf(file, 0, &error)))
			err_set(e, 0, "invalid JSON in line %d: %s", error.line, error.text);
		fclose(file);
	}
	if (!j)
		err_wrap(e, "%.200s", path);
	return j;
}

char *blob_path(const char *digest, struct err *e)
{
	char *path;

	if (!blob_digest_is_valid(digest)) {
		err_set(e, 0, "invalid digest '%.150s'; expected sha256:HEX or sha512:HEX", digest ? digest : "");
		return NULL;
	}
	path = xasprintf("blobs/%s", digest);
	*strchr(path, ':') = '/';
	return path;
}
