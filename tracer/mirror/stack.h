/* Gives the guests of a mirror the initial stack that the recording kernel built (run/host_files/auxv.h). */
#ifndef TRACER_MIRROR_STACK_H
#define TRACER_MIRROR_STACK_H

#include <stdint.h>

struct sim;
struct task;

/* In the stop after an exec: the address of the auxiliary vector, or 0. */
uint64_t stack_find_auxv(const struct task *t);
/* In the same stop: if the recorded vector has other entries, writes them and moves the stack pointer. 0 or -errno. */
int stack_present_layout(const struct sim *s, const struct task *t);

#endif
