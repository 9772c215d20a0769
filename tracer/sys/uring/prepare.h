/* The operations of io_uring, and what a submission checks and copies of them. */
#ifndef TRACER_SYS_URING_PREPARE_H
#define TRACER_SYS_URING_PREPARE_H

#include "tracer/sys/uring/chain.h"

enum { URING_OPCODES = IORING_OP_SENDMSG_ZC + 1 }; /* newer headers have more */

enum uring_trait {
	OP_FILE = 1 << 0,  /* it works on the file of `fd`, which may be a fixed one */
	OP_INPUT = 1 << 1, /* it waits for input; such operations can take provided buffers, except accept */
	OP_RW = 1 << 2,
	OP_VECTOR = 1 << 3,
	OP_MESSAGE = 1 << 4, /* it sends or receives */
	OP_ZERO_COPY = 1 << 5,
	OP_NEW_FILE = 1 << 6,
	OP_DISK = 1 << 7,        /* Linux always gives it to a worker */
	OP_NEVER_FAILS = 1 << 8, /* its error does not break a chain: see io_uring/sync.c and fs.c */
	OP_IOPOLL = 1 << 9,      /* allowed with IORING_SETUP_IOPOLL, like every OP_RW */
	OP_REFUSED = 1 << 10,
};

/*
 * The two strings name fields of the SQE: f is fd, o off, a addr, l len, x the operation's flags, b buf_index,
 * i file_index and p ioprio. P and Q are the paths at addr and addr2.
 */
struct uring_op {
	const char *name;
	unsigned traits;
	const char *unused; /* these must be 0 */
	const char *args;   /* of its syscall; NULL: it has none */
	long nr;
};

const struct uring_op *uring_op(unsigned opcode);

static inline const struct uring_op *uring_op_of(const struct uring_request *r)
{
	return uring_op(r->sqe.opcode);
}

static inline bool uring_is_syscall(const struct uring_request *r)
{
	return uring_op_of(r)->args;
}

/* struct msghdr and its vector, at the start of the copies of a request that has one. */
struct msghdr *uring_header(const struct uring_request *r);

/* A new request of the ring, which follows `previous` in a chain unless that is NULL. Its error may be set. */
struct uring_request *uring_prepare(struct call *c, struct uring *ring, const struct io_uring_sqe *sqe,
				    struct uring_request *previous);
/* The file that a descriptor of the request names, or NULL. */
struct file *uring_named_file(const struct uring_request *r, int32_t fd, bool is_fixed);
/* Looks up its files, which Linux does only when it issues the request. 0 or -errno. */
int uring_attach_files(struct uring_request *r);

#endif
