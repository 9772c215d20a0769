/* Faults on nodes: crashes, stops, pauses, slowness, unfair scheduling. */
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

#include "base/mem.h"
#include "netsim/net.h"
#include "tracer/process/fail_stop.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>

/* ---- the moment ---- */

enum { NOW };

bool fault_waits(const struct fault *f)
{
	return !f->armed && !fault_spec_by_call(&f->spec) && fault_param_index(f->spec.kind, "moment", 6) >= 0 &&
	       fault_spec_number(&f->spec, "moment") != NOW;
}

void fault_arm(struct faults *fs, struct fault *f, const char *calls, enum fault_moment m)
{
	enum { CALLS_MOST = 12 };
	uint64_t nth = m == FAULT_ANY_MOMENT ? 1 + rng_below(&f->rng, CALLS_MOST) : 1;
	struct err e;

	if (callset_parse(calls, &f->spec.set, &e) < 0)
		BUG("%s", e.msg);
	f->armed = true;
	f->struck = false;
	f->after_call = m == FAULT_AFTER_NEXT || (m == FAULT_ANY_MOMENT && rng_below(&f->rng, 2));
	f->pick = (struct fault_when){.first = nth, .last = nth, .step = 1};
	f->seen = 0;
	fault_watch(fs, f, true);
}

void fault_strikes(struct faults *fs, struct fault *f)
{
	f->struck = true;
	if (f->armed)
		fault_watch(fs, f, false);
}

/* At what others can see of a program: what it sends, writes and makes durable. True: not yet. */
static bool waits_for_write(struct faults *fs, struct fault *f)
{
	if (fault_waits(f)) {
		fault_arm(fs, f, "%write+%sync+sendfile+ftruncate+truncate+rename+renameat+renameat2+link+linkat+unlink+unlinkat",
			  FAULT_ANY_MOMENT);
		return true;
	}
	fault_strikes(fs, f);
	return false;
}

/* ---- crash ---- */

bool fault_can_go_down(const struct node *n)
{
	const struct nodehost *h = node_host(n);

	return n->index && n->up && h->root && h->launch && !h->stopping;
}

static void end_outage(struct faults *fs, struct node *n, bool had_effect)
{
	struct nodehost *h = node_host(n);

	if (!h->away_since_ns || !n->up)
		return;
	if (had_effect)
		h->longest_outage_ns = MAX(h->longest_outage_ns, fault_now(fs) - h->away_since_ns);
	h->away_since_ns = 0;
}

static void kill_node(struct faults *fs, struct fault *f)
{
	fault_did(f, EFFECT_CONNECTIONS_LOST, net_count_node_connections(fs->s->net, f->node, NET_OPEN));
	fault_did(f, EFFECT_PROCESSES_KILLED, node_crash(fs->s, f->node));
	node_host(f->node)->away_since_ns = fault_now(fs);
}

bool fault_crash_start(struct faults *fs, struct fault *f)
{
	if (waits_for_write(fs, f))
		return true;
	if (!fault_can_go_down(f->node))
		return false;
	kill_node(fs, f);
	fault_ends_in(fs, f, fault_spec_number(&f->spec, "downtime"));
	return true;
}

void fault_restart_node(struct faults *fs, struct node *n)
{
	int rc = node_restart(fs->s, n);

	end_outage(fs, n, true);
	if (rc)
		sim_warn(fs->s, "node %s could not be started again: %s", n->name, strerror(-rc));
}

void fault_crash_stop(struct faults *fs, struct fault *f)
{
	fault_restart_node(fs, f->node);
}

int64_t fault_quiet_delay_ns(const struct sim *s)
{
	int64_t delay_ns = 0;

	if (s->faults)
		list_each(f, &s->faults->all, struct fault, link)
			if (f->state == FAULT_ACTIVE && f->spec.delays_quiet && f->node && !f->node->up &&
			    f->ends_ns != VCLOCK_NEVER)
				delay_ns = MAX(delay_ns, f->ends_ns - fault_now(s->faults));
	return delay_ns;
}

/* ---- stop ---- */

enum { STOP_SIGNALLED, STOP_DOWN, STOP_INTERRUPTED }; /* fault.step */

static bool is_stopping(const struct fault *f, const struct node *n)
{
	return f->state == FAULT_ACTIVE && f->node == n && (f->spec.kind->flags & KIND_GRACEFUL) && f->step == STOP_SIGNALLED;
}

static void on_stopped(struct timer *t)
{
	struct fault *f = container_of(t, struct fault, timer);
	struct faults *fs = f->fs;
	const bool has_met_quiet = f->spec.restarts_when_quiet && fs->quiet_until_ns > f->started_ns;

	node_host(f->node)->stopping = false;
	kill_node(fs, f);
	f->step = STOP_DOWN;
	fault_ends_in(fs, f, has_met_quiet ? 0 : fault_spec_number(&f->spec, "downtime"));
}

static void on_grace_over(struct timer *t)
{
	fault_did(container_of(t, struct fault, timer), EFFECT_SIGKILLS, 1);
	on_stopped(t);
}

bool fault_stop_start(struct faults *fs, struct fault *f)
{
	struct nodehost *h = node_host(f->node);
	int64_t grace = fault_spec_number(&f->spec, "grace");

	if (!fault_can_go_down(f->node))
		return false;
	node_keep_files(fs->s, f->node);
	h->stopping = true;
	f->step = STOP_SIGNALLED;
	fault_did(f, EFFECT_SIGNALS_UNHANDLED, !node_terminate(fs->s, f->node));
	if (grace != VCLOCK_NEVER)
		timer_arm(&fs->s->kern.clock, &f->timer, vclock_add(fault_now(fs), grace), on_grace_over);
	return true;
}

