#include "tracer/preempt/watchdog.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/debug/report.h"
#include "tracer/preempt/sampling/recurrence.h"
#include "tracer/preempt/spin.h"
#include "tracer/preempt/state.h"
#include "tracer/preempt/wait_proof.h"
#include "tracer/preempt/wait_site.h"
#include "tracer/preempt/yield.h"

#include <signal.h>
#include <sys/ptrace.h>

enum {
	/* The first look at a thread that makes no call comes soon and is short; each next one comes and takes twice as long. */
	SPIN_TICKS = 1,
	SPIN_STEPS_FIRST = 64,
	SPIN_STEPS = 512,
	SPIN_STEPS_MAX = 1 << 16,
	/* No look may take more than 1/8 of the time since the last: a step costs 3 us on some machines, 40 us on others. */
	SPIN_SHARE = 8,
	/* Processor time without a call after which a place is looked for at which a thread can be counted, if others could
	 * run. Whether it waits is not decided by time: count.h. */
	WAIT_MS = 400,
	/* The same of one that is not known to wait. On no machine 2^34 instructions take less: count.h. */
	MAY_COMPUTE_MS = 800,
	WAIT_TICKS = 5, /* it is asked for this often */
	/* The same of one that cannot be counted and is not known to wait: then it is taken to wait after all, and the run is
	 * not repeatable. */
	UNSERVED_MS = 10000,

	/* From time model 2 on, these replace MAY_COMPUTE_MS and WAIT_TICKS: see busy.h. */
	ASK_TICKS = 2,
	LATE_MS = 40,      /* the CPU time is first read one ASK_TICKS late, and last read at most as late */
	GLANCE_MS = 50,    /* then a short inspection shows how soon the loop can have done BUSY_WORK */
	GLANCE_STEPS = 512,
	PASSES_MIN = 4096, /* in ASK_TICKS; a site that is passed less often may not be in the thread's loop */
};

/* How many instructions the next look may step. */
static unsigned spin_budget(const struct sim *s)
{
	unsigned looks = s->preempt->watch.looks, steps = looks ? SPIN_STEPS << MIN(looks - 1, 7u) : SPIN_STEPS_FIRST;

	/* A spin loop that a counter does not recognise must not be recognised here, or the two would race. */
	if (busy_has_one_rule(s) && s->preempt->watch.counted)
		steps = MIN(steps, (unsigned)BUSY_SPIN_STEPS);
	return MIN(MAX(steps, 4 * s->preempt->spin_period), (unsigned)SPIN_STEPS_MAX);
}

/* How long after the last look the next one comes, in ticks. */
static uint64_t spin_pause(const struct sim *s)
{
	uint64_t cost = s->preempt->spin_steps ? spin_budget(s) * s->preempt->spin_ticks / s->preempt->spin_steps : 0;
	uint64_t pause = (uint64_t)SPIN_TICKS << MIN(s->preempt->watch.looks, 10u);

	if (s->preempt->watch.looks)
		return MAX(pause, SPIN_SHARE * cost);
	return s->current->preempt->spins_as_before ? 0 : pause; /* it has probably returned to that spin loop */
}

/* It has used much time without a call while others could run. Processor time: other load on the machine does not count. */
static bool waits_long(struct sim *s, struct task *t)
{
	struct watch *w = &s->preempt->watch;
	const int64_t now_ms = task_cpu_ms(t);

	w->counted = count_moves(s, t, busy_has_one_rule(s) ? PASSES_MIN : 1);
	if (w->counted || !w->patience_ms) { /* one that is counted already has all the time */
		w->began_ms = w->cpu_ms = now_ms;
		w->patience_ms = busy_has_one_rule(s) ? GLANCE_MS : WAIT_MS;
	}
	return s->cfg->find_sites && count_matters(s, t) && now_ms - w->cpu_ms >= w->patience_ms;
}

