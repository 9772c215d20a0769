/* The vDSO is there: AT_SYSINFO_EHDR points to an ELF image with clock_gettime, which agrees with the call. */
#include "guest.h"
#include "machine.h"

#include <elf.h>
#include <link.h>
#include <sys/auxv.h>
#include <sys/syscall.h>

/* The address of a dynamic symbol, by the plain way: sections are not needed, the hash table's chain count is. */
static void *symbol(const char *base, const char *want)
{
	const Elf64_Ehdr *e = (const void *)base;
	const Elf64_Phdr *ph = (const void *)(base + e->e_phoff);
	const Elf64_Dyn *dyn = NULL;
	const Elf64_Sym *sym = NULL;
	const char *str = NULL, *slide = base;
	const uint32_t *hash = NULL;

	for (int i = 0; i < e->e_phnum; i++) {
		if (ph[i].p_type == PT_LOAD && ph[i].p_offset == 0)
			slide = base - ph[i].p_vaddr;
		if (ph[i].p_type == PT_DYNAMIC)
			dyn = (const void *)(base + ph[i].p_offset);
	}
	CHECK(dyn);
	for (; dyn->d_tag != DT_NULL; dyn++) {
		if (dyn->d_tag == DT_SYMTAB)
			sym = (const void *)(slide + dyn->d_un.d_ptr);
		if (dyn->d_tag == DT_STRTAB)
			str = slide + dyn->d_un.d_ptr;
		if (dyn->d_tag == DT_HASH)
			hash = (const void *)(slide + dyn->d_un.d_ptr);
	}
	CHECK(sym && str);
	if (!hash)
		return NULL; /* newer kernels have only DT_GNU_HASH */
	for (uint32_t i = 0; i < hash[1]; i++)
		if (strcmp(str + sym[i].st_name, want) == 0 && sym[i].st_shndx)
			return (void *)(slide + sym[i].st_value);
	return NULL;
}

int main(void)
{
	const char *base = (const char *)getauxval(AT_SYSINFO_EHDR);

	CHECK(base);
	CHECK(memcmp(base, ELFMAG, SELFMAG) == 0);
	int (*gettime)(clockid_t, struct timespec *) =
		(int (*)(clockid_t, struct timespec *))(uintptr_t)symbol(base, VDSO_PREFIX "clock_gettime");
	if (!gettime)
		return native() ? guest_ok() : 1;
	for (int i = 0; i < 20; i++) {
		struct timespec a, b, c;

		OK(syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &a));
		CHECK_EQ(gettime(CLOCK_MONOTONIC, &b), 0);
		OK(syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &c));
		int64_t x = a.tv_sec * NS_PER_S + a.tv_nsec, y = b.tv_sec * NS_PER_S + b.tv_nsec,
			z = c.tv_sec * NS_PER_S + c.tv_nsec;
		CHECK(x <= y && y <= z);
	}
	return guest_ok();
}
