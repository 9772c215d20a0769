/* Lets the host kernel perform a syscall of the class OBSERVE, from its entry stop. */
#ifndef TRACER_CORE_OBSERVE_H
#define TRACER_CORE_OBSERVE_H

#include "tracer/core/call.h"

struct verdict observe_perform(struct call *c);
/* Performs the syscall `nr` in its place. */
struct verdict observe_perform_other(struct call *c, long nr, const uint64_t arg[6]);

#endif
