/* Programs may wait for the end of a duration on purpose, so a deadlock needs more proof than in a run that cannot end.
 */
#include "tracer/workload/horizon.h"

#include "base/array.h"
#include "base/mem.h"
#include "netsim/net.h"
#include "netsim/sock.h"
#include "tracer/core/sim.h"
#include "tracer/debug/dead_end.h"
#include "tracer/debug/deadlock.h"
#include "tracer/debug/hang.h"
#include "tracer/debug/report.h"
#include "tracer/fault/fault.h"
#include "tracer/preempt/yield.h"
#include "tracer/workload/sdk.h"
#include "tracer/workload/stage.h"

#include <stdlib.h>
#include <sys/syscall.h>

enum { WARNINGS_MAX = 3, FRAMES_SHOWN = 2, CHEAP_THREADS_MAX = 32, PROXIES_MAX = 2 };

struct survey {
	struct sim *sim;
	const struct proc **dormant;
	size_t ndormant;
	bool is_still;      /* no program will run again */
	struct blocked all; /* the stacks that were taken so far */
	struct buf warnings;
	unsigned nwarnings;
};

static void survey_take(struct survey *y)
{
	struct sim *s = y->sim;
	size_t timers = 0;

	y->is_still = true;
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		if (hang_is_dormant(s, p, &timers))
			ARRAY_APPEND(y->dormant, y->ndormant, p);
		else
			y->is_still = false;
	}
	y->is_still = y->is_still && s->kern.clock.len == timers + net_idle_timers(s->net) + net_closing_timers(s->net);
}

static void warn(struct survey *y, const struct blocked_thread *b)
{
	if (y->nwarnings++ >= WARNINGS_MAX)
		return;
	buf_adds(&y->warnings, "a thread may be stuck at the end of the duration: ");
	buf_adds(&y->warnings, sim_node_of(y->sim, b->thread->proc)->name);
	if (stack_first_own(&b->stack) && stack_first_own(&b->stack)->function) {
		buf_adds(&y->warnings, " waits in ");
		stack_short(&b->stack, FRAMES_SHOWN, &y->warnings);
	} else {
		buf_addf(&y->warnings, " (%s) ", b->thread->comm);
		blocked_wait(b, &y->warnings);
	}
	buf_addc(&y->warnings, '\n');
}

static const struct sock *connection_at(const struct proc *p, unsigned fd)
{
	const struct sock *sock = p->fds->ent[fd].file ? sock_of(p->fds->ent[fd].file) : NULL;

	return sock && sock->port && !sock->listening ? sock : NULL;
}

static bool are_connected(const struct sock *a, const struct sock *b)
{
	return a != b && a->local.port == b->remote.port && a->remote.port == b->local.port;
}

static bool carries_own_request(const struct proc *p, const struct sock *sock)
{
	for (unsigned fd = 0; fd < p->fds->cap; fd++) {
		const struct sock *other = connection_at(p, fd);

		if (other && are_connected(sock, other) && (sock->dialogue.unanswered || other->dialogue.unanswered))
			return true;
	}
	return false;
}

static bool has_peer(const struct proc *p)
{
	for (unsigned fd = 0; p->fds && fd < p->fds->cap; fd++)
		if (connection_at(p, fd) && !(p->used_own_server && carries_own_request(p, connection_at(p, fd))))
			return true;
	return false;
}

/* A wait for a message that a fault took away is a matter of "liveness", which the scenario must ask for. */
static bool may_have_lost_message(const struct sim *s, const struct proc *p)
{
	return fault_any_applied(s) && has_peer(p);
}

static bool fault_explains_lock(struct sim *s, const struct blocked *own, const struct blocked_thread *waiter)
{
	const struct proc *p = waiter->thread->proc;

	if (may_have_lost_message(s, p) && deadlock_may_await_message(s, own))
		return true;
	return fault_any_applied(s) && proc_has_socket(p, sock_serves) && !proc_has_socket(p, sock_is_accepted) &&
	       deadlock_may_await_peer(s, own, waiter);
}

/* While other programs run, stacks can only give a warning, so they must be cheap. */
static bool is_worth_stacks(const struct proc *p)
{
	list_each(th, &p->threads, struct thread, in_proc)
		if (thread_task(th)->call.nr == SYS_futex)
			return p->nthreads <= CHEAP_THREADS_MAX;
	return false;
}

