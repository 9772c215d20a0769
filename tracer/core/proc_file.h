/* Files of the host's /proc, which are not the guests' and so not for sandbox/files.h. Both return -1 with errno. */
#ifndef TRACER_CORE_PROC_FILE_H
#define TRACER_CORE_PROC_FILE_H

#include <sys/types.h>

/* `proc`: a descriptor of /proc or of a directory in it; or AT_FDCWD with an absolute path. */
int proc_file_open(int proc, const char *path, int flags);
ssize_t proc_file_readlink(int proc, const char *path, char *out, size_t size);

#endif
