/* What differs between processors. */
#ifndef TESTS_MACHINE_H
#define TESTS_MACHINE_H

#include <stdint.h>

#ifdef __x86_64__
#define MACHINE "x86_64"
#define DYNAMIC_LINKER "/lib64/ld-linux-x86-64.so.2"
#define CONTEXT_PC(u) ((u)->uc_mcontext.gregs[REG_RIP])
#define CORRUPT_CONTEXT(u) ((u)->uc_mcontext.fpregs = (void *)8)
#define ILLEGAL_INSTRUCTION "ud2"
#define ILLEGAL_CODE ILL_ILLOPN
#define BREAKPOINT "int3"
#define SPIN_HINT "pause"

static inline uint64_t read_counter(void)
{
	return __builtin_ia32_rdtsc();
}
#else
#define MACHINE "aarch64"
#define DYNAMIC_LINKER "/lib/ld-linux-aarch64.so.1"
#define CONTEXT_PC(u) ((u)->uc_mcontext.pc)
#define CORRUPT_CONTEXT(u) ((u)->uc_mcontext.__reserved[0] ^= 0xff)
#define ILLEGAL_INSTRUCTION "udf #0"
#define ILLEGAL_CODE ILL_ILLOPC
#define BREAKPOINT "brk #0"
#define SPIN_HINT "yield"

static inline uint64_t read_counter(void)
{
	uint64_t value;

	__asm__ volatile("mrs %0, cntvct_el0" : "=r"(value));
	return value;
}
#endif

#endif
