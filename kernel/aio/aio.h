/*
 * The contexts and requests of kernel AIO (io_setup(2), fs/aio.c) and of io_uring, where each ring is a context. This
 * part decides when a request is due. The tracer performs it and writes its completion (tracer/sys/aio/request.h).
 */
#ifndef KERNEL_AIO_AIO_H
#define KERNEL_AIO_AIO_H

#include "kernel/task.h"

struct machine;
struct uring;

/* The longest that a thread which polls a ring is made to wait for the disk. */
enum { AIO_POLLER_WAIT_NS = 10 * NS_PER_MS };

struct aio_context {
	struct list link;     /* in kern.aio.contexts */
	struct list requests; /* those without an event yet, in the order of submission */
	unsigned nrequests;
	struct waitq wq; /* woken when a request or the context ends */
	struct kern *k;
	const struct mm *mm; /* NULL for io_uring, whose rings processes can share */
	const struct machine *machine;
	uint32_t id;    /* never 0, and never used again */
	uint32_t quota; /* its share of fs.aio-max-nr */
	bool dying;     /* io_destroy waits for its requests */

	uint64_t ring; /* an address, which is also the guest's handle */
	uint32_t slots, tail;

	struct uring *uring; /* NULL: of kernel AIO */
	struct file *file;   /* of that ring; NULL once it is closed */
	bool spun_on;        /* a thread has spun while it had requests in flight here */
};

enum aio_kind {
	AIO_INLINE, /* performed within io_submit, like buffered I/O on Linux */
	AIO_DISK,   /* performed when its timer fires */
	AIO_POLL,   /* waits for its file */
	AIO_QUEUED, /* of io_uring: not yet issued */
	AIO_TIMER,  /* of io_uring: a timeout */
};

struct aio_request {
	struct list in_context, in_due;
	struct aio_context *context;
	enum aio_kind kind;
	struct proc *proc;           /* the submitter, which outlives it */
	int tid;                     /* may have exited */
	struct file *file, *eventfd; /* both may be NULL */
	struct timer timer;
	struct waiter waiter, other_waiter;
	uint32_t events; /* that it waits for; 0: none, as when a poll was cancelled */
	bool is_edge;    /* other events of its file do not make it due */
	bool follows_wall;
};

struct aio_context *aio_context_new(struct kern *k, const struct proc *p, uint32_t quota);
void aio_context_free(struct kern *k, struct aio_context *x); /* it has no requests */
struct aio_context *aio_context_of(const struct file *f);     /* NULL: it is no ring of io_uring */
/* fs.aio-nr on the process's machine. */
uint64_t aio_quota_used(const struct kern *k, const struct proc *p);

/* `r` is zeroed. It takes references to the files. */
void aio_request_begin(struct aio_request *r, struct aio_context *x, struct thread *t, struct file *file,
		       struct file *eventfd);
/* Signals its eventfd, and releases all but its memory. */
void aio_request_end(struct kern *k, struct aio_request *r);

void aio_make_due(struct aio_request *r);
void aio_stop_waiting(struct aio_request *r);
/* When a disk request completes that starts now: after `cost_ns` and a random time, which orders the completions. */
int64_t aio_disk_time(struct kern *k, int64_t cost_ns);
void aio_start_disk(struct kern *k, struct aio_request *r, int64_t until_ns);
void aio_postpone(struct kern *k, struct aio_request *r, int64_t until_ns);
/* It is due whenever its file's state may have changed. */
void aio_start_poll(struct aio_request *r, uint32_t events);
void aio_cancel_poll(struct aio_request *r);
/* It is due whenever `f` may have changed, or when `other`, which may be NULL, is woken. */
void aio_await(struct aio_request *r, struct file *f, struct waitq *other, uint32_t events);

/* The submitter, or another thread of its process if it has exited. */
struct thread *aio_thread(const struct aio_request *r);
/*
 * The first request that is due and may proceed, or NULL. The disk goes on while a process is paused. All else is
 * work that io_uring does in the submitting thread.
 */
struct aio_request *aio_next_due(const struct kern *k);

/* Whether a request of the process will end without any input. */
bool aio_will_complete(const struct kern *k, const struct proc *p);
/* The wall clock or the monotonic clock of the process has changed. Returns the number of timeouts that this moves. */
unsigned aio_clock_changed(struct kern *k, const struct proc *p, bool wall);
/* The thread spins, perhaps on a ring. Returns how long its process's disk requests in rings will take. */
int64_t aio_thread_spins(const struct thread *t);
void aio_seed(struct kern *k, uint64_t seed);

#endif
