#include "tracer/preempt/wait_proof.h"

#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/patch/detour.h"
#include "tracer/patch/insn.h"
#include "tracer/patch/table.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/preempt/busy.h"
#include "tracer/preempt/count.h"
#include "tracer/preempt/strides.h"
#include "tracer/switches/sync.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

enum {
	STEPS = PROOF_STEPS_MAX,
	STEPS_FAR = 1 << 16,
	NEAR = 16,    /* passes in a row: see wait_proof.each */
	WORDS = 256,  /* that one round may store to */
	PERIODS = 12, /* lengths of a round that are tried */
	ROUNDS = 24,  /* until no more is found to differ */
	FLAGS_ALL = ZYDIS_CPUFLAG_ZF | ZYDIS_CPUFLAG_SF | ZYDIS_CPUFLAG_CF | ZYDIS_CPUFLAG_OF,
	FLAGS_STATUS = 0xcd5, /* and the direction flag */
};

/* One executed instruction, and the registers before it. */
struct step {
	const struct insn *insn;
	struct regs r;
	uint64_t at, next; /* address_now() before and after it */
};

/* A word that was about to be stored to. */
struct stored {
	unsigned step;
	uint64_t addr, was;
};

struct walk {
	struct task *t;
	const struct count_held *sample;
	bool passes_switches; /* a switch that parks no thread makes no difference to the walk */
	struct insns insns;
	struct regs now;
	struct step step[STEPS];
	struct stored stored[STEPS * 2];
	unsigned n, nstored;
	unsigned pass[NEAR]; /* the steps at which the last ones were, in turn */
	unsigned npass;
};

/* What differs from round to round. */
struct differs {
	uint32_t gpr, vec, mask; /* a bit each */
	bool flags;
	struct {
		uint64_t addr;
		unsigned char bytes; /* a bit each: a counter and the flag that is waited for may share a word */
	} word[WORDS];
	unsigned nwords;
	bool with_strides;
	struct strides strides;
};

static const unsigned looks[] = {32, 256, STEPS};

/* ---- walking ---- */

static bool note_stores(struct walk *w, const struct insn *i)
{
	for (unsigned k = 0; k < i->ins.operand_count; k++) {
		const ZydisDecodedOperand *o = &i->op[k];
		uint64_t addr;
		if (o->type != ZYDIS_OPERAND_TYPE_MEMORY || !(o->actions & ZYDIS_OPERAND_ACTION_MASK_WRITE))
			continue;
		if (!o->size || !insn_address(i, o, &w->now, &addr))
			return false;
		for (uint64_t a = addr & ~7ull; a < addr + o->size / 8; a += 8) {
			struct stored *x = &w->stored[w->nstored];
			if (w->nstored == ARRAY_LEN(w->stored) || gm_read(w->t->tid, &x->was, a, 8))
				return false;
			x->addr = a;
			x->step = w->n;
			w->nstored++;
		}
	}
	return true;
}

/* A look of the watchdog has lost its reason. */
static bool step_on(struct walk *w, struct wait_proof *out)
{
	for (;;) {
		if (count_pass(w->t->sim, w->t, &out->status))
			return true;
		if (out->status == -1 || !WIFSTOPPED(out->status) || pt_event(out->status) != PTRACE_EVENT_STOP)
			return false;
		w->t->sim->interrupt_wanted = false;
		out->status = 0;
	}
}

/*
 * Passes may come in bursts, and the mean of a few would say much more of a computation than it has executed. So it is the
 * mean of those in a row that are nearest to each other.
 */
static void pass(struct walk *w, struct wait_proof *out)
{
	unsigned n = w->npass++, last = n % NEAR, in_row = MIN(n, (unsigned)NEAR), each;

	if (n >= NEAR - 1) {
		each = MAX((out->steps - w->pass[n >= NEAR ? last : 0]) / in_row, 1u);
		out->each = out->each ? MIN(out->each, each) : each;
	}
	w->pass[last] = out->steps;
}

