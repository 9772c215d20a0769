/* Paths that stay valid when a tree of directories moves. */
#ifndef RUNDIR_RELATIVE_PATH_H
#define RUNDIR_RELATIVE_PATH_H

/* The way from one absolute directory to another. Heap. */
char *relative_path(const char *from, const char *to);

#endif
