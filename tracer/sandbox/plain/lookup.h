/*
 * Internal to the plain sandbox: path_resolution(7) on its tree. A path into /proc or /sys gives ELOOP, as a magic link
 * does in the other sandbox, and vfs/resolve.c then walks it.
 */
#ifndef TRACER_SANDBOX_PLAIN_LOOKUP_H
#define TRACER_SANDBOX_PLAIN_LOOKUP_H

#include "tracer/sandbox/plain/inodes.h"

/* What happens to a symbolic link at the end. */
enum last_link {
	LINK_FOLLOW,
	LINK_NOFOLLOW, /* unless a slash follows it */
	LINK_AS_ENTRY  /* for calls that change the entry itself; nor is a bind at the end entered */
};

/* The last component need not exist. `resolve`: as for openat2(2). 0, or -1 with errno. */
int lookup_place(struct place *out, int dir, const char *path, enum last_link last, uint64_t resolve);
/* Fails unless the place has a file, which must be a directory before a slash. */
int place_must_exist(const struct place *p);

#endif