void fault_node_down(struct sim *s, struct node *n)
{
	struct faults *fs = s->faults;

	list_each(f, &fs->all, struct fault, link)
		if (is_stopping(f, n)) {
			fault_did(f, EFFECT_PROCESSES_KILLED, 1);
			/* Whatever it left behind goes with it, but not while its end is under way. */
			timer_arm(&s->kern.clock, &f->timer, fault_now(fs), on_stopped);
		}
}

void fault_interrupt_stop(struct faults *fs, struct node *n)
{
	list_each(f, &fs->all, struct fault, link)
		if (is_stopping(f, n) && n->up) {
			fault_did(f, EFFECT_PROCESSES_KILLED, 1); /* without an effect, shrinking would drop it */
			node_host(n)->stopping = false;
			f->step = STOP_INTERRUPTED;
			fault_end(fs, f);
			ENSURE(fault_can_go_down(n));
		}
}

void fault_stop_stop(struct faults *fs, struct fault *f)
{
	if (f->step == STOP_INTERRUPTED)
		return;
	if (f->step == STOP_SIGNALLED) {
		fault_did(f, EFFECT_SIGKILLS, f->node->up);
		node_host(f->node)->stopping = false;
		kill_node(fs, f);
	}
	fault_crash_stop(fs, f);
}

/* ---- pauses ---- */

static bool hold(struct faults *fs, struct fault *f, struct thread *t)
{
	if (t->held || t->state == THREAD_DEAD || t->proc->doomed)
		return false;
	thread_hold(&fs->s->kern, t, &f->effect[EFFECT_TURNS_HELD]);
	return true;
}

bool fault_pause_start(struct faults *fs, struct fault *f)
{
	bool any = false;

	if (waits_for_write(fs, f))
		return true;
	if (!f->node->up)
		return false;
	list_each(p, &fs->s->kern.proc_list, struct proc, in_kern)
		if (sim_node_of(fs->s, p) == f->node)
			list_each(t, &p->threads, struct thread, in_proc)
				any |= hold(fs, f, t);
	if (any && (f->spec.kind->flags & KIND_DOWN))
		node_host(f->node)->away_since_ns = fault_now(fs);
	return any;
}

void fault_pause_stop(struct faults *fs, struct fault *f)
{
	if (f->spec.kind->flags & KIND_DOWN) {
		end_outage(fs, f->node, f->effect[EFFECT_TURNS_HELD] > 0);
		fail_stop_note_pause(f->node, f->started_ns);
	}
	list_each(p, &fs->s->kern.proc_list, struct proc, in_kern)
		list_each(t, &p->threads, struct thread, in_proc)
			if (t->held == &f->effect[EFFECT_TURNS_HELD])
				thread_release(&fs->s->kern, t);
}

/* The thread that made the call; else one of the node, drawn. */
static struct thread *thread_of(struct faults *fs, struct fault *f)
{
	struct thread *found = f->caller_tid ? thread_find(&fs->s->kern, f->caller_tid) : NULL;
	uint64_t n = 0;

	if (found && sim_node_of(fs->s, found->proc) == f->node)
		return found;
	found = NULL;
	list_each(p, &fs->s->kern.proc_list, struct proc, in_kern)
		if (sim_node_of(fs->s, p) == f->node)
			list_each(t, &p->threads, struct thread, in_proc)
				if (!rng_below(&f->rng, ++n))
					found = t;
	return found;
}

bool fault_pause_thread_start(struct faults *fs, struct fault *f)
{
	struct thread *t;

	if (waits_for_write(fs, f))
		return true;
	t = thread_of(fs, f);
	return t && hold(fs, f, t);
}

/* ---- slowness ---- */

bool fault_slow_start(struct faults *fs, struct fault *f)
{
	struct nodehost *h = node_host(f->node);

	if (h->slow)
		return false;
	h->slow = f;
	return true;
}

void fault_slow_stop(struct faults *fs, struct fault *f)
{
	node_host(f->node)->slow = NULL;
}

int64_t fault_slowness(struct sim *s, const struct proc *p)
{
	struct fault *f = node_host(sim_node_of(s, p))->slow;

	if (!f)
		return 0;
	fault_did(f, EFFECT_CALLS_DELAYED, 1);
	return fault_spec_number(&f->spec, "each");
}

/* ---- unfairness ---- */

bool fault_unfair_start(struct faults *fs, struct fault *f)
{
	struct sched *sched = &fs->s->kern.sched;
	int64_t share = fault_spec_number(&f->spec, "share");

	if (sched->passed)
		return false;
	sched->passed = &f->effect[EFFECT_PICKS_PASSED];
	list_each(p, &fs->s->kern.proc_list, struct proc, in_kern)
		list_each(t, &p->threads, struct thread, in_proc)
			t->run.low = fault_takes_part(fs, sim_node_of(fs->s, p), f->spec.kind) &&
				     (int64_t)rng_below(&f->rng, 1000000) < share;
	return true;
}

void fault_unfair_stop(struct faults *fs, struct fault *f)
{
	fs->s->kern.sched.passed = NULL;
	list_each(p, &fs->s->kern.proc_list, struct proc, in_kern)
		list_each(t, &p->threads, struct thread, in_proc)
			t->run.low = false;
}
