/* The checks follow io_init_req() in io_uring/io_uring.c, and the `prep` functions that io_uring/opdef.c lists. */
#include "tracer/sys/uring/prepare.h"

#include "base/mem.h"
#include "kernel/abi/timespec.h"
#include "tracer/core/sim.h"
#include "tracer/sys/file/sys_rw.h"
#include "tracer/sys/proc/sys_proc.h"

#include <limits.h>
#include <linux/openat2.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>

enum {
	/* The descriptor that stands for fixed file 0 in the trace. No process has one as high. */
	FIXED_FD = 2000000,
	IDS = 1 << 16, /* of provided buffers */
};

enum {
	READS = OP_FILE | OP_RW | OP_INPUT,
	WRITES = OP_FILE | OP_RW,
	SENDS = OP_FILE | OP_MESSAGE,
	RECEIVES = OP_FILE | OP_MESSAGE | OP_INPUT,
	WORKER = OP_DISK | OP_NEVER_FAILS,
};

#define OP(name, ...) [IORING_OP_##name] = {#name, __VA_ARGS__}

static const struct uring_op ops[URING_OPCODES] = {
	OP(READ, READS, "", "fal", SYS_read),
	OP(READ_FIXED, READS, "", "fal", SYS_read),
	OP(READV, READS | OP_VECTOR, "", "fal", SYS_readv),
	OP(WRITE, WRITES, "", "fal", SYS_write),
	OP(WRITE_FIXED, WRITES, "", "fal", SYS_write),
	OP(WRITEV, WRITES | OP_VECTOR, "", "fal", SYS_writev),
	OP(SPLICE, OP_FILE, "p", "fafolx", SYS_splice),
	OP(TEE, OP_FILE, "pao", "fflx", SYS_tee),
	OP(FSYNC, OP_FILE | WORKER, "pabi", "f", SYS_fsync),
	OP(SYNC_FILE_RANGE, OP_FILE | WORKER, "pabi", "folx", SYS_sync_file_range),
	OP(FALLOCATE, OP_FILE | WORKER, "pbxi", "floa", SYS_fallocate),
	OP(FADVISE, OP_FILE, "pabi", "folx", SYS_fadvise64),

	OP(OPENAT, OP_NEW_FILE, "pb", "fPxl", SYS_openat),
	OP(OPENAT2, OP_NEW_FILE, "pb", "fPol", SYS_openat2),
	OP(CLOSE, 0, "poalxb", "f", SYS_close),
	OP(STATX, WORKER, "pbi", "fPxlo", SYS_statx),
	OP(RENAMEAT, WORKER, "pbi", "fPlQx", SYS_renameat2),
	OP(LINKAT, WORKER, "pbi", "fPlQx", SYS_linkat),
	OP(SYMLINKAT, WORKER, "plxbi", "PfQ", SYS_symlinkat),
	OP(UNLINKAT, WORKER, "polbi", "fPx", SYS_unlinkat),
	OP(MKDIRAT, WORKER, "poxbi", "fPl", SYS_mkdirat),
	OP(EPOLL_CTL, 0, "pbi", "floa", SYS_epoll_ctl),

	OP(SOCKET, OP_NEW_FILE, "paxb", "fol", SYS_socket),
	OP(ACCEPT, OP_FILE | OP_INPUT | OP_NEW_FILE, "lb", "faox", SYS_accept4),
	OP(CONNECT, OP_FILE, "plbxi", "fao", SYS_connect),
	OP(SHUTDOWN, OP_FILE | OP_NEVER_FAILS, "poaxbi", "fl", SYS_shutdown),
	OP(SEND, SENDS, "", "falx", SYS_sendto),
	OP(SEND_ZC, SENDS | OP_ZERO_COPY, "", "falx", SYS_sendto),
	OP(SENDMSG, SENDS | OP_VECTOR, "oi", "fax", SYS_sendmsg),
	OP(SENDMSG_ZC, SENDS | OP_VECTOR | OP_ZERO_COPY, "oi", "fax", SYS_sendmsg),
	OP(RECV, RECEIVES, "oi", "falx", SYS_recvfrom),
	OP(RECVMSG, RECEIVES | OP_VECTOR, "oi", "fax", SYS_recvmsg),

	OP(NOP, OP_IOPOLL, "p"),
	OP(POLL_ADD, OP_FILE, "pboa"),
	OP(POLL_REMOVE, 0, "pbi"),
	OP(TIMEOUT, 0, "pbi"),
	OP(LINK_TIMEOUT, OP_NEVER_FAILS, "pbio"),
	OP(TIMEOUT_REMOVE, 0, "pbli"),
	OP(ASYNC_CANCEL, 0, "poli"),
	OP(FILES_UPDATE, OP_IOPOLL, "pxi"),
	OP(PROVIDE_BUFFERS, OP_IOPOLL, "pxi"),
	OP(REMOVE_BUFFERS, OP_IOPOLL, "pxaloi"),
	OP(MSG_RING, OP_FILE | OP_IOPOLL, "pb"),
	OP(MADVISE, OP_NEVER_FAILS, "pboi"),

	OP(FSETXATTR, OP_REFUSED),
	OP(SETXATTR, OP_REFUSED),
	OP(FGETXATTR, OP_REFUSED),
	OP(GETXATTR, OP_REFUSED),
	OP(URING_CMD, OP_REFUSED),
};

