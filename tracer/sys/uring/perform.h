/* The requests of io_uring that are syscalls. */
#ifndef TRACER_SYS_URING_PERFORM_H
#define TRACER_SYS_URING_PERFORM_H

#include "tracer/sys/uring/chain.h"

/* Each of these may finish the request. */
void uring_start_syscall(struct uring_request *r);
void uring_try_syscall(struct uring_request *r);

/* The flags of a completion that name the provided buffer which the request has taken; 0: it has none. */
uint32_t uring_buffer_flags(const struct uring_request *r);

#endif
