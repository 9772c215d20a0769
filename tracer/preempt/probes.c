#include "tracer/preempt/probes.h"

#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/forced_signal.h"
#include "tracer/patch/insn.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/preempt/state.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

enum {
	LOOK_LEAST = 32, /* instructions; and up to 2^3 times as many */
	LOOK_DOUBLINGS = 3,
	TURNS = 8,       /* that a thread keeps its probes: each costs as a hit does, for a hypervisor traps their loading */
	SET_HITS = 8,    /* what it costs to set them and to take them away, in hits */
	FRESH = 32,      /* so much likelier is what the thread has just met: most of the rest it never comes to */
	REACH = 4,       /* fewer than 2^3 accesses behind a hit */
};

/* Beyond it no debug register may point (arch_check_bp_in_kernelspace()); an access that faults may. */
#define USER_END ARCH_ADDRESS_END

/* ---- where ---- */

static struct probe_place *find(struct probe_places *l, int pid, uint64_t at)
{
	for (unsigned i = 0; i < l->n; i++)
		if (l->v[i].at == at && l->v[i].pid == pid)
			return &l->v[i];
	return NULL;
}

/* A full list forgets any one: what a program did when it started gives way to its work. */
static struct probe_place *note(struct sim *s, struct probe_places *l, const struct thread *th, uint64_t at, bool locked)
{
	struct probe_place *p = find(l, th->proc->pid, at);

	if (!p) {
		p = &l->v[l->n < PROBES_SEEN ? l->n++ : rng_below(&s->preempt->preempt_rng, PROBES_SEEN)];
		*p = (struct probe_place){.at = at, .pid = th->proc->pid, .tid = th->tid};
	}
	p->several |= p->tid != th->tid;
	p->locked |= locked;
	p->turn = s->turn;
	return p;
}

static bool repeats(const struct insn *i)
{
	return i->ins.attributes & (ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE | ZYDIS_ATTRIB_HAS_REPNE);
}

/* Not what is begun anew when the watchdog comes in between, a call or a string instruction, nor what pt_step() does by hand. */
static bool hit_once(const struct insn *i)
{
	return !i->ends && !repeats(i) && i->ins.mnemonic != ZYDIS_MNEMONIC_POPFQ;
}

void probes_meet(struct sim *s, const struct task *t, const struct insn *i, uint64_t rip, uint64_t word, bool stores)
{
	struct probes_seen *m = &s->preempt->probes;
	const bool head = rip < m->head_below;
	const bool locked = (i->ins.attributes & ZYDIS_ATTRIB_HAS_LOCK) || i->ins.mnemonic == ZYDIS_MNEMONIC_PAUSE ||
			    (word && i->ins.mnemonic == ZYDIS_MNEMONIC_XCHG);

	m->head_below = i->ins.meta.category == ZYDIS_CATEGORY_CALL ? USER_END : i->ins.meta.category == ZYDIS_CATEGORY_RET ? 0 : rip;
	if (word && word < USER_END)
		note(s, &m->words, t->thread, word, locked)->stored |= stores;
	if ((word || locked || head) && hit_once(i))
		note(s, &m->sites, t->thread, rip, locked)->word = word;
}

/* How likely it is drawn. Little of a program is seen, so a word that one thread was seen to store to may be shared as well. */
static unsigned word_weight(const struct probe_place *w)
{
	enum { SHARED = 16 };

	return !w || !w->stored ? 0 : w->several || w->locked ? SHARED : 1;
}

static unsigned site_weight(struct sim *s, const struct probe_place *p)
{
	return (1 + word_weight(find(&s->preempt->probes.words, p->pid, p->word))) << (p->several + p->locked);
}

/* One of the thread's process; 0: there is none. */
static uint64_t draw_place(struct sim *s, const struct task *t, const struct probe_places *l)
{
	uint64_t at = 0, sum = 0;

	for (const struct probe_place *p = l->v; p < l->v + l->n; p++) {
		unsigned weight;
		if (p->pid != t->thread->proc->pid)
			continue;
		weight = l == &s->preempt->probes.words ? word_weight(p) : site_weight(s, p);
		weight *= p->turn == s->turn ? FRESH : 1;
		if (weight && rng_below(&s->preempt->preempt_rng, sum += weight) < weight)
			at = p->at;
	}
	return at;
}