/* The trampoline of a switch that holds the address, or NULL. */
static const struct detour *switch_detour(const struct walk *w, uint64_t rip)
{
	const struct detour *d = w->passes_switches ? detour_of(w->t, rip) : NULL;

	return d && detour_owner(d) == PATCH_SWITCH_JUMP ? d : NULL;
}

/* The address of the next instruction. One that a switch has moved keeps its address in the program. */
static uint64_t address_now(const struct walk *w)
{
	const struct detour *d = switch_detour(w, w->now.pc);

	for (unsigned k = 0; d && k < ARRAY_LEN(d->copy); k++)
		if (w->now.pc == d->moved + d->copy[k])
			return d->at + k;
	return w->now.pc;
}

/* Whether the next instruction only serves a switch's counter: the jump, or the trampoline's own code. */
static bool serves_switch(const struct walk *w, const struct insn *i)
{
	const struct detour *d = switch_detour(w, w->now.pc);

	if (d)
		return !detour_is_moved(d, w->now.pc);
	return i->ins.mnemonic == ZYDIS_MNEMONIC_JMP && i->ins.raw.imm[0].is_relative &&
	       switch_detour(w, w->now.pc + i->ins.length + (uint64_t)i->ins.raw.imm[0].value.s);
}

/* Executes the next instruction, also under a switch's trap. False: that switch is due, or another stop came up. */
static bool execute(struct walk *w, const struct insn *i, struct wait_proof *out)
{
	const bool traps =
		w->passes_switches && (i->ends || (patch_breakpoints_at(w->t, w->now.pc) & PATCH_BIT(PATCH_SWITCH)));
	const struct detour *d;

	if (!(traps ? switch_step(w->t->sim, w->t, &w->now, &out->status) : step_on(w, out)))
		return false;
	pt_getregs(w->t->tid, &w->now);
	d = switch_detour(w, w->now.pc);
	if (!d || w->now.pc != d->back)
		return true;
	if (!step_on(w, out)) /* a walk must not end at the jump back, which has no address in the program */
		return false;
	pt_getregs(w->t->tid, &w->now);
	return true;
}

/* False: it is over, by something that cannot be followed. */
static bool walk_one(struct walk *w, uint64_t site, struct wait_proof *out)
{
	const struct detour *d = detour_of(w->t, w->now.pc);
	const struct insn *i = insns_get(&w->insns, w->t->tid, w->now.pc);
	const unsigned n = w->n;

	if (w->sample && count_ends_sample(w->t->sim, w->t, w->sample, w->now.pc))
		return false;
	if (serves_switch(w, i))
		return execute(w, i, out);
	if (d ? detour_is_moved(d, w->now.pc) : w->now.pc != site && !detour_is_ours(w->t, w->now.pc)) {
		out->work += busy_work_of(i, &w->now, false);
		out->least_work += busy_work_of(i, &w->now, true);
		out->atomics += insn_is_atomic(i);
	}
	if (i->ends)
		return false;
	/* Of a stub, only the instruction that was moved there is the guest's. */
	if (!d || detour_is_moved(d, w->now.pc)) {
		if (w->n < STEPS && !note_stores(w, i))
			return false;
		if (w->n < STEPS)
			w->step[w->n++] = (struct step){.insn = i, .r = w->now, .at = address_now(w)};
	}
	if (w->now.pc == site)
		pass(w, out);
	out->steps++;
	if (!execute(w, i, out))
		return false;
	if (w->n > n)
		w->step[n].next = address_now(w);
	return true;
}

/* ---- what differs ---- */

/* Those bytes of [lo, hi) that lie in the word at addr. */
static unsigned char bytes_in(uint64_t addr, uint64_t lo, uint64_t hi)
{
	uint64_t from = MAX(lo, addr) - addr, to = MIN(hi, addr + 8) - addr;

	return (unsigned char)((1u << to) - (1u << from));
}

static unsigned char word_differs(const struct differs *d, uint64_t addr)
{
	for (unsigned i = 0; i < d->nwords; i++)
		if (d->word[i].addr == addr)
			return d->word[i].bytes;
	return 0;
}

