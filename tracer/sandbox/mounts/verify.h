/* The check before the first guest starts: according to the kernel's mount table, nothing of the host is writable. */
#ifndef TRACER_SANDBOX_MOUNTS_VERIFY_H
#define TRACER_SANDBOX_MOUNTS_VERIFY_H

#include "base/map.h"
#include "tracer/sandbox/mount_table.h"

/* `own`: the device numbers of the tmpfs and overlayfs instances that the sandbox has created. */
int verify_mounts(const struct mount_table *t, const struct map *own, struct err *e);

#endif