static bool is_stuck_at_lock(struct survey *y, const struct proc *p)
{
	const struct blocked_thread *waiter = NULL;
	struct blocked own;
	bool is_stuck;

	if (!y->is_still && !is_worth_stacks(p))
		return false;
	blocked_collect(y->sim, p, &own);
	is_stuck = deadlock_of_locks(y->sim, &own, &waiter) == NOT_IDLE && deadlock_is_private(waiter) && y->is_still &&
		   !fault_explains_lock(y->sim, &own, waiter);
	if (waiter)
		warn(y, waiter);
	for (size_t i = 0; i < own.n; i++)
		ARRAY_APPEND(y->all.v, y->all.n, own.v[i]);
	free(own.v);
	return is_stuck;
}

static const struct proc *stuck_at_lock(struct survey *y)
{
	list_each(p, &y->sim->kern.proc_list, struct proc, in_kern)
		if (p->nthreads > 1 && deadlock_has_cycle(y->sim, p))
			return p;
	for (size_t i = 0; i < y->ndormant; i++)
		if (is_stuck_at_lock(y, y->dormant[i]))
			return y->dormant[i];
	return NULL;
}

/* The first thread often only joins the others, or is parked in Go's `select {}`. NULL: there is no other. */
static const struct blocked_thread *last_waiter(const struct blocked *all, const struct proc *p)
{
	const struct blocked_thread *found = NULL;

	for (const struct blocked_thread *b = all->v; b < all->v + all->n; b++) {
		if (b->thread->proc != p || b->is_idle || blocked_is_inside(b, "^runtime\\.block$"))
			continue;
		if (!found || !blocked_accepts(b))
			found = b;
	}
	return found;
}

static bool takes_messages(const struct vertex *v)
{
	for (size_t i = 0; i < v->awaited.n; i++)
		if (sock_of(v->awaited.v[i].file) && sock_of(v->awaited.v[i].file)->port)
			return true;
	return false;
}

/* Only TCP's ends are paired. Another request may have gone to any server with a socket of its type. */
static bool may_have_request(const struct proc *server, const struct sock *client)
{
	const bool is_unix = client->family == K_AF_UNIX;

	for (unsigned fd = 0; server->fds && fd < server->fds->cap; fd++) {
		const struct sock *sock = server->fds->ent[fd].file ? sock_of(server->fds->ent[fd].file) : NULL;

		if (!sock || sock->type != client->type || (sock->family == K_AF_UNIX) != is_unix)
			continue;
		if (sock->type == K_SOCK_DGRAM ? sock_serves(sock)
					       : sock_is_accepted(sock) && (is_unix || are_connected(client, sock)))
			return true;
	}
	return false;
}

static bool awaits_reply_of(const struct vertex *v, const struct proc *server)
{
	for (size_t i = 0; i < v->awaited.n; i++) {
		const struct sock *sock = sock_of(v->awaited.v[i].file);

		if (sock && sock_expects(sock) == INPUT_REPLY && may_have_request(server, sock))
			return true;
	}
	return false;
}

static bool workload_awaits(struct sim *s, const struct wait_graph *g, const struct proc *server, unsigned proxies)
{
	for (const struct vertex *v = g->v; v < g->v + g->n; v++)
		if (awaits_reply_of(v, server) && (stage_awaits_end(s, sim_node_of(s, v->proc)) ||
						   (proxies && workload_awaits(s, g, v->proc, proxies - 1))))
			return true;
	return false;
}

static bool task_may_be_locked_out(const struct survey *y, const struct proc *p)
{
	struct blocked own = {0};
	bool found;

	for (const struct blocked_thread *b = y->all.v; b < y->all.v + y->all.n; b++)
		if (b->is_task && b->thread->proc == p)
			ARRAY_APPEND(own.v, own.n, *b);
	found = own.n && deadlock_of_locks(y->sim, &own, NULL) == MAYBE_IDLE;
	free(own.v);
	return found;
}

/* A server's blocked work and a workload's unanswered request are weak signs, but not together. */
static bool holds_up_workload(const struct survey *y, const struct wait_graph *g, const struct vertex *server,
			      enum dead_end end)
{
	if (!server->serves || end > DEAD_END_POSSIBLE || fault_any_applied(y->sim))
		return false;
	return ((end == DEAD_END_POSSIBLE && !vertex_should_go_on(server, &y->all)) ||
		task_may_be_locked_out(y, server->proc)) &&
	       workload_awaits(y->sim, g, server->proc, PROXIES_MAX);
}

