/*
 * Notices a driver that gives up at the first request that a fault leaves unanswered. Such a failure is the script's,
 * not the system's. This file only reads the state of the run.
 */
#include "tracer/fault/fault_engine.h"

#include "base/mem.h"
#include "netsim/sock.h"
#include "run/result/cause.h"
#include "tracer/core/gmem.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>

/* Attempts within this time are one request: a client may try each address of a name, or send in pieces. */
enum { ONE_REQUEST_NS = 50 * 1000 * 1000 };

enum step { STEP_NONE, STEP_CONNECT, STEP_SEND, STEP_RECEIVE };

static enum step step_of(long nr)
{
	switch (nr) {
	case SYS_connect:
		return STEP_CONNECT;
	case SYS_write:
	case SYS_writev:
	case SYS_sendto:
	case SYS_sendmsg:
		return STEP_SEND;
	case SYS_read:
	case SYS_readv:
	case SYS_recvfrom:
	case SYS_recvmsg:
		return STEP_RECEIVE;
	default:
		return STEP_NONE;
	}
}

static bool is_on_tcp(struct call *c)
{
	const struct file *f = c->task->fds ? fdtab_get(c->task->fds, (int)c->arg[0]) : call_file(c, c->arg[0]);
	const struct sock *sock = f ? sock_of(f) : NULL;

	return sock && (sock->family == AF_INET || sock->family == AF_INET6) && sock->type == SOCK_STREAM;
}

/* A fault of one connection does not count: a client that hangs on that connection may have a bug. */
static bool is_in_outage(const struct faults *fs)
{
	list_each(f, &fs->all, struct fault, link)
		if (f->state == FAULT_ACTIVE && (f->spec.kind->flags & (KIND_DOWN | KIND_MESSAGE)) == KIND_DOWN)
			return true;
	return false;
}

static bool has_injected_error(const struct faults *fs)
{
	list_each(f, &fs->all, struct fault, link)
		if (f->effect[EFFECT_ERROR_REPLIES] && !f->message.from &&
		    f->first_ns >= fs->request.last_ns - fs->s->cfg->call_cost_ns)
			return true;
	return false;
}

/* Whether the reply so far fits the status line of a server error. A shell reads it byte by byte. */
static bool follow_status(struct driver_request *r, struct call *c, size_t size)
{
	static const char pattern[] = "HTTP/1.? 5";
	const size_t n = MIN(size, strlen(pattern) - r->status_bytes);
	char text[sizeof pattern];

	if ((c->nr != SYS_read && c->nr != SYS_recvfrom) || gm_read(c->task->tid, text, c->arg[1], n))
		return false;
	for (size_t i = 0; i < n; i++, r->status_bytes++)
		if (pattern[r->status_bytes] != '?' && pattern[r->status_bytes] != text[i])
			return false;
	r->got_error = r->status_bytes == strlen(pattern);
	return true;
}

static void take_reply(struct faults *fs, struct call *c, size_t size)
{
	struct driver_request *r = &fs->request;

	r->got_error = r->begun && has_injected_error(fs);
	if (r->got_error || (r->begun && is_in_outage(fs) && follow_status(r, c, size))) {
		r->unanswered = r->got_error;
		r->broken_ns = fault_now(fs);
	} else {
		*r = (struct driver_request){.reply_ns = fault_now(fs)};
	}
}

void fault_watch_request(struct faults *fs, struct call *c, int64_t result)
{
	const enum step step = step_of(c->nr);
	const bool failed =
		result == -ECONNRESET || result == -EPIPE || result == -ETIMEDOUT || result == -EHOSTUNREACH;
	struct driver_request *r = &fs->request;

	if (step == STEP_NONE || sim_node_of(fs->s, c->proc)->index || !is_on_tcp(c))
		return;
	if (step == STEP_RECEIVE && r->got_error) /* the rest of that reply */
		return;
	if (step == STEP_RECEIVE && result > 0) {
		take_reply(fs, c, (size_t)result);
	} else if (step == STEP_RECEIVE) {
		if (r->begun && (failed || !result)) {
			r->unanswered = true;
			r->broken_ns = fault_now(fs);
		}
	} else {
		if (!r->begun)
			r->first_ns = fault_now(fs);
		r->last_ns = fault_now(fs);
		r->begun = true;
		r->got_error = false;
		r->status_bytes = 0;
		/* A send alone may be a goodbye that expects no reply. */
		r->unanswered |= failed || step == STEP_CONNECT;
	}
}

/* A fault that began after the request had ended is not its cause. The request may only have probed the port. */
static bool request_met_fault(const struct faults *fs)
{
	const struct driver_request *r = &fs->request;
	const int64_t end_ns = (r->broken_ns > r->last_ns ? r->broken_ns : r->last_ns) + ONE_REQUEST_NS;

	list_each(f, &fs->all, struct fault, link)
		if (f->applied && !(f->spec.kind->flags & KIND_NO_FAULT) && f->first_ns <= end_ns &&
		    (f->state == FAULT_ACTIVE || f->first_ns >= r->reply_ns))
			return true;
	return false;
}

/* A check that fails long after the request, when every node can answer again, is about something else. */
static bool gave_up(const struct sim *s)
{
	const struct faults *fs = s->faults;
	const int64_t ended_ns = MAX(fs->request.last_ns, fs->request.broken_ns);

	return s->res->cls == CLASS_EXIT ||
	       (s->res->cls == CLASS_ASSERT && (fault_now(fs) - ended_ns < ONE_REQUEST_NS || is_in_outage(fs)));
}

void fault_hint_retry(struct sim *s)
{
	const struct faults *fs = s->faults;

	/* A node that has ended by itself would not answer a retry either. */
	if (!fs || !gave_up(s) || strcmp(s->res->node, s->nodes[0]->name) != 0 || *s->lost_node)
		return;
	if (s->cfg->test) /* a test of simrun flaky is no script for faults, and should wait for a late reply */
		return;
	if (fs->request.unanswered && fs->request.last_ns - fs->request.first_ns < ONE_REQUEST_NS &&
	    request_met_fault(fs))
		sim_hint(s, "%s", fs->request.got_error ? CAUSE_HINT_ERROR_REPLY : CAUSE_HINT_NO_RETRY);
}
