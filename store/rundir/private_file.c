#include "store/rundir/private_file.h"

#include "base/io.h"
#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static bool free_path(const struct private_file *f)
{
	return !unlinkat(f->dir, f->path, 0) || errno == ENOENT;
}

int private_file_create(struct private_file *f, int dir, const char *path)
{
	char *copy = xstrdup(path);

	*f = (struct private_file){.dir = dir, .path = path};
	f->fd = openat(dir, dirname(copy), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
	f->named = f->fd < 0 && errno == EOPNOTSUPP;
	free(copy);
	if (f->named && free_path(f))
		f->fd = openat(dir, path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	return f->fd < 0 ? -1 : 0;
}

int private_file_close(struct private_file *f, bool whole)
{
	char link[32];
	int rc = 0;

	snprintf(link, sizeof link, "/proc/self/fd/%d", f->fd);
	if (whole && !f->named)
		rc = free_path(f) ? linkat(AT_FDCWD, link, f->dir, f->path, AT_SYMLINK_FOLLOW) : -1;
	if (!whole && f->named)
		free_path(f);
	close_keeping_errno(f->fd);
	return rc;
}
