/* Runs a program of the container tools on the host, and waits for it. */
#ifndef IMAGE_HOST_PROGRAM_H
#define IMAGE_HOST_PROGRAM_H

#include "base/buf.h"
#include "base/err.h"

/*
 * Searches the PATH for argv[0], and runs it with `out` as its standard output. The program dies with the caller.
 * Returns 0 if it exits with 0. Otherwise *e has the end of its standard error, and e->code is ENOENT only if it is not
 * installed.
 */
int host_program_run(const char *const *argv, int out, struct err *e);
/* The same, with the standard output appended to `out`, and the standard error to `warnings` unless that is NULL. */
int host_program_output(const char *const *argv, struct buf *out, struct buf *warnings, struct err *e);

#endif