const struct uring_op *uring_op(unsigned opcode)
{
	static const struct uring_op unknown = {.name = "an unknown operation", .traits = OP_REFUSED};

	return opcode < URING_OPCODES ? &ops[opcode] : &unknown;
}

static uint64_t field(const struct io_uring_sqe *e, char name)
{
	static const char names[] = "foalxbip";
	const uint64_t values[] = {(uint64_t)e->fd, e->off,       e->addr,       e->len,
				   e->msg_flags,    e->buf_index, e->file_index, e->ioprio};

	return values[strchr(names, name) - names];
}

/* ---- copies: the program may reuse all but the data buffers (IORING_FEAT_SUBMIT_STABLE) ---- */

/* Each of these changes *address to that of the copy, and returns 0 or -errno. */
static int copy_bytes(struct call *c, struct uring_request *r, uint64_t *address, size_t n)
{
	void *bytes = call_scratch(c, n);

	if (copy_in_raw(c, bytes, *address, n))
		return -EFAULT;
	*address = request_copy(&r->req, bytes, n);
	return 0;
}

static int copy_path(struct call *c, struct uring_request *r, uint64_t *address)
{
	char path[PATH_MAX];
	const int n = copy_in_str(c, path, sizeof path, *address);

	if (n >= 0)
		*address = request_copy(&r->req, path, (size_t)n + 1);
	return MIN(n, 0);
}

static int copy_address(struct call *c, struct uring_request *r, uint64_t *address, uint32_t length)
{
	return length > sizeof(struct sockaddr_storage) ? -EINVAL : copy_bytes(c, r, address, length);
}

/* With a provided buffer, the one element gives only the most bytes to take. */
static int copy_vector(struct call *c, struct uring_request *r, uint64_t *address, uint64_t n)
{
	const bool selects = r->sqe.flags & IOSQE_BUFFER_SELECT;
	struct guest_iov iov[GUEST_IOV_MAX];
	size_t total;
	int rc;

	iov[0] = (struct guest_iov){0};
	rc = selects && n > 1 ? -EINVAL : iov_read(c, *address, n, iov, &total);
	if (rc)
		return rc;
	r->wanted = r->room = total;
	*address = request_copy(&r->req, iov, (selects ? 1 : n) * sizeof *iov);
	return 0;
}

struct msghdr *uring_header(const struct uring_request *r)
{
	return (void *)r->req.aio.copies;
}

