/* See arch/guest.h, and the comments in arch/x86_64/guest.h. */
#ifndef ARCH_AARCH64_GUEST_H
#define ARCH_AARCH64_GUEST_H

static inline long guest_syscall(long nr, long a, long b, long c, long d, long e)
{
	register long number __asm__("x8") = nr;
	register long first __asm__("x0") = a;
	register long second __asm__("x1") = b;
	register long third __asm__("x2") = c;
	register long fourth __asm__("x3") = d;
	register long fifth __asm__("x4") = e;

	__asm__ volatile("svc #0"
			 : "+r"(first)
			 : "r"(second), "r"(third), "r"(fourth), "r"(fifth), "r"(number)
			 : "memory");
	return first;
}

/* clang-format off */
#define GUEST_SYSCALL2(result, nr, a, b) GUEST_SYSCALL5(result, nr, a, b, 0, 0, 0)
#define GUEST_SYSCALL3(result, nr, a, b, c) GUEST_SYSCALL5(result, nr, a, b, c, 0, 0)
#define GUEST_SYSCALL5(result, nr, a, b, c, d, e) \
	((result) = guest_syscall(nr, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e)))
#define GUEST_SYSCALL3_IN_PLACE(nr, a, b, c) GUEST_SYSCALL3(nr, nr, a, b, c)

/* Without ARCH_X86_CODE, no thread is preempted between instructions. */
#define GUEST_COUNT_DOWN(counter, used_up) ((used_up) = --(counter) <= 0)
#define GUEST_EXCHANGE_ADD(counter, n) ((n) = ((counter) += (n)) - (n))

#define GUEST_LOAD(to, label) __asm__("ldr %0, " #label : "=r"(to))

#define GUEST_START(function) \
	__asm__(".globl _start\n_start:\n mov x29, #0\n mov x0, sp\n bl " #function "\n mov x8, #94\n svc #0\n udf #0\n")
/* clang-format on */

#define GUEST_VDSO_PART "arch/aarch64/vdso.inc"

#endif