static bool set_word(struct differs *d, uint64_t addr, unsigned char bytes)
{
	for (unsigned i = 0; i < d->nwords; i++)
		if (d->word[i].addr == addr) {
			d->word[i].bytes = bytes;
			if (!bytes)
				d->word[i] = d->word[--d->nwords];
			return true;
		}
	if (!bytes)
		return true;
	if (d->nwords == WORDS)
		return false;
	d->word[d->nwords].addr = addr;
	d->word[d->nwords++].bytes = bytes;
	return true;
}

enum room { ROOM_NONE, ROOM_GPR, ROOM_VEC, ROOM_MASK, ROOM_UNKNOWN };

static enum room room_of(ZydisRegister reg, unsigned *bit)
{
	ZydisRegister big = ZydisRegisterGetLargestEnclosing(ZYDIS_MACHINE_MODE_LONG_64, reg);

	switch (ZydisRegisterGetClass(big ? big : reg)) {
	case ZYDIS_REGCLASS_GPR64:
		*bit = (unsigned)(big - ZYDIS_REGISTER_RAX);
		return ROOM_GPR;
	case ZYDIS_REGCLASS_ZMM:
		*bit = (unsigned)(big - ZYDIS_REGISTER_ZMM0);
		return ROOM_VEC;
	case ZYDIS_REGCLASS_MASK:
		*bit = (unsigned)(reg - ZYDIS_REGISTER_K0);
		return ROOM_MASK;
	case ZYDIS_REGCLASS_INVALID:
	case ZYDIS_REGCLASS_FLAGS:
	case ZYDIS_REGCLASS_IP:
	case ZYDIS_REGCLASS_SEGMENT:
		return ROOM_NONE;
	default:
		return reg == ZYDIS_REGISTER_MXCSR ? ROOM_NONE : ROOM_UNKNOWN;
	}
}

static uint32_t *bits_of(struct differs *d, enum room room)
{
	return room == ROOM_GPR ? &d->gpr : room == ROOM_VEC ? &d->vec : &d->mask;
}

static bool register_differs(struct differs *d, ZydisRegister reg)
{
	unsigned bit;
	enum room room = room_of(reg, &bit);

	return room != ROOM_NONE && room != ROOM_UNKNOWN && (*bits_of(d, room) >> bit & 1);
}

/* ---- following it through one round ---- */

static bool is_branch(const ZydisDecodedInstruction *i)
{
	return i->meta.category == ZYDIS_CATEGORY_COND_BR || i->meta.category == ZYDIS_CATEGORY_UNCOND_BR ||
	       i->meta.category == ZYDIS_CATEGORY_CALL || i->meta.category == ZYDIS_CATEGORY_RET;
}

static bool understood(const ZydisDecodedInstruction *i)
{
	const ZydisInstructionAttributes no = ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE | ZYDIS_ATTRIB_HAS_REPNE;

	return !(i->attributes & no) && i->meta.category != ZYDIS_CATEGORY_X87_ALU && i->meta.category != ZYDIS_CATEGORY_MMX &&
	       i->meta.category != ZYDIS_CATEGORY_XSAVE && i->meta.category != ZYDIS_CATEGORY_XSAVEOPT;
}

/* xor r, r and its like make the same of everything. */
static bool clears(const struct insn *i)
{
	switch (i->ins.mnemonic) {
	case ZYDIS_MNEMONIC_XOR:
	case ZYDIS_MNEMONIC_SUB:
	case ZYDIS_MNEMONIC_PXOR:
	case ZYDIS_MNEMONIC_XORPS:
		return i->op[0].type == ZYDIS_OPERAND_TYPE_REGISTER && i->op[1].type == ZYDIS_OPERAND_TYPE_REGISTER &&
		       i->op[0].reg.value == i->op[1].reg.value;
	default:
		return false;
	}
}

