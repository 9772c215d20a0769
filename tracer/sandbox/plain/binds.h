/*
 * Internal to the plain sandbox: bind mounts, for the volumes of nodes. An inode has one place in the tree. A bind
 * shows it, and all that is below it, at a second place. So a lookup ends at an inode and at the bind through which it
 * has reached that inode. The bind decides the file's path, the meaning of "..", and whether the file is read-only.
 *
 * Everywhere, a NULL bind means the inode's own place.
 */
#ifndef TRACER_SANDBOX_PLAIN_BINDS_H
#define TRACER_SANDBOX_PLAIN_BINDS_H

#include "base/strvec.h"
#include "tracer/sandbox/plain/inodes.h"

struct bind {
	struct inode *top;         /* the source */
	int fd;                    /* of `top`, which therefore outlives its name */
	struct inode *covered;     /* the mount point */
	const struct bind *parent; /* through which the mount point was reached */
	bool read_only;
	struct bind *older;
};

/* Moves a place to the source of the bind that covers it, if there is one. */
void bind_enter(struct place *p);
/* Moves a place to the parent of its directory, as ".." does. -1 with errno. */
int bind_go_up(struct place *p);
/* Returns whether the place is a file that is itself the source of its bind. Only bind->fd then leads to the file. */
bool is_bound_file(const struct place *p);
/* Returns 0 if files may be changed through this bind, or -1 with EROFS. */
int bind_may_write(const struct bind *b);
/* Returns the newest bind that shows `n` somewhere on the device `dev`, or NULL. */
const struct bind *bind_showing(const struct inode *n, dev_t dev);
/* Rewrites the path of a file's own place as its path through the bind. */
void bind_translate(const struct bind *b, struct buf *path);
/* Adds the volumes that are mounted at their own path, in the manner of plain_list_mounts(). */
void binds_list_in_place(struct strvec *paths, struct strvec *sources);

#endif
