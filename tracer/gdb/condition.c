/*
 * Evaluates breakpoint conditions, which gdb compiles to bytecode ("The GDB Agent Expression Mechanism" in its manual).
 * Without this, reverse-continue would replay the run for each hit whose condition is false.
 * gdb evaluates the condition again at a reported hit, so whatever cannot be evaluated here counts as true.
 */
#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/gdb/state.h"

#include <unistd.h>

enum opcode {
	OP_ADD = 0x02,
	OP_SUB,
	OP_MUL,
	OP_DIV_SIGNED,
	OP_DIV_UNSIGNED,
	OP_REM_SIGNED,
	OP_REM_UNSIGNED,
	OP_LSH,
	OP_RSH_SIGNED,
	OP_RSH_UNSIGNED,
	OP_LOG_NOT = 0x0e,
	OP_BIT_AND,
	OP_BIT_OR,
	OP_BIT_XOR,
	OP_BIT_NOT,
	OP_EQUAL,
	OP_LESS_SIGNED,
	OP_LESS_UNSIGNED,
	OP_EXT,
	OP_REF8,
	OP_REF64 = 0x1a,
	OP_IF_GOTO = 0x20,
	OP_GOTO,
	OP_CONST8,
	OP_CONST64 = 0x25,
	OP_REG,
	OP_END,
	OP_DUP,
	OP_POP,
	OP_ZERO_EXT,
	OP_SWAP,
};

enum { STACK_MAX = 64, OPERATIONS_MAX = 1024 };

struct machine {
	const unsigned char *code;
	size_t length, pc;
	uint64_t stack[STACK_MAX];
	size_t depth;
	bool failed;
};

static uint64_t operand(struct machine *m, unsigned bytes)
{
	uint64_t v = 0;

	m->failed |= m->pc + bytes > m->length;
	while (!m->failed && bytes--)
		v = v << 8 | m->code[m->pc++];
	return v;
}

static uint64_t pop(struct machine *m)
{
	m->failed |= !m->depth;
	return m->failed ? 0 : m->stack[--m->depth];
}

static void push(struct machine *m, uint64_t v)
{
	m->failed |= m->depth == STACK_MAX;
	if (!m->failed)
		m->stack[m->depth++] = v;
}

static uint64_t divide(struct machine *m, unsigned op, uint64_t a, uint64_t b)
{
	if (!b || ((int64_t)a == INT64_MIN && (int64_t)b == -1)) {
		m->failed = true;
		return 0;
	}
	if (op == OP_DIV_SIGNED || op == OP_REM_SIGNED)
		return (uint64_t)(op == OP_DIV_SIGNED ? (int64_t)a / (int64_t)b : (int64_t)a % (int64_t)b);
	return op == OP_DIV_UNSIGNED ? a / b : a % b;
}

static uint64_t binary(struct machine *m, unsigned op)
{
	uint64_t b = pop(m), a = pop(m);

	switch (op) {
	case OP_ADD:
		return a + b;
	case OP_SUB:
		return a - b;
	case OP_MUL:
		return a * b;
	case OP_DIV_SIGNED ... OP_REM_UNSIGNED:
		return divide(m, op, a, b);
	case OP_LSH:
		return a << (b & 63);
	case OP_RSH_SIGNED:
		return (uint64_t)((int64_t)a >> (b & 63));
	case OP_RSH_UNSIGNED:
		return a >> (b & 63);
	case OP_BIT_AND:
		return a & b;
	case OP_BIT_OR:
		return a | b;
	case OP_BIT_XOR:
		return a ^ b;
	case OP_EQUAL:
		return a == b;
	case OP_LESS_SIGNED:
		return (int64_t)a < (int64_t)b;
	case OP_LESS_UNSIGNED:
		return a < b;
	case OP_SWAP:
		push(m, b);
		return a;
	default:
		m->failed = true;
		return 0;
	}
}

static uint64_t extend(struct machine *m, bool with_sign)
{
	uint64_t bits = operand(m, 1), v = pop(m);

	if (!bits || bits >= 64)
		return v;
	v <<= 64 - bits;
	return with_sign ? (uint64_t)((int64_t)v >> (64 - bits)) : v >> (64 - bits);
}

static uint64_t read_register(struct machine *m, const struct regs *r)
{
	const uint64_t values[] = {X86_REG(r, rax),
				   X86_REG(r, rbx),
				   X86_REG(r, rcx),
				   X86_REG(r, rdx),
				   X86_REG(r, rsi),
				   X86_REG(r, rdi),
				   X86_REG(r, rbp),
				   r->sp,
				   X86_REG(r, r8),
				   X86_REG(r, r9),
				   X86_REG(r, r10),
				   X86_REG(r, r11),
				   X86_REG(r, r12),
				   X86_REG(r, r13),
				   X86_REG(r, r14),
				   X86_REG(r, r15),
				   r->pc};
	uint64_t n = operand(m, 2);

	m->failed |= n >= ARRAY_LEN(values);
	return m->failed ? 0 : values[n];
}

static void execute(struct machine *m, unsigned op, int mem, const struct regs *r)
{
	uint64_t v = 0;

	switch (op) {
	case OP_LOG_NOT:
		push(m, !pop(m));
		break;
	case OP_BIT_NOT:
		push(m, ~pop(m));
		break;
	case OP_EXT:
	case OP_ZERO_EXT:
		push(m, extend(m, op == OP_EXT));
		break;
	case OP_REF8 ... OP_REF64:
		if (pread(mem, &v, 1U << (op - OP_REF8), (off_t)pop(m)) != 1 << (op - OP_REF8))
			m->failed = true;
		push(m, v);
		break;
	case OP_IF_GOTO:
	case OP_GOTO:
		v = operand(m, 2);
		if (op == OP_GOTO || pop(m))
			m->pc = v;
		break;
	case OP_CONST8 ... OP_CONST64:
		push(m, operand(m, 1U << (op - OP_CONST8)));
		break;
	case OP_REG:
		push(m, read_register(m, r));
		break;
	case OP_DUP:
		v = pop(m);
		push(m, v);
		push(m, v);
		break;
	case OP_POP:
		pop(m);
		break;
	default:
		push(m, binary(m, op));
	}
}

static bool may_be_true(const unsigned char *code, size_t length, int mem, const struct regs *r)
{
	struct machine m = {.code = code, .length = length};

	for (unsigned n = 0; n < OPERATIONS_MAX && !m.failed; n++) {
		unsigned op = (unsigned)operand(&m, 1);

		if (op == OP_END)
			return pop(&m) || m.failed;
		execute(&m, op, mem, r);
	}
	return true;
}

bool condition_holds(const struct gdb *g, const struct debug_point *p, const struct regs *r)
{
	for (uint32_t at = 0; at < p->condition_length; at += 1U + p->condition[at])
		if (may_be_true(p->condition + at + 1, p->condition[at], g->followed.mem, r))
			return true;
	return !p->condition_length;
}
