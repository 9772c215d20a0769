/* The names of terminal slaves in /dev/pts. */
#ifndef TRACER_VFS_PTS_H
#define TRACER_VFS_PTS_H

#include "kernel/tty/tty.h"
#include "tracer/core/call.h"

struct vfs;
struct devnode;
struct stat;

/* Makes /dev/pts/N, the caller's. 0 or -errno. */
int pts_make(struct call *c, int index);
void pts_gone(struct kern *k, int index);
/* The slave behind a real inode of /dev; NULL: none. */
const struct devnode *pts_devnode(const struct vfs *v, const struct stat *st);
int pts_index(const struct devnode *d); /* -1: no slave */
void pts_path(const struct file *f, char *out, size_t n); /* of an open terminal */

#endif
