/* Locks, for the handler of fcntl(2). */
#ifndef TRACER_SYS_FILE_SYS_LOCK_H
#define TRACER_SYS_FILE_SYS_LOCK_H

#include "tracer/core/call.h"

/* fcntl(2): F_GETLK, F_SETLK, F_SETLKW and the F_OFD_ forms. */
struct verdict lock_fcntl(struct call *c, struct file *f, int cmd, uint64_t arg);

#endif
