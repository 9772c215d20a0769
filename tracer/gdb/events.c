/*
 * Decides at each event whether the plan stops there.
 *
 * A time slice has three kinds of events: the thread arrives at an instruction, has executed one, or gets a signal.
 * They occur in the same order whether the thread runs freely or is single-stepped, by gdb or by simrun. That is what
 * makes a count of events a position.
 */
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/waiting.h"
#include "tracer/gdb/gdb.h"
#include "tracer/gdb/state.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

/* Ctrl-C waits this long for the time slice to end, because only then is the position known. */
enum { INTERRUPT_PATIENCE_TICKS = 20 };

static int slice_tid(const struct gdb *g)
{
	return g->slice.task ? g->slice.task->thread->tid : 0;
}

/* ---- the plan ---- */

static const struct debug_leg *current_leg(const struct gdb *g)
{
	bool in_goal = g->plan.mode == DEBUG_SEEK && g->moment == g->plan.moment && g->slice.task;

	return in_goal && g->leg < g->plan.nlegs ? &g->legs[g->leg] : NULL;
}

static bool on_trail(const struct gdb *g)
{
	return g->plan.trail && current_leg(g) && g->leg + 1 == g->plan.nlegs;
}

static bool reports_thread(const struct gdb *g, int tid)
{
	return !g->plan.only_tid || g->plan.only_tid == tid;
}

bool events_need_steps(const struct gdb *g)
{
	const struct debug_leg *leg = current_leg(g);

	return g->slice.breaking_in || on_trail(g) || (leg && leg->kind == DEBUG_STEP) ||
	       (g->plan.mode == DEBUG_RUN && g->plan.step_tid == slice_tid(g));
}

bool events_counting(const struct gdb *g)
{
	return current_leg(g) && current_leg(g)->kind != DEBUG_END;
}

static void select_points(struct gdb *g, int tid)
{
	for (uint32_t i = 0; i < g->plan.npoints; i++) {
		g->points[i].on = g->plan.program == g->followed.program && reports_thread(g, tid);
		g->points[i].hits = 0;
	}
	g->points[g->plan.npoints].on = false;
}

static void set_point(struct gdb *g, struct point *p, const struct debug_point *def)
{
	free(p->value);
	*p = (struct point){.def = *def};
	if (def->kind == DEBUG_CHANGE) {
		p->value = xmalloc(def->length);
		traps_watch_triggered(g, p);
	}
}

void events_load_plan(struct gdb *g, const struct buf *data)
{
	const struct debug_point *defs = (const void *)(data->data + sizeof g->plan);

	for (uint32_t i = 0; g->points && i <= g->plan.npoints; i++)
		free(g->points[i].value);
	free(g->points);
	free(g->legs);
	memcpy(&g->plan, data->data, sizeof g->plan);
	g->points = xnewn(struct point, g->plan.npoints + 1);
	for (uint32_t i = 0; i < g->plan.npoints; i++)
		set_point(g, &g->points[i], &defs[i]);
	g->legs = xnewn(struct debug_leg, g->plan.nlegs + 1);
	memcpy(g->legs, defs + g->plan.npoints, g->plan.nlegs * sizeof *g->legs);
	g->leg = 0;
	g->leg_progress = g->slice.steps = g->slice.signals = 0;
	g->interrupted = g->slice.breaking_in = false;
	g->step_begun = g->slice.task && g->at_arrival && g->plan.step_tid == slice_tid(g);
	select_points(g, slice_tid(g));
	g->sim->echo[0].fd = g->plan.quiet ? -1 : g->cfg.guest_out;
	g->sim->echo[1].fd = g->plan.quiet ? -1 : g->cfg.guest_err;
}

/* ---- stops ---- */

/* The thread that a stop outside of a time slice is reported for. */
static int likely_thread(const struct gdb *g)
{
	const struct task *last = g->sim->current, *first = follow_task(g, 0);

	if (g->slice.task)
		return slice_tid(g);
	if (g->plan.only_tid && follow_task(g, g->plan.only_tid))
		return g->plan.only_tid;
	if (last && last->thread->proc == g->followed.proc && !last->exited)
		return last->thread->tid;
	return first ? first->thread->tid : 0;
}

