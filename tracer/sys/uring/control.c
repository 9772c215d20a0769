#include "tracer/sys/uring/control.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "kernel/wall.h"
#include "netsim/sock.h"
#include "tracer/core/maps_index.h"
#include "tracer/core/sim.h"
#include "tracer/fault/fault.h"
#include "tracer/observe/observe.h"
#include "tracer/sys/uring/prepare.h"

#include <string.h>
#include <sys/mman.h>

static bool is_in_flight(const struct uring_request *r)
{
	return r->is_issued && !r->error;
}

static struct uring_request *find(const struct uring_request *by, unsigned opcode)
{
	list_each(base, &by->ring->context->requests, struct aio_request, in_context) {
		struct uring_request *r = uring_request_of(base);

		if (r->sqe.opcode == opcode && r->sqe.user_data == by->sqe.addr && is_in_flight(r))
			return r;
	}
	return NULL;
}

/* ---- timeouts ---- */

static int64_t clock_now(const struct uring_request *r)
{
	const struct kern *k = r->req.call.k;
	const struct node *n = r->req.base.proc->node;

	if (r->req.base.follows_wall)
		return k->clock.now_ns + wall_offset(k, n);
	return r->sqe.timeout_flags & IORING_TIMEOUT_BOOTTIME ? k->clock.now_ns : mono_now(k, n);
}

/* On the run's clock. */
static int64_t deadline_of(const struct uring_request *r)
{
	const struct node *n = r->req.base.proc->node;

	if (r->req.base.follows_wall)
		return wall_deadline(r->req.call.k, n, r->time_ns);
	return r->sqe.timeout_flags & IORING_TIMEOUT_BOOTTIME ? r->time_ns : mono_deadline(n, r->time_ns);
}

static void wait_until(struct uring_request *r, int64_t at_ns)
{
	aio_stop_waiting(&r->req.base);
	r->req.base.kind = AIO_TIMER;
	if (at_ns > r->req.call.k->clock.now_ns)
		aio_postpone(r->req.call.k, &r->req.base, at_ns);
	else
		aio_make_due(&r->req.base);
}

static void set_timeout(struct uring_request *r, int64_t time_ns, bool is_absolute)
{
	const struct sim *s = r->ring->sim;

	r->req.base.follows_wall = is_absolute && (r->sqe.timeout_flags & IORING_TIMEOUT_REALTIME);
	r->time_ns = is_absolute ? time_ns : vclock_add(clock_now(r), time_ns);
	r->length_ns = r->time_ns - MAX(clock_now(r), 0);
	if ((s->observer || s->cfg->log_turns) && r->time_ns != VCLOCK_NEVER)
		observe_timeout(&r->req.call, r->length_ns);
	wait_until(r, deadline_of(r));
}

static void set_countdown(struct uring_request *r, uint32_t n)
{
	r->ring->ncounting += (n != 0) - (r->countdown != 0);
	r->countdown = n;
}

void uring_start_timeout(struct uring_request *r)
{
	set_countdown(r, (uint32_t)r->sqe.off);
	set_timeout(r, r->time_ns, r->sqe.timeout_flags & IORING_TIMEOUT_ABS);
}

void uring_count_completion(struct uring *ring)
{
	if (!ring->ncounting)
		return;
	list_each(base, &ring->context->requests, struct aio_request, in_context) {
		struct uring_request *r = uring_request_of(base);

		if (!r->countdown)
			continue;
		set_countdown(r, r->countdown - 1);
		if (!r->countdown) {
			aio_stop_waiting(base);
			base->kind = AIO_QUEUED;
			aio_make_due(base);
		}
	}
}

/* Its timer has fired, its clock has changed, or it has counted its completions. */
static void continue_timeout(struct uring_request *r)
{
	const int64_t now_ns = r->req.call.k->clock.now_ns;
	int result = r->req.base.kind == AIO_TIMER ? -ETIME : 0;
	int64_t late_ns;

	if (result && clock_now(r) < r->time_ns) {
		wait_until(r, MAX(deadline_of(r), now_ns + 1));
		return;
	}
	late_ns = result ? fault_timer_lateness(r->ring->sim, r->req.base.proc, r->length_ns) : 0;
	if (late_ns) {
		r->length_ns = 0;
		wait_until(r, vclock_add(now_ns, late_ns));
		return;
	}
	if (!r->guards)
		r->ring->timeouts_ended++;
	else if (uring_cancel(r->guards))
		result = -EALREADY;
	uring_finish(r, result, 0);
}

