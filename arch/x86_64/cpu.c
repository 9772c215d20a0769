/* Leaves and bits are those of the Intel SDM, volume 2, CPUID; the names are those of /proc/cpuinfo. */
#include "arch/cpu.h"

#include "arch/x86_code.h"
#include "base/mem.h"

#include <cpuid.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { EAX, EBX, ECX, EDX };
enum { RANGE = 0x30, XSAVE_LAYOUT = 13 }; /* XSAVE writes the host's layout, whatever CPUID says */
#define EXTENDED 0x80000000u

/* Each list names the bits of a register from bit 0 on. "-" is a bit that does not concern user code. */
static const struct {
	uint32_t leaf, subleaf, reg;
	const char *names;
} features[] = {
	{1, 0, ECX,
	 "pni pclmulqdq - - - - - - - ssse3 - - fma cx16 - - - - - sse4_1 sse4_2 - movbe popcnt - aes xsave osxsave "
	 "avx f16c rdrand"},
	{7, 0, EBX,
	 "fsgsbase - - bmi1 hle avx2 - - bmi2 erms - rtm - - - - avx512f avx512dq rdseed adx - avx512ifma - "
	 "clflushopt clwb - avx512pf avx512er avx512cd sha_ni avx512bw avx512vl"},
	{7, 0, ECX,
	 "- avx512vbmi - - ospke waitpkg avx512_vbmi2 - gfni vaes vpclmulqdq avx512_vnni avx512_bitalg - "
	 "avx512_vpopcntdq - - - - - - - rdpid - - cldemote - movdiri movdir64b"},
	{7, 0, EDX,
	 "- - avx512_4vnniw avx512_4fmaps fsrm - - - avx512_vp2intersect - - - - - serialize - tsxldtrk - - - - - "
	 "amx_bf16 avx512_fp16 amx_tile amx_int8"},
	{7, 1, EAX, "sha512 sm3 sm4 - avx_vnni avx512_bf16 - cmpccxadd - - - - - - - - - - - - - amx_fp16 - avx_ifma"},
	{7, 1, EDX, "- - - - avx_vnni_int8 avx_ne_convert - - - - avx_vnni_int16 - - - - - - - - avx10 - apx"},
	{13, 1, EAX, "xsaveopt xsavec xgetbv1"},
	{EXTENDED + 1, 0, ECX, "lahf_lm - - - - abm sse4a - 3dnowprefetch - - xop - - - - fma4 - - - - tbm"},
	{EXTENDED + 1, 0, EDX, "- - - - - - - - - - - - - - - - - - - - - - mmxext - - - - rdtscp - - 3dnowext 3dnow"},
};

/* 0: the leaf ignores ECX. */
static uint32_t subleaves(uint32_t leaf)
{
	if (leaf == XSAVE_LAYOUT)
		return 20;
	return leaf == 4 || leaf == 7 || leaf == 11 || leaf == 0x1f || leaf == 0x24 || leaf == EXTENDED + 0x1d ? 6 : 0;
}

static void add_leaf(struct cpu_record *cpu, uint32_t leaf, uint32_t subleaf)
{
	struct cpu_leaf l = {.leaf = leaf, .subleaf = subleaf};

	__cpuid_count(leaf, subleaf, l.reg[EAX], l.reg[EBX], l.reg[ECX], l.reg[EDX]);
	if (leaf == 1)
		l.reg[EBX] &= 0xffffff;
	if (leaf == 11 || leaf == 0x1f || leaf == EXTENDED + 0x26)
		l.reg[EDX] = 0;
	if (leaf == EXTENDED + 0x1e) {
		l.reg[EAX] = 0;
		l.reg[EBX] &= ~0xffu;
		l.reg[ECX] &= ~0xffu;
	}
	if ((l.reg[EAX] | l.reg[EBX] | l.reg[ECX] | l.reg[EDX]) && cpu->n < CPU_LEAVES_MAX)
		cpu->leaf[cpu->n++] = l;
}

static void add_range(struct cpu_record *cpu, uint32_t first)
{
	const uint32_t last = MIN((uint32_t)__get_cpuid_max(first, NULL), first + RANGE);

	for (uint32_t leaf = first; leaf <= last; leaf++)
		for (uint32_t subleaf = 0; subleaf < MAX(subleaves(leaf), 1); subleaf++)
			add_leaf(cpu, leaf, subleaf);
}

static void cpu_query(const struct cpu_record *cpu, uint32_t leaf, uint32_t subleaf, uint32_t reg[4])
{
	memset(reg, 0, sizeof cpu->leaf->reg);
	for (unsigned i = 0; i < cpu->n; i++)
		if (cpu->leaf[i].leaf == leaf && (!subleaves(leaf) || cpu->leaf[i].subleaf == subleaf))
			memcpy(reg, cpu->leaf[i].reg, sizeof cpu->leaf->reg);
}

