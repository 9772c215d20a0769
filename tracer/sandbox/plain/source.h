/*
 * Internal to the plain sandbox: reads the host's files. A source is an absolute path of any length. A symbolic link at
 * its end is not followed. Failures return -1 or NULL, with errno.
 */
#ifndef TRACER_SANDBOX_PLAIN_SOURCE_H
#define TRACER_SANDBOX_PLAIN_SOURCE_H

#include <sys/stat.h>

/* `flags` must not allow a change. The access time stays as it is where the kernel permits that. */
int source_open(const char *source, int flags);
int source_stat(const char *source, struct stat *st);
/* Of a symbolic link. Heap. */
char *source_target(const char *source);
/* access(2) for the real user. */
int source_access(const char *source, int mode);

#endif
