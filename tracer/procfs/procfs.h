/*
 * The synthetic files below /proc and /sys. A table of path patterns says what exists; everything else there does not.
 * Paths are absolute and normalised ("/proc/12/fd/3"); a symbolic link's target is text, except for descriptor links.
 */
#ifndef TRACER_PROCFS_H
#define TRACER_PROCFS_H

#include "kernel/file.h"
#include "tracer/core/call.h"
#include "tracer/sandbox/vdir.h"
#include "tracer/vfs/synth.h"

#include <limits.h>
#include <stdbool.h>
#include <sys/stat.h>
#include <time.h>

enum { PROCFS_NUMS = 3 };
/* Does `path` match? '#' in a pattern stands for a decimal number. 1: wholly; 2: path is a directory above it. */
int procfs_match(const char *pattern, const char *path, int num[PROCFS_NUMS]);

/* 0 or -errno. */
int procfs_lookup(struct call *c, const char *path, struct synth *out);
int procfs_list(struct call *c, const char *path, struct vdir *d);
/* Gives a file with one reference; 0 or -errno. */
int procfs_open(struct call *c, const char *path, uint32_t flags, struct file **out);
/* Opening `path` for writing failed with `rc`. Warns if Linux has a writable file there and simrun has none. */
void procfs_write_refused(struct call *c, const char *path, int rc);
/* The NIS domain name of the caller's machine, followed by a newline. */
const char *procfs_domainname(struct sim *s);
/* fs.aio-max-nr of the caller's machine. */
uint64_t procfs_aio_max(struct sim *s);
/* The object's own stat (a link's, not its target's). */
int procfs_stat(struct call *c, const char *path, struct stat *st, struct timespec *btime);
/* The path when f is a synthetic file or directory, else NULL. */
const char *procfs_path_of(const struct file *f);
struct vdir *procfs_dir_of(struct file *f); /* NULL: not a directory */

#endif