/* A workload is expected to exit, so weaker signs suffice. In a run with results, it may be done. */
static enum dead_end weigh(struct sim *s, const struct vertex *v, enum dead_end end)
{
	const bool has_results = s->sdk->ops.counts.ok || sdk_evaluated_property(s) || stage_any_passed(s);

	if (end == DEAD_END_POSSIBLE && stage_awaits_end(s, sim_node_of(s, v->proc)))
		end = DEAD_END_UNLESS_DONE;
	if (may_have_lost_message(s, v->proc) &&
	    (end < DEAD_END_LIKELY || (end < DEAD_END_CERTAIN && takes_messages(v))))
		return MIN(end, DEAD_END_POSSIBLE);
	return end == DEAD_END_UNLESS_DONE && has_results ? DEAD_END_POSSIBLE : end;
}

static const struct proc *stuck_in_dead_end(struct survey *y, enum verdict_class *cls)
{
	const bool has_warned = y->nwarnings;
	enum dead_end worst = DEAD_END_POSSIBLE, *ends;
	const struct proc *found = NULL;
	struct wait_graph g;

	wait_graph_build(y->sim, &y->all, &g);
	ends = dead_ends(y->sim, &g, &y->all);
	for (size_t i = 0; i < g.n; i++)
		if (holds_up_workload(y, &g, &g.v[i], ends[i]))
			ends[i] = DEAD_END_LIKELY;
	for (size_t i = 0; i < g.n; i++) {
		const struct blocked_thread *last = last_waiter(&y->all, g.v[i].proc);
		const enum dead_end end = last ? weigh(y->sim, &g.v[i], ends[i]) : DEAD_END_NONE;

		if (end > worst) {
			worst = end;
			found = g.v[i].proc;
		} else if (end == DEAD_END_POSSIBLE && !has_warned) {
			warn(y, last);
		}
	}
	free(ends);
	wait_graph_clear(&g);
	*cls = worst == DEAD_END_CERTAIN ? CLASS_DEADLOCK : CLASS_HANG;
	return found;
}

/* Idle workers that poll memory look the same, so this is no verdict. */
static void warn_of_spinners(struct survey *y)
{
	struct sim *s = y->sim;
	struct blocked all;

	if (!spin_waiters(s) ||
	    s->kern.clock.len != spin_waiters(s) + net_idle_timers(s->net) + net_closing_timers(s->net) ||
	    !spinners_are_stuck(s))
		return;
	blocked_collect(s, NULL, &all);
	for (const struct blocked_thread *b = all.v; b < all.v + all.n; b++)
		if (!b->off_thread && timer_armed(&b->thread->deadline))
			warn(y, b);
	blocked_clear(&all);
}

static bool waits_for_end_of(const struct blocked_thread *b, const struct proc *child)
{
	return b->thread->proc == child->parent &&
	       (thread_wait_kind(b->thread) == WAIT_CHILD || blocked_is_inside(b, "ProcessImpl\\.waitFor$"));
}

static void fail(const struct survey *y, const struct proc *p, enum verdict_class cls)
{
	struct sim *s = y->sim;
	struct blocked all;

	blocked_collect(s, y->is_still ? NULL : p, &all);
	report_blocked(s, &all);
	for (size_t i = 0; i < all.n; i++)
		all.v[i].is_bystander = all.v[i].thread->proc != p && !waits_for_end_of(&all.v[i], p);
	if (cls == CLASS_HANG)
		sim_hint(
			s,
			"nothing is left to end this wait; if the program waits on purpose, let it exit or sleep instead");
	s->deadlock = deadlock_symptom(s, cls == CLASS_HANG ? "blocked" : "deadlock", all.v, all.n);
	sim_verdict(s, cls, "%s is stuck at the end of the duration", sim_node_of(s, p)->name);
	blocked_clear(&all);
}

void horizon_check(struct sim *s)
{
	struct survey y = {.sim = s};
	enum verdict_class cls = CLASS_DEADLOCK;
	const struct proc *stuck;

	if (!s->cfg->checks_horizon || s->finished || s->decided)
		return;
	survey_take(&y);
	warn_of_spinners(&y);
	stuck = stuck_at_lock(&y);
	if (!stuck && y.is_still)
		stuck = stuck_in_dead_end(&y, &cls);
	if (stuck)
		fail(&y, stuck, cls);
	else if (y.nwarnings)
		buf_adds(&s->res->warnings, y.warnings.data);
	buf_clear(&y.warnings);
	blocked_clear(&y.all);
	free(y.dormant);
}
