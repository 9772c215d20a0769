/*
 * Internal to the plain sandbox: the kernel's permission checks (fs/namei.c, fs/attr.c), for sandbox.caller. Those that
 * return an int return 0, or -1 with errno.
 */
#ifndef TRACER_SANDBOX_PLAIN_RIGHTS_H
#define TRACER_SANDBOX_PLAIN_RIGHTS_H

#include "tracer/sandbox/plain/inodes.h"

bool caller_has(int capability);
bool caller_in_group(gid_t gid);
bool caller_owns(const struct inode *n); /* or has CAP_FOWNER */
/* `mode`: as for access(2). */
int may_access(const struct inode *n, int mode);
int may_create_in(const struct inode *dir);
int may_remove(const struct place *p);
/* A file with the owner and mode that it gets if the caller creates it in `dir`. It has no place yet. */
struct inode *inode_of_caller(const struct inode *dir, mode_t mode);

#endif
