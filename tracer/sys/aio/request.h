/*
 * Performs the requests of kernel AIO.
 *
 * A read, write or sync is performed as the equivalent syscall of the thread that submitted it, such as pwrite64. So
 * faults, the disk model, the searches, the hash and the trace need no rules of their own for AIO. A request takes
 * effect as a whole when it completes. Until then no sync covers it, and a power loss leaves nothing of it.
 */
#ifndef TRACER_SYS_AIO_REQUEST_H
#define TRACER_SYS_AIO_REQUEST_H

#include "kernel/aio/aio.h"
#include "tracer/core/call.h"

struct request {
	struct aio_request base;
	uint64_t iocb, data;   /* for its event */
	int64_t not_before_ns; /* of an inline request */
	struct call call;
	struct call_aio aio;
	size_t niov;
	struct guest_iov iov[];
};

static inline struct request *request_of(struct aio_request *r)
{
	return container_of(r, struct request, base);
}

/* The caller goes on with aio_request_begin(). */
struct request *request_new(struct kern *k, const struct guest_iov *iov, size_t niov);
/* Continues an inline request. False: it has registered what `c`, its io_submit, must wait for. True: it is freed. */
bool request_continue(struct call *c, struct request *r);

/* Handles one request that is due; false if there is none. No guest may run while one is. */
bool requests_step(struct sim *s);
/* Completes the direct I/O of the file behind a host descriptor, as inode_dio_wait() does before a change of size. */
void requests_flush_file(struct sim *s, int fd);
/* Completes the process's disk requests at once, since exit_aio() waits for them. Its memory must still exist. */
void requests_flush(struct sim *s, struct proc *p);
/* The process leaves its address space: drops its other requests, and the contexts if no other process uses them. */
void requests_drop(struct sim *s, struct proc *p);
/* See sim_hooks.proc_ending. */
void requests_proc_ending(struct sim *s, struct proc *p);

#endif
