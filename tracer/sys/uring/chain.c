#include "tracer/sys/uring/chain.h"

#include "base/err.h"
#include "tracer/sys/uring/control.h"
#include "tracer/sys/uring/perform.h"
#include "tracer/sys/uring/prepare.h"

/* ---- starting ---- */

static void start(struct uring_request *r)
{
	r->awaits_drain = false;
	aio_make_due(&r->req.base);
}

/* A chain that drains starts when all earlier requests have ended, and no later one starts before it has ended. */
static void start_drained(struct uring *ring)
{
	list_each(base, &ring->context->requests, struct aio_request, in_context) {
		struct uring_request *r = uring_request_of(base);

		if (r->awaits_drain && (!r->drains || base->in_context.prev == &ring->context->requests))
			start(r);
		if (r->drains)
			break;
	}
}

void uring_queue_chain(struct uring_request *head)
{
	struct uring *ring = head->ring;
	bool has_error = false, drains = false;

	for (const struct uring_request *r = head; r; r = r->next) {
		has_error |= r->error != 0;
		drains |= (r->sqe.flags & IOSQE_IO_DRAIN) != 0;
	}
	for (struct uring_request *r = head; r; r = r->next) {
		if (has_error && !r->error)
			r->error = -ECANCELED;
		r->drains = drains && !has_error;
		ring->ndraining += r->drains;
	}
	head->awaits_drain = true;
	if (ring->ndraining && !has_error)
		start_drained(ring);
	else
		start(head);
}

static void issue(struct uring_request *r)
{
	struct uring_request *limit = r->next && r->next->sqe.opcode == IORING_OP_LINK_TIMEOUT ? r->next : NULL;
	const int rc = uring_attach_files(r);

	if (rc) {
		uring_finish(r, rc, 0);
		return;
	}
	r->is_issued = true;
	if (limit) {
		limit->guards = r;
		limit->is_issued = true;
		uring_start_timeout(limit);
	}
	if (uring_is_syscall(r))
		uring_start_syscall(r);
	else
		uring_start_control(r);
}

void uring_proceed(struct request *req)
{
	struct uring_request *r = uring_request_of(&req->base);

	r->has_waited |= r->is_issued || (r->sqe.flags & IOSQE_ASYNC);
	/* What has waited for its file goes on in its thread: io_poll_check_events() in io_uring/poll.c. */
	if (req->base.events && aio_thread(&req->base)->tid != req->base.tid &&
	    !(r->ring->flags & IORING_SETUP_SQPOLL)) {
		if (r->ring->flags & IORING_SETUP_DEFER_TASKRUN)
			return;
		r->error = -ECANCELED;
	}
	if (r->error)
		uring_finish(r, r->moved ? r->moved : r->error, uring_buffer_flags(r));
	else if (!r->is_issued)
		issue(r);
	else if (uring_is_syscall(r))
		uring_try_syscall(r);
	else
		uring_continue_control(r);
}

/* ---- ending ---- */

static void post(struct uring_request *r, int64_t result, uint32_t flags)
{
	uring_post(r->ring, (struct completion){r->sqe.user_data, (int32_t)result, flags}, r->has_waited);
	if (r->sqe.opcode != IORING_OP_TIMEOUT)
		uring_count_completion(r->ring);
}

void uring_post_more(struct uring_request *r, int64_t result, uint32_t flags)
{
	post(r, result, flags | IORING_CQE_F_MORE);
}

/* Returns the next of its chain. */
static struct uring_request *release(struct uring_request *r)
{
	struct uring *ring = r->ring;
	struct uring_request *next = r->next;
	struct file *target = r->req.aio.target;
	struct kern *k = r->req.call.k;

	ring->ndraining -= r->drains;
	ring->ncounting -= r->countdown != 0;
	request_end(&r->req);
	if (target)
		file_unref(k, target);
	arena_release_of(k->arena, r);
	uring_unref(ring);
	return next;
}

static bool has_failed(const struct uring_request *r, int64_t result)
{
	if (r->error || !r->is_issued)
		return true;
	if (r->sqe.opcode == IORING_OP_TIMEOUT && (r->sqe.timeout_flags & IORING_TIMEOUT_ETIME_SUCCESS))
		return false;
	return !(uring_op_of(r)->traits & OP_NEVER_FAILS) && (result < 0 || (uint64_t)result < r->wanted);
}

static bool skips(const struct uring_request *r)
{
	return r->sqe.flags & IOSQE_CQE_SKIP_SUCCESS;
}

/* io_disarm_next() and io_fail_links() in io_uring/timeout.c. Returns the request that may start. */
static struct uring_request *release_chain(struct uring_request *r, bool failed)
{
	const bool breaks = failed && !(r->sqe.flags & IOSQE_IO_HARDLINK), is_silent = skips(r);
	struct uring_request *next = release(r);

	if (next && next->sqe.opcode == IORING_OP_LINK_TIMEOUT && !next->error) {
		if (!skips(next))
			post(next, -ECANCELED, 0);
		next = release(next);
	}
	for (; next && breaks; next = release(next))
		if (!is_silent)
			post(next, next->error ? next->error : -ECANCELED, 0);
	return next;
}

void uring_finish(struct uring_request *r, int64_t result, uint32_t flags)
{
	const bool failed = has_failed(r, result);
	const bool notifies = r->is_issued && (uring_op_of(r)->traits & OP_ZERO_COPY);
	struct uring *ring = r->ring;
	const bool had_drains = ring->ndraining;
	struct uring_request *next = NULL;

	ring->refs++;
	if (failed || !skips(r))
		post(r, result, notifies ? flags | IORING_CQE_F_MORE : flags);
	if (notifies) /* the data is always copied */
		post(r, r->sqe.ioprio & IORING_SEND_ZC_REPORT_USAGE ? IORING_NOTIF_USAGE_ZC_COPIED : 0,
		     IORING_CQE_F_NOTIF);
	if (r->guards)
		r->guards->next = release(r);
	else
		next = release_chain(r, failed);
	if (next)
		start(next);
	if (had_drains)
		start_drained(ring);
	uring_unref(ring);
}

/* ---- cancellation ---- */

int uring_cancel(struct uring_request *r)
{
	if (r->req.base.kind == AIO_DISK)
		return -EALREADY;
	aio_stop_waiting(&r->req.base);
	r->error = -ECANCELED;
	start(r);
	return 0;
}

void uring_cancel_all(struct uring *ring)
{
	list_each(base, &ring->context->requests, struct aio_request, in_context) {
		struct uring_request *r = uring_request_of(base);

		if (!r->is_issued)
			r->error = -ECANCELED;
		else if (!r->guards)
			uring_cancel(r);
	}
}

void uring_abandon(struct request *req)
{
	struct uring_request *r = uring_request_of(&req->base);

	ENSURE(!r->guards);
	r->error = -ECANCELED;
	uring_finish(r, r->error, 0);
}
