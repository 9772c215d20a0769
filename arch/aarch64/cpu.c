/*
 * Guests see only the features of the table below, so a new one stays hidden until it is known to be deterministic.
 * Left out are random numbers, timed waits, pointer authentication and memory tags, and also SVE and SME, whose state
 * in a signal frame depends on the host's context switches. Without HWCAP_CPUID, few programs read ID registers.
 */
#include "arch/aarch64/features.h"
#include "arch/arch.h"
#include "base/err.h"
#include "base/mem.h"

enum { SECOND = 64 }; /* the bits of AT_HWCAP2 count from here */

/* Documentation/arch/arm64/elf_hwcaps.rst in Linux. Of two rows for one field, the higher level comes later. */
static const struct feature {
	const char *name;
	unsigned bit;
	uint32_t id;
	unsigned shift, level;
} features[] = {
	{"fp", 0, PFR0, 16, 0},
	{"asimd", 1, PFR0, 20, 0},
	{"aes", 3, ISAR0, 4, 1},
	{"pmull", 4, ISAR0, 4, 2},
	{"sha1", 5, ISAR0, 8, 1},
	{"sha2", 6, ISAR0, 12, 1},
	{"crc32", 7, ISAR0, 16, 1},
	{"atomics", 8, ISAR0, 20, 2},
	{"fphp", 9, PFR0, 16, 1},
	{"asimdhp", 10, PFR0, 20, 1},
	{"asimdrdm", 12, ISAR0, 28, 1},
	{"jscvt", 13, ISAR1, 12, 1},
	{"fcma", 14, ISAR1, 16, 1},
	{"lrcpc", 15, ISAR1, 20, 1},
	{"dcpop", 16, ISAR1, 0, 1},
	{"sha3", 17, ISAR0, 32, 1},
	{"sm3", 18, ISAR0, 36, 1},
	{"sm4", 19, ISAR0, 40, 1},
	{"asimddp", 20, ISAR0, 44, 1},
	{"sha512", 21, ISAR0, 12, 2},
	{"asimdfhm", 23, ISAR0, 48, 1},
	{"dit", 24, PFR0, 48, 1},
	{"uscat", 25, MMFR2, 32, 1},
	{"ilrcpc", 26, ISAR1, 20, 2},
	{"flagm", 27, ISAR0, 52, 1},
	{"sb", 29, ISAR1, 36, 1},
	{"dcpodp", SECOND + 0, ISAR1, 0, 2},
	{"flagm2", SECOND + 7, ISAR0, 52, 2},
	{"frint", SECOND + 8, ISAR1, 32, 1},
	{"i8mm", SECOND + 13, ISAR1, 52, 1},
	{"bf16", SECOND + 14, ISAR1, 44, 1},
};

static bool has(const struct cpu_record *cpu, const struct feature *f)
{
	return (f->bit < SECOND ? cpu->hwcap : cpu->hwcap2) >> f->bit % SECOND & 1;
}

const struct cpu_record *cpu_of_host(void)
{
	static struct cpu_record cpu;
	uint64_t shown[2] = {0};

	if (cpu.hwcap)
		return &cpu;
	for (size_t i = 0; i < ARRAY_LEN(features); i++)
		shown[features[i].bit / SECOND] |= UINT64_C(1) << features[i].bit % SECOND;
	cpu_read_auxv(&cpu);
	ENSURE(cpu.hwcap);
	cpu.hwcap &= shown[0];
	cpu.hwcap2 &= shown[1];
	return &cpu;
}

unsigned cpu_features_beyond(const struct cpu_record *a, const struct cpu_record *b, struct buf *names)
{
	unsigned count = 0;

	for (const struct feature *f = features; f < features + ARRAY_LEN(features); f++)
		if (has(a, f) && !has(b, f))
			buf_addf(names, "%s%s", count++ ? " " : "", f->name);
	return count;
}

bool cpu_presented(const struct cpu_record *recorded, struct cpu_record *shown)
{
	const struct cpu_record *host = cpu_of_host();

	*shown = *host;
	shown->hwcap &= recorded->hwcap;
	shown->hwcap2 &= recorded->hwcap2;
	if (recorded->min_signal_stack)
		shown->min_signal_stack = recorded->min_signal_stack;
	return cpu_has_more(host, recorded) && !cpu_has_more(recorded, host);
}

/* Guests never learn the model, so the record has none. */
void cpu_name(const struct cpu_record *cpu, struct buf *out)
{
	buf_adds(out, ARCH_TITLE);
}

uint64_t features_id_register(const struct cpu_record *cpu, uint32_t id)
{
	enum { NO_IMPLEMENTER = 0xf0000, ONLY_64_BITS = 0x11 };
	uint64_t value = id == MIDR ? NO_IMPLEMENTER : id == PFR0 ? ONLY_64_BITS : 0;

	for (const struct feature *f = features; f < features + ARRAY_LEN(features); f++)
		if (f->id == id && has(cpu, f))
			value = (value & ~(UINT64_C(15) << f->shift)) | (uint64_t)f->level << f->shift;
	return value;
}
