/*
 * Big files of the host that are opened for writing. overlayfs would copy all their data into the view, which is memory
 * (ovl_copy_up_data() in fs/overlayfs/copy_up.c). Here the view gets a file of the same size that is one hole, and the data stays
 * where it is: read from there as long as nothing was written over it, copied block by block where somebody does, or maps it.
 */
#ifndef TRACER_BIGFILE_H
#define TRACER_BIGFILE_H

#include "base/map.h"

#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

struct sim;
struct bigfile;

/* Above this, a copy for a reader's shared mapping costs more than the rare writer is worth; docs/reference/linux.md says so. */
#define COPY_UP_MAX ((off_t)16 << 20)

struct bigfiles {
	struct map all; /* inode key -> struct bigfile */
	struct map mapped; /* inode key: a process has mapped the host's file shared, and would not see what is written */
};

/* The file behind an O_PATH descriptor is about to be opened for writing, with the caller's identity; its data is wanted. */
void bigfile_before_open(struct sim *s, int path_fd, const struct stat *st);
/* Too big to be copied for a reader's shared mapping: who writes to it later is told of. */
void bigfile_mapped(struct sim *s, int fd, const struct stat *st);
/* NULL: all of the file's data is in the view. */
struct bigfile *bigfile_of(struct sim *s, dev_t dev, ino_t ino);
/* The first offset from `off` on whose data is in the view, or the size of the host's file. */
uint64_t bigfile_next_in_view(const struct bigfile *b, uint64_t off);
/* pread(2) of fd, a descriptor of it: the bytes or -errno. */
int64_t bigfile_pread(struct bigfile *b, int fd, void *buf, size_t len, int64_t pos);
/* All of a part is about to be written over, cut off or zeroed. 0 or -errno. */
int bigfile_replace(struct bigfile *b, uint64_t off, uint64_t len);
/* The same of the inode behind any descriptor. */
int bigfile_fill_fd(struct sim *s, int fd, uint64_t off, uint64_t len);
int bigfile_replace_fd(struct sim *s, int fd, uint64_t off, uint64_t len);

#endif
