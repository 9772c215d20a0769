#include "tracer/patch/hwrand.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

/* Seven real ones, a loop of PAUSEs that waits for memory, and their bytes as parts of other instructions. Neither is run. */
__attribute__((noinline, used)) static unsigned real_ones(void)
{
	unsigned a, b;

	__asm__ volatile("rdrand %0\n rdseed %1\n rdpid %%r9\n xsave 0x40(%%rsp)\n xsavec 0x40(%%rsp)\n xsave 0x50(%%rsp)\n"
			 "mov $1, %%eax\n cpuid\n"
			 "mov $9, %%eax\n 1: pause\n dec %%eax\n jne 1b\n 2: pause\n cmpl $0, (%%rsp)\n jl 2b"
			 : "=r"(a), "=r"(b)::"cc", "rax", "rbx", "rcx", "rdx", "r9", "memory");
	return a ^ b;
}

__attribute__((noinline, used)) static unsigned decoys(void)
{
	unsigned a, b;

	__asm__ volatile("mov $0x90f0c70f, %0\n movl $0xffc70f90, %1\n movabs $0x402464c70f90, %%rcx" : "=r"(a), "=r"(b)::"rcx");
	return a ^ b;
}

static unsigned char *map_self(size_t *size)
{
	int fd = open("/proc/self/exe", O_RDONLY);
	struct stat st;
	void *p;

	assert_true(fd >= 0 && fstat(fd, &st) == 0);
	p = mmap(NULL, (size_t)st.st_size, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd, 0);
	assert_true(p != MAP_FAILED);
	close(fd);
	*size = (size_t)st.st_size;
	return p;
}

static void finds_the_real_ones(void **state)
{
	size_t size;
	unsigned char *elf = map_self(&size);
	unsigned found[HW_XSAVEC + 1] = {0};
	struct hwrand_sites s;

	(void)state;
	hwrand_scan(elf, size, &s);
	assert_true(s.unconfirmed >= 3);
	for (size_t i = 0; i < s.n; i++) {
		const unsigned char *c = elf + s.at[i].off;
		found[s.at[i].kind]++;
		assert_int_equal(c[0], s.at[i].kind == HW_PAUSE ? 0xf3 : 0x0f);
		assert_int_equal(c[1], s.at[i].kind == HW_PAUSE ? 0x90 : s.at[i].kind == HW_XSAVE ? 0xae : s.at[i].kind == HW_CPUID ? 0xa2 : 0xc7);
	}
	assert_int_equal(found[HW_TRAPS], 3);
	assert_int_equal(found[HW_PAUSE], 1);
	assert_int_equal(found[HW_XSAVE], 1);
	assert_int_equal(found[HW_XSAVEC], 1);
	assert_true(found[HW_CPUID] >= 1); /* and those of the library under test */
	hwrand_sites_free(&s);
	munmap(elf, size);
}

/* Broken files are no files of ours: whatever is wrong with them, nothing outside is read (run with SAN=1). */
static void survives_broken_files(void **state)
{
	size_t size;
	unsigned char *elf = map_self(&size), *copy;
	unsigned seed = 1;

	(void)state;
	size = size < 20000 ? size : 20000;
	copy = malloc(size);
	for (int round = 0; round < 2000; round++) {
		struct hwrand_sites s;
		memcpy(copy, elf, size);
		for (int k = 0; k < 6; k++) {
			seed = seed * 1103515245 + 12345;
			copy[(seed >> 8) % (k < 4 ? 600 : size)] = (unsigned char)(seed >> 3);
		}
		hwrand_scan(copy, size - (seed >> 4) % size, &s);
		hwrand_sites_free(&s);
	}
	free(copy);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(finds_the_real_ones),
		cmocka_unit_test(survives_broken_files),
	};

	return tests[0].test_func == NULL ? (int)(real_ones() ^ decoys()) : cmocka_run_group_tests(tests, NULL, NULL);
}
