/* x86 has no such instructions. */
#include "arch/sysreg.h"

#include <stddef.h>

const uint32_t *sysreg_next(const uint32_t *code, const uint32_t *end)
{
	return NULL;
}

bool sysreg_precedes_return(const uint32_t *code, const uint32_t *end)
{
	return false;
}

bool sysreg_emulate(uint32_t code, const struct cpu_record *cpu, struct rng *rng, struct regs *r)
{
	return false;
}
