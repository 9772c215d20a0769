/*
 * The life of a request of io_uring.
 *
 * io_uring_enter prepares it (prepare.h) and queues it in its chain of links. The event loop issues it when its turn
 * has come, before any guest runs. Most requests then become a syscall (perform.h); the others are timeouts, polls and
 * changes to the ring (control.h). Only the event loop and the end of a process free a request. Everything else,
 * such as a cancellation, sets its error and makes it due.
 */
#ifndef TRACER_SYS_URING_CHAIN_H
#define TRACER_SYS_URING_CHAIN_H

#include "tracer/sys/aio/request.h"
#include "tracer/sys/uring/resources.h"

struct uring_request {
	struct request req;
	struct uring *ring;
	struct io_uring_sqe sqe;
	uint64_t submission; /* the ring's count of them */
	int error;           /* it ends with this when it is next due */
	bool is_issued, has_waited;

	struct uring_request *next;   /* in its chain */
	struct uring_request *guards; /* of a link timeout that runs */
	bool awaits_drain;            /* it is the head of a chain that has not started */
	bool drains;

	uint64_t wanted; /* a transfer of fewer bytes breaks its chain */
	int64_t moved;   /* by a transfer that waits for the rest */
	uint64_t room;   /* the most that it takes of a provided buffer; 0: all */
	struct provided_buffer buffer;
	bool owns_buffer;
	uint32_t name_room, control_room; /* of recvmsg */

	int64_t time_ns;    /* of a timeout: as given, and then the deadline on its clock */
	int64_t length_ns;  /* 0 once a fault has settled when it expires */
	uint32_t countdown; /* completions that it still awaits */
};

static inline struct uring_request *uring_request_of(struct aio_request *r)
{
	return container_of(r, struct uring_request, req.base);
}

/* Queues the prepared requests that are linked from `head`. */
void uring_queue_chain(struct uring_request *head);
/* The request is due. */
void uring_proceed(struct request *req);
/* Posts a completion after which the request goes on. */
void uring_post_more(struct uring_request *r, int64_t result, uint32_t flags);
/* Posts its last completion, frees it, and starts what has waited for it. */
void uring_finish(struct uring_request *r, int64_t result, uint32_t flags);

/* 0, or -EALREADY if it is on the disk. */
int uring_cancel(struct uring_request *r);
void uring_cancel_all(struct uring *ring);
/* Ends the first request of a process that leaves its address space. */
void uring_abandon(struct request *req);

#endif
