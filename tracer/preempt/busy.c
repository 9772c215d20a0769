#include "tracer/preempt/busy.h"

#include "arch/x86_code.h"
#include "base/mem.h"
#include "run/config/sites.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/vtime.h"
#include "tracer/patch/insn.h"
#include "tracer/preempt/spin.h"
#include "tracer/preempt/state.h"
#include "tracer/preempt/wait_proof.h"
#include "tracer/preempt/yield.h"

enum {
	/*
	 * An inspection single-steps one instruction for each PASSES_PER_STEP passes before it, and the next one comes
	 * after four times as many. It therefore costs less than the trampoline, however a program uses the site.
	 */
	PASSES_PER_STEP = 1 << 12,
	STEPS_MIN = 256,
	FIRST_PASSES = STEPS_MIN * PASSES_PER_STEP + 333, /* at a power of two, a runtime does its own accounting */
	WORK_STEP_NS = 16000,

	/* The work between two preemptions: after a syscall, and later, when it doubles a few times. */
	QUANTUM_FIRST = 1 << 22,
	QUANTUM = 1 << 17,
	QUANTUM_DOUBLINGS = 4,

	/* A hit of a breakpoint costs as much as a single step. */
	FIRST_HITS = STEPS_MIN,
	QUANTUM_HITS = 1 << 4,
	HITS_MAX = 1 << 21,

	ATOMICS_IN_TURN = 4, /* the thread is preempted before one of the next so many */
	ATOMIC_REACH = 512,  /* instructions */
};

bool busy_has_one_rule(const struct sim *s)
{
	return run_has(s->cfg, BEHAVIOUR_ONE_RULE_FOR_BUSY_LOOPS);
}

unsigned busy_work_of(const struct insn *i, const struct regs *r, bool least)
{
	/* An atomic instruction takes at least eight cycles, a syscall 50 ns, and a ptrace stop 0.8 µs. */
	enum { SLOW = 128, SLOW_LEAST = 32, SYSCALL = 4096, STOPPING_SYSCALL = 65536 };
	const ZydisMnemonic m = i->ins.mnemonic;

	if (insn_is_atomic(i) || m == ZYDIS_MNEMONIC_PAUSE || m == ZYDIS_MNEMONIC_MFENCE)
		return least ? SLOW_LEAST : SLOW;
	if (m == ZYDIS_MNEMONIC_SYSCALL)
		return (filter_watches_memory(X86_REG(r, rax), X86_REG(r, rsi), X86_REG(r, rdx)) ? STOPPING_SYSCALL
												 : SYSCALL) /
		       (least ? 4 : 1);
	return 1;
}

unsigned busy_spin_steps(const struct sim *s)
{
	return MAX((unsigned)BUSY_SPIN_STEPS, 4 * s->preempt->spin_period);
}

int64_t busy_spin_work_ns(const struct sim *s, unsigned period)
{
	enum { PERIODS_STEPPED = 5, SHORT = 64 }; /* a short loop is free, so that quick handovers starve no node */

	return busy_has_one_rule(s) && period > SHORT ? (int64_t)(period - SHORT) * PERIODS_STEPPED * WORK_STEP_NS : 0;
}

/* ---- rounds ---- */

static unsigned doublings(const struct task *t)
{
	return MIN(t->preempt->counted.turns, (unsigned)QUANTUM_DOUBLINGS);
}

int64_t busy_quantum_ns(const struct task *t)
{
	enum { INSNS_PER_NS = 4 };

	return ((int64_t)QUANTUM << doublings(t)) / INSNS_PER_NS;
}

int64_t busy_first_round(const struct sim *s, const struct task *t, unsigned site)
{
	const struct busy_site *b = &s->preempt->sites[site];
	const unsigned n = doublings(t);

	if (!busy_has_one_rule(s))
		return busy_v1_first_round(s, t, site);
	if (count_by_breakpoint(s, t, site))
		return n ? (int64_t)QUANTUM_HITS << n : FIRST_HITS;
	if (!b->waits && !b->busy)
		return FIRST_PASSES;
	return (n ? (int64_t)QUANTUM << n : QUANTUM_FIRST) / b->work + 1;
}

