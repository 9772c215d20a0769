/* Asks a program of the host, such as git. */
#ifndef PACK_QUERY_H
#define PACK_QUERY_H

#include "base/buf.h"
#include "base/err.h"

/* Appends the output to *out. Returns 0, or -1 with the first line of the program's complaint in *e. */
int pack_query(const char *const *argv, struct buf *out, struct err *e);

#endif
