/*
 * Notices a driver that gives up at the first request that a fault leaves unanswered. Such a failure is the script's,
 * not the system's. This file only reads the state of the run.
 */
#include "tracer/fault/fault_engine.h"

#include "netsim/sock.h"
#include "run/result/cause.h"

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

void fault_watch_request(struct faults *fs, struct call *c, int64_t result)
{
	const enum step step = step_of(c->nr);
	const bool failed =
		result == -ECONNRESET || result == -EPIPE || result == -ETIMEDOUT || result == -EHOSTUNREACH;
	struct driver_request *r = &fs->request;

	if (step == STEP_NONE || sim_node_of(fs->s, c->proc)->index || !is_on_tcp(c))
		return;
	if (step == STEP_RECEIVE && result > 0) {
		*r = (struct driver_request){.reply_ns = fault_now(fs)};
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

void fault_hint_retry(struct sim *s)
{
	const struct faults *fs = s->faults;

	/* A node that has ended by itself would not answer a retry either. */
	if (!fs || s->res->cls != CLASS_EXIT || strcmp(s->res->node, s->nodes[0]->name) != 0 || *s->lost_node)
		return;
	if (s->cfg->test) /* a test of simrun flaky is no script for faults, and should wait for a late reply */
		return;
	if (fs->request.unanswered && fs->request.last_ns - fs->request.first_ns < ONE_REQUEST_NS &&
	    request_met_fault(fs))
		sim_hint(s, "%s", CAUSE_HINT_NO_RETRY);
}
