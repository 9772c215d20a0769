/*
 * Guests see mounts as device numbers, as the inodes of listings and as EXDEV. The sandbox's mounts follow the host's,
 * by rules that depend on the user and the file systems. So they are not predicted: a fresh sandbox is inspected.
 */
#ifndef ENGINE_PACK_MOUNTS_H
#define ENGINE_PACK_MOUNTS_H

#include "engine/rundir/inputs.h"

/*
 * Whether a run with `cfg`, started in the current directory, would find the recorded paths on other mounts. False if
 * no sandbox can be built; the run itself reports that.
 */
bool mounts_differ(const struct inputs *recorded, const struct run_config *cfg);

#endif
