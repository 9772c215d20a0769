/* io_uring_enter. */
#include "base/mem.h"
#include "kernel/abi/timespec.h"
#include "kernel/wall.h"
#include "tracer/core/sim.h"
#include "tracer/observe/observe.h"
#include "tracer/sys/file/sys_poll.h"
#include "tracer/sys/table.h"
#include "tracer/sys/uring/prepare.h"

#include <jansson.h>
#include <stdio.h>
#include <sys/syscall.h>

enum { S_SUBMITTED, S_SUBMISSION, S_WAITS, S_TIMEOUTS, S_DEADLINE, S_BEGAN }; /* c->s[] */

enum {
	REQUESTS_MAX = 1 << 17, /* in flight in one ring. Linux is limited by its memory */
	POLLER_INPUT_WAIT_NS = NS_PER_MS,
	NAMED_MAX = 3,
};

/* ---- submitting ---- */

bool uring_is_submitting(const struct task *t, const struct uring *ring, uint64_t submission)
{
	return t->in_call && t->call.nr == SYS_io_uring_enter && uring_of(t->call.held) == ring &&
	       t->call.s[S_SUBMISSION] == submission;
}

/* The run that explains a power loss wants the stack of what may change a file. */
static void note_stack(struct call *c, struct uring_request *r, json_t **stack)
{
	if (!json_array_size(c->sim->cfg->disk_stacks) || !uring_is_syscall(r) ||
	    (uring_op_of(r)->traits & (OP_INPUT | OP_MESSAGE)))
		return;
	if (!*stack)
		*stack = c->sim->hooks->stack_json(c->sim, c->task);
	r->req.aio.stack = json_incref(*stack);
}

/* Linux 6.1 reads vectors and message headers too late for their errors to do that. */
static bool ends_submission(const struct uring_request *r)
{
	return r->error && r->error != -ECANCELED && !(r->error == -EFAULT && (uring_op_of(r)->traits & OP_VECTOR)) &&
	       !(r->ring->flags & (IORING_SETUP_SUBMIT_ALL | IORING_SETUP_SQPOLL));
}

/* io_submit_sqes() in io_uring/io_uring.c. Returns the number of SQEs that became requests, or -EAGAIN. */
static int64_t submit(struct call *c, struct uring *ring, uint32_t most)
{
	const uint32_t queued = MIN(MIN(most, ring->sq_entries), ring->shared->sq_tail - ring->sq_head);
	const uint32_t n = MIN(queued, REQUESTS_MAX - ring->context->nrequests);
	struct uring_request *head = NULL, *r = NULL;
	json_t *stack = NULL;
	uint32_t done = 0;

	c->s[S_SUBMISSION] = ++ring->submissions;
	while (done < n) {
		const uint32_t index = ring->sq_array[ring->sq_head++ & (ring->sq_entries - 1)];

		if (index >= ring->sq_entries) {
			ring->shared->sq_dropped++;
			break;
		}
		r = uring_prepare(c, ring, &ring->sqes[index], head ? r : NULL);
		note_stack(c, r, &stack);
		done++;
		head = head ? head : r;
		if (r->sqe.flags & (IOSQE_IO_LINK | IOSQE_IO_HARDLINK))
			continue;
		uring_queue_chain(head);
		head = NULL;
		if (ends_submission(r))
			break;
	}
	if (head)
		uring_queue_chain(head);
	json_decref(stack);
	ring->shared->sq_head = ring->sq_head;
	return queued && !n ? -EAGAIN : (int64_t)done;
}

/* ---- waiting ---- */

void uring_wait(struct call *c, struct uring *ring)
{
	size_t named = 0, at = 0;

	c->thread->wait_what = "completions of io_uring";
	c->thread->wait_detail = ring->context->file->id;
	thread_wait_on(c->k, c->thread, &ring->context->wq);
	list_each(base, &ring->context->requests, struct aio_request, in_context) {
		const struct uring_request *r = uring_request_of(base);

		at += (size_t)snprintf(c->note + at, sizeof c->note - at, "%s%s", named ? ", " : "",
				       named == NAMED_MAX ? "..." : uring_op_of(r)->name);
		if (named++ == NAMED_MAX)
			break;
		if (base->file)
			at += (size_t)snprintf(c->note + at, sizeof c->note - at, " of %s %d",
					       r->sqe.flags & IOSQE_FIXED_FILE ? "fixed file" : "fd", r->sqe.fd);
	}
	if (!named)
		call_note(c, "no request is in flight");
}

static bool awaits_disk(const struct uring *ring)
{
	list_each(r, &ring->context->requests, struct aio_request, in_context)
		if (r->kind == AIO_DISK)
			return true;
	return false;
}

/*
 * A spin loop takes simrun far longer than a syscall. So once a thread has spun on a ring, a submission returns only
 * when there is something to find, as if the thread had lost its CPU for a moment.
 */
static bool holds_poller(struct call *c, struct uring *ring)
{
	int64_t until_ns = (int64_t)c->s[S_BEGAN];

	if (!ring->context->spun_on || !c->s[S_SUBMITTED])
		return false;
	if (awaits_disk(ring))
		until_ns += AIO_POLLER_WAIT_NS;
	else if (ring->context->nrequests && !uring_ready(ring))
		until_ns += POLLER_INPUT_WAIT_NS;
	if (until_ns <= c->k->clock.now_ns)
		return false;
	uring_wait(c, ring);
	thread_wait_until(c->k, c->thread, until_ns);
	return true;
}

