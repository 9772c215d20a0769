#include "tracer/core/proc_file.h"

#include "base/err.h"
#include "tracer/core/host/fds.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

int proc_file_open(int proc, const char *path, int flags)
{
	ENSURE(*path == '/' ? !strncmp(path, "/proc", strlen("/proc")) : proc != AT_FDCWD);
	ENSURE(!(flags & (O_CREAT | O_TRUNC)) && !strstr(path, "/fd/"));
	return host_fds_note(openat(proc, path, flags));
}

ssize_t proc_file_readlink(int proc, const char *path, char *out, size_t size)
{
	return readlinkat(proc, path, out, size);
}
