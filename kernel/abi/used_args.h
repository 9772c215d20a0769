/*
 * Many syscalls take fewer arguments for some commands or flags. The other registers then hold what earlier code left
 * there, which depends on the processor, because libraries choose their routines by its extensions.
 */
#ifndef KERNEL_ABI_USED_ARGS_H
#define KERNEL_ABI_USED_ARGS_H

#include <stdint.h>

/* Sets the arguments that this use of the syscall ignores to zero. */
void syscall_clear_unused(long nr, uint64_t arg[6]);

#endif
