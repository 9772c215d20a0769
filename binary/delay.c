#include "binary/delay.h"

#include "arch/x86_code.h"
#include "binary/x86.h"

#include <string.h>

enum { GPRS = 16 };

struct flags {
	bool zero, sign, carry, overflow;
};

struct state {
	uint64_t reg[GPRS];
	struct flags f;
};

static uint64_t mask_of(unsigned bits)
{
	return bits == 64 ? UINT64_MAX : UINT32_MAX;
}

/* ---- following it ---- */

static struct flags result(uint64_t r, unsigned bits)
{
	return (struct flags){.zero = !(r & mask_of(bits)), .sign = r >> (bits - 1) & 1};
}

static struct flags subtracted(uint64_t a, uint64_t b, unsigned bits)
{
	struct flags f = result(a - b, bits);

	f.carry = a < b;
	f.overflow = ((a ^ b) & (a ^ (a - b))) >> (bits - 1) & 1;
	return f;
}

static struct flags added(uint64_t a, uint64_t b, unsigned bits)
{
	struct flags f = result(a + b, bits);

	f.carry = ((a + b) & mask_of(bits)) < a;
	f.overflow = (~(a ^ b) & (a ^ (a + b))) >> (bits - 1) & 1;
	return f;
}

/* Intel SDM, volume 1, appendix B. */
static bool taken(ZydisMnemonic branch, struct flags f)
{
	switch (branch) {
	case ZYDIS_MNEMONIC_JZ: return f.zero;
	case ZYDIS_MNEMONIC_JNZ: return !f.zero;
	case ZYDIS_MNEMONIC_JS: return f.sign;
	case ZYDIS_MNEMONIC_JNS: return !f.sign;
	case ZYDIS_MNEMONIC_JL: return f.sign != f.overflow;
	case ZYDIS_MNEMONIC_JNL: return f.sign == f.overflow;
	case ZYDIS_MNEMONIC_JLE: return f.zero || f.sign != f.overflow;
	case ZYDIS_MNEMONIC_JNLE: return !f.zero && f.sign == f.overflow;
	case ZYDIS_MNEMONIC_JB: return f.carry;
	case ZYDIS_MNEMONIC_JNB: return !f.carry;
	case ZYDIS_MNEMONIC_JBE: return f.carry || f.zero;
	default: return !f.carry && !f.zero; /* JNBE */
	}
}

static uint64_t value_of(const struct delay_operand *o, const struct state *s, unsigned bits)
{
	return (o->constant ? o->value : s->reg[o->reg]) & mask_of(bits);
}

static void follow(const struct delay_op *o, struct state *s)
{
	const uint64_t a = value_of(&o->to, s, o->bits), b = value_of(&o->from, s, o->bits);
	const unsigned by = b & (o->bits - 1);
	uint64_t r;

	switch (o->what) {
	case ZYDIS_MNEMONIC_MOV: r = b; break;
	case ZYDIS_MNEMONIC_INC:
	case ZYDIS_MNEMONIC_ADD: r = a + b, s->f = added(a, b, o->bits); break;
	case ZYDIS_MNEMONIC_DEC:
	case ZYDIS_MNEMONIC_SUB: r = a - b, s->f = subtracted(a, b, o->bits); break;
	case ZYDIS_MNEMONIC_CMP: s->f = subtracted(a, b, o->bits); return;
	case ZYDIS_MNEMONIC_TEST: s->f = result(a & b, o->bits); return;
	case ZYDIS_MNEMONIC_AND: r = a & b, s->f = result(r, o->bits); break;
	case ZYDIS_MNEMONIC_OR: r = a | b, s->f = result(r, o->bits); break;
	case ZYDIS_MNEMONIC_XOR: r = a ^ b, s->f = result(r, o->bits); break;
	case ZYDIS_MNEMONIC_SHL: r = a << by; break;
	case ZYDIS_MNEMONIC_SHR: r = a >> by; break;
	default: return; /* PAUSE, NOP */
	}
	s->reg[o->to.reg] = r & mask_of(o->bits); /* 32 bits clear the upper half */
}

