/*
 * Attributes of a path by one call to the host. In general a path is opened first, since only openat2(2) can be told not to
 * follow the links of /proc that mean the supervisor there. Where its directory was walked before, and no name was made since
 * that could lead elsewhere, nothing is to be feared on the way, and a last component that is a link is seen. A
 * directory that was found missing counts as walked: only mkdir(2) can create it without such a name.
 */
#ifndef TRACER_LOOKUP_H
#define TRACER_LOOKUP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

struct call;

/* A directory as paths begin with it, its last slash included. */
struct known_dir {
	uint64_t place; /* the current directory it starts from: see struct fs; 0: the root */
	uint64_t time;  /* when it was walked: lookups.moved */
	size_t len;     /* 0: none */
	char text[120];
};
enum { KNOWN_DIRS = 256 };

struct lookups {
	uint64_t moved; /* names that may be links were made or moved this often */
	struct known_dir dir[KNOWN_DIRS];
};

/* What stands at the path, a link itself. `base`: as path_base() says it. With the caller's identity on. 0 or -errno; 1: the path
 * has to be opened to know. */
int lookup_stat(struct call *c, int base, const char *path, struct stat *st);
/* The path, or its directory, was walked by openat2(2). */
void lookup_walked(struct call *c, int base, const char *path);
/* A path was not found. Is that final, or does a link on it lead into /proc, where the supervisor is nobody? */
bool path_missing(struct call *c, int base, const char *path);

#endif
