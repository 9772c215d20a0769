/*
 * Loops of PAUSEs that look at no memory, as programs execute them to wait for a moment: pause; dec %eax; jne. Computing costs no
 * virtual time, but these do: some programs measure how long a PAUSE takes, and execute ever more of them until the clock has moved
 * (the .NET runtime at its start). Where hwrand.h finds such a loop its PAUSE traps, and all the passes are made at once, by following
 * the few instructions that it has.
 *
 * Pure: instructions and registers in, a number of passes out.
 */
#ifndef TRACER_DELAY_H
#define TRACER_DELAY_H

#include "arch/regs.h"

#include <Zydis/Zydis.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The bytes of the instruction. */
#define DELAY_PAUSE 0xf3, 0x90

enum {
	DELAY_PAUSE_LEN = 2,
	DELAY_PAUSE_NS = 40, /* 140 cycles since Skylake (Intel's optimization manual) */
	DELAY_REACH = 32,    /* bytes that a loop may have before its PAUSE, and behind it */
	DELAY_OPS = 8,
};

struct delay_operand {
	bool constant;
	unsigned reg; /* as in insn_reg(), if it is no constant */
	uint64_t value;
};

struct delay_op {
	ZydisMnemonic what;
	unsigned bits; /* 32 or 64 */
	struct delay_operand to, from;
};

struct delay_loop {
	struct delay_op op[DELAY_OPS]; /* one pass, from its head to the branch back to it */
	unsigned n, pause;             /* op[pause] is the PAUSE */
	unsigned pauses;               /* how many it has: each of them traps */
	unsigned head;                 /* how many bytes before it the loop begins */
	bool flags_live;               /* some that the pass decides before the PAUSE it does not decide again */
};

/* code[at] begins a PAUSE: whether it stands in such a loop. */
bool delay_loop(const unsigned char *code, size_t n, size_t at, struct delay_loop *out);
/*
 * r: the thread stands at the PAUSE. Makes at most so many passes, at least one, and says how many they were. The thread is put where
 * it goes on by itself: into the last pass, whose rest it executes.
 */
uint64_t delay_pass(const struct delay_loop *l, struct regs *r, uint64_t most);

#endif
