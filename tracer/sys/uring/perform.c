#include "tracer/sys/uring/perform.h"

#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "netsim/sock.h"
#include "tracer/core/sim.h"
#include "tracer/disk/latency.h"
#include "tracer/sys/file/sys_rw.h"
#include "tracer/sys/uring/prepare.h"
#include "tracer/vfs/realfile.h"

#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>

static bool has(const struct uring_request *r, unsigned traits)
{
	return (uring_op_of(r)->traits & traits) == traits;
}

static bool is_multishot(const struct uring_request *r)
{
	const unsigned flag = has(r, OP_MESSAGE) ? IORING_RECV_MULTISHOT : IORING_ACCEPT_MULTISHOT;

	return !has(r, OP_RW) && (r->sqe.ioprio & flag);
}

/* ---- provided buffers ---- */

uint32_t uring_buffer_flags(const struct uring_request *r)
{
	return r->owns_buffer ? IORING_CQE_F_BUFFER | (uint32_t)r->buffer.id << IORING_CQE_BUFFER_SHIFT : 0;
}

/* A multishot recvmsg puts a header, the address and the control messages before the data. */
static uint64_t preamble_size(const struct uring_request *r)
{
	if (r->sqe.opcode != IORING_OP_RECVMSG || !is_multishot(r))
		return 0;
	return sizeof(struct io_uring_recvmsg_out) + r->name_room + r->control_room;
}

static uint64_t buffer_size(const struct uring_request *r)
{
	return r->room ? MIN(r->room, (uint64_t)r->buffer.len) : r->buffer.len;
}

/* Aims the syscall at the next buffer of the group, which stays there until the request has filled it. */
static int choose_buffer(struct uring_request *r)
{
	const uint64_t preamble = preamble_size(r);
	struct call *c = &r->req.call;
	struct guest_iov data;

	if (!uring_peek_buffer(r->ring, r->sqe.buf_group, request_task(&r->req), &r->buffer))
		return -ENOBUFS;
	if (buffer_size(r) < preamble)
		return -EFAULT;
	data = (struct guest_iov){r->buffer.address + preamble, buffer_size(r) - preamble};
	r->wanted = has(r, OP_RW) || r->req.aio.waits_for_all ? data.len : 0;
	if (c->nr == SYS_recvmsg) {
		struct msghdr *h = uring_header(r);
		const uint64_t name = r->buffer.address + sizeof(struct io_uring_recvmsg_out);

		memcpy(h + 1, &data, sizeof data);
		h->msg_iovlen = 1;
		if (preamble) {
			h->msg_name = r->name_room ? (void *)(uintptr_t)name : NULL;
			h->msg_namelen = r->name_room;
			h->msg_control = r->control_room ? (void *)(uintptr_t)(name + r->name_room) : NULL;
			h->msg_controllen = r->control_room;
		}
	} else if (r->req.aio.ncopied) {
		memcpy(r->req.aio.copies, &data, sizeof data);
	} else {
		c->arg[1] = data.base;
		c->arg[2] = data.len;
	}
	return 0;
}

static void take_buffer(struct uring_request *r)
{
	if (!(r->sqe.flags & IOSQE_BUFFER_SELECT) || r->owns_buffer)
		return;
	uring_take_buffers(r->ring, r->sqe.buf_group, 1);
	r->owns_buffer = true;
}

/* ---- results ---- */

