/* See arch/syscall.h, and the comments in arch/x86_64/syscall.h. */
#ifndef ARCH_AARCH64_SYSCALL_H
#define ARCH_AARCH64_SYSCALL_H

#define NR_ABSENT(x86_64) (512 + (x86_64))
#define NR(x86_64, aarch64) ((aarch64) < 0 ? NR_ABSENT(x86_64) : (aarch64))
#define ARCH_SYSCALL_SLOTS 1024
#define ARCH_SYSCALL_ROWS "arch/aarch64/syscalls.def"

#define ARCH_SYS_FORK SYS_clone
#define ARCH_FORK_ARGUMENT 17  /* SIGCHLD */
#define ARCH_SYS_DUP2 SYS_dup3 /* it fails if the descriptors are equal */
#define ARCH_LIBC_DUP2 dup3
#define ARCH_LIBC_POLL ppoll
#define ARCH_LIBC_SYMLINK symlinkat

/* simrun refuses these two. The kernel implements them, so a carrier must never reach it. */
#define ARCH_CARRIER_NOTIFIED SYS_fanotify_mark
#define ARCH_CARRIER_TRACED SYS_remap_file_pages

#define SYS_open NR_ABSENT(2)
#define SYS_stat NR_ABSENT(4)
#define SYS_lstat NR_ABSENT(6)
#define SYS_poll NR_ABSENT(7)
#define SYS_access NR_ABSENT(21)
#define SYS_pipe NR_ABSENT(22)
#define SYS_select NR_ABSENT(23)
#define SYS_dup2 NR_ABSENT(33)
#define SYS_pause NR_ABSENT(34)
#define SYS_alarm NR_ABSENT(37)
#define SYS_fork NR_ABSENT(57)
#define SYS_vfork NR_ABSENT(58)
#define SYS_getdents NR_ABSENT(78)
#define SYS_rename NR_ABSENT(82)
#define SYS_mkdir NR_ABSENT(83)
#define SYS_rmdir NR_ABSENT(84)
#define SYS_creat NR_ABSENT(85)
#define SYS_link NR_ABSENT(86)
#define SYS_unlink NR_ABSENT(87)
#define SYS_symlink NR_ABSENT(88)
#define SYS_readlink NR_ABSENT(89)
#define SYS_chmod NR_ABSENT(90)
#define SYS_chown NR_ABSENT(92)
#define SYS_lchown NR_ABSENT(94)
#define SYS_getpgrp NR_ABSENT(111)
#define SYS_utime NR_ABSENT(132)
#define SYS_mknod NR_ABSENT(133)
#define SYS_sysfs NR_ABSENT(139)
#define SYS_arch_prctl NR_ABSENT(158)
#define SYS_time NR_ABSENT(201)
#define SYS_epoll_create NR_ABSENT(213)
#define SYS_epoll_wait NR_ABSENT(232)
#define SYS_utimes NR_ABSENT(235)
#define SYS_inotify_init NR_ABSENT(253)
#define SYS_futimesat NR_ABSENT(261)
#define SYS_signalfd NR_ABSENT(282)
#define SYS_eventfd NR_ABSENT(284)

#endif
