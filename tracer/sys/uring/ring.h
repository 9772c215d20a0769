/*
 * The io_uring of Linux 6.1, the release that guests are told they have. It needs none on the host.
 *
 * The queues of a ring are a memfd that the supervisor and the guests both map, so processes can share them and
 * snapshots restore them. Guests may write anything there. The supervisor keeps its own copy of each size and index
 * that it uses as an offset.
 */
#ifndef TRACER_SYS_URING_RING_H
#define TRACER_SYS_URING_RING_H

#include "kernel/aio/aio.h"
#include "tracer/core/call.h"

#include <linux/io_uring.h>

/* struct io_uring_cqe without its flexible array. */
struct completion {
	uint64_t user_data;
	int32_t res;
	uint32_t flags;
};

struct uring_shared {
	uint32_t sq_head, sq_tail, cq_head, cq_tail, sq_mask, cq_mask, sq_entries, cq_entries;
	uint32_t sq_dropped, sq_flags, cq_flags, cq_overflow, unused[4];
	struct completion cqes[];
};

struct uring {
	struct aio_context *context;
	struct sim *sim;
	unsigned refs; /* its file has one, and so has each request */
	uint32_t flags;
	int issuer; /* the only thread that may submit; 0: any */

	int memfd;
	size_t shared_size, size; /* the SQEs follow the shared part */
	struct uring_shared *shared;
	uint32_t *sq_array;
	struct io_uring_sqe *sqes;
	uint32_t sq_entries, cq_entries, sq_head, cq_tail;
	struct list overflow; /* completions for which the queue had no room */
	uint32_t noverflow;
	bool lost_completion;

	uint64_t submissions, timeouts_ended;
	uint32_t ndraining, ncounting; /* requests with IOSQE_IO_DRAIN; timeouts that count completions */
	bool has_skipped;              /* IOSQE_CQE_SKIP_SUCCESS was used, which rules out drains */
	int64_t last_write_ns;         /* when the last buffered write completes */

	/* See resources.h. */
	struct file *eventfd, **files;
	bool eventfd_only_async;
	uint32_t nfiles, nbuffers, alloc_first, alloc_end, max_workers[2];
	struct guest_iov *buffers;
	struct list groups, slots;
};

struct uring *uring_of(const struct file *f); /* NULL if `f` is NULL or no ring */
void uring_unref(struct uring *ring);
/* mmap of the ring in the fifth argument. */
struct verdict uring_map(struct call *c);

/* The completions that the program has not consumed. */
uint32_t uring_ready(const struct uring *ring);
/* Whether the next completion fits into the queue. A multishot request ends if it does not. */
bool uring_has_room(const struct uring *ring);
/* `is_async`: the request has waited. */
void uring_post(struct uring *ring, struct completion cqe, bool is_async);
void uring_flush_overflow(struct uring *ring);

/* sys_enter.c */
/* Whether the thread is in the io_uring_enter that made this submission. */
bool uring_is_submitting(const struct task *t, const struct uring *ring, uint64_t submission);
/* Registers the caller to wait for the ring's next completion, and notes what is in flight. */
void uring_wait(struct call *c, struct uring *ring);

#endif
