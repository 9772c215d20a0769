/* Names the code at which a thread is stopped, also if a runtime has generated it. */
#ifndef TRACER_JIT_CODE_NAME_H
#define TRACER_JIT_CODE_NAME_H

#include "base/buf.h"

struct sim;
struct task;
struct regs;

/* Appends a function with its file, a method with "(generated code at ADDRESS)", or only the address. */
void code_name(struct sim *s, const struct task *t, const struct regs *r, struct buf *out);

#endif
