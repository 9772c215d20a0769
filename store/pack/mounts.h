/*
 * Compares this machine's mounts with those of a stored run. Guests can observe mounts through device numbers, the
 * inode numbers in listings and EXDEV. The sandbox's mounts follow the host's, by rules that depend on the user and the
 * file systems. So this module builds a fresh sandbox and inspects it, instead of predicting them.
 */
#ifndef STORE_PACK_MOUNTS_H
#define STORE_PACK_MOUNTS_H

#include "store/rundir/inputs.h"

/*
 * Returns whether a run with `cfg`, started in the current directory, would find the recorded paths on different
 * mounts. Returns false if no sandbox can be built; the run itself reports that.
 */
bool mounts_differ(const struct inputs *recorded, const struct run_config *cfg);

#endif