/* No place to count at is left: it gives way where it happens to stand, and the run cannot be repeated. */
static void give_way_anywhere(struct sim *s, struct task *t)
{
	t->park = PARK_STOP; /* first: a backtrace of one that runs waits for it to stop */
	if (!s->unrepeatable)
		report_backtrace(s, t, &s->res->details);
	s->unrepeatable = true;
	sim_warn(s, "nondeterministic: thread %d of process %d (%s) spins in a loop that cannot be counted", t->thread->tid,
		 t->thread->proc->pid, t->thread->comm);
	t->preempt->counted.turns++;
	t->steppable = true;
	dispatch_turn(s, t, 0);
}

/* CPU time until the inspected loop could have done so much work that it must be preempted. */
static int64_t time_left_ms(struct sim *s, const struct task *t, const struct wait_proof *p)
{
	const int64_t used_ms = task_cpu_ms(t) - s->preempt->watch.began_ms;
	int64_t soonest_ms = BUSY_SOONEST_MS;

	if (p->waits)
		return 0;
	if (!busy_has_one_rule(s))
		return used_ms < MAY_COMPUTE_MS ? WAIT_MS : 0;
	if (t->preempt->counted.between_tiers)
		return soonest_ms / BUSY_TIER_DIVISOR - LATE_MS - used_ms;
	if (!p->status && task_in_file_code(s, t))
		soonest_ms *= BUSY_FILE_FACTOR;
	if (p->work)
		soonest_ms = soonest_ms * (int64_t)p->least_work / (int64_t)p->work;
	return soonest_ms - LATE_MS - used_ms;
}

/* Where the thread goes round, seen by stepping it; what it passes of the places that are counted already does count. */
static enum wait_site find_site(struct sim *s, struct task *t, bool *waits, int *status)
{
	struct watch *w = &s->preempt->watch;
	const int64_t points = s->page->point_left;
	enum wait_site found = WAIT_SITE_NONE;
	struct count_held held;
	const struct wait_question q = {
		.steps = busy_has_one_rule(s) && w->cpu_ms == w->began_ms ? GLANCE_STEPS : PROOF_STEPS_MAX, .sample = &held};
	struct wait_proof p;

	if (!count_hold(s, t, &held, status))
		return WAIT_SITE_STOP;
	held.seeks_site = true;
	wait_proof(s, t, &q, &p);
	*status = p.status;
	*waits = p.waits;
	w->patience_ms = time_left_ms(s, t, &p);
	if (p.waits && preempt_counts_down(s, points)) {
		watchdog_postpone_site(s);
	} else if (!*status && w->patience_ms <= 0) {
		found = wait_site_find(s, t, &held, p.waits, !(w->sought & (w->sought - 1)), status);
		w->patience_ms = WAIT_MS;
		w->sought++;
	}
	count_release(s, t, &held, status);
	return *status ? WAIT_SITE_STOP : found;
}

static void park_spinning(struct sim *s, struct task *t)
{
	t->park = PARK_STOP;
	t->steppable = true; /* as when a count finds the spin first */
	dispatch_spin(s, t);
}

static void break_off(struct sim *s, struct task *t)
{
	t->park = PARK_STOP;
	s->res->again = true;
	sim_verdict(s, CLASS_UNREPEATABLE, "thread %d (%s) spins without a syscall in %s", t->thread->tid, t->thread->comm,
		    s->res->site.file);
}

bool watchdog_resamples(struct sim *s, struct task *t)
{
	struct count_held held;
	int status;

	if (s->turn != s->cfg->resample.turn || !s->cfg->find_sites)
		return false;
	s->res->sample = (struct loop_sample){0};
	if (task_hold(s, t, &status) && count_hold(s, t, &held, &status)) {
		held.seeks_site = true;
		wait_site_resample(s, t, &held);
	}
	break_off(s, t);
	return true;
}