static void forget(struct probe_places *l, int pid)
{
	for (unsigned i = 0; i < l->n; i++)
		if (l->v[i].pid == pid)
			l->v[i].pid = 0;
}

void probes_exec(struct sim *s, struct task *t)
{
	t->preempt->probed = (struct probed){0};
	forget(&s->preempt->probes.sites, t->thread->proc->pid);
	forget(&s->preempt->probes.words, t->thread->proc->pid);
}

/* ---- setting them ---- */

static void spend(struct sim *s, uint64_t hits)
{
	s->preempt->drawn.budget_hits -= MIN(s->preempt->drawn.budget_hits, hits);
}

static bool among(const uint64_t v[DEBUG_REGS], uint64_t at)
{
	for (unsigned i = 0; i < DEBUG_REGS; i++)
		if (v[i] == at)
			return true;
	return false;
}

/* The debug registers follow t->preempt->probed. */
static void load(struct sim *s, struct task *t)
{
	const struct probed *p = &t->preempt->probed;
	struct debugreg wanted[DEBUG_REGS] = {0};

	for (unsigned i = 0; i < DEBUG_REGS; i++)
		if (p->regs & 1u << i)
			wanted[i] = p->at[i] ? (struct debugreg){p->at[i], DEBUGREG_EXECUTE, 1} :
					       (struct debugreg){p->word, DEBUGREG_WRITE, 1};
	if (!debugreg_set(t, DEBUGREG_PROBES, wanted) && p->regs)
		sim_warn(s, "-preempt got no debug register in a time slice: switches and busy-wait sites use all of them");
	debugreg_forget_hits(t);
}

void probes_remove(struct task *t)
{
	t->preempt->probed = (struct probed){0};
	load(t->sim, t);
}

/*
 * A watchpoint stands alone, and on one byte: the processor reports as one what a string instruction hits in a row, or a store
 * and the breakpoint behind it, but not when it is stepped. The kernel's own stores are no hits (ptrace_breakpoint_init() in
 * include/linux/hw_breakpoint.h).
 */
static void draw_probes(struct sim *s, struct task *t)
{
	struct probed *p = &t->preempt->probed;
	struct rng *r = &s->preempt->preempt_rng;
	const unsigned sites = debugreg_granted(t, DEBUGREG_SITES);

	p->word = !sites && rng_below(r, 2) ? draw_place(s, t, &s->preempt->probes.words) : 0;
	p->regs = p->word != 0;
	for (unsigned i = 0; !p->word && i < DEBUG_REGS; i++) {
		const uint64_t at = sites & 1u << i ? 0 : draw_place(s, t, &s->preempt->probes.sites);
		if (at && !among(p->at, at) && !debugreg_breaks_at(t, 1u << DEBUGREG_SITES, at)) {
			p->at[i] = at;
			p->regs |= 1u << i;
		}
	}
	p->due = 1 + (unsigned)rng_below(r, 1ull << rng_below(r, s->preempt->drawn.hits + 1));
	p->turns = TURNS;
	spend(s, SET_HITS);
	if (p->regs)
		load(s, t);
}

/* Who has just given way at a probe is at work on something, far from a call maybe: it is followed. */
static bool wanted(struct sim *s, struct task *t)
{
	const bool follows = t->preempt->probed.switched && rng_below(&s->preempt->preempt_rng, 4);

	t->preempt->probed.switched = false;
	return s->preempt->drawn.budget_hits >= 2 * (SET_HITS + TURNS) && preempt_could_race(s, t->thread->proc) &&
	       (follows || !rng_below(&s->preempt->preempt_rng, 1ull << s->preempt->drawn.probed)) && preempt_matters(s);
}

static bool hold(struct sim *s, struct task *t, int *status)
{
	if (!task_hold(s, t, status))
		return false;
	t->steppable |= t->park == PARK_NOTIFY;
	t->park = PARK_STOP;
	return true;
}

bool probes_turn(struct sim *s, struct task *t, int *status)
{
	const bool anew = wanted(s, t);
	unsigned look;

	*status = -1;
	spend(s, t->preempt->probed.regs != 0);
	if (!anew && (!t->preempt->probed.regs || (--t->preempt->probed.turns && s->preempt->drawn.budget_hits)))
		return true;
	if (!hold(s, t, status))
		return false;
	if (t->preempt->probed.regs)
		probes_remove(t);
	if (!anew)
		return true;
	look = LOOK_LEAST << rng_below(&s->preempt->preempt_rng, LOOK_DOUBLINGS + 1);
	s->preempt->probes.head_below = 0;
	if (t->steppable && s->preempt->drawn.budget >= look && preempt_survey(s, t, look, status) == PREEMPT_STOP)
		return false;
	draw_probes(s, t);
	return true;
}