/* Whether something that differs goes in; false in *ok: this cannot be followed. */
static bool inputs(struct differs *d, const struct step *st, bool *in_memory, bool *ok)
{
	const struct insn *i = st->insn;
	bool in = i->ins.cpu_flags && i->ins.cpu_flags->tested && d->flags;

	for (unsigned k = 0; k < i->ins.operand_count; k++) {
		const ZydisDecodedOperand *o = &i->op[k];
		bool reads = o->actions & ZYDIS_OPERAND_ACTION_MASK_READ;
		uint64_t addr = 0;
		unsigned bit;
		if (o->type == ZYDIS_OPERAND_TYPE_REGISTER) {
			*ok &= room_of(o->reg.value, &bit) != ROOM_UNKNOWN;
			in |= reads && register_differs(d, o->reg.value);
		} else if (o->type == ZYDIS_OPERAND_TYPE_MEMORY) {
			bool where = register_differs(d, o->mem.base) || register_differs(d, o->mem.index);
			if (o->mem.type == ZYDIS_MEMOP_TYPE_AGEN || !o->actions) {
				in |= where;
				continue;
			}
			*ok &= !where && o->size && insn_address(i, o, &st->r, &addr);
			for (uint64_t a = addr & ~7ull; reads && *ok && a < addr + o->size / 8; a += 8)
				*in_memory |= (word_differs(d, a) & bytes_in(a, addr, addr + o->size / 8)) != 0;
		}
	}
	return (in || *in_memory) && !clears(i);
}

static bool to_memory(struct differs *d, const struct step *st, const ZydisDecodedOperand *o, bool in)
{
	bool maybe = !(o->actions & ZYDIS_OPERAND_ACTION_WRITE);
	uint64_t addr, end;

	if (!insn_address(st->insn, o, &st->r, &addr))
		return false;
	end = addr + o->size / 8;
	for (uint64_t a = addr & ~7ull; a < end; a += 8) {
		unsigned char was = word_differs(d, a), here = bytes_in(a, addr, end);
		if (!set_word(d, a, in ? was | here : maybe ? was : was & (unsigned char)~here))
			return false;
	}
	return true;
}

static void to_register(struct differs *d, const struct insn *i, const ZydisDecodedOperand *o, bool in)
{
	unsigned bit;
	enum room room = room_of(o->reg.value, &bit);
	bool legacy = i->ins.encoding == ZYDIS_INSTRUCTION_ENCODING_LEGACY, whole;

	/* The stack pointer moves by the size of what is pushed or popped, whatever its value. */
	if (room == ROOM_NONE || (o->reg.value == ZYDIS_REGISTER_RSP && o->visibility == ZYDIS_OPERAND_VISIBILITY_HIDDEN))
		return;
	/* 32 bits clear the upper half; the old vector instructions keep the upper parts. */
	whole = (o->actions & ZYDIS_OPERAND_ACTION_WRITE) && (room == ROOM_GPR ? o->size >= 32 : !legacy || room == ROOM_MASK);
	if (in)
		*bits_of(d, room) |= 1u << bit;
	else if (whole)
		*bits_of(d, room) &= ~(1u << bit);
}

static bool outputs(struct differs *d, const struct step *st, bool in)
{
	const struct insn *i = st->insn;

	if (i->ins.cpu_flags) {
		const ZydisAccessedFlags *f = i->ins.cpu_flags;
		ZyanU32 set = f->modified | f->set_0 | f->set_1 | f->undefined;
		if (set && in)
			d->flags = true;
		else if ((set & FLAGS_ALL) == FLAGS_ALL)
			d->flags = false;
	}
	for (unsigned k = 0; k < i->ins.operand_count; k++) {
		const ZydisDecodedOperand *o = &i->op[k];
		if (!(o->actions & ZYDIS_OPERAND_ACTION_MASK_WRITE))
			continue;
		if (o->type == ZYDIS_OPERAND_TYPE_REGISTER)
			to_register(d, i, o, in);
		else if (o->type == ZYDIS_OPERAND_TYPE_MEMORY && !to_memory(d, st, o, in))
			return false;
	}
	return true;
}

