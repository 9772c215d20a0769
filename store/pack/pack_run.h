/* Implements `simrun pack`: packs a stored run, and prints what the archive contains. */
#ifndef STORE_PACK_PACK_RUN_H
#define STORE_PACK_PACK_RUN_H

#include "base/err.h"
#include "base/strvec.h"

struct pack_options {
	const char *run, *output;
	const char *mask; /* -mask: mask the secrets in this directory instead of packing; `run` may then be NULL */
	const char *all;  /* -all: the directory for the archives of all runs, which each get one line */
	struct strvec harmless, included; /* the arguments of -env and -include */
	bool list, is_public, is_private;
};

/* Packs the run or masks the directory that *o names, and prints a report. Returns 0, or -1 with *e. */
int pack_run(const struct pack_options *o, struct err *e);

#endif
