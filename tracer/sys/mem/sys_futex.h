/* What the handlers of futex syscalls share. */
#ifndef TRACER_SYS_FUTEX_H
#define TRACER_SYS_FUTEX_H

#include "kernel/futex.h"
#include "tracer/core/call.h"

/* get_futex_key() of a word of the caller. 0 or an errno. */
int futex_get_key(struct call *c, uint64_t addr, bool shared, struct futex_key *key);

#endif
