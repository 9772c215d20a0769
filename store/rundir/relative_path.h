/* Paths that stay valid when a tree of directories moves. */
#ifndef STORE_RUNDIR_RELATIVE_PATH_H
#define STORE_RUNDIR_RELATIVE_PATH_H

/* Returns the relative path from the absolute directory `from` to the absolute directory `to`. The caller frees it. */
char *relative_path(const char *from, const char *to);

#endif