static int change_timeout(const struct uring_request *r)
{
	const uint32_t flags = r->sqe.timeout_flags;
	struct uring_request *t =
		find(r, flags & IORING_LINK_TIMEOUT_UPDATE ? IORING_OP_LINK_TIMEOUT : IORING_OP_TIMEOUT);

	if (!t)
		return -ENOENT;
	if (!(flags & IORING_TIMEOUT_UPDATE_MASK))
		return uring_cancel(t);
	set_countdown(t, 0);
	set_timeout(t, r->time_ns, flags & IORING_TIMEOUT_ABS);
	return 0;
}

/* ---- polls ---- */

static void continue_poll(struct uring_request *r)
{
	struct aio_request *base = &r->req.base;
	const uint32_t events = (r->sqe.poll32_events & UINT16_MAX) | K_EPOLLERR | K_EPOLLHUP | K_EPOLLRDHUP;
	const uint32_t ready = request_poll(&r->req) & events;

	if (!ready && !base->file->ops->poll) {
		uring_finish(r, -EINVAL, 0);
	} else if (ready &&
		   !((r->sqe.len & IORING_POLL_ADD_MULTI) && base->file->ops->poll && uring_has_room(r->ring))) {
		uring_finish(r, ready, 0);
	} else {
		base->is_edge = true;
		aio_await(base, base->file, NULL, events);
		if (ready)
			uring_post_more(r, ready, 0);
	}
}

static int change_poll(const struct uring_request *r)
{
	struct uring_request *p = find(r, IORING_OP_POLL_ADD);

	if (!p)
		return -ENOENT;
	if (!r->sqe.len)
		return uring_cancel(p);
	if (r->sqe.len & IORING_POLL_UPDATE_EVENTS)
		p->sqe.poll32_events = r->sqe.poll32_events;
	if (r->sqe.len & IORING_POLL_UPDATE_USER_DATA)
		p->sqe.user_data = r->sqe.off;
	aio_make_due(&p->req.base);
	return 0;
}

/* ---- cancellation ---- */

static bool matches(const struct uring_request *r, const struct uring_match *m)
{
	if (m->flags & IORING_ASYNC_CANCEL_FD)
		return (r->req.aio.target ? r->req.aio.target : r->req.base.file) == m->file;
	return (m->flags & IORING_ASYNC_CANCEL_ANY) || r->sqe.user_data == m->user_data;
}

int uring_cancel_matching(struct uring *ring, const struct uring_request *own, struct uring_match match)
{
	const bool all = match.flags & (IORING_ASYNC_CANCEL_ALL | IORING_ASYNC_CANCEL_ANY);
	const bool by_file = match.flags & IORING_ASYNC_CANCEL_FD;
	int n = 0;

	if (match.flags >= IORING_ASYNC_CANCEL_FD_FIXED << 1 || (by_file && (match.flags & IORING_ASYNC_CANCEL_ANY)))
		return -EINVAL;
	if (by_file && !match.file)
		return -EBADF;
	list_each(base, &ring->context->requests, struct aio_request, in_context) {
		struct uring_request *r = uring_request_of(base);

		if (r == own || r->guards || !is_in_flight(r) || !matches(r, &match))
			continue;
		if (!all)
			return uring_cancel(r);
		uring_cancel(r);
		n++;
	}
	return all ? n : -ENOENT;
}

/* ---- the others ---- */

static int message_ring(const struct uring_request *r)
{
	const struct io_uring_sqe *e = &r->sqe;
	struct uring *to = uring_of(r->req.base.file);
	struct file *f = uring_fixed_file(r->ring, (uint32_t)e->addr3);
	int rc = 0;

	if (!to || (to->flags & IORING_SETUP_R_DISABLED))
		return -EBADFD;
	if (e->addr == IORING_MSG_SEND_FD)
		rc = to == r->ring ? -EINVAL : f ? uring_install_file(to, e->file_index, f) : -EBADF;
	else if (e->addr != IORING_MSG_DATA || e->addr3 || e->file_index || e->msg_ring_flags)
		rc = -EINVAL;
	if (rc >= 0 && !e->msg_ring_flags) {
		uring_post(to, (struct completion){e->off, (int32_t)e->len, 0}, false);
		uring_count_completion(to);
	}
	return rc;
}

