/* Instructions of a stopped guest, decoded once each (Zydis), for those who step it. */
#ifndef TRACER_INSN_H
#define TRACER_INSN_H

#include "arch/regs.h"
#include "base/map.h"
#include "binary/x86.h"
#include "tracer/filter/filter.h"

#include <Zydis/Zydis.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct insn {
	ZydisDecodedInstruction ins;
	ZydisDecodedOperand op[ZYDIS_MAX_OPERAND_COUNT];
	bool ends; /* a call, a trap, something that reads hardware, or not to be decoded: not stepped over blindly */
};

/* Valid while the code does not change: for one bout of stepping. */
struct insns {
	ZydisDecoder dec;
	struct map at;   /* address -> struct insn */
	unsigned hidden; /* for gm_read_code() */
};

void insns_init(struct insns *x);
void insns_clear(struct insns *x);
const struct insn *insns_get(struct insns *x, pid_t tid, uint64_t rip);
/* A call that the filter lets through (filter.c), as malloc makes them: stepped over like any instruction. */
bool insn_unseen_call(const struct insn *i, const struct regs *r, const struct callset *seen);
/* It reads and writes memory in one step, as the acquisition of a lock does. */
bool insn_is_atomic(const struct insn *i);
/* The same of the program's instruction at `rip`, also if a jump to a trampoline has replaced it. */
bool insns_atomic_at(struct insns *x, pid_t tid, uint64_t rip);
/* The address of a memory operand, segment base included; false for what has no single one. */
bool insn_address(const struct insn *i, const ZydisDecodedOperand *o, const struct regs *r, uint64_t *addr);

#endif
