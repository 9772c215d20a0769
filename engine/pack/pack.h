/* Writes the archive of a run. */
#ifndef CLI_PACK_PACK_H
#define CLI_PACK_PACK_H

#include "run/host_files/record.h"

struct pack_totals {
	size_t run_files, left_out; /* left out: links and the like in the run directory */
	int64_t bytes, packed_bytes;
};

/* The archive appears whole or not at all. Contents come from in->store where they are stored, else from the host. */
int pack_write(const char *archive, const char *run_dir, const struct inputs *in, struct pack_totals *totals,
	       struct err *e);

#endif
