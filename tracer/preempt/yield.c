#include "tracer/preempt/yield.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "kernel/aio/aio.h"
#include "run/result/trace/events.h"
#include "tracer/core/sim.h"
#include "tracer/core/vtime.h"
#include "tracer/preempt/sampling/recurrence.h"
#include "tracer/preempt/state.h"

/*
 * A pure spin: time passes for the thread as if it had gone round for a while, longer each time, so that a wait of any
 * length ends after few looks and at most twice too late.
 */
void dispatch_spin(struct sim *s, struct task *t)
{
	int64_t wait_ns = (int64_t)WAIT_UNIT_NS << MIN(t->preempt->spins, 40u);
	/* The later inspections of one wait are little work: their waits double, so they cannot starve the clock. */
	int64_t work_ns = t->preempt->spins ? 0 : t->preempt->spins_as_before ? WORK_REPEATED_WAIT_NS : WORK_NEW_WAIT_NS;

	/* CPU time is charged when a wait begins, so only the shortest wait may make a timer expire. */
	wait_ns = MAX(wait_ns, aio_thread_spins(t->thread));
	wait_ns = MIN(wait_ns, MAX(cpu_time_left(s, t) - WAIT_UNIT_NS, (int64_t)WAIT_UNIT_NS));
	work_ns = MAX(work_ns, busy_spin_work_ns(s, t->preempt->spin_period));
	hash_event(s, t, UINT32_MAX - 1, absorb_reads(s, t));
	count_reset(s, t);
	preempt_spun(s);
	if (t->preempt->spins)
		s->preempt->moved = s->preempt->moved_before;
	t->preempt->looked = s->turn;
	t->preempt->spins++;
	t->preempt->spinning = true;
	s->preempt->nspinning++;
	handover_wait_begins(&t->preempt->spin_bytes, t->tid);
	go_round(s, t, wait_ns, work_ns, "memory to change (it spins)");
	switch_note(s, t, true, TRACED_SPINS);
}

/* Whether it waits or computes is not known: time passes for it, but never so much at once that timeouts would fire. */
void dispatch_turn(struct sim *s, struct task *t, int64_t work_ns)
{
	enum { TURN_NS_MAX = 10000000 };
	int64_t wait_ns = count_alone(s) ? busy_quantum_ns(t) :
					   MIN((int64_t)WAIT_UNIT_NS << MIN(t->preempt->counted.turns, 30u), (int64_t)TURN_NS_MAX);

	wait_ns = MAX(wait_ns, aio_thread_spins(t->thread));
	hash_event(s, t, UINT32_MAX - 3, absorb_reads(s, t));
	go_round(s, t, wait_ns, work_ns, "its turn (it passed a counting site often)");
	switch_note(s, t, false, TRACED_YIELDS ", time %u without a call,", t->preempt->counted.turns);
}

void dispatch_preempt(struct sim *s, struct task *t, const char *far)
{
	int64_t hold_ns;

	hash_event(s, t, UINT32_MAX - 2, absorb_reads(s, t));
	hold_ns = preempt_hold_ns(s);
	give_way(s, t, hold_ns, "its turn (preempted between calls)");
	sync_preempted(s, t, hold_ns);
	switch_note(s, t, false, TRACED_PREEMPTED " between calls, after %s,", far);
}

/* It has yet to see what the others did last, or its CPU time will make a timer expire. */
static bool may_stop_spinning(const struct sim *s, const struct task *t)
{
	return t->preempt->looked < s->preempt->moved || cpu_time_left(s, t) != VCLOCK_NEVER;
}

bool spinners_are_stuck(struct sim *s)
{
	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		list_each(th, &p->threads, struct thread, in_proc)
			if (thread_task(th)->preempt->spinning && may_stop_spinning(s, thread_task(th)))
				return false;
	return true;
}

void spin_picked(struct sim *s, struct task *t)
{
	s->preempt->moved_before = s->preempt->moved;
	s->preempt->moved = s->turn;
	if (t->preempt->spinning) {
		t->preempt->spinning = false;
		s->preempt->nspinning--;
		handover_wait_ends(&t->preempt->spin_bytes, t->tid);
	}
}

void spin_memory_changed(struct sim *s)
{
	s->preempt->moved = s->turn + 1;
}

unsigned spin_waiters(const struct sim *s)
{
	return s->preempt->nspinning;
}

/* Since its last syscall, the thread was preempted in a loop or has done much of the work that leads to that. */
static bool has_looped(const struct task *t)
{
	for (unsigned i = 0; i < SITE_COUNTERS; i++)
		if (t->preempt->counted.at[i].passes * t->preempt->counted.at[i].each > BUSY_WORK / 8)
			return true;
	return t->preempt->spins || t->preempt->counted.turns;
}

bool yield_hint_timeout(struct sim *s, const struct task *t)
{
	if (!ARCH_X86_CODE)
		return recurrence_hint_timeout(s);
	if (t->exited || (count_alone(s) && cpu_time_left(s, t) == VCLOCK_NEVER) || !has_looped(t))
		return false;
	sim_hint(s, "thread %d loops without a syscall, which is slow under simrun; if it waits, make it sleep or call "
		    "sched_yield(), or raise -timeout", t->thread->tid);
	return true;
}