/* One round; false: its path or an address depends on what differs. */
static bool follow(struct differs *d, const struct step *st, unsigned n)
{
	for (unsigned i = 0; i < n; i++) {
		const ZydisDecodedInstruction *ins = &st[i].insn->ins;
		struct stride_step step = {st[i].insn, &st[i].r, d->gpr, false};
		bool ok = understood(ins), in = inputs(d, &st[i], &step.memory_differs, &ok);
		const bool cancels = ok && d->with_strides && strides_follow(&d->strides, &step) && in;

		in &= !cancels;
		if (!ok || (in && (is_branch(ins) || ins->mnemonic == ZYDIS_MNEMONIC_DIV || ins->mnemonic == ZYDIS_MNEMONIC_IDIV)) ||
		    !outputs(d, &st[i], in))
			return false;
		d->flags |= cancels;
	}
	return true;
}

/* ---- putting it together ---- */

static unsigned char bytes_changed(uint64_t x)
{
	unsigned char m = 0;

	for (unsigned i = 0; i < 8; i++)
		if (x >> 8 * i & 0xff)
			m |= (unsigned char)(1u << i);
	return m;
}

/* The words that the last round has stored to and not put back; false: too many, or not to be read. */
static bool words_that_differ(const struct walk *w, unsigned first, struct differs *d)
{
	for (unsigned i = 0; i < w->nstored; i++) {
		const struct stored *x = &w->stored[i];
		uint64_t now;
		bool known = false;
		if (x->step < first)
			continue;
		for (unsigned k = 0; k < i && !known; k++)
			known = w->stored[k].step >= first && w->stored[k].addr == x->addr;
		if (known)
			continue;
		if (gm_read(w->t->tid, &now, x->addr, 8) || !set_word(d, x->addr, bytes_changed(now ^ x->was)))
			return false;
		strides_assume_word(&d->strides, x->addr, x->was, now);
	}
	return true;
}

/* Adds to `d`; whether there was anything to add. */
static bool add(struct differs *d, const struct differs *more, bool *ok)
{
	bool grown = (more->gpr & ~d->gpr) || (more->vec & ~d->vec) || (more->mask & ~d->mask) || (more->flags && !d->flags);

	grown |= strides_weaken(&d->strides, &more->strides);
	d->gpr |= more->gpr;
	d->vec |= more->vec;
	d->mask |= more->mask;
	d->flags |= more->flags;
	for (unsigned i = 0; i < more->nwords; i++)
		if (more->word[i].bytes & ~word_differs(d, more->word[i].addr)) {
			grown = true;
			*ok &= set_word(d, more->word[i].addr, more->word[i].bytes | word_differs(d, more->word[i].addr));
		}
	return grown;
}

static uint32_t vectors_written(const struct step *st, unsigned n, uint32_t *mask)
{
	uint32_t vec = 0;

	for (unsigned i = 0; i < n; i++)
		for (unsigned k = 0; k < st[i].insn->ins.operand_count; k++) {
			const ZydisDecodedOperand *o = &st[i].insn->op[k];
			unsigned bit;
			enum room room;
			if (o->type != ZYDIS_OPERAND_TYPE_REGISTER || !(o->actions & ZYDIS_OPERAND_ACTION_MASK_WRITE))
				continue;
			room = room_of(o->reg.value, &bit);
			if (room == ROOM_VEC)
				vec |= 1u << bit;
			else if (room == ROOM_MASK)
				*mask |= 1u << bit;
		}
	return vec;
}

static bool proven(const struct walk *w, unsigned period, bool with_strides, bool *pure)
{
	unsigned first = w->n - period;
	const struct step *st = &w->step[first];
	struct differs *d = xnew(struct differs), *round = xnew(struct differs);
	bool ok;

	*d = (struct differs){.flags = (X86_REG(&st->r, eflags) ^ X86_REG(&w->now, eflags)) & FLAGS_STATUS, .with_strides = with_strides};
	for (unsigned i = 0; i < 16; i++) {
		d->strides.gpr[i] = (struct stride){insn_reg_value(&w->now, i) - insn_reg_value(&st->r, i), 64};
		if (d->strides.gpr[i].by)
			d->gpr |= 1u << i;
	}
	ok = words_that_differ(w, first, d);
	*pure = !d->gpr && !d->nwords && !d->flags;
	d->vec = vectors_written(st, period, &d->mask); /* their values were not looked at */
	for (unsigned i = 0; ok; i++) {
		*round = *d;
		ok = i < ROUNDS && follow(round, st, period);
		if (ok && !add(d, round, &ok))
			break;
	}
	free(d);
	free(round);
	return ok;
}

