/*
 * What single-stepping through the vDSO takes from the budget of -preempt.
 *
 * The number of instructions in the vDSO's C functions depends on the compiler that built simrun. A call of such a
 * function therefore has a fixed cost, and a run replays under any build.
 */
#ifndef TRACER_VDSO_STEPS_H
#define TRACER_VDSO_STEPS_H

#include <stdint.h>

/* The cost of the instruction at this offset from the start of the vDSO. It is 1 outside the vDSO. */
unsigned vdso_step_cost(uint64_t offset);

#endif
