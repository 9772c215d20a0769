/* Removes a file, or a directory with all that it contains. Symbolic links are never followed. */
#ifndef BASE_REMOVE_TREE_H
#define BASE_REMOVE_TREE_H

#include <fcntl.h>
#include <sys/stat.h>

/*
 * `dir` is the directory of a relative `name`, or AT_FDCWD. Removes as much as it can.
 * Returns 0 if the entry is gone or never existed, and otherwise -1 with errno set by the first failure.
 */
int remove_tree_at(int dir, const char *name);

#endif
