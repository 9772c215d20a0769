/*
 * Internal to the plain sandbox: finds the supervisor's descriptors of a file. These are also the guests' open files
 * and current directories. Callers duplicate and close them freely, so the kernel's table is the only complete one.
 */
#ifndef TRACER_SANDBOX_PLAIN_DESCRIPTORS_H
#define TRACER_SANDBOX_PLAIN_DESCRIPTORS_H

#include "tracer/sandbox/plain/inodes.h"

/* Those that are open now are not the sandbox's, and the other functions ignore them. */
void descriptors_begin(void);
/*
 * Guests can use up the supervisor's descriptors. Between these two calls a few are free, which must be closed again.
 * Pairs can be nested. Both keep errno.
 */
void descriptors_release_reserve(void);
void descriptors_restore_reserve(void);
/* `except` may be -1. */
bool descriptors_exist(const struct inode *n, int except);
/* Makes all descriptors of the host's file `n` refer to dir/path. */
void descriptors_move(const struct inode *n, int dir, const char *path);
/* Opens a directory that has no name left. -1 with errno. */
int descriptors_reopen(const struct inode *n, int flags);
/* The space of stored files that have no name left. */
uint64_t descriptors_nameless_bytes(void);

#endif
