/*
 * Internal to the plain sandbox: finds the supervisor's descriptors of a file. These are also the guests' open files
 * and current directories. Callers close them freely, so the kernel's table is the only complete one.
 *
 * The real file does not always identify the inode, because nodes with the same image open the same files. Nor does it
 * identify the bind. So each descriptor that the sandbox hands out has a label with both.
 */
#ifndef TRACER_SANDBOX_PLAIN_DESCRIPTORS_H
#define TRACER_SANDBOX_PLAIN_DESCRIPTORS_H

#include "tracer/sandbox/plain/inodes.h"

/* Labels a descriptor that was just opened, and returns it. `fd` may be -1, and `n` may be NULL. */
int descriptor_label(int fd, struct inode *n, const struct bind *b);
/* NULL for a descriptor that is not of the tree, such as a memfd. */
struct inode *inode_of_fd(int fd);
/* The same, for a caller that has the result of fstat(2). */
struct inode *inode_of_real_fd(int fd, const struct stat *real);
/* Returns the bind through which the descriptor was opened, or NULL. */
const struct bind *descriptor_bind(int fd);

/* Those that are open now are not the sandbox's, and the other functions ignore them. */
void descriptors_begin(void);
bool descriptors_exist(const struct inode *n);
/* Makes all descriptors of the host's file `n` refer to dir/path. */
void descriptors_move(const struct inode *n, int dir, const char *path);
/* Opens a directory that has no name left. -1 with errno. */
int descriptors_reopen(const struct inode *n, int flags);
/* The space of stored files that have no name left. */
uint64_t descriptors_nameless_bytes(void);

#endif
