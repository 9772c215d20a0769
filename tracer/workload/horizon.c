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
#include "tracer/debug/sealed.h"
#include "tracer/fault/fault.h"
#include "tracer/preempt/yield.h"
#include "tracer/workload/sdk.h"
#include "tracer/workload/stage.h"

#include <stdlib.h>
#include <sys/syscall.h>

enum { WARNINGS_MAX = 3, FRAMES_SHOWN = 2, CHEAP_THREADS_MAX = 32 };

struct survey {
	struct sim *sim;
	const struct proc **dormant;
	size_t ndormant;
	const struct proc **sealed; /* of the nodes that will not run again, while others do */
	size_t nsealed;
	bool is_still;      /* no program will run again */
	struct blocked all; /* the stacks that were taken so far */
	struct buf warnings;
	unsigned nwarnings;
};

static bool is_among(const struct proc *p, const struct proc **procs, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (procs[i] == p)
			return true;
	return false;
}

static bool is_checked(const struct survey *y, const struct proc *p)
{
	return y->is_still || is_among(p, y->sealed, y->nsealed);
}

static bool only_rests(const struct proc *p)
{
	list_each(th, &p->threads, struct thread, in_proc)
		if (!thread_rests(th))
			return false;
	return true;
}

/* A node that only sleeps is not worth its stacks. */
static void add_if_sealed(struct survey *y, const struct node *node)
{
	const size_t before = y->nsealed;
	bool rests = true;

	list_each(p, &y->sim->kern.proc_list, struct proc, in_kern) {
		if (list_empty(&p->threads) || sim_node_of(y->sim, p) != node)
			continue;
		if (!is_among(p, y->dormant, y->ndormant) || !proc_is_sealed(y->sim, p)) {
			y->nsealed = before;
			return;
		}
		ARRAY_APPEND(y->sealed, y->nsealed, p);
		rests &= only_rests(p);
	}
	if (rests)
		y->nsealed = before;
}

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
	for (unsigned i = 0; !y->is_still && i < s->nnodes; i++)
		add_if_sealed(y, s->nodes[i]);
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

static bool carries_own_request(const struct proc *p, const struct sock *sock)
{
	for (unsigned fd = 0; fd < p->fds->cap; fd++) {
		const struct sock *other = connection_at(p, fd);

		if (other && socks_are_connected(sock, other) &&
		    (sock->dialogue.unanswered || other->dialogue.unanswered))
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

/* While a process can still be woken, stacks can only give a warning, so they must be cheap. */
static bool is_worth_stacks(const struct proc *p)
{
	list_each(th, &p->threads, struct thread, in_proc)
		if (thread_task(th)->call.nr == SYS_futex)
			return p->nthreads <= CHEAP_THREADS_MAX;
	return false;
}

static void move_stacks(struct blocked *from, struct blocked *to)
{
	for (size_t i = 0; i < from->n; i++)
		ARRAY_APPEND(to->v, to->n, from->v[i]);
	free(from->v);
}

static bool is_stuck_at_lock(struct survey *y, const struct proc *p)
{
	const struct blocked_thread *waiter = NULL;
	struct blocked own;
	bool is_stuck;

	if (!is_checked(y, p) && !is_worth_stacks(p))
		return false;
	blocked_collect(y->sim, p, &own);
	is_stuck = deadlock_of_locks(y->sim, &own, &waiter) == NOT_IDLE && deadlock_is_private(waiter) &&
		   is_checked(y, p) && !fault_explains_lock(y->sim, &own, waiter);
	if (waiter)
		warn(y, waiter);
	move_stacks(&own, &y->all);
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

/* Returns a new array: for each vertex, whether a workload waits for its reply, directly or through other servers. */
static bool *awaited_by_workloads(struct sim *s, const struct wait_graph *g)
{
	bool *awaited = xnewn(bool, g->n + 1);
	size_t *clients = NULL, n = 0;

	for (size_t i = 0; i < g->n; i++)
		if (stage_awaits_end(s, sim_node_of(s, g->v[i].proc)))
			ARRAY_APPEND(clients, n, i);
	for (size_t next = 0; next < n; next++) {
		for (size_t i = 0; i < g->n; i++) {
			if (awaited[i] || !vertex_awaits_reply_of(&g->v[clients[next]], g->v[i].proc))
				continue;
			awaited[i] = true;
			ARRAY_APPEND(clients, n, i);
		}
	}
	free(clients);
	return awaited;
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
static void blame_awaited_servers(const struct survey *y, const struct wait_graph *g, enum dead_end *ends)
{
	bool *awaited = awaited_by_workloads(y->sim, g);

	for (size_t i = 0; i < g->n; i++) {
		if (!awaited[i] || !g->v[i].serves || ends[i] > DEAD_END_POSSIBLE)
			continue;
		if ((ends[i] == DEAD_END_POSSIBLE && !vertex_should_go_on(&g->v[i], &y->all)) ||
		    task_may_be_locked_out(y, g->v[i].proc))
			ends[i] = DEAD_END_LIKELY;
	}
	free(awaited);
}

/* A workload is expected to exit, so weaker signs suffice. In a run with results or timers, it may be done. */
static enum dead_end weigh(const struct survey *y, const struct vertex *v, enum dead_end end)
{
	struct sim *s = y->sim;
	const bool has_results = s->sdk->ops.counts.ok || sdk_evaluated_property(s) || stage_any_passed(s);

	if (end == DEAD_END_POSSIBLE && stage_awaits_end(s, sim_node_of(s, v->proc)))
		end = DEAD_END_UNLESS_DONE;
	if (may_have_lost_message(s, v->proc) &&
	    (end < DEAD_END_LIKELY || (end < DEAD_END_CERTAIN && takes_messages(v))))
		return MIN(end, DEAD_END_POSSIBLE);
	return end == DEAD_END_UNLESS_DONE && (has_results || !y->is_still) ? DEAD_END_POSSIBLE : end;
}

static const struct proc *stuck_in_dead_end(struct survey *y, enum verdict_class *cls)
{
	const bool has_warned = y->nwarnings;
	enum dead_end worst = DEAD_END_POSSIBLE, *ends;
	const struct proc *found = NULL;
	struct wait_graph g;

	wait_graph_build(y->sim, &y->all, &g);
	ends = dead_ends(y->sim, &g, &y->all);
	if (y->is_still && !fault_any_applied(y->sim))
		blame_awaited_servers(y, &g, ends);
	for (size_t i = 0; i < g.n; i++) {
		const struct blocked_thread *last = last_waiter(&y->all, g.v[i].proc);
		const enum dead_end end =
			last && is_checked(y, g.v[i].proc) ? weigh(y, &g.v[i], ends[i]) : DEAD_END_NONE;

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
	struct blocked all, more;

	blocked_collect(s, y->is_still ? NULL : p, &all);
	for (size_t i = 0; i < y->nsealed; i++) {
		if (y->sealed[i] == p || y->sealed[i]->node != p->node)
			continue;
		blocked_collect(s, y->sealed[i], &more);
		move_stacks(&more, &all);
	}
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
	if (!stuck && (y.is_still || y.nsealed))
		stuck = stuck_in_dead_end(&y, &cls);
	if (stuck)
		fail(&y, stuck, cls);
	else if (y.nwarnings)
		buf_adds(&s->res->warnings, y.warnings.data);
	buf_clear(&y.warnings);
	blocked_clear(&y.all);
	free(y.dormant);
	free(y.sealed);
}
