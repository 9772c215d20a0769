/*
 * Performs the requests of kernel AIO, and has what those of io_uring (tracer/sys/uring/) share with them.
 *
 * A read, write or sync is performed as the equivalent syscall of the thread that submitted it, such as pwrite64. So
 * faults, the disk model, the searches, the hash and the trace need no rules of their own. A request takes effect
 * as a whole when it completes. Until then a power loss leaves nothing of it. A sync then covers only what had
 * completed when it was issued.
 */
#ifndef TRACER_SYS_AIO_REQUEST_H
#define TRACER_SYS_AIO_REQUEST_H

#include "kernel/aio/aio.h"
#include "tracer/core/call.h"

struct realfile;

struct request {
	struct aio_request base;
	struct call call;
	struct call_aio aio;
	bool is_direct; /* direct I/O, for which a change of the file's size waits */
	/* Only of kernel AIO: */
	uint64_t iocb, data;   /* for its event */
	int64_t not_before_ns; /* of an inline request */
};

static inline struct request *request_of(struct aio_request *r)
{
	return container_of(r, struct request, base);
}

/* `r` is zeroed, and `c` submits it. Both files may be NULL. */
void request_begin(struct request *r, struct call *c, struct aio_context *x, struct file *file, struct file *eventfd);
/* Releases all but its memory. */
void request_end(struct request *r);
/* Appends bytes to its copies, and returns the address by which its syscall finds them. */
uint64_t request_copy(struct request *r, const void *bytes, size_t n);
struct task *request_task(const struct request *r);
/* The events of its file, as its thread sees them. */
uint32_t request_poll(const struct request *r);
/* It is a sync, and is issued now. */
void request_sync_issued(struct request *r);
/* Continues an inline request. False: it has registered what `c`, its io_submit, must wait for. True: it is freed. */
bool request_continue(struct call *c, struct request *r);

/* Handles one request that is due; false if there is none. No guest may run while one is. */
bool requests_step(struct sim *s);
/* Lets the requests proceed that a fault is delaying. */
void requests_end_delays(struct sim *s);
/* A sync of the file begins. The writes in flight remember that, in case a power loss takes them. */
void requests_overtaken(struct sim *s, const struct realfile *rf);
/* Completes the direct I/O of the file behind a host descriptor, as inode_dio_wait() does before a change of size. */
void requests_flush_file(struct sim *s, int fd);
/* Completes the process's disk requests at once, since exit_aio() waits for them. Its memory must still exist. */
void requests_flush(struct sim *s, struct proc *p);
/* The process leaves its address space: drops its other requests, and the contexts if no other process uses them. */
void requests_drop(struct sim *s, struct proc *p);
/* See sim_hooks.proc_ending. */
void requests_proc_ending(struct sim *s, struct proc *p);

#endif