static int copy_message(struct call *c, struct uring_request *r)
{
	struct msghdr h;
	uint64_t name, vector;
	int rc = copy_bytes(c, r, &r->req.call.arg[1], sizeof h);

	if (rc)
		return rc;
	h = *uring_header(r);
	name = (uintptr_t)h.msg_name;
	vector = (uintptr_t)h.msg_iov;
	if (h.msg_iovlen > GUEST_IOV_MAX)
		return -EMSGSIZE;
	if (name && (int32_t)h.msg_namelen < 0)
		return -EINVAL;
	r->name_room = h.msg_namelen;
	r->control_room = (uint32_t)MIN(h.msg_controllen, (size_t)UINT32_MAX);
	rc = copy_vector(c, r, &vector, h.msg_iovlen);
	if (!rc && name && !(uring_op_of(r)->traits & OP_INPUT))
		rc = copy_address(c, r, &name, MIN(h.msg_namelen, (socklen_t)sizeof(struct sockaddr_storage)));
	uring_header(r)->msg_name = (void *)(uintptr_t)name;
	uring_header(r)->msg_iov = (void *)(uintptr_t)vector;
	return rc;
}

/* ---- single operations ---- */

static bool in_fixed_buffer(const struct uring_request *r)
{
	const struct io_uring_sqe *e = &r->sqe;
	const struct guest_iov *b = e->buf_index < r->ring->nbuffers ? &r->ring->buffers[e->buf_index] : NULL;

	return b && b->base && e->addr - b->base <= b->len && e->len <= b->len - (e->addr - b->base);
}

static int prepare_rw(struct call *c, struct uring_request *r)
{
	const struct io_uring_sqe *e = &r->sqe;
	const int rc = e->ioprio ? ioprio_error(c, e->ioprio) : 0;

	if (rc)
		return rc;
	if (uring_op_of(r)->traits & OP_VECTOR)
		return (e->flags & IOSQE_BUFFER_SELECT) && !e->len ? -EINVAL
								   : copy_vector(c, r, &r->req.call.arg[1], e->len);
	r->wanted = r->room = MIN(e->len, RW_COUNT_MAX);
	if (e->opcode != IORING_OP_READ_FIXED && e->opcode != IORING_OP_WRITE_FIXED)
		return 0;
	return in_fixed_buffer(r) ? 0 : -EFAULT;
}

static int check_message_flags(const struct uring_request *r)
{
	const struct io_uring_sqe *e = &r->sqe;
	const unsigned traits = uring_op_of(r)->traits;
	const unsigned known = IORING_RECVSEND_POLL_FIRST | (traits & OP_INPUT ? IORING_RECV_MULTISHOT : 0) |
			       (traits & OP_ZERO_COPY ? IORING_RECVSEND_FIXED_BUF | IORING_SEND_ZC_REPORT_USAGE : 0);

	if ((e->ioprio & ~known) || e->__pad3[0] ||
	    ((traits & OP_ZERO_COPY) && (e->addr3 || (e->flags & IOSQE_CQE_SKIP_SUCCESS))))
		return -EINVAL;
	if ((e->ioprio & IORING_RECV_MULTISHOT) &&
	    (!(e->flags & IOSQE_BUFFER_SELECT) || (e->msg_flags & MSG_WAITALL) || (e->len && !(traits & OP_VECTOR))))
		return -EINVAL;
	if (e->ioprio & IORING_RECVSEND_FIXED_BUF)
		return traits & OP_VECTOR ? -EINVAL : in_fixed_buffer(r) ? 0 : -EFAULT;
	return 0;
}

static int prepare_message(struct call *c, struct uring_request *r)
{
	const struct io_uring_sqe *e = &r->sqe;
	const unsigned traits = uring_op_of(r)->traits;
	uint64_t *arg = r->req.call.arg;
	int rc = check_message_flags(r);

	r->wanted = r->room = MIN(e->len, RW_COUNT_MAX);
	if (!rc && (traits & OP_VECTOR)) {
		rc = copy_message(c, r);
	} else if (!rc && e->addr2) {
		arg[4] = e->addr2;
		arg[5] = e->addr_len;
		rc = copy_address(c, r, &arg[4], e->addr_len);
	}
	if (!(traits & OP_INPUT))
		arg[traits & OP_VECTOR ? 2 : 3] |= MSG_NOSIGNAL;
	r->req.aio.waits_for_all = e->msg_flags & MSG_WAITALL;
	if (!r->req.aio.waits_for_all)
		r->wanted = 0;
	return rc;
}