static void stop_thread(struct gdb *g, enum debug_reason reason, int tid, struct debug_leg leg)
{
	struct debug_stop *st = &g->stop;
	const struct proc *p = g->followed.proc;
	pid_t observed = pt_observer.tid;

	st->reason = tid ? reason : DEBUG_NO_PROCESS;
	st->pid = p ? p->pid : 0;
	st->tid = tid;
	st->exit_status = p && p->doomed ? p->exit_status : g->followed.exit_status;
	if (p && p->doomed && WIFSIGNALED(p->exit_status))
		st->signal = WTERMSIG(p->exit_status);
	st->moment = g->moment;
	st->slice_tid = slice_tid(g);
	st->leg = leg;
	st->uncounted = g->slice.breaking_in;
	g->has_stopped = true;
	pt_observer.tid = 0;
	serve_send_stop(g);
	serve_requests(g);
	/* gdb has read its registers, which took it out of its notification. */
	if (!g->quit && g->slice.task && g->slice.task->held)
		waiting_return(g->sim, g->slice.task);
	pt_observer.tid = observed;
}

static void stop(struct gdb *g, enum debug_reason reason, struct debug_leg leg)
{
	stop_thread(g, reason, likely_thread(g), leg);
}

static const struct debug_leg NO_LEG = {0};

static struct debug_leg leg_to(const struct point *p)
{
	return (struct debug_leg){p->def.kind, p->def.length, p->def.address, p->hits};
}

static struct debug_leg steps_so_far(const struct gdb *g)
{
	return (struct debug_leg){.kind = DEBUG_STEP, .count = g->slice.steps};
}

static void stop_at_hit(struct gdb *g, const struct point *p, struct debug_leg leg)
{
	g->stop.point = leg_to(p);
	stop(g, DEBUG_HIT, leg);
}

/* Returns whether the session has sent something since the last tick: while a plan runs, that is Ctrl-C. */
static bool link_readable(struct gdb *g)
{
	struct pollfd link = {.fd = g->link, .events = POLLIN};

	if (g->polled_tick == sim_ticks())
		return false;
	g->polled_tick = sim_ticks();
	return poll(&link, 1, 0) == 1;
}

static void note_interrupt(struct gdb *g)
{
	if (g->plan.mode == DEBUG_RUN && !g->interrupted && link_readable(g)) {
		g->interrupted = true;
		g->interrupt_tick = sim_ticks();
	}
}

void events_poll_interrupt(struct gdb *g)
{
	struct sim *s = g->sim;

	note_interrupt(g);
	if (!g->interrupted || !g->followed.proc || sim_ticks() - g->interrupt_tick < INTERRUPT_PATIENCE_TICKS)
		return;
	if (!g->slice.task) {
		/* Another process computes. It may go on until its next syscall. */
		stop(g, DEBUG_INTERRUPTED, NO_LEG);
		return;
	}
	g->slice.breaking_in = true;
	if (g->slice.running && !s->interrupt_wanted && !ptrace(PTRACE_INTERRUPT, g->slice.task->tid, 0, 0))
		s->interrupt_wanted = true;
}

/* ---- seeking ---- */

static void add_to_trail(struct gdb *g, struct debug_leg leg)
{
	struct debug_stop *st = &g->stop;

	if (st->ntrail == DEBUG_TRAIL_MAX) {
		st->ntrail /= 2;
		memcpy(st->trail, st->trail + st->ntrail, st->ntrail * sizeof *st->trail);
	}
	st->trail[st->ntrail++] = leg;
}

static void note_arrival_on_trail(struct gdb *g, uint64_t pc)
{
	uintptr_t count = (uintptr_t)map_get(&g->trail_counts, pc) + 1;

	map_put(&g->trail_counts, pc, (void *)count);
	add_to_trail(g, (struct debug_leg){.kind = DEBUG_BREAK, .address = pc, .count = count});
}

