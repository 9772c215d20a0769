/* Lists what a run has created, changed and deleted. It follows no symbolic link. */
#ifndef TRACER_FILES_CHANGES_H
#define TRACER_FILES_CHANGES_H

#include "base/err.h"
#include "run/file_archive.h"

struct sim;

struct change {
	struct file_entry entry; /* owns its path and target; a reason means that it cannot be stored */
	uint64_t data_bytes;     /* its size without holes */
	size_t parent;           /* 1 + the index of its directory, if the run created that; else 0 */
};

/* A directory comes before its entries. */
struct changes {
	struct change *v;
	size_t n, cap;
};

/* Call it between elevation_begin() and elevation_end(). `cwd`: the launch directory as guests see it. */
int changes_find(struct changes *out, struct sim *s, const char *cwd, struct err *e);
void changes_clear(struct changes *c);
/* Whether simrun itself writes the file at this canonical path. Such a file is not listed. */
bool changes_leave_out(const struct sim *s, const char *path);
/* Opens a regular file of the list for reading. -1 with errno. */
int change_open(const struct change *c);

#endif
