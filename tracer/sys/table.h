/* The handler of each row of syscalls.def. */
#ifndef TRACER_SYS_TABLE_H
#define TRACER_SYS_TABLE_H

#include "kernel/abi/syscalls.h"
#include "tracer/core/call.h"

#define SYS(nr, name, cls, args, flags, reason) struct verdict sys_##name(struct call *c);
#define SYS_ARGF(nr, name, cls, args, flags, argf, reason) struct verdict sys_##name(struct call *c);
#define NATIVE(nr, name, args, reason)
#define REFUSE(nr, name, args, err, flags, reason)
#define HYPER(nr, name, cls, args, flags, reason) struct verdict sys_##name(struct call *c);
#include "kernel/abi/syscalls.def"
#undef HYPER
#undef SYS
#undef SYS_ARGF
#undef NATIVE
#undef REFUSE

typedef struct verdict sys_handler(struct call *c);

/* NULL for the classes NATIVE and REFUSE. */
sys_handler *sys_handler_of(const struct sysrow *row);

#endif
