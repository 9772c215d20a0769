/*
 * The contexts and requests of kernel AIO (io_setup(2), fs/aio.c). This part decides when a request is due. The tracer
 * performs it, and writes its event into the ring, which lies in the guest's memory (tracer/sys/aio/).
 */
#ifndef KERNEL_AIO_AIO_H
#define KERNEL_AIO_AIO_H

#include "kernel/task.h"

struct machine;

struct aio_context {
	struct list link;     /* in kern.aio.contexts */
	struct list requests; /* those without an event yet, in the order of submission */
	unsigned nrequests;
	struct waitq wq; /* woken when a request or the context ends */
	const struct mm *mm;
	const struct machine *machine;
	uint32_t id;    /* never 0, and never used again */
	uint32_t quota; /* its share of fs.aio-max-nr */
	bool dying;     /* io_destroy waits for its requests */

	uint64_t ring; /* an address, which is also the guest's handle */
	uint32_t slots, tail;
};

enum aio_kind {
	AIO_INLINE, /* performed within io_submit, like buffered I/O on Linux */
	AIO_DISK,   /* performed when its timer fires */
	AIO_POLL,
};

struct aio_request {
	struct list in_context, in_due;
	struct aio_context *context;
	enum aio_kind kind;
	struct proc *proc; /* the submitter, which outlives it */
	int tid;           /* may have exited */
	struct file *file, *eventfd;
	struct timer timer;
	struct waiter waiter;
	uint32_t events; /* that end a poll; 0: it was cancelled */
};

struct aio_context *aio_context_new(struct kern *k, const struct proc *p, uint32_t quota);
void aio_context_free(struct kern *k, struct aio_context *x); /* it has no requests */
/* fs.aio-nr on the process's machine. */
uint64_t aio_quota_used(const struct kern *k, const struct proc *p);

/* `r` is zeroed. It takes references to the files; `eventfd` may be NULL. */
void aio_request_begin(struct aio_request *r, struct aio_context *x, struct thread *t, struct file *file,
		       struct file *eventfd);
/* Signals its eventfd, and releases all but its memory. */
void aio_request_end(struct kern *k, struct aio_request *r);

/* It is due after `cost_ns` and a random time, which orders the completions. */
void aio_start_disk(struct kern *k, struct aio_request *r, int64_t cost_ns);
void aio_postpone(struct kern *k, struct aio_request *r, int64_t until_ns);
/* It is due whenever its file's state may have changed. */
void aio_start_poll(struct aio_request *r, uint32_t events);
void aio_cancel_poll(struct aio_request *r);
struct aio_request *aio_take_due(struct kern *k); /* NULL: none is */

bool aio_awaits_disk(const struct kern *k, const struct proc *p);
void aio_seed(struct kern *k, uint64_t seed);

#endif