/* The offsets are values in the SQE, and pointers in the syscall. */
static int prepare_splice(struct uring_request *r)
{
	uint64_t *arg = r->req.call.arg;
	const bool is_tee = r->sqe.opcode == IORING_OP_TEE;

	r->wanted = r->sqe.len;
	arg[is_tee ? 3 : 5] &= ~(uint64_t)SPLICE_F_FD_IN_FIXED;
	for (unsigned i = 1; !is_tee && i <= 3; i += 2)
		arg[i] = arg[i] == UINT64_MAX ? 0 : request_copy(&r->req, &arg[i], sizeof arg[i]);
	return 0;
}

static int prepare_open_how(struct call *c, struct uring_request *r)
{
	if (r->sqe.len < sizeof(struct open_how))
		return -EINVAL;
	return r->sqe.len > PATH_MAX ? -E2BIG : copy_bytes(c, r, &r->req.call.arg[2], r->sqe.len);
}

static int prepare_accept(const struct io_uring_sqe *e)
{
	if ((e->ioprio & ~IORING_ACCEPT_MULTISHOT) || (e->accept_flags & ~(uint32_t)(SOCK_CLOEXEC | SOCK_NONBLOCK)))
		return -EINVAL;
	if (e->ioprio && e->file_index && e->file_index != IORING_FILE_INDEX_ALLOC)
		return -EINVAL;
	return e->file_index && (e->accept_flags & SOCK_CLOEXEC) ? -EINVAL : 0;
}

static int read_time(struct call *c, struct uring_request *r, uint64_t address)
{
	struct abi_timespec ts;

	if (copy_in(c, &ts, address, sizeof ts))
		return -EFAULT;
	if (ts.sec < 0 || ts.nsec < 0)
		return -EINVAL;
	r->time_ns = vclock_add(timespec_ns(&(struct abi_timespec){.sec = ts.sec}), ts.nsec);
	return 0;
}

static int prepare_timeout(struct call *c, struct uring_request *r)
{
	const uint32_t flags = r->sqe.timeout_flags;
	const uint32_t known = IORING_TIMEOUT_ABS | IORING_TIMEOUT_CLOCK_MASK | IORING_TIMEOUT_ETIME_SUCCESS;

	if (flags >= IORING_TIMEOUT_ETIME_SUCCESS << 1)
		return (int)call_refuse(c, EINVAL, "flags 0x%x of a timeout of io_uring, which Linux 6.1 lacks",
					flags & ~known)
			.value;
	if (r->sqe.len != 1 || (flags & ~known) || (flags & IORING_TIMEOUT_CLOCK_MASK) == IORING_TIMEOUT_CLOCK_MASK)
		return -EINVAL;
	return read_time(c, r, r->sqe.addr);
}

static int prepare_timeout_remove(struct call *c, struct uring_request *r)
{
	const uint32_t flags = r->sqe.timeout_flags;

	if (!(flags & IORING_TIMEOUT_UPDATE_MASK))
		return flags ? -EINVAL : 0;
	return flags & ~(IORING_TIMEOUT_UPDATE_MASK | IORING_TIMEOUT_ABS) ? -EINVAL : read_time(c, r, r->sqe.addr2);
}

static bool is_valid_poll_update(const struct io_uring_sqe *e)
{
	return e->len < IORING_POLL_ADD_LEVEL && e->len != IORING_POLL_ADD_MULTI &&
	       (!e->off || (e->len & IORING_POLL_UPDATE_USER_DATA)) &&
	       (!e->poll32_events || (e->len & IORING_POLL_UPDATE_EVENTS));
}