/* recvmsg has written its lengths and flags into the copy of the header. Returns the request's result. */
static int64_t report_header(struct uring_request *r, int64_t received)
{
	const struct msghdr *h = uring_header(r);
	const uint64_t at = r->sqe.addr, preamble = preamble_size(r);
	const struct io_uring_recvmsg_out out = {h->msg_namelen, (uint32_t)h->msg_controllen, (uint32_t)received,
						 (uint32_t)h->msg_flags};
	struct call *c = &r->req.call;

	if (preamble)
		return copy_out_raw(c, r->buffer.address, &out, sizeof out)
			       ? -EFAULT
			       : (int64_t)MIN(preamble + (uint64_t)received, buffer_size(r));
	if ((h->msg_name &&
	     copy_out_raw(c, at + offsetof(struct msghdr, msg_namelen), &h->msg_namelen, sizeof h->msg_namelen)) ||
	    copy_out_raw(c, at + offsetof(struct msghdr, msg_controllen), &h->msg_controllen,
			 sizeof h->msg_controllen) ||
	    copy_out_raw(c, at + offsetof(struct msghdr, msg_flags), &h->msg_flags, sizeof h->msg_flags))
		return -EFAULT;
	return received;
}

/* Moves a new descriptor from the process's table to the ring's. */
static int64_t make_fixed(struct uring_request *r, int fd)
{
	struct proc *p = r->req.base.proc;
	struct file *f = fdtab_get(p->fds, fd);
	const int rc = uring_install_file(r->ring, r->sqe.file_index, f);

	fdtab_close(r->req.call.k, p->fds, p, fd);
	return rc;
}

/* The next shot is a new syscall, also to the faults. */
static void shoot_again(struct uring_request *r)
{
	struct call *c = &r->req.call;

	c->tries = 0;
	memset(c->s, 0, sizeof c->s);
	r->req.aio.begun = r->owns_buffer = false;
	aio_make_due(&r->req.base);
}

static void conclude(struct uring_request *r, int64_t result)
{
	const bool goes_on = is_multishot(r) && result >= (has(r, OP_MESSAGE) ? 1 : 0);
	const struct sock *s = has(r, OP_MESSAGE | OP_INPUT) ? sock_of(r->req.base.file) : NULL;
	uint32_t flags;

	if (r->sqe.opcode == IORING_OP_RECVMSG && result >= 0)
		result = report_header(r, result);
	if (result > 0 || (!result && has(r, OP_RW)))
		take_buffer(r);
	flags = uring_buffer_flags(r);
	if (s && s->type == SOCK_STREAM && result > 0 && s->ops->inq && s->ops->inq(sock_of(r->req.base.file)) > 0)
		flags |= IORING_CQE_F_SOCK_NONEMPTY;
	if (has(r, OP_NEW_FILE) && r->sqe.file_index && result >= 0)
		result = make_fixed(r, (int)result);
	if (goes_on && result >= 0 && uring_has_room(r->ring)) {
		uring_post_more(r, result, flags);
		shoot_again(r);
	} else {
		uring_finish(r, result, flags);
	}
}

void uring_try_syscall(struct uring_request *r)
{
	struct request *req = &r->req;
	struct task *t = request_task(req);
	const int rc = (r->sqe.flags & IOSQE_BUFFER_SELECT) && !r->owns_buffer ? choose_buffer(r) : 0;
	struct verdict v;

	aio_stop_waiting(&req->base);
	req->aio.in_submission = uring_is_submitting(t, r->ring, r->submission);
	v = rc ? REPLY(rc) : r->ring->sim->hooks->dispatch_request(t, &req->call);
	if (v.kind == V_PAUSE) {
		aio_postpone(req->call.k, &req->base, req->call.fault.until_ns);
	} else if (v.kind == V_BLOCK) {
		const bool wants_input = has(r, OP_INPUT) || (req->aio.target && req->aio.awaited == req->base.file);

		ENSURE(req->aio.awaited);
		r->moved = v.value;
		if (r->moved)
			take_buffer(r);
		aio_await(&req->base, req->aio.awaited, req->aio.block_on, wants_input ? K_EPOLLIN : K_EPOLLOUT);
	} else {
		ENSURE(v.kind == V_REPLY);
		conclude(r, v.value);
	}
}

/* ---- issuing ---- */

