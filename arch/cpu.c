#include "arch/cpu.h"

#include <elf.h>
#include <stdio.h>

/* getauxval() would give glibc's own value for AT_HWCAP. */
void cpu_read_auxv(struct cpu_record *cpu)
{
	FILE *f = fopen("/proc/self/auxv", "re");
	uint64_t pair[2];

	if (!f)
		return;
	while (fread(pair, sizeof pair, 1, f) == 1) {
		if (pair[0] == AT_HWCAP)
			cpu->hwcap = pair[1];
		if (pair[0] == AT_HWCAP2)
			cpu->hwcap2 = pair[1];
		if (pair[0] == AT_MINSIGSTKSZ)
			cpu->min_signal_stack = pair[1];
	}
	fclose(f);
}

bool cpu_has_more(const struct cpu_record *a, const struct cpu_record *b)
{
	struct buf names = {0};
	const unsigned n = cpu_features_beyond(a, b, &names);

	buf_clear(&names);
	return n > 0;
}

bool cpu_features_differ(const struct cpu_record *a, const struct cpu_record *b)
{
	return cpu_has_more(a, b) || cpu_has_more(b, a);
}
