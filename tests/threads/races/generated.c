/*
 * Two words that must agree, stored by code that is generated at run time, far from any call: no point stands there, and no
 * steps reach so far.
 */
#include "race.h"

#include <stdint.h>
#include <string.h>
#include <sys/mman.h>

static volatile uint64_t pair;
static bool torn;
static void (*update)(volatile void *pair);

/* Its first round, which is near to a call, stores what stands there already. */
static const unsigned char code[] = {
	0x31, 0xc0,                   /*    xor %eax, %eax */
#ifdef FIXED
	0x48, 0x89, 0x07, 0x66, 0x90, /* 1: mov %rax, (%rdi); nop */
#else
	0x89, 0x07, 0x89, 0x47, 0x04, /* 1: mov %eax, (%rdi); mov %eax, 4(%rdi) */
#endif
	0xb9, 0x00, 0x00, 0x01, 0x00, /*    mov $65536, %ecx */
	0xff, 0xc9, 0x75, 0xfc,       /* 2: dec %ecx; jnz 2b */
	0x48, 0xba, 1, 0, 0, 0, 1, 0, 0, 0, /* mov $0x100000001, %rdx */
	0x48, 0x01, 0xd0,             /*    add %rdx, %rax */
	0x3c, 0x20, 0x75, 0xe1,       /*    cmp $32, %al; jne 1b */
	0xc3,                         /*    ret */
};

static void *writer(void *arg)
{
	usleep(100);
	update(&pair);
	return arg;
}

static void *reader(void *arg)
{
	for (int i = 0; i < 20; i++) {
		const uint64_t v = pair;
		torn |= (uint32_t)v != v >> 32;
		usleep(20);
	}
	return arg;
}

int main(void)
{
	void *p = mmap(NULL, sizeof code, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (p == MAP_FAILED)
		return 2;
	update = memcpy(p, code, sizeof code);
	run(writer, reader, 1);
	return show(torn, "the two words differ");
}
