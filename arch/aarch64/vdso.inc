/* The part of tracer/guest/vdso/vdso.c that only AArch64 has. stub_complete_vdso() adds the return from signal handlers. */

int __kernel_clock_gettime(clockid_t, struct timespec *) __attribute__((alias("__vdso_clock_gettime")));
int __kernel_gettimeofday(struct tv *, void *) __attribute__((alias("__vdso_gettimeofday")));

int __kernel_clock_getres(clockid_t id, struct timespec *ts)
{
	return (int)call2(SYS_clock_getres, id, (long)ts);
}

/* For syscalls that the supervisor makes inside a guest, and the mark by which an SDK knows simrun. */
__asm__(".section .text\n.balign 4\n.globl __simrun_syscall\n.type __simrun_syscall,%function\n"
	"__simrun_syscall:\n svc #0\n ret\n.size __simrun_syscall, . - __simrun_syscall\n");