/* Writes only to pages that have data, so that the others stay unused. */
static int zero_pages(struct call *c, uint64_t at, uint64_t end)
{
	for (; at < end; at += ARCH_PAGE_MIN) {
		static const char zeros[ARCH_PAGE_MIN];
		char page[sizeof zeros];

		if (copy_in_raw(c, page, at, sizeof page) ||
		    (memcmp(page, zeros, sizeof page) != 0 && copy_out_raw(c, at, zeros, sizeof zeros)))
			return (int)call_refuse(c, EINVAL, "MADV_DONTNEED of protected memory through io_uring").value;
	}
	return 0;
}

/* Only the guest itself could make this syscall. Hints need no effect, and discarded memory need only read as zeros. */
static int advise_memory(struct uring_request *r)
{
	const uint32_t advice = r->sqe.fadvise_advice;
	const uint64_t end = r->sqe.addr + arch_page_up(r->sqe.len);
	struct call *c = &r->req.call;
	struct mapping m;
	int rc = r->sqe.addr % ARCH_PAGE || end < r->sqe.addr ? -EINVAL : 0;

	if (advice > MADV_DONTNEED && advice != MADV_FREE && advice != MADV_HUGEPAGE && advice != MADV_NOHUGEPAGE &&
	    advice != MADV_COLD && advice != MADV_PAGEOUT)
		return (int)call_refuse(c, EINVAL, "advice %u of IORING_OP_MADVISE", advice).value;
	c->task = request_task(&r->req);
	for (uint64_t at = r->sqe.addr; !rc && at < end; at = m.hi) {
		if (!maps_find(c->task, at, end, &m) || m.lo > at)
			return -ENOMEM;
		if (advice != MADV_DONTNEED || m.perm[3] == 's' || (m.ino && m.perm[1] != 'w'))
			continue;
		if (m.ino)
			return (int)call_refuse(c, EINVAL, "MADV_DONTNEED of a private file mapping through io_uring")
				.value;
		rc = zero_pages(c, at, MIN(m.hi, end));
	}
	return rc;
}

static int result_of(struct uring_request *r)
{
	const struct io_uring_sqe *e = &r->sqe;
	struct uring_match match = {e->cancel_flags, e->addr, NULL};

	switch (e->opcode) {
	case IORING_OP_TIMEOUT_REMOVE:
		return change_timeout(r);
	case IORING_OP_POLL_REMOVE:
		return change_poll(r);
	case IORING_OP_ASYNC_CANCEL:
		match.file = uring_named_file(
			r, e->fd, (e->flags & IOSQE_FIXED_FILE) || (match.flags & IORING_ASYNC_CANCEL_FD_FIXED));
		return uring_cancel_matching(r->ring, r, match);
	case IORING_OP_FILES_UPDATE:
		return uring_update_files(r->ring, request_task(&r->req), (uint32_t)e->off, e->addr, e->len);
	case IORING_OP_PROVIDE_BUFFERS:
		return uring_provide_buffers(r->ring, e->buf_group,
					     (struct provided_buffer){e->addr, e->len, (uint16_t)e->off},
					     (uint32_t)e->fd);
	case IORING_OP_REMOVE_BUFFERS:
		return uring_remove_buffers(r->ring, e->buf_group, (uint32_t)e->fd);
	case IORING_OP_MSG_RING:
		return message_ring(r);
	case IORING_OP_MADVISE:
		return advise_memory(r);
	default:
		ENSURE(e->opcode == IORING_OP_NOP);
		return 0;
	}
}

void uring_start_control(struct uring_request *r)
{
	if (r->sqe.opcode == IORING_OP_TIMEOUT) {
		uring_start_timeout(r);
	} else if (r->sqe.opcode == IORING_OP_POLL_ADD) {
		if (r->ring->sim->faults && sock_of(r->req.base.file))
			dependency_waits(r->req.base.proc);
		continue_poll(r);
	} else {
		uring_finish(r, result_of(r), 0);
	}
}

void uring_continue_control(struct uring_request *r)
{
	(r->sqe.opcode == IORING_OP_POLL_ADD ? continue_poll : continue_timeout)(r);
}
