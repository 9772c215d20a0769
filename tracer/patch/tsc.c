#include "tracer/patch/tsc.h"

#include "arch/counter_noise.h"
#include "arch/cpu.h"
#include "base/mem.h"
#include "run/behaviour.h"
#include "tracer/core/forced_signal.h"
#include "tracer/core/vtime.h"
#include "tracer/patch/detour.h"
#include "binary/code/code_cache.h"
#include "binary/emit.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/guest/vdso_image.h"
#include "tracer/patch/state.h"

#include <string.h>

enum { OFTEN = 32, SHORT = 2, JMP = 5, RED_ZONE = 128 };
enum { CALLED = 11 }; /* where the vDSO's function returns to, in the stub */

/* ---- what is replaced ---- */

/* The first padding from *from on, of JMP bytes and within reach of a short jump at `at`: addresses of the process. */
static bool find_padding(const struct functions *f, const struct gm_mapping *m, uint64_t at, uint64_t from, uint64_t *lo, uint64_t *hi)
{
	const uint64_t off = m->off + (at - m->lo);

	for (unsigned i = 0; i < f->file.nsegments; i++) {
		const Elf64_Phdr *p = f->file.segments + i;
		uint64_t shift;
		if (!functions_code(f, p) || off < p->p_offset || off - p->p_offset >= p->p_filesz)
			continue;
		shift = at - (p->p_vaddr + (off - p->p_offset));
		if (!functions_padding(f, p, from - shift, at - shift + SHORT + 128, JMP, lo, hi))
			return false;
		*lo += shift;
		*hi += shift;
		return true;
	}
	return false;
}

/* A place for a jump, where no jump of ours is yet; 0: none. */
static uint64_t find_island(const struct task *t, const struct functions *f, const struct gm_mapping *m, uint64_t at)
{
	uint64_t lo, hi;

	for (uint64_t from = at + SHORT - 128; find_padding(f, m, at, from, &lo, &hi); from = hi)
		for (; lo + JMP <= hi; lo += JMP)
			if (patch_is_free(t, lo, JMP))
				return lo;
	return 0;
}

/* Out of the red zone, a call of the vDSO's function, and back. */
static void emit_stub(struct emitter *e, uint64_t function, uint64_t back)
{
	EMIT(e, "\x48\x8d\x64\x24\x80");         /* lea -0x80(%rsp), %rsp */
	EMIT(e, "\xff\x15\x0d\0\0\0");           /* call *function, which follows the jump */
	EMIT(e, "\x48\x8d\xa4\x24\x80\0\0\0"); /* lea 0x80(%rsp), %rsp */
	emit_jump(e, back);
	emit_bytes(e, &function, sizeof function);
	emit_fill(e, EMIT_INT3);
}

static const char *function_name(const struct sim *s, unsigned len)
{
	if (run_has(s->cfg, BEHAVIOUR_COUNTER_NOISE))
		return len == SHORT ? "__simrun_noisy_tsc" : "__simrun_noisy_tscp";
	return len == SHORT ? "__simrun_tsc" : "__simrun_tscp";
}

static void replace(struct sim *s, struct task *t, struct tsc_site *x, unsigned len)
{
	const uint64_t function = vdso_image_symbol(function_name(s, len));
	unsigned char stub[STUB_SIZE], far[JMP], near[3];
	struct emitter trampoline = {.bytes = stub, .room = sizeof stub}, jump = {.bytes = far, .room = sizeof far};
	struct emitter hop = {.bytes = near, .room = len, .address = x->at};
	const struct code_map *file;
	struct gm_mapping m;
	uint64_t island, room;

	/* What shares the memory, as a child of vfork does, has tables of its own. */
	if (t->thread->proc->mm->refs > 1 || !gm_mapping_at(s, t->tid, x->at, &m) ||
	    !(file = code_cache_open(&s->code_cache, m.file)) || !(island = find_island(t, &file->unwind, &m, x->at)) ||
	    !(room = detour_room(s, t, x->at)))
		return;
	trampoline.address = room;
	emit_stub(&trampoline, proc_host(t->thread->proc)->vdso + function, x->at + len);
	jump.address = island;
	emit_jump(&jump, room);
	emit_relative(&hop, "\xeb", island, 1);
	emit_fill(&hop, EMIT_NOP);
	if (trampoline.failed || jump.failed || hop.failed)
		return;
	if (!gm_poke(t->tid, s->host_proc, room, stub, sizeof stub) && patch_replace(t, PATCH_REDIRECT, island, far, sizeof far) &&
	    patch_replace(t, PATCH_REDIRECT, x->at, near, len))
		x->stub = room;
}

static void passed(struct sim *s, struct task *t, uint64_t at, unsigned len)
{
	struct tsc_sites *ts = &task_patch(t)->tsc;
	unsigned i = 0;

	while (i < ts->n && ts->v[i].at != at)
		i++;
	if (i == TSC_SITES)
		return;
	if (i == ts->n)
		ts->v[ts->n++] = (struct tsc_site){.at = at};
	if (ts->v[i].stub) /* other code is there now */
		ts->v[i] = (struct tsc_site){.at = at};
	if (++ts->v[i].traps == OFTEN)
		replace(s, t, &ts->v[i], len);
}

/* ---- the trap ---- */

/*
 * The vDSO's function has trapped, since it may not read on: the thread is put behind the place that it was called for. Signal
 * handlers see an ordinary place, from which the stack can be unwound.
 */
static bool leave_function(const struct task *t, struct regs *r, unsigned len)
{
	const struct tsc_sites *ts = &task_patch(t)->tsc;
	uint64_t back;

	if (r->pc - proc_host(t->thread->proc)->vdso >= vdso_image_size() || gm_read(t->tid, &back, r->sp, sizeof back))
		return false;
	for (unsigned i = 0; i < ts->n; i++) {
		if (!ts->v[i].stub || ts->v[i].stub + CALLED != back)
			continue;
		r->pc = ts->v[i].at + len;
		r->sp += sizeof back + RED_ZONE;
		return true;
	}
	return false;
}

bool tsc_emulate(struct sim *s, struct task *t)
{
	struct regs r;
	unsigned char op[COUNTER_CODE_MAX] = {0};
	uint64_t at, now;
	unsigned len;

	pt_getregs(t->tid, &r);
	gm_read_some(t->tid, op, r.pc, sizeof op);
	len = counter_instruction(op);
	if (!len)
		return false;
	dispatch_clock_insn(s, t);
	now = (uint64_t)s->kern.clock.now_ns;
	counter_answer(op, &r, now, run_has(s->cfg, BEHAVIOUR_COUNTER_NOISE) ? counter_noise(now) : 0, (unsigned)s->page->cpu);
	at = r.pc;
	if (leave_function(t, &r, len))
		at = 0;
	else
		r.pc += len;
	pt_setregs(t->tid, &r);
	restore_forced(s, t, SIGSEGV);
	if (at && ARCH_X86_CODE)
		passed(s, t, at, len);
	return true;
}
