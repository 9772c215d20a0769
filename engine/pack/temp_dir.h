/* A temporary directory that goes away with this process, also after kill -9. */
#ifndef CLI_PACK_TEMP_DIR_H
#define CLI_PACK_TEMP_DIR_H

#include "base/err.h"

#include <sys/types.h>

struct temp_dir {
	char *path;   /* absolute; NULL: none */
	pid_t keeper; /* removes the directory */
	int lifeline; /* when this descriptor is closed */
};

int temp_dir_create(struct temp_dir *t, struct err *e);
/* Does nothing if there is none. */
void temp_dir_remove(struct temp_dir *t);

#endif
