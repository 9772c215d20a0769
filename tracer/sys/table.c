#include "tracer/sys/table.h"

#include "arch/syscall.h"

#include <stddef.h>

#define SYS_ARGF(nr, name, cls, args, flags, argf, reason) SYS(nr, name, cls, args, flags, reason)
#define NATIVE(nr, name, args, reason)
#define REFUSE(nr, name, args, err, flags, reason)

#define SYS(nr, name, cls, args, flags, reason) [nr] = sys_##name,
#define HYPER(nr, name, cls, args, flags, reason)
static sys_handler *const handlers[ARCH_SYSCALL_SLOTS] = {
#include "kernel/abi/syscalls.def"
};
#undef SYS
#undef HYPER

#define SYS(nr, name, cls, args, flags, reason)
#define HYPER(nr, name, cls, args, flags, reason) case nr: return sys_##name;
sys_handler *sys_handler_of(const struct sysrow *row)
{
	if (row->cls == CLS_REFUSE) /* perhaps only in this run: sysrow_of_run() */
		return NULL;
	if (row->nr < SYSROW_MAX)
		return handlers[row->nr];
	switch (row->nr) {
#include "kernel/abi/syscalls.def"
	}
	return NULL;
}