/* Prepares the current leg, or stops if there is none left. */
static void begin_leg(struct gdb *g)
{
	const struct debug_leg *leg = current_leg(g);
	struct point *p = &g->points[g->plan.npoints];

	g->leg_progress = 0;
	p->on = false;
	if (!leg) {
		g->stop.missed = g->leg < g->plan.nlegs;
		stop(g, DEBUG_ARRIVED, NO_LEG);
		return;
	}
	if (leg->kind <= DEBUG_ACCESS) {
		set_point(g, p,
			  &(struct debug_point){.kind = leg->kind, .length = leg->length, .address = leg->address});
		p->on = true;
	}
	if (on_trail(g) && g->at_arrival)
		add_to_trail(g, NO_LEG);
}

/* Counts an event for the current leg. True: that was the last event of the last leg. */
static bool reaches_goal(struct gdb *g, bool matches)
{
	if (!matches || ++g->leg_progress < g->legs[g->leg].count)
		return false;
	return g->leg + 1 == g->plan.nlegs;
}

static void next_leg_if_done(struct gdb *g)
{
	if (current_leg(g) && g->leg_progress == current_leg(g)->count) {
		g->leg++;
		begin_leg(g);
	}
}

static void remember_hit(struct gdb *g, const struct point *p)
{
	g->stop.hit = (struct debug_hit){g->moment, leg_to(p), slice_tid(g), leg_to(p)};
}

/* ---- events in a time slice ---- */

static const struct point *breakpoint_hit(struct gdb *g, const struct regs *r)
{
	const struct point *hit = NULL;

	for (struct point *p = g->points; p < g->points + g->plan.npoints; p++) {
		if (!p->on || p->def.kind != DEBUG_BREAK || p->def.address != r->pc)
			continue;
		p->hits++;
		if (condition_holds(g, &p->def, r))
			hit = p;
	}
	return hit;
}

static const struct point *watchpoint_hit(struct gdb *g)
{
	const struct point *hit = NULL;

	for (struct point *p = g->points; p < g->points + g->plan.npoints; p++)
		if (p->on && p->def.kind != DEBUG_BREAK && traps_watch_triggered(g, p)) {
			p->hits++;
			hit = p;
		}
	return hit;
}

void event_arrival(struct gdb *g, const struct regs *r)
{
	const struct debug_leg *leg = current_leg(g);
	const struct point *hit = breakpoint_hit(g, r);
	bool stepping = g->plan.step_tid == slice_tid(g);

	g->at_arrival = true;
	g->slice.steps++;
	if (g->plan.mode == DEBUG_SEEK) {
		bool matches = leg && (leg->kind == DEBUG_STEP || (leg->kind == DEBUG_BREAK && leg->address == r->pc));

		if (!reaches_goal(g, matches)) {
			if (hit)
				remember_hit(g, hit);
			if (on_trail(g))
				note_arrival_on_trail(g, r->pc);
		}
		next_leg_if_done(g);
	} else if (stepping && g->step_begun) {
		stop(g, DEBUG_STEPPED, steps_so_far(g));
	} else if (hit) {
		stop_at_hit(g, hit, leg_to(hit));
	} else if (g->slice.breaking_in) {
		stop(g, DEBUG_INTERRUPTED, NO_LEG);
	} else if (stepping) {
		g->step_begun = true;
	}
}

void event_executed(struct gdb *g, bool check_watchpoints)
{
	const struct debug_leg *leg = current_leg(g);
	const struct point *hit = check_watchpoints ? watchpoint_hit(g) : NULL;
	struct point *own = &g->points[g->plan.npoints];

	g->at_arrival = false;
	g->slice.steps++;
	if (g->plan.mode == DEBUG_SEEK) {
		bool watched =
			check_watchpoints && own->on && own->def.kind != DEBUG_BREAK && traps_watch_triggered(g, own);

		if (hit)
			remember_hit(g, hit);
		reaches_goal(g, leg && (leg->kind == DEBUG_STEP || watched));
		next_leg_if_done(g);
	} else if (hit) {
		stop_at_hit(g, hit, leg_to(hit));
	} else if (g->plan.step_tid == slice_tid(g)) {
		/* At once: if the thread is preempted here, others must not run while gdb steps over a breakpoint. */
		stop(g, DEBUG_STEPPED, steps_so_far(g));
	}
}

