/* The tmpfs instances that hold everything guests write, and the limit on their size. */
#ifndef TRACER_SANDBOX_SPACE_H
#define TRACER_SANDBOX_SPACE_H

#include "base/err.h"

#include <stdbool.h>
#include <stdint.h>

/* Call before view_enter(). Limits each tmpfs (guests' files; /dev with /dev/shm) to `max_bytes`. 0: no limit. */
void view_set_limit(uint64_t max_bytes);
/* True if a tmpfs has reached the limit in blocks or inodes. Call it right after an ENOSPC. */
bool view_full(void);

/* Mounts one such tmpfs on `where`. */
int space_mount(const char *name, const char *where, unsigned long flags, struct err *e);

#endif