/* From op[from] to the branch; whether that goes back. */
static bool pass(const struct delay_loop *l, unsigned from, struct state *s)
{
	for (unsigned i = from; i + 1 < l->n; i++)
		follow(&l->op[i], s);
	return taken(l->op[l->n - 1].what, s->f);
}

uint64_t delay_pass(const struct delay_loop *l, struct regs *r, uint64_t most)
{
	enum { CF = 1, ZF = 0x40, SF = 0x80, OF = 0x800 };
	struct state s = {.f = {X86_REG(r, eflags) & ZF, X86_REG(r, eflags) & SF, X86_REG(r, eflags) & CF, X86_REG(r, eflags) & OF}}, last;
	uint64_t passes = 1;
	bool on;

	for (unsigned i = 0; i < GPRS; i++)
		s.reg[i] = *insn_reg(r, i);
	/* `last` is where the pass that is about to be made begins: at the PAUSE, or the head. */
	last = s;
	on = pass(l, l->pause, &s);
	for (; on && passes < most; passes++) {
		last = s;
		on = pass(l, 0, &s);
	}
	if (passes == 1) {
		r->pc += DELAY_PAUSE_LEN;
		return 1;
	}
	/* Flags are not set here: where they matter the last pass is executed from its head, and traps once more. */
	if (!l->flags_live)
		for (unsigned i = 0; i < l->pause; i++)
			follow(&l->op[i], &last);
	for (unsigned i = 0; i < GPRS; i++)
		*insn_reg(r, i) = last.reg[i];
	r->pc = l->flags_live ? r->pc - l->head : r->pc + DELAY_PAUSE_LEN;
	return passes - l->flags_live;
}

/* ---- reading it ---- */

/* Which flags an instruction decides as follow() has it; the others it leaves or changes otherwise. */
enum { F_NONE, F_NO_CARRY, F_ALL, F_LOST };

static int flags_of(ZydisMnemonic what)
{
	switch (what) {
	case ZYDIS_MNEMONIC_MOV:
	case ZYDIS_MNEMONIC_NOP:
	case ZYDIS_MNEMONIC_PAUSE:
		return F_NONE;
	case ZYDIS_MNEMONIC_INC:
	case ZYDIS_MNEMONIC_DEC:
		return F_NO_CARRY;
	case ZYDIS_MNEMONIC_ADD:
	case ZYDIS_MNEMONIC_SUB:
	case ZYDIS_MNEMONIC_CMP:
	case ZYDIS_MNEMONIC_TEST:
	case ZYDIS_MNEMONIC_AND:
	case ZYDIS_MNEMONIC_OR:
	case ZYDIS_MNEMONIC_XOR:
		return F_ALL;
	case ZYDIS_MNEMONIC_SHL:
	case ZYDIS_MNEMONIC_SHR:
		return F_LOST;
	default:
		return -1;
	}
}

static bool branch_understood(ZydisMnemonic branch, int flags)
{
	switch (branch) {
	case ZYDIS_MNEMONIC_JZ:
	case ZYDIS_MNEMONIC_JNZ:
	case ZYDIS_MNEMONIC_JS:
	case ZYDIS_MNEMONIC_JNS:
	case ZYDIS_MNEMONIC_JL:
	case ZYDIS_MNEMONIC_JNL:
	case ZYDIS_MNEMONIC_JLE:
	case ZYDIS_MNEMONIC_JNLE:
		return flags == F_ALL || flags == F_NO_CARRY;
	case ZYDIS_MNEMONIC_JB:
	case ZYDIS_MNEMONIC_JNB:
	case ZYDIS_MNEMONIC_JBE:
	case ZYDIS_MNEMONIC_JNBE:
		return flags == F_ALL;
	default:
		return false;
	}
}

