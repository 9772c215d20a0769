/* io_submit and io_cancel. The checks are in the order of io_submit_one() in fs/aio.c. */
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "kernel/eventfd.h"
#include "netsim/sock.h"
#include "run/behaviour.h"
#include "tracer/core/sim.h"
#include "tracer/disk/latency.h"
#include "tracer/sys/aio/request.h"
#include "tracer/sys/aio/ring.h"
#include "tracer/sys/file/sys_rw.h"
#include "tracer/sys/proc/sys_proc.h"
#include "tracer/sys/table.h"
#include "tracer/vfs/realfile.h"

#include <jansson.h>
#include <sys/syscall.h>

enum { S_SUBMITTED, S_IN_REQUEST }; /* c->s[] of io_submit */

struct submission {
	struct iocb cb;
	uint64_t address;
	struct file *file, *eventfd;
	size_t niov;
	struct guest_iov iov[GUEST_IOV_MAX];
};

static bool is_write(const struct iocb *cb)
{
	return cb->aio_lio_opcode == IOCB_CMD_PWRITE || cb->aio_lio_opcode == IOCB_CMD_PWRITEV;
}

static bool is_vector(const struct iocb *cb)
{
	return cb->aio_lio_opcode == IOCB_CMD_PREADV || cb->aio_lio_opcode == IOCB_CMD_PWRITEV;
}

static bool is_sync(const struct iocb *cb)
{
	return cb->aio_lio_opcode == IOCB_CMD_FSYNC || cb->aio_lio_opcode == IOCB_CMD_FDSYNC;
}

/* ---- checks: each returns 0 or -errno ---- */

static bool can_transfer(const struct file *f, bool write)
{
	if (realfile_io(f))
		return S_ISREG(realfile_io(f)->type);
	return write ? f->ops->write || f->ops->pwrite : f->ops->read || f->ops->pread;
}

static int check_transfer(struct call *c, struct submission *u)
{
	const struct iocb *cb = &u->cb;
	size_t total = MIN((uint64_t)cb->aio_nbytes, (uint64_t)RW_COUNT_MAX);
	int rc = cb->aio_flags & IOCB_FLAG_IOPRIO ? ioprio_error(c, cb->aio_reqprio) : 0;

	if (rc)
		return rc;
	if (cb->aio_rw_flags & ~RWF_SERVED)
		return (int)call_refuse(c, EOPNOTSUPP, "flags 0x%x of io_submit", cb->aio_rw_flags).value;
	if (!(is_write(cb) ? file_writable(u->file) : file_readable(u->file)))
		return -EBADF;
	if (!can_transfer(u->file, is_write(cb)))
		return -EINVAL;
	u->niov = is_vector(cb) ? cb->aio_nbytes : 1;
	u->iov[0] = (struct guest_iov){cb->aio_buf, total};
	rc = is_vector(cb) ? iov_read(c, cb->aio_buf, u->niov, u->iov, &total) : 0;
	if (rc)
		return rc;
	return cb->aio_offset < 0 || cb->aio_offset > INT64_MAX - (int64_t)total ? -EINVAL : 0;
}

static int check_operation(struct call *c, struct submission *u)
{
	const struct iocb *cb = &u->cb;
	const bool has_range = cb->aio_offset || cb->aio_nbytes || cb->aio_rw_flags;

	u->niov = 0;
	switch (cb->aio_lio_opcode) {
	case IOCB_CMD_PREAD:
	case IOCB_CMD_PWRITE:
	case IOCB_CMD_PREADV:
	case IOCB_CMD_PWRITEV:
		return check_transfer(c, u);
	case IOCB_CMD_FSYNC:
	case IOCB_CMD_FDSYNC:
		return has_range || cb->aio_buf || !realfile_io(u->file) ? -EINVAL : 0;
	case IOCB_CMD_POLL:
		if (has_range || cb->aio_buf > UINT16_MAX)
			return -EINVAL;
		return u->file->ops->poll || (file_poll(c->k, u->file) & cb->aio_buf) ? 0 : -EINVAL;
	default:
		return -EINVAL;
	}
}

static struct file *file_for_io(struct call *c, uint32_t fd)
{
	struct file *f = call_file(c, fd);

	return f && !(f->flags & O_PATH) ? f : NULL;
}

static void hash_iocb(struct call *c, const struct iocb *cb)
{
	const uint64_t fields[] = {cb->aio_lio_opcode, cb->aio_fildes, cb->aio_nbytes, (uint64_t)cb->aio_offset};

	saw_bytes(c, '<', fields, sizeof fields);
}

static int read_submission(struct call *c, const struct aio_context *x, uint64_t pointer, struct submission *u)
{
	const struct iocb *cb = &u->cb;
	const uint32_t key = 0;

	if (copy_in_raw(c, &u->address, pointer, sizeof u->address) || copy_in_raw(c, &u->cb, u->address, sizeof u->cb))
		return -EFAULT;
	hash_iocb(c, cb);
	if (cb->aio_reserved2 || (int64_t)cb->aio_nbytes < 0)
		return -EINVAL;
	if (x->nrequests + aio_ring_count(c->task, x) >= x->slots - 1)
		return -EAGAIN;
	u->file = file_for_io(c, cb->aio_fildes);
	u->eventfd = cb->aio_flags & IOCB_FLAG_RESFD ? file_for_io(c, cb->aio_resfd) : NULL;
	if (!u->file || ((cb->aio_flags & IOCB_FLAG_RESFD) && !u->eventfd))
		return -EBADF;
	if (u->eventfd && !file_is_eventfd(u->eventfd))
		return -EINVAL;
	if (copy_out_raw(c, u->address + offsetof(struct iocb, aio_key), &key, sizeof key))
		return -EFAULT;
	return check_operation(c, u);
}