/* Whether the thread was at the same address so many steps ago. That may be in a trampoline's own code, which has no steps. */
static bool was_here(const struct walk *w, unsigned ago)
{
	const unsigned then = w->n - ago;

	return w->step[then].at == address_now(w) ||
	       (run_has(w->t->sim->cfg, BEHAVIOUR_CPU_TIMERS_END_LOOPS) && then && w->step[then - 1].next == address_now(w));
}

static bool repeats(const struct walk *w, unsigned period)
{
	if (!was_here(w, period))
		return false;
	for (unsigned i = w->n - period; i < w->n; i++)
		if (w->step[i].at != w->step[i - period].at)
			return false;
	return true;
}

/* The addresses of a ring buffer recur only after as many rounds as it has slots. */
static bool look_for_ring(const struct walk *w, unsigned round, struct wait_proof *out)
{
	for (unsigned p = round; p <= w->n && was_here(w, p); p *= 2)
		if (proven(w, p, true, &out->pure)) {
			out->period = p;
			return true;
		}
	return false;
}

static bool look(const struct walk *w, struct wait_proof *out)
{
	unsigned tried = 0, shortest = 0;

	for (unsigned p = 1; 2 * p <= w->n && tried < PERIODS; p++) {
		if (!repeats(w, p))
			continue;
		if (!tried++)
			shortest = p;
		if (proven(w, p, false, &out->pure)) {
			out->period = p;
			return true;
		}
	}
	return shortest && busy_has_one_rule(w->t->sim) && look_for_ring(w, shortest, out);
}

/* A place of the loop that is the same wherever the look began. */
static bool go_to_least(struct walk *w, struct wait_proof *out)
{
	uint64_t least = UINT64_MAX;
	bool on = true;

	for (unsigned i = w->n - out->period; i < w->n; i++)
		if (!busy_has_one_rule(w->t->sim) || !detour_is_ours(w->t, w->step[i].at))
			least = MIN(least, w->step[i].at);
	for (unsigned i = 0; on && w->now.pc != least && i < 2 * STEPS; i++)
		on = walk_one(w, 0, out);
	return on && w->now.pc == least;
}

void wait_proof(struct sim *s, struct task *t, const struct wait_question *q, struct wait_proof *out)
{
	const uint64_t site = q->site;
	const bool far = q->far;
	const int64_t events = s->page->hook_events;
	struct walk *w = xnew(struct walk);
	bool on = true;

	*out = (struct wait_proof){0};
	w->t = t;
	w->sample = q->sample;
	w->passes_switches = busy_has_one_rule(s) && !q->sample;
	insns_init(&w->insns);
	w->insns.hidden = w->passes_switches ? PATCH_BREAKPOINTS : 0;
	pt_getregs(t->tid, &w->now);
	for (unsigned i = 0; i < ARRAY_LEN(looks) && on && !out->waits; i++) {
		while (on && w->n < MIN(looks[i], q->steps) && out->steps < MIN(8 * q->steps, 2u * STEPS))
			on = walk_one(w, site, out);
		out->waits = on && look(w, out);
	}
	/* A few passes may have come in a burst: then only a long way tells how far they are from each other. */
	while (!out->waits && on && far && w->npass < NEAR && out->steps < STEPS_FAR)
		on = walk_one(w, site, out);
	if (w->npass < NEAR && far && on)
		out->each = out->steps / MAX(w->npass, 1u);
	out->passes = w->npass;
	out->logged = s->page->hook_events != events;
	if (out->waits) {
		const struct wait_proof measured = *out;
		on = go_to_least(w, out);
		out->work = measured.work;
		out->least_work = measured.least_work;
	}
	out->waits &= on;
	insns_clear(&w->insns);
	free(w);
}
