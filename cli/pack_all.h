/* simrun pack -all: collects the stored runs of a CI job in one directory, which may be uploaded. */
#ifndef CLI_PACK_ALL_H
#define CLI_PACK_ALL_H

#include "store/pack/pack_run.h"

/*
 * Writes a public archive and a pin of each run below the current directory into `dir`, which it creates if necessary.
 * A run that cannot be packed is reported, and the others are still packed. Returns the exit status.
 */
int pack_all(const char *dir, const struct pack_options *o);

#endif