static int prepare_provide(const struct io_uring_sqe *e)
{
	const uint64_t bytes = (uint64_t)e->len * (uint32_t)e->fd;

	if (e->fd <= 0 || e->fd > IDS || e->off >= IDS)
		return -E2BIG;
	if (e->addr + bytes < e->addr)
		return -EOVERFLOW;
	if ((int64_t)(e->addr + bytes) < 0)
		return -EFAULT;
	return e->off + (uint64_t)e->fd > IDS ? -EINVAL : 0;
}

static int invalid_if(bool condition)
{
	return condition ? -EINVAL : 0;
}

static int prepare_other(struct call *c, struct uring_request *r)
{
	const struct io_uring_sqe *e = &r->sqe;
	uint64_t *arg = r->req.call.arg;

	switch (e->opcode) {
	case IORING_OP_SPLICE:
	case IORING_OP_TEE:
		return prepare_splice(r);
	case IORING_OP_FSYNC:
		r->req.call.nr = e->fsync_flags ? SYS_fdatasync : SYS_fsync;
		return invalid_if(e->fsync_flags & ~IORING_FSYNC_DATASYNC);
	case IORING_OP_OPENAT:
		return invalid_if(e->file_index && (e->open_flags & O_CLOEXEC));
	case IORING_OP_OPENAT2:
		return prepare_open_how(c, r);
	case IORING_OP_CLOSE:
		return e->flags & IOSQE_FIXED_FILE ? -EBADF : invalid_if(e->file_index && e->fd);
	case IORING_OP_EPOLL_CTL:
		return e->len == K_EPOLL_CTL_DEL ? 0 : copy_bytes(c, r, &arg[3], sizeof(struct k_epoll_event));
	case IORING_OP_SOCKET:
		return invalid_if(e->file_index && (e->off & SOCK_CLOEXEC));
	case IORING_OP_ACCEPT:
		return prepare_accept(e);
	case IORING_OP_CONNECT:
		return copy_address(c, r, &arg[1], (uint32_t)e->off);
	case IORING_OP_POLL_ADD:
		return invalid_if((e->len & ~IORING_POLL_ADD_MULTI) || (e->len && (e->flags & IOSQE_CQE_SKIP_SUCCESS)));
	case IORING_OP_POLL_REMOVE:
		return invalid_if(!is_valid_poll_update(e));
	case IORING_OP_TIMEOUT:
	case IORING_OP_LINK_TIMEOUT:
		return prepare_timeout(c, r);
	case IORING_OP_TIMEOUT_REMOVE:
		return e->flags & IOSQE_FIXED_FILE ? -EINVAL : prepare_timeout_remove(c, r);
	case IORING_OP_FILES_UPDATE:
		return invalid_if(!e->len || (e->flags & IOSQE_FIXED_FILE));
	case IORING_OP_PROVIDE_BUFFERS:
		return prepare_provide(e);
	case IORING_OP_REMOVE_BUFFERS:
		return invalid_if(e->fd <= 0 || e->fd > IDS);
	case IORING_OP_MSG_RING:
		return invalid_if(e->msg_ring_flags & ~IORING_MSG_RING_CQE_SKIP);
	default:
		return 0;
	}
}

/* ---- any operation ---- */

static bool selects_buffers(unsigned opcode)
{
	return (uring_op(opcode)->traits & OP_INPUT) && opcode != IORING_OP_ACCEPT && opcode != IORING_OP_READ_FIXED;
}

static int check_common(struct call *c, struct uring *ring, const struct io_uring_sqe *e)
{
	const struct uring_op *op = uring_op(e->opcode);

	if (e->opcode >= URING_OPCODES)
		return (int)call_refuse(c, EINVAL, "operation %u of io_uring, which Linux 6.1 lacks", e->opcode).value;
	if (op->traits & OP_REFUSED)
		return (int)call_refuse(c, EINVAL, "IORING_OP_%s of io_uring", op->name).value;
	if (e->flags >= IOSQE_CQE_SKIP_SUCCESS << 1)
		return -EINVAL;
	ring->has_skipped |= (e->flags & IOSQE_CQE_SKIP_SUCCESS) != 0;
	if (((e->flags & IOSQE_BUFFER_SELECT) && !selects_buffers(e->opcode)) ||
	    ((e->flags & IOSQE_IO_DRAIN) && ring->has_skipped))
		return -EOPNOTSUPP;
	if (e->personality || ((ring->flags & IORING_SETUP_IOPOLL) && !(op->traits & (OP_RW | OP_IOPOLL))))
		return -EINVAL;
	for (const char *name = op->unused; *name; name++)
		if (field(e, *name))
			return -EINVAL;
	return 0;
}

