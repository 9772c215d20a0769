/*
 * Translates between the program's addresses and those where its instructions execute.
 *
 * simrun moves some instructions into trampolines, where a counter may preempt the thread first. The thread arrives at
 * such an instruction only when it reaches the copy. So each execution is one arrival, and a thread that gdb steps over
 * a breakpoint is not preempted meanwhile.
 */
#include "binary/x86.h"
#include "tracer/gdb/state.h"
#include "tracer/patch/detour.h"

#include <string.h>

enum { JMP = 0xe9, FAR_JUMP_LENGTH = 12 };

uint64_t address_in_program(const struct task *t, uint64_t pc)
{
	const struct detour *d = detour_of(t, pc);

	if (!d)
		return detour_is_ours(t, pc) ? 0 : pc;
	for (unsigned k = 0; k < JMP_LEN && detour_is_moved(d, pc); k++)
		if (pc == d->moved + d->copy[k])
			return d->at + k;
	return 0;
}

/* The trampoline that a jump at `address` leads to, or NULL. */
static const struct detour *detour_from(const struct task *t, uint64_t address, int64_t displacement)
{
	const struct detour *d = detour_of(t, address + JMP_LEN + (uint64_t)displacement);

	return d && d->at == address ? d : NULL;
}

bool address_is_patch(const struct task *t, uint64_t pc, const struct insn *i)
{
	if (i->ins.mnemonic == ZYDIS_MNEMONIC_INT3)
		return true;
	return i->ins.mnemonic == ZYDIS_MNEMONIC_JMP && i->ins.length == JMP_LEN &&
	       detour_from(t, pc, i->ins.raw.imm[0].value.s);
}

uint64_t address_executed(const struct task *t, uint64_t address, const unsigned char code[CODE_AROUND])
{
	for (unsigned back = 0; back < FAR_JUMP_LENGTH; back++) {
		const unsigned char *at = code + CODE_BEFORE - back;
		const struct detour *d;
		uint64_t far;
		int32_t near;

		memcpy(&near, at + 1, sizeof near);
		memcpy(&far, at + 2, sizeof far);
		d = back < JMP_LEN && *at == JMP ? detour_from(t, address - back, near) : NULL;
		if (d)
			return !back || d->copy[back] ? d->moved + d->copy[back] : 0;
		if (back && at[0] == 0x48 && at[1] == 0xb8 &&
		    detour_is_ours(t, far)) /* movabs, then a jump to the vDSO */
			return 0;
	}
	return detour_is_ours(t, address) ? 0 : address;
}
