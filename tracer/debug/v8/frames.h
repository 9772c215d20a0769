/*
 * The JavaScript frames of Node.js. They only serve reports: no verdict, symptom or choice of a run depends on them.
 *
 * The caller of an async function is off the stack after the first await. But the function has a promise, the promise
 * has a reaction, and the context of the reaction's handler holds the function that awaits it. A stack continues along
 * these links, as V8's async stack traces do. It ends at a promise with several reactions.
 */
#ifndef TRACER_DEBUG_V8_FRAMES_H
#define TRACER_DEBUG_V8_FRAMES_H

#include "tracer/debug/v8/heap.h"

struct stack;

/* Appends the frames from the one with this frame pointer and return address on, and the functions that await them. */
void v8_stack(struct sim *s, const struct task *t, uint64_t fp, uint64_t pc, struct stack *out);
/*
 * Makes a new array with a stack for each chain of suspended async functions in the thread's process. V8 has no list of
 * them, so this scans its heap. False: a limit was reached, and some may be missing.
 */
bool v8_pending_awaits(struct sim *s, const struct task *t, struct stack **out, size_t *n);

#endif
