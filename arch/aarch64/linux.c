#include "arch/linux.h"

#include "arch/stubs.h"
#include "base/err.h"

#include <elf.h>
#include <string.h>
#include <sys/auxv.h>

const struct arch_linux arch_linux = {
	.keeps_number = true,
	.filters_old_argument = true, /* syscall_get_arguments() reads orig_x0, which ptrace cannot write */
	.shows_shared_dirty = true,
	.random_base_bits = 45,
	.pthread_reach = 4096,
	.hotspot_bytecode = -9,
	.hotspot_wrapper = -8,
	.counter_advice = "use Linux 6.12 or newer",
};

/* The kernel's configuration decides it. This process's first stack lies just below. */
uint64_t arch_stack_top(void)
{
	return UINT64_C(1) << (64 - __builtin_clzl(getauxval(AT_RANDOM)));
}

/* ---- the vDSO: signal handlers return to the offset that __kernel_rt_sigreturn has in the kernel's own ---- */

/* Unwinders know a signal frame by these two instructions. */
static const uint32_t signal_return[] = {0xd2801168 /* mov x8, #139 */, 0xd4000001 /* svc #0 */};

/* 0: not found. */
static size_t signal_return_offset(size_t size)
{
	const char *vdso = (const char *)getauxval(AT_SYSINFO_EHDR);
	const char *found = vdso ? memmem(vdso, size, signal_return, sizeof signal_return) : NULL;

	return found ? (size_t)(found - vdso) : 0;
}

static size_t loaded_size(const Elf64_Ehdr *image)
{
	return ((const Elf64_Phdr *)((const char *)image + image->e_phoff))->p_filesz;
}

bool arch_vdso_fits(const void *image, uint64_t size)
{
	return loaded_size(image) <= signal_return_offset(size);
}

/* The instructions may fall among the section headers, so guests get none. */
void stub_complete_vdso(void *image, size_t size)
{
	const size_t used = loaded_size(image), offset = signal_return_offset(size);
	Elf64_Ehdr *header = image;

	ENSURE(used <= offset);
	header->e_shoff = header->e_shnum = header->e_shstrndx = 0;
	memset((char *)image + used, 0, size - used);
	memcpy((char *)image + offset, signal_return, sizeof signal_return);
}