bool busy_counter_comes_first(const struct sim *s, const struct task *t, unsigned site)
{
	/* Until a site is needed, its counter and the watchdog find the same spin loops, and leave no other trace. */
	return busy_has_one_rule(s) ? s->preempt->sites[site].needed : !t->preempt->counted.at[site].passes;
}

/* ---- preempting ---- */

/* False: the thread is at a trap or syscall in simrun's own code, or *status is another stop. */
static bool step_to_atomic(struct sim *s, struct task *t, int *status)
{
	unsigned skip = t->preempt->atomic_stops++ % ATOMICS_IN_TURN;
	struct count_held held;
	bool arrived = false;
	struct insns insns;

	if (!count_hold(s, t, &held, status))
		return false;
	insns_init(&insns);
	for (unsigned steps = 0;;) {
		struct regs r;
		const struct insn *i;

		pt_getregs(t->tid, &r);
		i = insns_get(&insns, t->tid, r.pc);
		if (!detour_is_ours(t, r.pc))
			arrived = i->ends || steps++ == ATOMIC_REACH ||
				  (insns_atomic_at(&insns, t->tid, r.pc) && !skip--);
		if (arrived || i->ends || !count_pass(s, t, status))
			break;
	}
	insns_clear(&insns);
	count_release(s, t, &held, status);
	return arrived && !*status;
}

/* Returns as busy_expired() does. */
static bool preempt(struct sim *s, struct task *t, unsigned site, int64_t work_ns, int *status)
{
	struct busy_site *b = &s->preempt->sites[site];
	struct counted *c = &t->preempt->counted;

	if (!b->needed)
		b->needed = ++s->preempt->sites_needed;
	if (b->atomic && !step_to_atomic(s, t, status)) {
		count_next_round(s, t, site, busy_first_round(s, t, site));
		return !*status;
	}
	c->turns++;
	c->between_tiers |= b->busy && s->cfg->sites->v[site].generated;
	/* The watchdog starts anew in the next time slice, so the sites that only it could have found do too. */
	for (unsigned i = 0; i < s->cfg->sites->n; i++)
		if (i == site || !s->preempt->sites[i].needed)
			count_restart(s, t, i);
	t->park = PARK_STOP;
	t->steppable = true;
	if (b->busy)
		note_starved(s, t);
	dispatch_turn(s, t, work_ns);
	return false;
}

/* The work of the passes since the thread's last syscall or preemption, and of inspecting them. */
static int64_t work_ns(const struct sim *s, const struct task *t, unsigned site, unsigned steps)
{
	const int64_t passes = (int64_t)t->preempt->counted.at[site].passes;

	if (count_by_breakpoint(s, t, site))
		return (passes / 2 + steps) * WORK_STEP_NS;
	return MIN(passes * s->preempt->sites[site].work, (int64_t)QUANTUM_FIRST) / WORK_INSNS_PER_NS +
	       (int64_t)steps * WORK_STEP_NS;
}

/* ---- inspecting ---- */

static void inspect(struct sim *s, struct task *t, unsigned site, struct wait_proof *p)
{
	const struct busy_site *b = &s->preempt->sites[site];
	const uint64_t paid =
		t->preempt->counted.at[site].passes / (count_by_breakpoint(s, t, site) ? 1 : PASSES_PER_STEP);
	const uint64_t steps = MAX(paid, (uint64_t)MAX(b->waits ? 4 * b->period : 0, (unsigned)STEPS_MIN));
	const struct wait_question q = {.site = count_address(t, site),
					.steps = (unsigned)MIN(steps, (uint64_t)PROOF_STEPS_MAX)};
	struct count_held held;

	if (!count_hold(s, t, &held, &p->status))
		return;
	wait_proof(s, t, &q, p);
	count_release(s, t, &held, &p->status);
}

/*
 * The least of the inspections since the last syscall: a loop that computes must not be preempted early. But an
 * interpreter passes a site in bursts, so an inspection that saw few passes is replaced by one that sees twice as many.
 */
