#include "tracer/preempt/spin.h"

#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/patch/insn.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/guest/vdso.h"
#include "tracer/preempt/state.h"
#include "tracer/preempt/watchdog.h"

#include <elf.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <xxhash.h>

enum {
	XSTATE_MAX = 16384,
	LOG_MAX = 4096,     /* words that a period may write */
	STACK_WRITE = 64,   /* below rsp: what push, call and enter may write */
};

/* The words written since the reference state, with what they held then. */
struct writes {
	struct map at; /* address / 8 -> 1 + index */
	uint64_t addr[LOG_MAX], was[LOG_MAX];
	size_t n;
};

struct exam {
	struct task *t;
	struct insns insns;
	struct writes w;
	struct spin_bytes bytes;
	bool knows_memory; /* the period is found, and the time model looks at what it accesses */
	struct regs now, ref;
	unsigned steps;
	unsigned atomics; /* atomic instructions of one period */
	const struct count_held *sample; /* the counters, if wall-clock time chose the moment; else NULL */
	unsigned char xref[XSTATE_MAX], xnow[XSTATE_MAX];
	int status;
};

static size_t get_xstate(pid_t tid, unsigned char *x)
{
	memset(x, 0, XSTATE_MAX);
	return x86_xstate(tid, x, XSTATE_MAX);
}

static void forget_writes(struct writes *w)
{
	map_clear(&w->at);
	w->n = 0;
}

static bool note_write(struct exam *x, uint64_t addr, uint64_t bytes)
{
	struct writes *w = &x->w;

	for (uint64_t a = addr & ~7ull; a < addr + bytes; a += 8) {
		if (map_get(&w->at, a >> 3))
			continue;
		if (w->n == LOG_MAX || gm_read(x->t->tid, &w->was[w->n], a, 8))
			return false;
		w->addr[w->n++] = a;
		map_put(&w->at, a >> 3, (void *)(uintptr_t)w->n);
	}
	return true;
}

static bool memory_as_before(struct exam *x)
{
	for (size_t i = 0; i < x->w.n; i++) {
		uint64_t v;
		if (gm_read(x->t->tid, &v, x->w.addr[i], 8) || v != x->w.was[i])
			return false;
	}
	return true;
}

static bool note_operand(struct exam *x, const struct insn *i, const ZydisDecodedOperand *o)
{
	uint64_t addr;

	if (o->visibility == ZYDIS_OPERAND_VISIBILITY_HIDDEN && o->mem.base == ZYDIS_REGISTER_RSP)
		return note_write(x, x->now.sp - STACK_WRITE, STACK_WRITE);
	if (!insn_address(i, o, &x->now, &addr))
		return false;
	/* State-saving instructions have no fixed size. */
	return note_write(x, addr, o->size ? (o->size + 7) / 8 : 4096);
}

static bool note_operands(struct exam *x, const struct insn *i)
{
	if (x->knows_memory)
		handover_note(&x->bytes, x->t->tid, i, &x->now);
	for (unsigned k = 0; k < i->ins.operand_count; k++)
		if (i->op[k].type == ZYDIS_OPERAND_TYPE_MEMORY && (i->op[k].actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) &&
		    !note_operand(x, i, &i->op[k]))
			return false;
	return true;
}

static bool go(struct exam *x)
{
	if (x->sample && count_ends_sample(x->t->sim, x->t, x->sample, x->now.pc))
		return false;
	x->steps++;
	if (!count_pass(x->t->sim, x->t, &x->status))
		return false;
	pt_getregs(x->t->tid, &x->now);
	return true;
}

/*
 * On through a detour, of which only the instruction that was moved there is the guest's. Its trap, for a count that is used
 * up, is not stepped over: behind it there is nothing.
 */
static bool leave_stub(struct exam *x)
{
	const struct detour *d;

	while ((d = detour_of(x->t, x->now.pc))) {
		const struct insn *i = insns_get(&x->insns, x->t->tid, x->now.pc);
		if (i->ends || (detour_is_moved(d, x->now.pc) && !note_operands(x, i)))
			return false;
		if (!go(x))
			return false;
	}
	return true;
}

/* Executes one instruction of the guest. False: the examination is over (x->status is the other stop, or 0). */
static bool step(struct exam *x)
{
	const struct insn *i = insns_get(&x->insns, x->t->tid, x->now.pc);

	return !i->ends && note_operands(x, i) && go(x) && leave_stub(x);
}

static int compare(const struct regs *a, const struct regs *b)
{
	struct regs u = *a, v = *b;

	if (u.pc != v.pc)
		return u.pc < v.pc ? -1 : 1;
	X86_REG(&u, orig_rax) = X86_REG(&v, orig_rax) = 0;
	/* Bit 16 and 8 of the flags come and go with stepping itself. */
	X86_REG(&u, eflags) &= ~0x10100ull;
	X86_REG(&v, eflags) &= ~0x10100ull;
	return memcmp(&u, &v, sizeof u);
}

static void take_reference(struct exam *x)
{
	x->ref = x->now;
	get_xstate(x->t->tid, x->xref);
	forget_writes(&x->w);
}

static bool recurs(struct exam *x)
{
	if (compare(&x->now, &x->ref) || !memory_as_before(x))
		return false;
	get_xstate(x->t->tid, x->xnow);
	return !memcmp(x->xnow, x->xref, XSTATE_MAX);
}

/* Brent's cycle finding: the length of the period in instructions, or 0. */
static unsigned find_period(struct exam *x, unsigned budget)
{
	unsigned power = 1, length = 0;

	take_reference(x);
	while (budget--) {
		if (!step(x))
			return 0;
		length++;
		if (recurs(x))
			return length;
		if (length == power) {
			take_reference(x);
			power *= 2;
			length = 0;
		}
	}
	return 0;
}

