/* See arch/syscall.h. */
#ifndef ARCH_X86_64_SYSCALL_H
#define ARCH_X86_64_SYSCALL_H

/* Selects the column of kernel/abi/syscalls.def. Its results are below ARCH_SYSCALL_SLOTS. */
#define NR(x86_64, aarch64) (x86_64)
#define ARCH_SYSCALL_SLOTS 512

/* For making the syscalls that some architecture lacks. Further arguments must be 0. */
#define ARCH_SYS_FORK SYS_fork
#define ARCH_FORK_ARGUMENT 0
#define ARCH_SYS_DUP2 SYS_dup2
/* The names of those behind the C library's functions. */
#define ARCH_LIBC_DUP2 dup2
#define ARCH_LIBC_POLL poll
#define ARCH_LIBC_SYMLINK symlink

/* See tracer/filter/outer_filter.h. */
#define ARCH_CARRIER_NOTIFIED SYS_epoll_ctl_old
#define ARCH_CARRIER_TRACED SYS_epoll_wait_old

#endif
