/* Writes entries of a run's archive to the host. It follows no symbolic link below the directory that it is given. */
#ifndef STORE_RUNDIR_EXTRACT_H
#define STORE_RUNDIR_EXTRACT_H

#include "run/file_archive.h"

/*
 * Creates the reader's current entry, and the directories that lead to it, at the relative `path` below `root`. A file
 * appears whole or not at all, and replaces a file or link. *created is the length of the shortest prefix of `path`
 * that did not exist, or 0. Returns 0, or -1 with errno.
 */
int extract_entry(struct file_reader *r, const struct file_entry *f, int root, const char *path, size_t *created);

#endif
