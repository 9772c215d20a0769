/*
 * Preloaded into simrun on a host without CPUID faulting. ARCH_SET_CPUID then seems to succeed, in simrun and in
 * guests. A real CPUID still does not trap. The bytes f4 a2 stand for one that does: HLT raises the same fault.
 */
#include <asm/prctl.h>
#include <dlfcn.h>
#include <errno.h>
#include <linux/ptrace.h>
#include <stddef.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>

typedef long function(long, long, long, long, long, long, long);

function syscall;
long ptrace(long request, long pid, long address, long data);

long syscall(long nr, long a, long b, long c, long d, long e, long f)
{
	static function *real;

	if (!real)
		real = (function *)dlsym(RTLD_NEXT, "syscall");
	return nr == SYS_arch_prctl && (int)a == ARCH_SET_CPUID ? 0 : real(nr, a, b, c, d, e, f);
}

long ptrace(long request, long pid, long address, long data)
{
	function *real = (function *)dlsym(RTLD_NEXT, "ptrace");
	const long result = real(request, pid, address, data, 0, 0, 0);

	if ((int)request == PTRACE_PEEKUSR && result == -ENODEV &&
	    real(request, pid, offsetof(struct user, regs.orig_rax), 0, 0, 0, 0) == SYS_arch_prctl)
		return 0;
	return result;
}

ssize_t process_vm_readv(pid_t pid, const struct iovec *lvec, unsigned long liovcnt, const struct iovec *rvec,
			 unsigned long riovcnt, unsigned long flags)
{
	const long n =
		syscall(SYS_process_vm_readv, pid, (long)lvec, (long)liovcnt, (long)rvec, (long)riovcnt, (long)flags);

	if (n == 2 && !memcmp(lvec->iov_base, "\xf4\xa2", 2))
		*(char *)lvec->iov_base = 0x0f;
	return n;
}