static int prepare(struct call *c, struct uring_request *r)
{
	const struct uring_op *op = uring_op_of(r);
	struct call *call = &r->req.call;
	int rc = check_common(c, r->ring, &r->sqe);

	call->nr = op->nr;
	for (size_t i = 0; !rc && op->args && op->args[i]; i++) {
		const bool is_path = op->args[i] == 'P' || op->args[i] == 'Q';

		call->arg[i] = !is_path ? field(&r->sqe, op->args[i]) : op->args[i] == 'P' ? r->sqe.addr : r->sqe.addr2;
		if (is_path)
			rc = r->sqe.flags & IOSQE_FIXED_FILE ? -EBADF : copy_path(c, r, &call->arg[i]);
	}
	if (rc)
		return rc;
	if (op->traits & OP_RW)
		return prepare_rw(c, r);
	return op->traits & OP_MESSAGE ? prepare_message(c, r) : prepare_other(c, r);
}

struct uring_request *uring_prepare(struct call *c, struct uring *ring, const struct io_uring_sqe *sqe,
				    struct uring_request *previous)
{
	struct uring_request *r = arena_new_of(c->k->arena, struct uring_request);
	const int32_t hashed[] = {sqe->opcode, sqe->flags, uring_op(sqe->opcode)->traits & OP_FILE ? sqe->fd : 0};

	saw_bytes(c, '<', hashed, sizeof hashed);
	request_begin(&r->req, c, ring->context, NULL, NULL);
	r->req.base.kind = AIO_QUEUED;
	r->ring = ring;
	ring->refs++;
	r->sqe = *sqe;
	r->submission = ring->submissions;
	r->error = prepare(c, r);
	if (sqe->opcode == IORING_OP_LINK_TIMEOUT && !r->error && (!previous || previous->sqe.opcode == sqe->opcode))
		r->error = -EINVAL;
	if (previous)
		previous->next = r;
	return r;
}

/* ---- files ---- */

struct file *uring_named_file(const struct uring_request *r, int32_t fd, bool is_fixed)
{
	struct file *f = is_fixed ? uring_fixed_file(r->ring, (uint32_t)fd) : fdtab_get(r->req.base.proc->fds, fd);

	return f && !(f->flags & O_PATH) ? f : NULL;
}

static uint64_t shown_fd(int32_t fd, bool is_fixed)
{
	return (uint64_t)fd + (is_fixed ? FIXED_FD : 0);
}

int uring_attach_files(struct uring_request *r)
{
	const struct io_uring_sqe *e = &r->sqe;
	const bool is_fixed = e->flags & IOSQE_FIXED_FILE, source_is_fixed = e->splice_flags & SPLICE_F_FD_IN_FIXED;
	struct request *req = &r->req;
	struct file *f = uring_named_file(r, e->fd, is_fixed);

	if (!(uring_op_of(r)->traits & OP_FILE))
		return 0;
	req->call.arg[0] = shown_fd(e->fd, is_fixed);
	if (f && (e->opcode == IORING_OP_SPLICE || e->opcode == IORING_OP_TEE)) {
		req->aio.target = file_ref(f);
		req->aio.target_fd = req->call.arg[e->opcode == IORING_OP_TEE ? 1 : 2] = req->call.arg[0];
		req->call.arg[0] = shown_fd(e->splice_fd_in, source_is_fixed);
		f = uring_named_file(r, e->splice_fd_in, source_is_fixed);
	}
	if (!f)
		return -EBADF;
	req->base.file = req->aio.file = file_ref(f);
	return 0;
}