const struct cpu_record *cpu_of_host(void)
{
	static struct cpu_record cpu;
	uint32_t reg[4];

	if (cpu.n)
		return &cpu;
	add_range(&cpu, 0);
	add_range(&cpu, EXTENDED);
	cpu_query(&cpu, 1, 0, reg);
	if (reg[ECX] & bit_OSXSAVE) {
		__asm__("xgetbv" : "=a"(reg[EAX]), "=d"(reg[EDX]) : "c"(0));
		cpu.xcr0 = (uint64_t)reg[EDX] << 32 | reg[EAX];
	}
	cpu_read_auxv(&cpu);
	return &cpu;
}

unsigned cpu_features_beyond(const struct cpu_record *a, const struct cpu_record *b, struct buf *names)
{
	unsigned count = 0;

	for (size_t i = 0; i < ARRAY_LEN(features); i++) {
		uint32_t of_a[4], of_b[4], bits;

		cpu_query(a, features[i].leaf, features[i].subleaf, of_a);
		cpu_query(b, features[i].leaf, features[i].subleaf, of_b);
		bits = of_a[features[i].reg] & ~of_b[features[i].reg];
		for (const char *name = features[i].names; *name; bits >>= 1) {
			const size_t len = strcspn(name, " ");

			if ((bits & 1) && *name != '-')
				buf_addf(names, "%s%.*s", count++ ? " " : "", (int)len, name);
			name += len + (name[len] == ' ');
		}
	}
	return count;
}

bool x86_recorded_cpuid(const struct cpu_record *cpu, uint32_t leaf, uint32_t subleaf, uint32_t reg[4])
{
	cpu_query(cpu, leaf, subleaf, reg);
	return (leaf & ~EXTENDED) <= RANGE && leaf != XSAVE_LAYOUT;
}

/* Every new program asks for leaf 1, and in a virtual machine CPUID exits to the hypervisor. */
static void host_leaf_1(uint32_t reg[4])
{
	static uint32_t known[4];

	if (!known[0])
		__cpuid(1, known[0], known[1], known[2], known[3]);
	memcpy(reg, known, sizeof known);
}

void x86_cpuid(uint32_t leaf, uint32_t subleaf, uint32_t reg[4])
{
	if (leaf == 1)
		host_leaf_1(reg);
	else
		__cpuid_count(leaf, subleaf, reg[0], reg[1], reg[2], reg[3]);
}

void x86_xsave_layout(unsigned wanted, uint64_t *parts, uint64_t *size)
{
	unsigned a, b, c, d, lo, hi;

	*parts = 0;
	*size = 576; /* the legacy region and the header */
	if (!__get_cpuid(1, &a, &b, &c, &d) || !(c & bit_OSXSAVE))
		return;
	__asm__("xgetbv" : "=a"(lo), "=d"(hi) : "c"(0));
	*parts = lo & wanted;
	for (unsigned i = 2; i < 8; i++) {
		if (!(*parts & 1u << i))
			continue;
		__cpuid_count(13, i, a, b, c, d); /* OSXSAVE implies this leaf */
		if (c & 2)
			*size = (*size + 63) & ~63ull;
		*size += a;
	}
}

bool cpu_presented(const struct cpu_record *recorded, struct cpu_record *shown)
{
	const struct cpu_record *host = cpu_of_host();
	/* Enabling CPUID changes nothing, and fails without CPUID faulting. */
	const bool cpuid = cpu_has_more(host, recorded) && !cpu_has_more(recorded, host) &&
			   !syscall(SYS_arch_prctl, X86_SET_CPUID, 1);

	*shown = cpuid ? *recorded : *host;
	shown->hwcap = recorded->hwcap;
	shown->hwcap2 = recorded->hwcap2 & host->hwcap2;
	if (recorded->min_signal_stack)
		shown->min_signal_stack = recorded->min_signal_stack;
	return cpuid;
}

void cpu_name(const struct cpu_record *cpu, struct buf *out)
{
	uint32_t words[13] = {0};
	const char *text = (const char *)words;
	size_t len;

	for (size_t i = 0; i < 3; i++)
		cpu_query(cpu, EXTENDED + 2 + (uint32_t)i, 0, words + 4 * i);
	text += strspn(text, " ");
	for (len = strlen(text); len && text[len - 1] == ' ';)
		len--;
	buf_addf(out, "%.*s", (int)len, text);
}
