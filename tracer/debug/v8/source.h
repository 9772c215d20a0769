/* The name, the file and the lines of a JavaScript function. An offset is that of an instruction in its bytecode. */
#ifndef TRACER_DEBUG_V8_SOURCE_H
#define TRACER_DEBUG_V8_SOURCE_H

#include "tracer/debug/v8/heap.h"

struct stack;

/* Whether it is a function that V8 itself implements. */
bool v8_is_builtin(struct v8 *v, uint64_t function);
uint64_t v8_bytecode(struct v8 *v, uint64_t function);
/* The offset for a return address in the function's baseline code; -1 if the address is elsewhere. */
int64_t v8_baseline_offset(struct v8 *v, uint64_t function, uint64_t pc);
/* Appends a frame, without a line if `offset` is negative. Skips the modules of Node.js, and code without a file. */
void v8_add_frame(struct v8 *v, uint64_t function, int64_t offset, struct stack *out);

#endif