/* ---- hits ---- */

static void set_resume_flag(const struct task *t, struct regs *r, bool on)
{
	X86_REG(r, eflags) = (X86_REG(r, eflags) & ~(unsigned long long)RESUME_FLAG) | (on ? RESUME_FLAG : 0);
	pt_setregs(t->tid, r);
}

bool probes_step(struct task *t, int *status)
{
	struct probed *p = &t->preempt->probed;
	struct regs r;

	if (!p->regs)
		return pt_step_task(t, status);
	pt_getregs(t->tid, &r);
	/* Not left to the processor, which does not see every instruction of pt_step(). */
	p->reached = debugreg_breaks_at(t, 1u << DEBUGREG_PROBES, r.pc) && !(X86_REG(&r, eflags) & RESUME_FLAG);
	if (p->reached)
		set_resume_flag(t, &r, true);
	else if (!pt_step_task(t, status))
		return false;
	else if (!debugreg_hits(t, DEBUGREG_PROBES))
		return true;
	*status = W_STOPCODE(SIGTRAP);
	return false;
}

/* False: it is to go on, for a call comes first. */
static bool give_way(struct sim *s, struct task *t, struct regs *r, int *status)
{
	const unsigned drawn = (unsigned)rng_below(&s->preempt->preempt_rng, 1ull << rng_below(&s->preempt->preempt_rng, REACH));
	const unsigned accesses = s->preempt->drawn.budget >= LOOK_LEAST ? drawn : 0;
	const struct probed had = t->preempt->probed;
	enum preempt_end end;
	char what[48] = " of breakpoints";

	probes_remove(t);
	set_resume_flag(t, r, false); /* a signal's frame would show by which way it came behind a string instruction */
	t->park = PARK_STOP;
	t->steppable = true;
	s->preempt->probes.head_below = USER_END; /* what a watchpoint has led to is a place for a breakpoint */
	end = preempt_step(s, t, accesses, status);
	if (end != PREEMPT_STOP)
		*status = 0;
	if (end != PREEMPT_SWITCH) {
		t->park = PARK_RUNNING;
		return end == PREEMPT_STOP;
	}
	if (had.word)
		snprintf(what, sizeof what, " of a watchpoint on 0x%" PRIx64, had.word);
	t->preempt->probed.switched = true;
	preempt_switch(s, t, had.hits, "hit", what, accesses);
	return true;
}

/* False: the thread is to go on. */
static bool hit(struct sim *s, struct task *t, struct regs *r, const struct insn *next, int *status)
{
	struct probed *p = &t->preempt->probed;

	if (p->hits < p->due) {
		p->hits++;
		spend(s, 1);
	}
	if (!s->preempt->drawn.budget_hits || (!p->word && !hit_once(next))) /* other code may have been generated there */
		p->due = p->hits;
	if (p->hits < p->due)
		return false;
	if (!p->word || !repeats(next))
		return give_way(s, t, r, status);
	/*
	 * How far a string instruction gets before its store is reported is not fixed (Intel SDM vol. 3, "Data Memory and I/O
	 * Breakpoint Exception Conditions"): the switch is behind it.
	 */
	p->at[0] = r->pc + next->ins.length;
	load(s, t);
	return false;
}

bool probes_trap(struct sim *s, struct task *t, int *status)
{
	struct probed *p = &t->preempt->probed;
	struct regs r;
	struct insns x;

	if (!p->reached && !debugreg_hits(t, DEBUGREG_PROBES))
		return false;
	p->reached = false;
	debugreg_forget_hits(t);
	restore_forced(s, t, SIGTRAP);
	pt_getregs(t->tid, &r);
	insns_init(&x);
	if (!hit(s, t, &r, insns_get(&x, t->tid, r.pc), status))
		trap_resume(t);
	insns_clear(&x);
	return true;
}

bool probes_drawn(const struct sim *s)
{
	return s->preempt->drawn.probes;
}
