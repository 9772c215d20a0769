#include "tracer/preempt/block.h"

#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/preempt/state.h"

enum { TRAP_FLAG = 0x100 };

/* Debug registers and gdb could stop the thread inside a block. */
void block_begin(struct block_runner *b, struct task *t, struct insns *insns)
{
	const struct sim *s = t->sim;

	*b = (struct block_runner){.task = t, .insns = insns};
	b->enabled = s->cfg->fast_path != FAST_PATH_OFF && !s->gdb && !debugreg_any(t, ~0u);
}

/* ---- the path ---- */

/* The guest cannot change this code while the block runs, and an int3 in it reaches no file. */
static bool is_constant(struct block_runner *b, uint64_t at)
{
	struct gm_mapping m;

	for (const struct code_range *r = b->range; r < b->range + b->ranges; r++)
		if (at - r->lo < r->hi - r->lo)
			return r->constant;
	if (b->ranges == BLOCK_RANGES || !gm_mapping_at(b->task->sim, b->task->tid, at, &m))
		return false;
	b->range[b->ranges] = (struct code_range){m.lo, m.hi, m.perm[1] != 'w' && m.perm[2] == 'x' && m.perm[3] == 'p'};
	return b->range[b->ranges++].constant;
}

/* The low four bits of a Jcc's opcode: Intel SDM, volume 1, appendix B. */
static bool condition_holds(unsigned code, uint64_t flags)
{
	const bool carry = flags & 1, parity = flags & 4, zero = flags & 0x40, sign = flags & 0x80;
	const bool overflow = flags & 0x800, less = sign != overflow;
	const bool holds[] = {overflow, carry, zero, carry || zero, sign, parity, less, less || zero};

	return holds[code >> 1 & 7] != (code & 1);
}

static uint64_t word_at(const struct block_runner *b, uint64_t address)
{
	uint64_t word;

	return gm_read(b->task->tid, &word, address, sizeof word) ? 0 : word;
}

static uint64_t indirect_target(const struct block_runner *b, const struct insn *i, const struct regs *r)
{
	const ZydisDecodedOperand *o = &i->op[0];
	uint64_t slot;

	if (i->ins.mnemonic == ZYDIS_MNEMONIC_RET)
		return word_at(b, r->sp);
	if (o->type == ZYDIS_OPERAND_TYPE_REGISTER && o->size == 64)
		return insn_reg_value(r, (unsigned)(o->reg.value - ZYDIS_REGISTER_RAX));
	return o->type == ZYDIS_OPERAND_TYPE_MEMORY && insn_address(i, o, r, &slot) ? word_at(b, slot) : 0;
}

/* A single step executes one round of a string instruction, and treats the trap flag and SS in its own way. */
static bool needs_step(const ZydisDecodedInstruction *i)
{
	const ZydisInstructionAttributes repeats =
		ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE | ZYDIS_ATTRIB_HAS_REPNE;

	return (i->attributes & repeats) || i->meta.branch_type == ZYDIS_BRANCH_TYPE_FAR ||
	       (i->opcode_map == ZYDIS_OPCODE_MAP_DEFAULT &&
		(i->opcode == 0x9c || i->opcode == 0x9d || i->opcode == 0x8e || i->opcode == 0xcf));
}

/* The address of the instruction after the one at `at`; 0 if it is not known. `r` is NULL inside a block. */
static uint64_t successor(const struct block_runner *b, uint64_t at, const struct regs *r)
{
	const struct insn *i = insns_get(b->insns, b->task->tid, at);
	const uint64_t next = at + i->ins.length, target = next + (uint64_t)i->ins.raw.imm[0].value.s;
	const ZydisMnemonic m = i->ins.mnemonic;
	const ZydisInstructionCategory category = i->ins.meta.category;

	if (i->ends || needs_step(&i->ins))
		return 0;
	if (category != ZYDIS_CATEGORY_COND_BR && category != ZYDIS_CATEGORY_UNCOND_BR &&
	    category != ZYDIS_CATEGORY_CALL && category != ZYDIS_CATEGORY_RET)
		return next;
	if (i->ins.attributes & ZYDIS_ATTRIB_HAS_OPERANDSIZE) /* Intel and AMD differ */
		return 0;
	if (m == ZYDIS_MNEMONIC_JMP || m == ZYDIS_MNEMONIC_CALL || m == ZYDIS_MNEMONIC_RET) {
		if (i->ins.raw.imm[0].is_relative)
			return target;
		return r ? indirect_target(b, i, r) : 0;
	}
	if (!r || category != ZYDIS_CATEGORY_COND_BR ||
	    ((i->ins.opcode & 0xf0) != 0x70 && (i->ins.opcode & 0xf0) != 0x80))
		return 0;
	return condition_holds(i->ins.opcode, X86_REG(r, eflags)) ? target : next;
}

/*
 * Where a jump to `at` leads, if that is the trampoline of one instruction and cannot trap; else `at`. A meter's
 * trampoline may lead to that of a site.
 */
static uint64_t past_trampolines(const struct block_runner *b, uint64_t at)
{
	for (unsigned chained = 0; chained < 2; chained++) {
		const struct detour *d = detour_of(b->task, at);

		if (!d || at != d->stub || (detour_owner(d) != PATCH_METER && detour_owner(d) != PATCH_SITE) ||
		    patch_breakpoints_at(b->task, d->moved) ||
		    d->moved + insns_get(b->insns, b->task->tid, d->moved)->ins.length != d->back)
			break;
		at = successor(b, d->moved, NULL);
		if (at == d->back)
			return successor(b, d->back, NULL);
	}
	return at;
}

/* Whether an int3 after `n` instructions would lie in one of them. */
static bool overlaps(const struct block_runner *b, unsigned n)
{
	for (unsigned k = 0; k < n; k++)
		if (b->at[n] - b->at[k] < insns_get(b->insns, b->task->tid, b->at[k])->ins.length)
			return true;
	return false;
}

static bool is_guest_code(struct block_runner *b, uint64_t at)
{
	return at && !detour_is_ours(b->task, at) && is_constant(b, at);
}

static unsigned plan(struct block_runner *b, const struct regs *r, unsigned max)
{
	unsigned n = 0;

	b->at[0] = r->pc;
	if ((X86_REG(r, eflags) & TRAP_FLAG) || !is_guest_code(b, r->pc))
		return 0;
	for (; n < max && !patch_breakpoints_at(b->task, b->at[n]); n++) {
		b->at[n + 1] = past_trampolines(b, successor(b, b->at[n], n ? NULL : r));
		if (!is_guest_code(b, b->at[n + 1]) || overlaps(b, n + 1))
			break;
	}
	return n;
}

/* ---- running ---- */

unsigned block_run(struct block_runner *b, const struct regs *r, unsigned max, int *status)
{
	const unsigned n = b->enabled ? plan(b, r, MIN(max, (unsigned)BLOCK_INSNS_MAX)) : 0;

	*status = 0;
	return n && patch_run_to(b->task, b->at[n], status) ? n : 0;
}

bool block_run_function(struct block_runner *b, const struct regs *r, int *status)
{
	const uint64_t caller = word_at(b, r->sp);

	*status = 0;
	return b->enabled && !(X86_REG(r, eflags) & TRAP_FLAG) && is_guest_code(b, caller) &&
	       patch_run_to(b->task, caller, status);
}
