#include "tracer/sandbox/plain/source.h"

#include "base/err.h"
#include "base/io.h"
#include "run/host_files/record.h"
#include "run/host_files/source.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/inodes.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

/* The caller's rights were checked before, so a denial here is one that the guest would not meet natively. */
static int note_denial(int result)
{
	if (result >= 0 || errno != EACCES)
		return result;
	return fail_at_limit(EACCES, "the plain sandbox cannot use a file of the host that simrun's user may not read; "
				     "make it readable before the run");
}

int source_open(const char *source, int flags)
{
	const int dir = strlen(source) < PATH_MAX ? AT_FDCWD : open_parent_below(sandbox.real_root, source, &source);
	int fd;

	ENSURE(!(flags & (O_ACCMODE | O_CREAT | O_TRUNC)));
	if (dir == -1)
		return -1;
	flags |= O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC;
	fd = openat(dir, source, flags | O_NOATIME);
	if (fd < 0 && errno == EPERM)
		fd = openat(dir, source, flags & ~O_NOATIME);
	close_keeping_errno(dir);
	return note_denial(fd);
}

int source_stat(const char *source, struct stat *st)
{
	int fd, rc;

	if (strlen(source) < PATH_MAX)
		return note_denial(lstat(source, st));
	fd = source_open(source, O_PATH);
	rc = fd < 0 ? -1 : fstat(fd, st);
	close_keeping_errno(fd);
	return rc;
}

char *source_target(const char *source)
{
	const int fd = source_open(source, O_PATH);
	char *target = fd < 0 ? NULL : input_link_target(fd);

	close_keeping_errno(fd);
	return target;
}

int source_access(const char *source, int mode)
{
	const int fd = source_open(source, O_PATH);
	const int rc = fd < 0 ? -1 : faccessat(fd, "", mode, AT_EMPTY_PATH);

	close_keeping_errno(fd);
	return rc;
}
