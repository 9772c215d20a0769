/*
 * Syscall numbers. Unlike <sys/syscall.h>, this defines SYS_NAME for every syscall that simrun names. One that the
 * architecture lacks has a number that sysrow_get() does not know: compare with it, but never make it.
 */
#ifndef ARCH_SYSCALL_H
#define ARCH_SYSCALL_H

#include "arch/arch.h"

#include <sys/syscall.h>

#ifdef __x86_64__
#include "arch/x86_64/syscall.h"
#else
#include "arch/aarch64/syscall.h"
#endif

#endif
