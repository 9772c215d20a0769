/* Reads the stacks of Python's suspended coroutines from a guest's memory. */
#ifndef TRACER_DEBUG_COROUTINES_H
#define TRACER_DEBUG_COROUTINES_H

#include "tracer/debug/cpython.h"

/* Makes a new array with a stack for each coroutine that no other awaits, such as that of an asyncio task. */
size_t coroutine_stacks(const struct cpython *py, const struct task *t, size_t max, struct stack **out);

#endif
