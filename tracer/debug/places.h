/* Where a thread stands, in words: for switches between calls and for backtraces. */
#ifndef TRACER_PLACES_H
#define TRACER_PLACES_H

#include "base/buf.h"

#include <stdbool.h>
#include <stdint.h>

struct sim;
struct task;

/*
 * Adds "work+0x12 in counter.c:31 (counter+0x1234)": what addr2line -e counter takes is in brackets. The line is there where the
 * file has it and lines_library() was called. `returns`: it is where a call comes back to, which may be another line already, or
 * another function. False: the address is in no file.
 */
bool place_describe(struct sim *s, const struct task *t, uint64_t rip, bool returns, struct buf *out);
void places_clear(struct sim *s);

#endif
