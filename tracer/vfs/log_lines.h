/* Splits what guests write to regular files into lines of text, for sim_hooks.log_line. */
#ifndef TRACER_VFS_LOG_LINES_H
#define TRACER_VFS_LOG_LINES_H

#include <stddef.h>

struct realfile;
struct sim;

/*
 * The running guest has written these bytes. Empty lines are skipped, and so is a whole write that contains binary
 * data. Lines are cut at 4096 bytes, and only the first MiB of a write is read.
 */
void log_lines_wrote(struct sim *s, struct realfile *rf, const char *data, size_t len);

#endif
