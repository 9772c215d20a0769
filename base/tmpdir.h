/* The directory for temporary files. */
#ifndef BASE_TMPDIR_H
#define BASE_TMPDIR_H

#include "base/err.h"

/* $TMPDIR, or /tmp. A relative value is ignored, because commands change their working directory. */
const char *tmpdir_path(void);

/* Creates a private directory there, whose name starts with `prefix`. Returns a heap string, or NULL with errno set. */
char *tmpdir_create(const char *prefix);
/* Creates a temporary file without a name. Returns its descriptor, or -1 with *e. */
int unnamed_file(struct err *e);

#endif
