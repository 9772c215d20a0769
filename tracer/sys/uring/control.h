/* The requests of io_uring that are no syscalls: timeouts, polls, cancellations and changes to rings. */
#ifndef TRACER_SYS_URING_CONTROL_H
#define TRACER_SYS_URING_CONTROL_H

#include "tracer/sys/uring/chain.h"

/* Each of these may finish the request. */
void uring_start_control(struct uring_request *r);
void uring_continue_control(struct uring_request *r);

void uring_start_timeout(struct uring_request *r);
/* The ring has a new completion, which timeouts may be counting. */
void uring_count_completion(struct uring *ring);

/* Which requests to cancel. */
struct uring_match {
	uint32_t flags; /* IORING_ASYNC_CANCEL_ */
	uint64_t user_data;
	const struct file *file;
};

/* The result of IORING_OP_ASYNC_CANCEL. `own` is that request, or NULL. */
int uring_cancel_matching(struct uring *ring, const struct uring_request *own, struct uring_match match);

#endif
