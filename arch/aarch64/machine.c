/* The simulated processor. */
#include "arch/aarch64/features.h"
#include "arch/regs.h"
#include "arch/sysreg.h"
#include "base/rng.h"

#include <string.h>

#define RNDR MRS(3, 2, 4, 0)
#define RNDRRS MRS(3, 2, 4, 1)
#define CNTFRQ MRS(3, 14, 0, 0)
#define CNTVCT MRS(3, 14, 0, 2)
#define CNTVCTSS MRS(3, 14, 0, 6)
#define ZFR0 MRS(0, 0, 4, 4)
#define SMFR0 MRS(0, 0, 4, 5)
#define ISAR2 MRS(0, 0, 6, 2)

/* It is the same on every host; programs read the auxiliary vector for more features. */
void cpu_simulated_info(unsigned cpus, struct buf *out)
{
	for (unsigned i = 0; i < cpus; i++) {
		buf_addf(out, "processor\t: %u\nBogoMIPS\t: 2000.00\nFeatures\t: fp asimd crc32\n", i);
		buf_adds(out, "CPU implementer\t: 0x00\nCPU architecture: 8\nCPU variant\t: 0x0\n");
		buf_adds(out, "CPU part\t: 0x000\nCPU revision\t: 0\n\n");
	}
}

/* Register 31 discards the value. */
static void set_target(struct regs *r, uint32_t code, uint64_t value)
{
	if ((code & MRS_TARGET) < 31)
		r->x[code & MRS_TARGET] = value;
}

/* ---- the counter, which counts nanoseconds from boot ---- */

static uint32_t word_of(const unsigned char code[COUNTER_CODE_MAX])
{
	uint32_t word;

	memcpy(&word, code, sizeof word);
	return word;
}

unsigned counter_instruction(const unsigned char code[COUNTER_CODE_MAX])
{
	const uint32_t source = word_of(code) & ~MRS_TARGET;

	return source == CNTFRQ || source == CNTVCT || source == CNTVCTSS ? sizeof source : 0;
}

void counter_answer(const unsigned char code[COUNTER_CODE_MAX], struct regs *r, uint64_t boot_ns, unsigned noise,
		    unsigned cpu)
{
	enum { HERTZ = 1000000000 };

	set_target(r, word_of(code), (word_of(code) & ~MRS_TARGET) == CNTFRQ ? HERTZ : boot_ns + noise);
}

/* ---- random numbers and identification ---- */

static bool is_random(uint32_t source)
{
	return source == RNDR || source == RNDRRS;
}

/* The kernel gives the other ID registers one value on all cores, and they announce nothing that simrun hides. */
static bool is_identification(uint32_t source)
{
	return source == MIDR || source == PFR0 || source == PFR1 || source == ZFR0 || source == SMFR0 ||
	       source == ISAR0 || source == ISAR1 || source == ISAR2 || source == MMFR2;
}

const uint32_t *sysreg_next(const uint32_t *code, const uint32_t *end)
{
	for (; code < end; code++)
		if (*code >> 20 == MIDR >> 20 &&
		    (is_random(*code & ~MRS_TARGET) || is_identification(*code & ~MRS_TARGET)))
			return code;
	return NULL;
}

bool sysreg_precedes_return(const uint32_t *code, const uint32_t *end)
{
	const uint32_t ret = 0xd65f03c0, reach = 256;

	for (uint32_t i = 0; i < reach && code + i < end; i++)
		if (code[i] == ret)
			return true;
	return false;
}

bool sysreg_emulate(uint32_t code, const struct cpu_record *cpu, struct rng *rng, struct regs *r)
{
	const uint32_t source = code & ~MRS_TARGET;
	const uint64_t nzcv = UINT64_C(15) << 28;

	if (is_random(source)) {
		set_target(r, code, rng_u64(rng));
		r->pstate &= ~nzcv; /* success */
	} else if (is_identification(source)) {
		set_target(r, code, features_id_register(cpu, source));
	} else {
		return false;
	}
	r->pc += sizeof code;
	return true;
}
