#include "tracer/patch/insn.h"

#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"

#include <stdlib.h>
#include <string.h>

enum { INSN_MAX = 15 };

void insns_init(struct insns *x)
{
	*x = (struct insns){0};
	X86_ONLY();
	ZydisDecoderInit(&x->dec, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
}

void insns_clear(struct insns *x)
{
	map_each(&x->at, i)
		free(x->at.vals[i]);
	map_clear(&x->at);
}

static bool leaves(const ZydisDecodedInstruction *i)
{
	switch (i->mnemonic) {
	case ZYDIS_MNEMONIC_SYSCALL:
	case ZYDIS_MNEMONIC_SYSENTER:
	case ZYDIS_MNEMONIC_INT:
	case ZYDIS_MNEMONIC_INT1:
	case ZYDIS_MNEMONIC_INT3:
	case ZYDIS_MNEMONIC_RDTSC:
	case ZYDIS_MNEMONIC_RDTSCP:
	case ZYDIS_MNEMONIC_RDRAND:
	case ZYDIS_MNEMONIC_RDSEED:
	case ZYDIS_MNEMONIC_UD2:
	case ZYDIS_MNEMONIC_XBEGIN:
	case ZYDIS_MNEMONIC_HLT:
		return true;
	default:
		return false;
	}
}

const struct insn *insns_get(struct insns *x, pid_t tid, uint64_t rip)
{
	struct insn *i = map_get(&x->at, rip);
	unsigned char code[INSN_MAX];
	long n;

	if (i)
		return i;
	i = xnew(struct insn);
	map_put(&x->at, rip, i);
	n = gm_read_code(tid, code, rip, sizeof code, x->hidden);
	if (n <= 0 || ZYAN_FAILED(ZydisDecoderDecodeFull(&x->dec, code, (ZyanUSize)n, &i->ins, i->op)) || leaves(&i->ins))
		i->ends = true;
	return i;
}

static void fill_context(ZydisRegisterContext *c, const struct regs *r)
{
	memset(c, 0, sizeof *c);
	for (unsigned i = 0; i < 16; i++) {
		c->values[ZYDIS_REGISTER_RAX + i] = insn_reg_value(r, i);
		c->values[ZYDIS_REGISTER_EAX + i] = insn_reg_value(r, i) & 0xffffffff;
	}
}

bool insn_address(const struct insn *i, const ZydisDecodedOperand *o, const struct regs *r, uint64_t *addr)
{
	ZydisRegisterContext c;
	ZyanU64 a;

	if (o->mem.type == ZYDIS_MEMOP_TYPE_VSIB)
		return false;
	fill_context(&c, r);
	if (ZYAN_FAILED(ZydisCalcAbsoluteAddressEx(&i->ins, o, r->pc, &c, &a)))
		return false;
	if (o->mem.segment == ZYDIS_REGISTER_FS)
		a += X86_REG(r, fs_base);
	else if (o->mem.segment == ZYDIS_REGISTER_GS)
		a += X86_REG(r, gs_base);
	/* Zydis says [rsp] as it is before the instruction: what is pushed goes below, and POP stores when rsp has moved on. */
	if (o->mem.base == ZYDIS_REGISTER_RSP && (o->actions & ZYDIS_OPERAND_ACTION_MASK_WRITE)) {
		if (o->visibility == ZYDIS_OPERAND_VISIBILITY_HIDDEN)
			a -= o->size / 8;
		else if (i->ins.mnemonic == ZYDIS_MNEMONIC_POP)
			a += o->size / 8;
	}
	*addr = a;
	return true;
}

bool insn_unseen_call(const struct insn *i, const struct regs *r, const struct callset *seen)
{
	return i->ins.mnemonic == ZYDIS_MNEMONIC_SYSCALL && filter_allows(seen, X86_REG(r, rax), X86_REG(r, rdx), X86_REG(r, r10));
}

bool insn_is_atomic(const struct insn *i)
{
	return (i->ins.attributes & ZYDIS_ATTRIB_HAS_LOCK) ||
	       (i->ins.mnemonic == ZYDIS_MNEMONIC_XCHG && i->op[0].type == ZYDIS_OPERAND_TYPE_MEMORY);
}

bool insns_atomic_at(struct insns *x, pid_t tid, uint64_t rip)
{
	const struct insn *i = insns_get(x, tid, rip);
	unsigned char code[INSN_MAX];
	struct insn original;
	long n;

	if (i->ins.mnemonic != ZYDIS_MNEMONIC_JMP)
		return insn_is_atomic(i);
	n = gm_read_some(tid, code, rip, sizeof code);
	return n > 0 && insn_decode(code, (size_t)n, &original.ins, original.op) && insn_is_atomic(&original);
}
