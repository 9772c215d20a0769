/* The dynamic linker saves vector registers while it binds a function at its first call, and its dead stack tells which of them
 * the processor took to be in use, which depends on when it last changed tasks. Printed, so that runs of one seed are compared;
 * whatever was saved, the registers are what they were. */
#include "guest.h"

#include <cpuid.h>
#include <immintrin.h>

/* Looks for saved state in the stack below, by its XCOMP_BV, and takes it away: what was in use (XSTATE_BV); -1: nothing was there.
 * Intel SDM, volume 1, 13.4.2. */
__attribute__((noinline)) static int in_use(void)
{
	uint64_t stack[700];
	int seen = -1;

	__asm__ volatile("" : : "r"(stack) : "memory");
	for (size_t i = 0; i + 1 < sizeof stack / sizeof *stack; i++)
		if (!((uintptr_t)(stack + i) % 64) && stack[i + 1] >> 56 == 0x80 && (stack[i + 1] & 0xff)) {
			if (!native())
				CHECK_EQ(stack[i], stack[i + 1] & 0xff); /* simrun: always all */
			seen = (int)stack[i];
			stack[i + 1] = 0;
		}
	__asm__ volatile("" : : "r"(stack) : "memory");
	return seen;
}

/* Leaves the upper halves used and zero: the next switch of tasks makes them unused. */
__attribute__((target("avx2"), noinline)) static void touch(void)
{
	__asm__ volatile("vpcmpeqd %%ymm0, %%ymm0, %%ymm0\n .irp r,0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15\n"
			 "vpxor %%xmm\\r, %%xmm\\r, %%xmm\\r\n .endr" ::: "xmm0", "xmm1", "xmm2", "xmm3", "xmm4", "xmm5", "xmm6",
			 "xmm7", "xmm8", "xmm9", "xmm10", "xmm11", "xmm12", "xmm13", "xmm14", "xmm15");
	for (volatile int i = 0; i < 200000; i++)
		;
}

typedef double vec __attribute__((vector_size(32)));

/* An argument in a vector register goes through the binding of the function that it is for. */
__attribute__((target("avx2"), noinline)) static void carried(void)
{
	vec v = {1, 2, 3, 4}, w;

	__asm__ volatile("mov %%rsp, %%rbx\n sub $256, %%rsp\n and $-64, %%rsp\n vmovupd (%0), %%ymm7\n call getpgrp@plt\n"
			 "vmovupd %%ymm7, (%1)\n mov %%rbx, %%rsp"
			 :
			 : "r"(&v), "r"(&w)
			 : "rax", "rbx", "rcx", "rdx", "rsi", "rdi", "r8", "r9", "r10", "r11", "xmm7", "memory", "cc");
	for (int i = 0; i < 4; i++)
		CHECK(v[i] == w[i]);
}

int main(void)
{
	if (__builtin_cpu_supports("avx2")) {
		carried();
#define BIND(call) touch(), (void)(call), printf("%d ", in_use())
		BIND(getppid()), BIND(getuid()), BIND(geteuid()), BIND(getgid()), BIND(getegid()), BIND(labs(1)), BIND(gettid());
		BIND(getpagesize()), BIND(rand()), BIND(random()), BIND(drand48()), BIND(lrand48()), BIND(mrand48()), BIND(getsid(0));
		puts("");
	}
	return guest_ok();
}