/* The run ends, to be made again with the place counted where the thread goes round. True: the thread is parked. */
static bool long_wait(struct sim *s, struct task *t, int *status)
{
	bool waits;

	switch (find_site(s, t, &waits, status)) {
	case WAIT_SITE_FOUND:
		/* A long spin loop needs no site, and the inspections so far may have been too short for it. */
		if (busy_has_one_rule(s) && spin_sample(s, t, busy_spin_steps(s), status) == SPIN_YES) {
			park_spinning(s, t);
			return true;
		}
		if (*status)
			return false;
		if (!s->preempt->watch.waits) /* that sample has postponed the site */
			break;
		if (!s->cfg->sites_complete) {
			break_off(s, t);
			return true;
		}
		/* The recording passed this loop without a site, on a faster machine. */
		__attribute__((fallthrough));
	case WAIT_SITE_FULL:
		if (!waits && s->preempt->watch.cpu_ms - s->preempt->watch.began_ms < UNSERVED_MS)
			break;
		give_way_anywhere(s, t);
		return true;
	case WAIT_SITE_STOP:
		return false;
	case WAIT_SITE_NONE:
		break;
	}
	s->preempt->watch.cpu_ms = task_cpu_ms(t); /* later again */
	s->preempt->watch.waits = false;
	s->preempt->watch.since = sim_ticks();
	pt_cont(t->tid, 0);
	return false;
}

/* The interrupt has driven it out of a notification that nobody had received yet: let go, it makes its call again. */
bool watchdog_amid_call(const struct task *t)
{
	struct regs r;

	pt_getregs(t->tid, &r);
	return arch_restarts_syscall(t->tid, &r);
}

/*
 * The processor has met something, and the kernel shows the watchdog's stop before the signal for it (get_signal() in
 * kernel/signal.c, 6.1). A step would take that signal's stop for its own: a trap would be lost.
 */
bool watchdog_amid_trap(const struct task *t)
{
	struct __ptrace_peeksiginfo_args first = {.nr = 8};
	siginfo_t si[8];
	long n = ptrace(PTRACE_PEEKSIGINFO, t->tid, &first, si);

	for (long i = 0; i < n; i++)
		if (si[i].si_code > 0)
			return true;
	return false;
}

bool watchdog_stop(struct sim *s, struct task *t, int *status)
{
	/* Before a site is sought: after a long computation inspections are rare, and a spin loop that follows needs no site. */
	unsigned steps = s->preempt->watch.waits ? MIN(spin_budget(s), MAX((unsigned)SPIN_STEPS, 4 * s->preempt->spin_period)) :
						   spin_budget(s);
	int began = sim_ticks();
	enum spin found;

	*status = 0;
	if (!s->interrupt_wanted || watchdog_amid_call(t) || watchdog_amid_trap(t)) {
		s->interrupt_wanted = false;
		pt_cont(t->tid, 0);
		return false;
	}
	s->interrupt_wanted = false;
	if (!ARCH_X86_CODE)
		return recurrence_sample(s, t);
	s->preempt->watch.looks += !s->preempt->watch.waits;
	found = spin_sample(s, t, steps, status);
	s->preempt->spin_ticks += (uint64_t)(sim_ticks() - began);
	switch (found) {
	case SPIN_YES:
		park_spinning(s, t);
		return true;
	case SPIN_STOP:
		return false;
	case SPIN_NO:
		break;
	}
	if (s->preempt->watch.waits)
		return long_wait(s, t, status);
	s->preempt->watch.since = sim_ticks();
	pt_cont(t->tid, 0);
	return false;
}

static bool inspection_is_due(struct sim *s)
{
	const int ticks = sim_ticks();

	if (ticks - s->preempt->watch.asked >= (busy_has_one_rule(s) ? ASK_TICKS : WAIT_TICKS)) {
		s->preempt->watch.asked = ticks;
		s->preempt->watch.waits = waits_long(s, s->current);
	}
	return s->preempt->watch.waits || (uint64_t)(ticks - s->preempt->watch.since) > spin_pause(s);
}

void watchdog_tick(struct sim *s)
{
	if (!s->interrupt_wanted && (ARCH_X86_CODE ? inspection_is_due(s) : recurrence_is_due(s)) &&
	    ptrace(PTRACE_INTERRUPT, s->current->tid, 0, 0) == 0)
		s->interrupt_wanted = true;
}

void watchdog_postpone_site(struct sim *s)
{
	s->preempt->watch.patience_ms = 0; /* waits_long() begins again */
	s->preempt->watch.waits = false;
}

void watchdog_begin(struct sim *s)
{
	s->preempt->watch = (struct watch){.since = sim_ticks(), .asked = sim_ticks()};
	s->interrupt_wanted = false;
}