static unsigned work_of_pass(const struct sim *s, struct task *t, unsigned site, const struct wait_proof *p)
{
	enum { FEW_PASSES = 16 };
	const unsigned work = (unsigned)MAX(p->work / MAX(p->passes, 1u), (uint64_t)1);
	unsigned *least = &t->preempt->counted.at[site].each, *seen = &t->preempt->counted.at[site].each_passes;
	const bool sees_more =
		run_has(s->cfg, BEHAVIOUR_FREQUENT_METER_READS) && *seen < FEW_PASSES && p->passes >= 2 * *seen;

	if (p->passes > 1 && (!*least || work < *least || sees_more)) {
		*least = work;
		*seen = p->passes;
	}
	return *least ? *least : work;
}

void busy_warn_of_breakpoint(struct sim *s, const struct task *t)
{
	s->unrepeatable = true;
	sim_warn(s,
		 "nondeterministic: thread %d of process %d (%s) is in a possible busy-wait loop whose iterations "
		 "only a breakpoint can count",
		 t->thread->tid, t->thread->proc->pid, t->thread->comm);
}

static uint64_t undisturbed_work(const struct sim *s, const struct task *t, unsigned site, const struct wait_proof *p)
{
	/* The watchdog has no time to spare for a loop of heavy instructions, so they count as on the fastest machine.
	 */
	if (t->preempt->counted.between_tiers && p->least_work)
		return BUSY_WORK / BUSY_TIER_DIVISOR * p->work / p->least_work;
	return BUSY_WORK * (s->cfg->sites->v[site].generated ? 1 : BUSY_FILE_FACTOR);
}

/* The passes that the loop may still make undisturbed; 0: none. */
static uint64_t passes_left(struct sim *s, struct task *t, unsigned site, uint64_t most)
{
	const uint64_t passes = t->preempt->counted.at[site].passes;

	if (passes >= most)
		return 0;
	if (passes < HITS_MAX || !count_by_breakpoint(s, t, site))
		return most - passes;
	busy_warn_of_breakpoint(s, t);
	return 0;
}

bool busy_parks_spin(struct sim *s, struct task *t, unsigned steps, int *status)
{
	if (spin_examine(s, t, steps, status) != SPIN_YES)
		return false;
	t->park = PARK_STOP;
	t->steppable = true;
	dispatch_spin(s, t);
	return true;
}

static bool decide(struct sim *s, struct task *t, unsigned site, const struct wait_proof *p, int *status)
{
	struct busy_site *b = &s->preempt->sites[site];
	const unsigned work = work_of_pass(s, t, site, p);
	const uint64_t left = p->waits ? 0 : passes_left(s, t, site, undisturbed_work(s, t, site, p) / work);

	if (left) {
		/* No proof succeeds until the log is full, so the next inspection keeps its steps. */
		b->waits &= p->logged && run_has(s->cfg, BEHAVIOUR_CPU_TIMERS_END_LOOPS);
		count_next_round(s, t, site, (int64_t)MIN(3 * t->preempt->counted.at[site].passes, left));
		return true;
	}
	if ((!b->needed || (p->waits && p->pure)) &&
	    (busy_parks_spin(s, t, b->needed ? 8 * p->period : busy_spin_steps(s), status) || *status))
		return false;
	*b = (struct busy_site){.needed = b->needed,
				.waits = p->waits,
				.busy = !p->waits,
				.atomic = p->atomics,
				.work = work,
				.period = p->period};
	s->res->busy_loop |= b->busy;
	return preempt(s, t, site, work_ns(s, t, site, p->steps), status);
}

bool busy_expired(struct sim *s, struct task *t, unsigned site, int *status)
{
	struct counted *c = &t->preempt->counted;
	struct wait_proof p;

	if (!busy_has_one_rule(s))
		return busy_v1_expired(s, t, site, status);
	if (!count_matters(s, t)) {
		count_next_round(s, t, site, FIRST_PASSES);
		return true;
	}
	c->at[site].passes += (uint64_t)c->at[site].round;
	if (s->preempt->sites[site].busy)
		return preempt(s, t, site, work_ns(s, t, site, 0), status);
	inspect(s, t, site, &p);
	*status = p.status;
	return !*status && decide(s, t, site, &p, status);
}
