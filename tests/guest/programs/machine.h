/* What differs between processors. */
#ifndef TESTS_MACHINE_H
#define TESTS_MACHINE_H

#include <stdint.h>
#include <string.h>

#ifdef __x86_64__
#define MACHINE "x86_64"
#define DYNAMIC_LINKER "/lib64/ld-linux-x86-64.so.2"
#define CONTEXT_PC(u) ((u)->uc_mcontext.gregs[REG_RIP])
#define CORRUPT_CONTEXT(u) ((u)->uc_mcontext.fpregs = (void *)8)
#define ILLEGAL_INSTRUCTION "ud2"
#define ILLEGAL_CODE ILL_ILLOPN
#define BREAKPOINT "int3"
#define SPIN_HINT "pause"
#define MAY_SPIN 1
#define ELF_MACHINE EM_X86_64
#define VDSO_PREFIX "__vdso_"
#define RAW_CLONE(flags, parent_tid, child_tid) syscall(SYS_clone, flags, 0, parent_tid, child_tid, 0)
#define IS_PAGE_SIZE(n) ((n) == 4096)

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
#define MAY_SPIN 0 /* simrun cannot preempt a busy wait */
#define ELF_MACHINE EM_AARCH64
#define VDSO_PREFIX "__kernel_"
#define RAW_CLONE(flags, parent_tid, child_tid) syscall(SYS_clone, flags, 0, parent_tid, 0, child_tid)
#define IS_PAGE_SIZE(n) ((n) == 4096 || (n) == 16384 || (n) == 65536)

static inline uint64_t read_counter(void)
{
	uint64_t value;

	__asm__ volatile("mrs %0, cntvct_el0" : "=r"(value));
	return value;
}
#endif

static inline void copy_code(void *to, const void *code, size_t size)
{
	memcpy(to, code, size);
	__builtin___clear_cache(to, (char *)to + size);
}

#endif
