/* A file that only the user may read, and that appears when it is whole, if the file system has O_TMPFILE. */
#ifndef RUNDIR_PRIVATE_FILE_H
#define RUNDIR_PRIVATE_FILE_H

#include <stdbool.h>

struct private_file {
	int dir; /* of a relative path, or AT_FDCWD */
	const char *path;
	int fd; /* for writing */
	bool named;
};

/* Both return 0, or -1 with errno. */
int private_file_create(struct private_file *f, int dir, const char *path);
/* A whole file replaces what has its path; another is discarded. */
int private_file_close(struct private_file *f, bool whole);

#endif