bool gdb_signal(struct sim *s, struct task *t, int sig)
{
	struct gdb *g = s->gdb;
	bool stepping = g->plan.step_tid == t->thread->tid;
	bool passed = g->plan.passed_signals & K_SIGBIT(sig);

	if (t != g->slice.task || g->quit)
		return !g->quit;
	g->at_arrival = false;
	g->slice.signals++;
	if (g->plan.mode == DEBUG_SEEK) {
		reaches_goal(g, current_leg(g) && current_leg(g)->kind == DEBUG_SIGNAL);
		next_leg_if_done(g);
	} else if (g->plan.mode == DEBUG_RUN && reports_thread(g, t->thread->tid) && (stepping || !passed)) {
		g->stop.signal = sig;
		stop(g, DEBUG_SIGNALLED, (struct debug_leg){.kind = DEBUG_SIGNAL, .count = g->slice.signals});
	}
	/* A step ends at the first instruction of the handler. */
	g->step_begun |= g->plan.step_tid == t->thread->tid;
	return !g->quit && !t->exited;
}

/* ---- moments ---- */

/* A syscall of thread t, or another process, may have changed watched memory. */
static const struct point *watchpoint_hit_outside(struct gdb *g, const struct task *t)
{
	const struct point *hit;
	uint64_t own;

	if (!t || t->thread->proc != g->followed.proc)
		return NULL;
	select_points(g, t->thread->tid);
	hit = watchpoint_hit(g);
	select_points(g, t->thread->tid);
	if (!hit || g->plan.mode != DEBUG_SEEK)
		return hit;
	/* The old value was last seen at the thread's syscall instruction, unless that would skip another hit. */
	own = follow_record(g, t)->slice;
	g->stop.hit = own && own >= g->stop.hit.moment
			      ? (struct debug_hit){.moment = own, .tid = t->thread->tid}
			      : (struct debug_hit){.moment = g->last_slice, .tid = g->last_tid};
	g->stop.hit.leg = (struct debug_leg){.kind = DEBUG_END, .count = 1};
	g->stop.hit.point = leg_to(hit);
	return hit;
}

/* Returns whether the moment needs no further attention, because the plan is not DEBUG_RUN or has stopped here. */
static bool next_moment(struct gdb *g, struct task *t, bool slice)
{
	const struct point *hit;
	bool executed;

	gdb_slice_ends(g->sim);
	g->moment++;
	g->at_arrival = false;
	if (g->quit || g->plan.mode == DEBUG_LOCATE || g->plan.mode == DEBUG_FINISH)
		return true;
	executed = follow_update(g, t ? t->thread->proc : NULL);
	hit = watchpoint_hit_outside(g, t);
	if (slice && t && t->thread->proc == g->followed.proc)
		execute_begin(g, t);
	if (g->plan.mode == DEBUG_SEEK) {
		if (g->moment == g->plan.moment) {
			begin_leg(g);
		} else if (g->moment > g->plan.moment) {
			g->stop.missed = !g->plan.nlegs || g->legs[g->leg].kind != DEBUG_END;
			stop(g, DEBUG_ARRIVED, NO_LEG);
		}
		return true;
	}
	if (executed)
		stop(g, DEBUG_EXECUTED, NO_LEG);
	else if (hit)
		stop_at_hit(g, hit, NO_LEG);
	return executed || hit;
}

static void locate(struct gdb *g, struct proc *p, bool at_last_thread)
{
	if (p) {
		follow_adopt(g, p);
		g->followed.anchored = true;
	}
	if (p && !at_last_thread && follow_task(g, 0))
		stop_thread(g, DEBUG_ARRIVED, follow_task(g, 0)->thread->tid, NO_LEG);
	else
		stop(g, DEBUG_ARRIVED, NO_LEG);
}