/* Chooses the simplest syscall that does the same. Pipes and sockets ignore the offset. 0 or -errno. */
static int choose_transfer(struct uring_request *r)
{
	const struct file *f = r->req.base.file;
	const bool reads = has(r, OP_INPUT), is_vector = has(r, OP_VECTOR);
	const bool positioned = f->ops->pread && r->sqe.off != UINT64_MAX;
	struct call *c = &r->req.call;

	if (!(reads ? file_readable(f) : file_writable(f)))
		return -EBADF;
	if (r->ring->flags & IORING_SETUP_IOPOLL ? !(f->flags & O_DIRECT) : (r->sqe.rw_flags & K_RWF_HIPRI) != 0)
		return r->ring->flags & IORING_SETUP_IOPOLL ? -EOPNOTSUPP : -EINVAL;
	c->arg[3] = positioned ? r->sqe.off : UINT64_MAX;
	c->arg[5] = r->sqe.rw_flags & ~(uint32_t)(K_RWF_HIPRI | (f->ops->pread ? K_RWF_NOWAIT : 0));
	if (c->arg[5] && !is_vector) {
		c->arg[1] =
			request_copy(&r->req, &(struct guest_iov){r->sqe.addr, r->sqe.len}, sizeof(struct guest_iov));
		c->arg[2] = 1;
	}
	if (c->arg[5])
		c->nr = reads ? SYS_preadv2 : SYS_pwritev2;
	else if (positioned && is_vector)
		c->nr = reads ? SYS_preadv : SYS_pwritev;
	else if (positioned)
		c->nr = reads ? SYS_pread64 : SYS_pwrite64;
	r->req.is_direct = f->flags & O_DIRECT;
	return 0;
}

/* Linux gives these to a worker or to the device. A read from the page cache completes at once. */
static bool uses_disk(const struct uring_request *r)
{
	if (r->sqe.opcode == IORING_OP_OPENAT)
		return r->sqe.open_flags & (O_CREAT | O_TRUNC);
	if (!has(r, OP_RW) || !realfile_io(r->req.base.file))
		return has(r, OP_DISK);
	return !has(r, OP_INPUT) || r->req.is_direct || (r->sqe.flags & IOSQE_ASYNC);
}

static void start_disk(struct uring_request *r)
{
	struct call *c = &r->req.call;
	int64_t until_ns = aio_disk_time(c->k, waits_for_disk(c) ? c->sim->cfg->disk_cost_ns : 0);

	if (has(r, OP_RW) && !has(r, OP_INPUT) && !r->req.is_direct) /* io-wq keeps the order of buffered writes */
		until_ns = r->ring->last_write_ns = MAX(until_ns, r->ring->last_write_ns);
	if (r->sqe.opcode == IORING_OP_FSYNC)
		request_sync_issued(&r->req);
	aio_start_disk(c->k, &r->req.base, until_ns);
}

/* Whether it ends without a syscall, and then with which result. */
static bool ends_early(struct uring_request *r, int *result)
{
	const struct io_uring_sqe *e = &r->sqe;
	const struct sock *s = has(r, OP_ZERO_COPY) ? sock_of(r->req.base.file) : NULL;

	if (e->opcode == IORING_OP_CLOSE && e->file_index) {
		*result = uring_remove_file(r->ring, e->file_index - 1);
		return true;
	}
	if (e->opcode == IORING_OP_CLOSE)
		*result = uring_of(uring_named_file(r, e->fd, false)) ? -EBADF : 0;
	else if (s)
		*result = s->family == AF_INET || s->family == AF_INET6 ? 0 : -EOPNOTSUPP;
	else
		*result = has(r, OP_RW) ? choose_transfer(r) : 0;
	return *result;
}

void uring_start_syscall(struct uring_request *r)
{
	int result;

	if (ends_early(r, &result)) {
		uring_finish(r, result, 0);
		return;
	}
	r->req.call.row = sysrow_get(r->req.call.nr);
	r->req.base.kind = AIO_POLL;
	if (uses_disk(r))
		start_disk(r);
	else
		uring_try_syscall(r);
}
