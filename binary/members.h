/* Names memory that has no symbol, by a pointer of a running function that leads to it. It needs debug information. */
#ifndef BINARY_MEMBERS_H
#define BINARY_MEMBERS_H

#include "arch/arch.h"
#include "base/buf.h"
#include "binary/lines.h"

enum { FRAME_REGISTERS = ARCH_DWARF_REGISTERS };

/* What is known of a function's variables. */
struct frame_values {
	uint64_t reg[FRAME_REGISTERS]; /* by DWARF's numbers; 0: unknown */
	uint64_t cfa;                  /* the stack pointer before the call; 0: unknown */
	const unsigned char *stack;    /* a copy of the bytes at `stack_at` */
	uint64_t stack_at;
	size_t stack_size;
};

/*
 * Appends "Buffer.count" if a variable at the instruction `pc` of the file points to an object that holds `address`.
 * Only the types of the program's own code count, and of several objects the largest. Returns false if there is none.
 */
bool member_name(const struct lines *l, uint64_t pc, const struct frame_values *f, uint64_t address, struct buf *out);

#endif