/* A constant or a general register of this width; CL, which says how far to shift, is ECX here. */
static bool operand(const ZydisDecodedOperand *o, unsigned bits, struct delay_operand *out)
{
	const ZydisRegister first = bits == 64 ? ZYDIS_REGISTER_RAX : ZYDIS_REGISTER_EAX;

	*out = (struct delay_operand){.constant = o->type == ZYDIS_OPERAND_TYPE_IMMEDIATE};
	if (out->constant) {
		out->value = o->imm.value.u;
		return true;
	}
	if (o->type != ZYDIS_OPERAND_TYPE_REGISTER)
		return false;
	if (o->reg.value == ZYDIS_REGISTER_CL) {
		out->reg = 1;
		return true;
	}
	out->reg = (unsigned)(o->reg.value - first);
	return o->reg.value >= first && o->reg.value < first + GPRS;
}

static bool take(const ZydisDecodedInstruction *i, const ZydisDecodedOperand *op, struct delay_op *out)
{
	*out = (struct delay_op){.what = i->mnemonic, .bits = op[0].size};
	if (i->mnemonic == ZYDIS_MNEMONIC_NOP || i->mnemonic == ZYDIS_MNEMONIC_PAUSE)
		return true;
	if ((out->bits != 32 && out->bits != 64) || !operand(&op[0], out->bits, &out->to) || out->to.constant || out->to.reg == 4)
		return false; /* nor the stack pointer */
	if (i->mnemonic == ZYDIS_MNEMONIC_INC || i->mnemonic == ZYDIS_MNEMONIC_DEC) {
		out->from = (struct delay_operand){.constant = true, .value = 1};
		return true;
	}
	return operand(&op[1], out->bits, &out->from);
}

/* One pass, as far as it is known where it begins. `flags`: which of them the branch finds decided; `to`: where it goes. */
struct reading {
	const unsigned char *code;
	size_t n;
	int flags;
	int64_t to;
};

static bool read_pass(struct reading *x, size_t from, size_t pause, struct delay_loop *l)
{
	ZydisDecodedOperand op[ZYDIS_MAX_OPERAND_COUNT];
	ZydisDecodedInstruction i;
	ZydisDecoder dec;

	X86_ONLY();
	ZydisDecoderInit(&dec, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
	x->flags = F_NONE;
	l->pause = DELAY_OPS;
	l->pauses = 0;
	for (l->n = 0; l->n < DELAY_OPS && from < x->n; l->n++, from += i.length) {
		if (ZYAN_FAILED(ZydisDecoderDecodeFull(&dec, x->code + from, x->n - from, &i, op)))
			return false;
		if (i.meta.category == ZYDIS_CATEGORY_COND_BR) {
			l->op[l->n++].what = i.mnemonic;
			x->to = (int64_t)(from + i.length) + op[0].imm.value.s;
			return l->pause < DELAY_OPS;
		}
		if (flags_of(i.mnemonic) < 0 || !take(&i, op, &l->op[l->n]))
			return false;
		l->pauses += i.mnemonic == ZYDIS_MNEMONIC_PAUSE;
		if (from == pause) {
			l->pause = l->n;
			l->flags_live = x->flags != F_NONE;
		} else if (flags_of(i.mnemonic) != F_NONE) {
			x->flags = flags_of(i.mnemonic);
			l->flags_live &= x->flags != F_ALL;
		}
	}
	return false;
}

bool delay_loop(const unsigned char *code, size_t n, size_t at, struct delay_loop *out)
{
	struct reading x = {.code = code, .n = n};
	int64_t head;

	*out = (struct delay_loop){0};
	if (n - at < DELAY_PAUSE_LEN || memcmp(code + at, (unsigned char[]){DELAY_PAUSE}, DELAY_PAUSE_LEN))
		return false;
	if (!read_pass(&x, at, at, out) || x.to < 0 || x.to > (int64_t)at)
		return false;
	head = x.to;
	out->head = (unsigned)((int64_t)at - head);
	return read_pass(&x, (size_t)head, at, out) && x.to == head && branch_understood(out->op[out->n - 1].what, x.flags);
}