/* ---- starting a request ---- */

/* The simplest syscall that does the same. Pipes ignore the offset, and sockets want 0. */
static void choose_transfer(const struct submission *u, struct call *call)
{
	static const long numbers[2][2][2] = {
		{{SYS_read, SYS_write}, {SYS_readv, SYS_writev}},
		{{SYS_pread64, SYS_pwrite64}, {SYS_preadv, SYS_pwritev}},
	};
	const struct iocb *cb = &u->cb;
	const bool positioned = u->file->ops->pread || (sock_of(u->file) && cb->aio_offset);
	const int flags = cb->aio_rw_flags & ~(K_RWF_HIPRI | (positioned ? K_RWF_NOWAIT : 0));

	if (flags)
		call->nr = is_write(cb) ? SYS_pwritev2 : SYS_preadv2;
	else
		call->nr = numbers[positioned][is_vector(cb)][is_write(cb)];
	call->arg[1] = cb->aio_buf;
	call->arg[2] = flags ? u->niov : cb->aio_nbytes;
	call->arg[3] = positioned ? (uint64_t)cb->aio_offset : UINT64_MAX;
	call->arg[5] = (uint64_t)flags;
}

/* Linux returns early only from syncs and direct I/O. An append gets its offset within io_submit. */
static bool is_asynchronous(const struct submission *u)
{
	const bool appends = is_write(&u->cb) && ((u->file->flags & O_APPEND) || (u->cb.aio_rw_flags & K_RWF_APPEND));

	return is_sync(&u->cb) || (realfile_io(u->file) && (u->file->flags & O_DIRECT) && !appends);
}

static struct request *start(struct call *c, struct aio_context *x, const struct submission *u)
{
	const struct run_config *cfg = c->sim->cfg;
	struct request *r = arena_new_of(c->k->arena, struct request);

	request_begin(r, c, x, u->file, u->eventfd);
	request_copy(r, u->iov, u->niov * sizeof *u->iov);
	r->is_direct = u->niov;
	r->iocb = u->address;
	r->data = u->cb.aio_data;
	r->call.arg[0] = u->cb.aio_fildes;
	if (u->cb.aio_lio_opcode == IOCB_CMD_POLL) {
		aio_start_poll(&r->base, (uint32_t)u->cb.aio_buf);
		return r;
	}
	if (is_sync(&u->cb))
		r->call.nr = u->cb.aio_lio_opcode == IOCB_CMD_FSYNC ? SYS_fsync : SYS_fdatasync;
	else
		choose_transfer(u, &r->call);
	r->call.row = sysrow_get(r->call.nr);
	if (is_write(&u->cb) && json_array_size(cfg->disk_stacks))
		r->aio.stack = c->sim->hooks->stack_json(c->sim, c->task);
	if (is_sync(&u->cb) && run_has(cfg, BEHAVIOUR_SYNC_COVERS_COMPLETED_WRITES))
		request_sync_issued(r);
	if (is_asynchronous(u))
		aio_start_disk(c->k, &r->base, aio_disk_time(c->k, cfg->disk_cost_ns));
	else if (waits_for_disk(&r->call))
		r->not_before_ns = vclock_add(c->k->clock.now_ns, cfg->disk_cost_ns);
	return r;
}

/* ---- the syscalls ---- */

static struct request *inline_request(struct call *c)
{
	list_each(x, &c->k->aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context)
			if (r->kind == AIO_INLINE && r->tid == c->thread->tid)
				return request_of(r);
	BUG("io_submit of thread %d has lost its request", c->thread->tid);
}

/* It returns to the event loop after each inline request, so that a fault can fire between two of them. */
static struct verdict continue_inline(struct call *c, struct request *r)
{
	c->s[S_IN_REQUEST] = !request_continue(c, r);
	if (!c->s[S_IN_REQUEST])
		thread_wait_until(c->k, c->thread, c->k->clock.now_ns);
	return PAUSE();
}

struct verdict sys_io_submit(struct call *c)
{
	uint64_t *submitted = &c->s[S_SUBMITTED];
	struct aio_context *x;
	struct submission u;
	int rc;

	if (c->s[S_IN_REQUEST])
		return continue_inline(c, inline_request(c));
	x = (int64_t)c->arg[1] < 0 ? NULL : aio_ring_context(c, c->arg[0]);
	rc = x ? 0 : -EINVAL;
	while (x && *submitted < MIN(c->arg[1], (uint64_t)x->slots)) {
		struct request *r;

		rc = read_submission(c, x, c->arg[2] + *submitted * sizeof u.address, &u);
		if (rc)
			break;
		r = start(c, x, &u);
		++*submitted;
		if (r->base.kind == AIO_INLINE)
			return continue_inline(c, r);
	}
	return *submitted ? REPLY(*submitted) : REPLY(rc);
}

/* As on Linux, only a poll can be cancelled, and its event goes into the ring. */
struct verdict sys_io_cancel(struct call *c)
{
	struct aio_context *x;
	uint32_t key;

	if (copy_in_raw(c, &key, c->arg[1] + offsetof(struct iocb, aio_key), sizeof key))
		return FAIL(EFAULT);
	x = key ? NULL : aio_ring_context(c, c->arg[0]);
	if (!x)
		return FAIL(EINVAL);
	list_each(r, &x->requests, struct aio_request, in_context)
		if (r->kind == AIO_POLL && request_of(r)->iocb == c->arg[1]) {
			aio_cancel_poll(r);
			return FAIL(EINPROGRESS);
		}
	return FAIL(EINVAL);
}
