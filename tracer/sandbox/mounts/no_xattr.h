/*
 * Before Linux 6.6 tmpfs has no user.* extended attributes, so an ordinary user's overlay cannot mark a directory as
 * opaque. It then fails, after all other checks, to remove a directory of the host (EIO), to create one in its place
 * (EIO), and to rename a new directory within one of the host's (EXDEV). These functions do that in the upper
 * directory, with whiteouts in place of the mark. If the failure has another cause they return -1 and keep errno.
 */
#ifndef TRACER_SANDBOX_MOUNTS_NO_XATTR_H
#define TRACER_SANDBOX_MOUNTS_NO_XATTR_H

#include <sys/types.h>

struct sim;

int no_xattr_rmdir(struct sim *s, int dir, const char *name);
int no_xattr_mkdir(struct sim *s, int dir, const char *name, mode_t mode);
int no_xattr_rename(struct sim *s, int from_dir, const char *from, int to_dir, const char *to);

#endif
