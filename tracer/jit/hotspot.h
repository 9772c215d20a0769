/* The Java method that a thread executes, from the tables that HotSpot exports for debuggers. */
#ifndef TRACER_JIT_HOTSPOT_H
#define TRACER_JIT_HOTSPOT_H

#include "base/buf.h"

#include <stdbool.h>

struct sim;
struct task;
struct user_regs_struct;

/* Appends "java.util.ArrayList.add". False if the process has no such tables, or the thread is in no method. */
bool hotspot_method(struct sim *s, const struct task *t, const struct user_regs_struct *r, struct buf *out);

#endif
