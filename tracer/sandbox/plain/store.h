/*
 * Internal to the plain sandbox: the store, a real directory with every file that the run has made or changed, and the
 * directories that lead to them. Only this module asks the kernel to change a file, and it has two ways to name one:
 *
 *   a stored directory and one name in it; the path to that has no "..", and the store has no symbolic link;
 *   a descriptor, which must be of a stored file or a memfd.
 *
 * It asserts both. It checks no permissions: every real file has the mode 0700. Failures return -1 with errno.
 */
#ifndef TRACER_SANDBOX_PLAIN_STORE_H
#define TRACER_SANDBOX_PLAIN_STORE_H

#include "tracer/sandbox/files.h"
#include "tracer/sandbox/plain/inodes.h"

/* Creates the store in sandbox.scratch, for plain.root. */
int store_begin(void);
/* The stored file with this real inode number, or NULL. */
struct inode *store_find(ino_t real);

/* Copies a file of the host into the store, unless it is there. Its descriptors follow. */
int store_copy(struct inode *n, bool with_data);
/* The same before a change, which also separates the file from its other names. */
int store_claim(struct inode *n, bool with_data);

/* These also update the tree. The first two take over `n`. */
int store_create(const struct place *p, struct inode *n);
/* A regular file: at the place, or with O_TMPFILE in p->inode. Returns a descriptor. */
int store_create_open(const struct place *p, struct inode *n, int flags);
int store_link(int fd, struct inode *n, const struct place *p);
int store_remove(const struct place *p);
int store_rename(const struct place *from, const struct place *to, bool exchange);

int store_open(const struct place *p, int flags);
int store_stat(const struct place *p, struct stat *st);
int store_reopen(int fd, int flags);
int store_chmod(int fd, mode_t mode);
int store_set_times(int fd, const struct timespec times[2]);
ssize_t store_change_xattr(int fd, const struct xattr_call *x);

#endif
