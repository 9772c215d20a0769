/* A temporary directory that goes away with this process, also after kill -9. */
#ifndef STORE_PACK_TEMP_DIR_H
#define STORE_PACK_TEMP_DIR_H

#include "base/err.h"

#include <sys/types.h>

struct temp_dir {
	char *path;   /* absolute; NULL: none */
	pid_t keeper; /* a child process that removes the directory if this process dies */
	int lifeline; /* the write end of a pipe; the keeper acts when it is closed */
};

int temp_dir_create(struct temp_dir *t, struct err *e);
/*
 * Removes the directory, and kills the child process that would have removed it if this process had died. Does nothing
 * if *t has no directory.
 */
void temp_dir_remove(struct temp_dir *t);

#endif