static bool at_atomic(struct exam *x)
{
	return insns_atomic_at(&x->insns, x->t->tid, x->now.pc);
}

/* The general registers are those of the reference state. The lowest word that differs decides, or else the other registers. */
static bool rest_is_less(struct exam *x)
{
	uint64_t lowest = UINT64_MAX, v;
	bool less = false;

	for (size_t i = 0; i < x->w.n; i++)
		if (x->w.addr[i] < lowest && !gm_read(x->t->tid, &v, x->w.addr[i], 8) && v != x->w.was[i]) {
			lowest = x->w.addr[i];
			less = v < x->w.was[i];
		}
	if (lowest != UINT64_MAX)
		return less;
	get_xstate(x->t->tid, x->xnow);
	return memcmp(x->xnow, x->xref, XSTATE_MAX) < 0;
}

/* The thread is in the reference state. */
static bool go_to_least(struct exam *x, unsigned period)
{
	unsigned distance = 0;

	for (unsigned i = 1; i <= period; i++) {
		int order;

		x->atomics += at_atomic(x);
		if (!step(x))
			return false;
		order = compare(&x->now, &x->ref);
		if (order < 0 || (!order && x->knows_memory && rest_is_less(x))) {
			take_reference(x);
			distance = i;
		}
	}
	while (distance--)
		if (!step(x))
			return false;
	return compare(&x->now, &x->ref) == 0;
}

/* The least state may lie inside a lock that the awaited thread needs: see busy.h. */
static bool go_to_atomic(struct exam *x)
{
	for (unsigned skip = x->t->preempt->atomic_stops % x->atomics; !at_atomic(x) || skip--;)
		if (!step(x))
			return false;
	return true;
}

/*
 * Takes whole periods off the count of preemption points, which could last for seconds. The state recurs, so only another
 * counter could show that they were not executed.
 */
static void skip_periods(struct sim *s, struct exam *x, unsigned period)
{
	struct clock_page *p = s->page;
	const struct clock_page before = *p;

	if (s->cfg->fast_path == FAST_PATH_OFF || s->gdb)
		return;
	for (unsigned i = 0; i < period; i++)
		if (!step(x))
			return;
	if (p->point_left < before.point_left && !memcmp(p->site_left, before.site_left, sizeof p->site_left) &&
	    !memcmp(p->switch_left, before.switch_left, sizeof p->switch_left) &&
	    !memcmp(p->meter_left, before.meter_left, sizeof p->meter_left))
		p->point_left = 1 + (p->point_left - 1) % (before.point_left - p->point_left);
}

/* A thread that now spins elsewhere, or with other values, has got on since its last spin: it waits for something new. */
static void note_progress(struct task *t, const struct regs *now, struct spin_bytes *bytes)
{
	const struct spin_bytes last = t->preempt->spin_bytes;
	struct regs r = *now;
	uint64_t state;

	X86_REG(&r, orig_rax) = 0;
	X86_REG(&r, eflags) &= ~0x10100ull;
	state = XXH3_64bits(&r, sizeof r);
	t->preempt->spins_as_before = state == t->preempt->spin_state;
	if (!t->preempt->spins_as_before || handover_between(&last, bytes))
		t->preempt->spins = 0;
	t->preempt->spin_bytes = *bytes;
	*bytes = last; /* the caller frees it */
	t->preempt->spin_state = state;
}

static enum spin examine(struct sim *s, struct task *t, unsigned steps, bool sample, int *status)
{
	const int64_t points = s->page->point_left;
	struct regs least;
	struct count_held held;
	struct exam *x;
	int64_t countdown;
	unsigned period;
	bool found;

	if (!count_hold(s, t, &held, status))
		return SPIN_STOP;
	x = xnew(struct exam);
	x->t = t;
	x->sample = sample ? &held : NULL;
	insns_init(&x->insns);
	pt_getregs(t->tid, &x->now);
	period = leave_stub(x) ? find_period(x, steps) : 0;
	countdown = sync_countdown(s);
	x->knows_memory = run_has(s->cfg, BEHAVIOUR_FREQUENT_METER_READS);
	found = period && go_to_least(x, period);
	least = x->now;
	if (found && x->atomics && busy_has_one_rule(s))
		found = go_to_atomic(x);
	if (found && sample && preempt_counts_down(s, points)) {
		watchdog_postpone_site(s);
		skip_periods(s, x, period);
	}
	/* It passes points whose count comes to its end by itself, exactly: then it gives way, however late the watchdog is. */
	if (preempt_counts_down(s, points) || sync_countdown(s) != countdown)
		found = false;
	*status = x->status;
	count_release(s, t, &held, status);
	s->preempt->spin_steps += x->steps;
	insns_clear(&x->insns);
	map_clear(&x->w.at);
	if (found) {
		note_progress(t, &least, &x->bytes);
		t->preempt->spin_period = period;
		t->preempt->atomic_stops += x->atomics != 0;
	}
	map_clear(&x->bytes.at);
	free(x);
	if (found && period > s->preempt->spin_period)
		s->preempt->spin_period = period;
	return found ? SPIN_YES : *status ? SPIN_STOP : SPIN_NO;
}

enum spin spin_examine(struct sim *s, struct task *t, unsigned steps, int *status)
{
	return examine(s, t, steps, false, status);
}

enum spin spin_sample(struct sim *s, struct task *t, unsigned steps, int *status)
{
	return examine(s, t, steps, true, status);
}
