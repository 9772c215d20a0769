/* The program of arch/sources.h. With an argument it also uses PACGA, which not every processor has. */
#include "arch/guest.h"

#include <stdint.h>
#include <sys/syscall.h>

#define MIX_IN(sum, name)                                                                                              \
	do {                                                                                                           \
		uint64_t value;                                                                                        \
		__asm__ volatile("mrs %0, " name : "=r"(value) : : "cc");                                              \
		(sum) = 31 * (sum) + value;                                                                            \
	} while (0)

static void print(char first, uint64_t value, char last)
{
	char word[18];

	word[0] = first;
	for (int i = 16; i > 0; i--, value >>= 4)
		word[i] = "0123456789abcdef"[value & 15];
	word[17] = last;
	guest_syscall(SYS_write, 1, (long)word, sizeof word, 0, 0);
}

static uint64_t sign(uint64_t pointer, int generic)
{
	uint64_t sum, code = 0;

	/* Without the feature these do nothing. */
	__asm__ volatile(
		"mov x16, #1\n mov x17, %1\n pacia1716\n mov %0, x17\n mov x17, %1\n pacib1716\n add %0, %0, x17"
		: "=&r"(sum)
		: "r"(pointer)
		: "x16", "x17");
	if (generic)
		__asm__ volatile(".arch armv8.3-a\n pacga %0, %1, %1" : "=r"(code) : "r"(pointer));
	return sum + code;
}

int read_sources(const long *argc)
{
	const uint64_t implementer_and_part = 0xff00fff0;
	uint64_t counter = 0, random = 0, model = 0, features = 0, pointers = 0;

	MIX_IN(counter, "cntvct_el0");
	MIX_IN(counter, "cntfrq_el0");
	print('=', counter, ' ');
	MIX_IN(random, "s3_3_c2_c4_0");
	MIX_IN(random, "s3_3_c2_c4_1");
	print('=', random, ' ');
	/* The host's model would repeat too, as long as both runs use one kind of core. */
	MIX_IN(model, "midr_el1");
	MIX_IN(features, "id_aa64isar0_el1");
	MIX_IN(features, "id_aa64pfr0_el1");
	print(model & implementer_and_part ? '!' : '=', model + features, ' ');
	for (uint64_t pointer = 16; pointer <= 256; pointer += 16) /* one signature may have only 7 bits */
		pointers = 31 * (pointers >> 8 | pointers << 56) + sign(pointer, *argc > 1);
	print('=', pointers, '\n');
	return 1;
}

GUEST_START(read_sources);
