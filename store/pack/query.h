/* Runs a program of the host, such as git, and captures its output. */
#ifndef STORE_PACK_QUERY_H
#define STORE_PACK_QUERY_H

#include "base/buf.h"
#include "base/err.h"

/*
 * Runs `argv` and appends its standard output to *out. Returns 0, or -1 with the first line of its standard error in
 * *e.
 */
int pack_query(const char *const *argv, struct buf *out, struct err *e);

#endif
