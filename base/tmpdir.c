#include "base/tmpdir.h"

#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>

const char *tmpdir_path(void)
{
	const char *value = getenv("TMPDIR");

	return value && *value == '/' ? value : "/tmp";
}

char *tmpdir_create(const char *prefix)
{
	char *path = xasprintf("%s/%sXXXXXX", tmpdir_path(), prefix);

	if (mkdtemp(path))
		return path;
	free(path);
	return NULL;
}

int unnamed_file(struct err *e)
{
	int fd = open(tmpdir_path(), O_TMPFILE | O_RDWR | O_APPEND | O_CLOEXEC, 0600);

	if (fd < 0)
		fd = memfd_create("simrun", MFD_CLOEXEC); /* a file system without unnamed files */
	return fd < 0 ? err_set(e, errno, "cannot create a temporary file") : fd;
}