static int begin_wait(struct call *c, const struct uring *ring)
{
	struct io_uring_getevents_arg a = {.sigmask = c->arg[4], .sigmask_sz = (uint32_t)c->arg[5]};
	struct abi_timespec ts = {0};
	int64_t limit_ns;

	if (c->arg[3] & IORING_ENTER_EXT_ARG) {
		if (c->arg[5] != sizeof a)
			return -EINVAL;
		if (copy_in_raw(c, &a, c->arg[4], sizeof a) || (a.ts && copy_in(c, &ts, a.ts, sizeof ts)))
			return -EFAULT;
	}
	limit_ns = ts.sec < 0 ? 0 : vclock_add(timespec_ns(&(struct abi_timespec){.sec = ts.sec}), MAX(ts.nsec, 0));
	c->s[S_WAITS] = true;
	c->s[S_TIMEOUTS] = ring->timeouts_ended;
	c->s[S_DEADLINE] = (uint64_t)(a.ts ? vclock_add(mono_now(c->k, c->proc->node), limit_ns) : VCLOCK_NEVER);
	if (c->tries && a.ts && (c->sim->observer || c->sim->cfg->log_turns)) /* observe_wait() sees only a first try */
		observe_timeout(c, limit_ns);
	return poll_set_mask(c, a.sigmask, a.sigmask_sz);
}

/* io_cqring_wait(). An error is the result only if nothing was submitted. */
static struct verdict await_completions(struct call *c, struct uring *ring)
{
	const int64_t submitted = (int64_t)c->s[S_SUBMITTED];
	const int rc = c->s[S_WAITS] ? 0 : begin_wait(c, ring);
	const int64_t deadline_ns = (int64_t)c->s[S_DEADLINE];

	if (rc)
		return REPLY(submitted ? submitted : rc);
	uring_flush_overflow(ring);
	if (ring->lost_completion && !submitted) {
		ring->lost_completion = false;
		return FAIL(EBADR);
	}
	if (uring_ready(ring) >= MIN((uint32_t)c->arg[2], ring->cq_entries) ||
	    ring->timeouts_ended != c->s[S_TIMEOUTS] ||
	    ((ring->flags & IORING_SETUP_IOPOLL) && !ring->context->nrequests))
		return REPLY(submitted);
	if (mono_now(c->k, c->proc->node) >= deadline_ns)
		return REPLY(submitted || uring_ready(ring) ? submitted : -ETIME);
	uring_wait(c, ring);
	if (deadline_ns != VCLOCK_NEVER)
		thread_wait_until(c->k, c->thread, mono_deadline(c->proc->node, deadline_ns));
	return BLOCK(submitted || uring_ready(ring) ? submitted : -EINTR);
}

/* ---- the syscall ---- */

/* Keeps the ring's file until the syscall ends. 0 or -errno. */
static int hold_ring(struct call *c)
{
	const uint32_t fd = (uint32_t)c->arg[0], flags = (uint32_t)c->arg[3];
	const bool by_slot = flags & IORING_ENTER_REGISTERED_RING;
	const struct file *f = by_slot ? NULL : call_file(c, fd);
	const struct uring *ring = by_slot ? uring_in_slot(c->thread, fd) : uring_of(f);

	if (flags >= IORING_ENTER_REGISTERED_RING << 1)
		return (int)call_refuse_probe(c, EINVAL, "flags 0x%x of io_uring_enter, which Linux 6.1 lacks", flags)
			.value;
	if (!ring)
		return by_slot && fd >= URING_SLOTS ? -EINVAL : f ? -EOPNOTSUPP : -EBADF;
	if (ring->flags & IORING_SETUP_R_DISABLED)
		return -EBADFD;
	if (ring->issuer && ring->issuer != c->thread->tid && !(ring->flags & IORING_SETUP_SQPOLL) &&
	    ((uint32_t)c->arg[1] || ((ring->flags & IORING_SETUP_DEFER_TASKRUN) && (flags & IORING_ENTER_GETEVENTS))))
		return -EEXIST;
	if (c->task->fds)
		return (int)call_refuse(c, EINVAL, "io_uring in a thread with a descriptor table of its own").value;
	call_keep(c, ring->context->file);
	return 0;
}

struct verdict sys_io_uring_enter(struct call *c)
{
	const uint32_t to_submit = (uint32_t)c->arg[1];
	const bool gets_events = c->arg[3] & IORING_ENTER_GETEVENTS, is_first = !c->held;
	const int rc = is_first ? hold_ring(c) : 0;
	struct uring *ring = uring_of(c->held);

	if (rc)
		return REPLY(rc);
	c->note[0] = 0;
	if (is_first) {
		const bool has_thread = ring->flags & IORING_SETUP_SQPOLL;
		const int64_t n = submit(c, ring, has_thread ? UINT32_MAX : to_submit);

		c->s[S_SUBMITTED] = has_thread ? to_submit : (uint64_t)n;
		c->s[S_BEGAN] = (uint64_t)c->k->clock.now_ns;
		if (n > 0) { /* the event loop issues the requests first */
			thread_wait_until(c->k, c->thread, c->k->clock.now_ns);
			return PAUSE();
		}
	}
	if (c->s[S_SUBMITTED] != to_submit)
		return REPLY(c->s[S_SUBMITTED]);
	if (gets_events && (uint32_t)c->arg[2])
		ring->context->spun_on = false;
	if (holds_poller(c, ring))
		return PAUSE();
	return gets_events ? await_completions(c, ring) : REPLY(to_submit);
}
