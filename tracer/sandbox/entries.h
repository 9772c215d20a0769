/*
 * Changes of directory entries in the sandbox. They behave as the syscalls of the same names, with -1 and errno, but do
 * not fail for reasons that are the sandbox's own: a copy-up that overlayfs refuses, a mount point that the host does
 * not have, or a tmpfs without extended attributes.
 */
#ifndef TRACER_SANDBOX_ENTRIES_H
#define TRACER_SANDBOX_ENTRIES_H

#include <sys/types.h>

struct sim;

int sandbox_mkdirat(struct sim *s, int dir, const char *name, mode_t mode);
int sandbox_unlinkat(struct sim *s, int dir, const char *name, int flags);
int sandbox_renameat(struct sim *s, int from_dir, const char *from, int to_dir, const char *to, unsigned flags);
/* Gives the file `fd` another name. */
int sandbox_link(struct sim *s, int fd, int dir, const char *name);

#endif