void gdb_between_steps(struct sim *s, bool until)
{
	struct gdb *g = s->gdb;
	bool by_event = s->event_seen, locating = g->plan.mode == DEBUG_LOCATE;
	bool at_start = locating && g->cfg.gdb_start && !g->cfg.until_ns && !g->cfg.until_event;
	bool settled;

	if (until) { /* the run goes on from here */
		g->cfg.until_ns = 0;
		g->cfg.until_event = NULL;
		s->event_seen = s->has_until_event = false;
	}
	settled = next_moment(g, s->current, false);
	if (locating && !g->quit && (until || (at_start && follow_choose(g))))
		locate(g, follow_choose(g), by_event);
	if (settled || !g->followed.proc)
		return;
	note_interrupt(g);
	if (g->interrupted)
		stop(g, DEBUG_INTERRUPTED, NO_LEG);
	else if (g->plan.step_tid && !follow_task(g, g->plan.step_tid))
		stop(g, DEBUG_THREAD_GONE, NO_LEG);
}

bool gdb_slice_begins(struct sim *s, struct task *t)
{
	struct gdb *g = s->gdb;
	struct thread_record *record;

	next_moment(g, t, true);
	record = follow_record(g, t);
	record->earlier_slice = record->slice;
	record->slice = g->moment;
	if (g->slice.task) {
		g->last_slice = g->moment;
		g->last_tid = t->thread->tid;
	}
	return !g->quit && !t->exited;
}

void gdb_process_ends(struct sim *s, struct proc *p)
{
	struct gdb *g = s->gdb;
	bool settled = next_moment(g, NULL, false);

	if (g->plan.mode == DEBUG_LOCATE)
		follow_note_end(g, p);
	if (p != g->followed.proc)
		return;
	if (!settled && follow_task(g, 0))
		stop(g, DEBUG_EXITING, NO_LEG);
	g->followed.exit_status = p->exit_status;
	follow_drop(g);
}

void gdb_run_ends(struct sim *s)
{
	struct gdb *g = s->gdb;
	enum debug_mode mode = g->plan.mode;

	g->stop.run_over = true;
	g->stop.until_missed = g->cfg.until_ns || g->cfg.until_event;
	if (g->quit || mode == DEBUG_FINISH || s->res->branch.abandoned)
		return;
	if (mode == DEBUG_SEEK && g->plan.moment > g->moment + 1)
		g->plan.moment = g->moment; /* the next moment reports that it was missed */
	if (!next_moment(g, NULL, false))
		stop(g, DEBUG_RUN_OVER, NO_LEG);
	else if (mode == DEBUG_LOCATE)
		locate(g, follow_choose(g), true);
}

uint64_t gdb_snapshot_moment(const struct sim *s)
{
	const struct gdb *g = s->gdb;

	return g->plan.mode == DEBUG_SEEK && !g->has_stopped && !g->slice.task ? g->moment : 0;
}

void gdb_branched(struct sim *s)
{
	struct gdb *g = s->gdb;

	g->cfg = *s->cfg;
	s->cfg = &g->cfg;
	g->stop.hit.moment = 0;
	g->stop.since = g->moment;
	if (g->followed.mem >= 0)
		close(g->followed.mem);
	g->followed.mem = follow_task(g, 0) ? gm_poke_open(follow_task(g, 0)->tid, s->host_proc) : -1;
	serve_requests(g);
}

void gdb_begin(struct sim *s)
{
	struct gdb *g;

	if (!s->cfg->debug)
		return;
	g = s->gdb = xnew(struct gdb);
	g->sim = s;
	g->cfg = *s->cfg;
	/* Traps inflate a thread's CPU time, and the recorded run has found all the sites that it needs. */
	g->cfg.find_sites = false;
	s->cfg = &g->cfg;
	g->link = g->cfg.debug->fd;
	g->followed.mem = -1;
	memcpy(g->followed.exe, g->cfg.debug->exe, sizeof g->followed.exe);
	serve_requests(g);
}
