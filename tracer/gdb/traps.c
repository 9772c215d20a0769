/* Breakpoints are int3 instructions. Watchpoints borrow the debug registers that simrun leaves free. */
#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/gdb/state.h"
#include "tracer/patch/debugreg.h"
#include "tracer/patch/table.h"

#include <elf.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

enum { NOP = 0x90, RET = 0xc3 };

/* The plan's points, and the one for the current leg. */
#define EACH_POINT(p, g) for (struct point * (p) = (g)->points; (p) <= (g)->points + (g)->plan.npoints; (p)++)

bool traps_any(const struct gdb *g)
{
	EACH_POINT(p, g)
	if (p->on)
		return true;
	return false;
}

/* ---- breakpoints ---- */

static bool is_loader_hook(const struct gdb *g, const struct task *t, const char *file, uint64_t address)
{
	static const unsigned char endbr64_ret[] = {0xf3, 0x0f, 0x1e, 0xfa, RET};
	unsigned char code[sizeof endbr64_ret];
	struct gm_mapping loader;

	if (pread(g->followed.mem, code, sizeof code, (off_t)address) != sizeof code ||
	    (code[0] != NOP && code[0] != RET && memcmp(code, endbr64_ret, sizeof code) != 0))
		return false;
	return gm_mapping_at(g->sim, t->tid, hostproc_aux(proc_host(g->followed.proc), AT_BASE), &loader) &&
	       !strcmp(loader.file, file);
}

struct debug_code traps_code_at(const struct gdb *g, uint64_t address)
{
	const struct task *t = follow_task(g, 0);
	struct gm_mapping m;

	/* An int3 in a shared mapping would reach the file and other processes. */
	if (!t || !gm_mapping_at(g->sim, t->tid, address, &m) || m.perm[2] != 'x' || m.perm[3] != 'p')
		return (struct debug_code){0};
	return (struct debug_code){
		.id = XXH3_64bits_withSeed(m.file, strlen(m.file), *m.file ? address - m.lo + m.off : 0) | 1,
		.loader_hook = is_loader_hook(g, t, m.file, address),
	};
}

void traps_mappings_changed(struct gdb *g)
{
	EACH_POINT(p, g)
	p->checked = false;
}

/* Earlier or later in the run the address may hold data or another library, which an int3 would corrupt. */
static bool is_usable(const struct gdb *g, const struct task *t, struct point *p)
{
	unsigned char code[CODE_AROUND] = {0};
	uint64_t id;

	if (pread(g->followed.mem, code, sizeof code, (off_t)(p->def.address - CODE_BEFORE)) <= CODE_BEFORE &&
	    pread(g->followed.mem, code + CODE_BEFORE, 1, (off_t)p->def.address) != 1)
		return false;
	if (p->checked && !memcmp(code, p->code, sizeof code))
		return p->trap_at != 0;
	memcpy(p->code, code, sizeof code);
	id = traps_code_at(g, p->def.address).id;
	p->checked = true;
	p->trap_at = id && (!p->def.code.id || p->def.code.id == id) ? address_executed(t, p->def.address) : 0;
	return p->trap_at != 0;
}

void traps_insert_breakpoints(struct gdb *g, const struct task *t, uint64_t except)
{
	EACH_POINT(p, g)
	p->inserted = p->on && p->def.kind == DEBUG_BREAK && is_usable(g, t, p) && p->trap_at != except;
	EACH_POINT(p, g)
	p->inserted = p->inserted && patch_set_breakpoint(t, PATCH_GDB, p->trap_at);
}

bool traps_remove_breakpoints(struct gdb *g, const struct task *t, uint64_t address)
{
	bool found = false;

	EACH_POINT(p, g)
	if (p->inserted) {
		p->inserted = false;
		found |= p->trap_at == address;
		patch_clear_breakpoint(t, PATCH_GDB, p->trap_at);
	}
	return found;
}

/* ---- watchpoints ---- */

/* Covers the watchpoint with aligned pieces, from wanted[*n] on. False: there are too few registers. */
static bool request_registers(struct gdb *g, struct point *p, struct debugreg *wanted, unsigned *n)
{
	const uint64_t end = p->def.address + p->def.length;

	for (uint64_t at = p->def.address; at < end;) {
		unsigned size = 8;

		while (at % size || at + size > end)
			size /= 2;
		if (*n == debugreg_room(g->slice.task, DEBUGREG_GDB))
			return false;
		wanted[*n] =
			(struct debugreg){at, p->def.kind == DEBUG_ACCESS ? DEBUGREG_ACCESS : DEBUGREG_WRITE, size};
		p->registers |= 1U << (*n)++;
		at += size;
	}
	return true;
}

bool traps_load_watchpoints(struct gdb *g)
{
	struct debugreg wanted[DEBUG_REGS] = {0};
	unsigned n = 0;

	EACH_POINT(p, g)
	{
		p->registers = 0;
		if (p->on && p->def.kind != DEBUG_BREAK && !request_registers(g, p, wanted, &n))
			return false;
	}
	return !n || debugreg_set(g->slice.task, DEBUGREG_GDB, wanted);
}

void traps_unload_watchpoints(struct gdb *g, unsigned hits)
{
	if (!debugreg_granted(g->slice.task, DEBUGREG_GDB))
		return;
	EACH_POINT(p, g)
	p->touched |= (hits & p->registers) != 0;
	debugreg_set(g->slice.task, DEBUGREG_GDB, NULL);
}

/* What a debug register would report for the instruction that is about to be single-stepped. */
void traps_note_accesses(struct gdb *g, const struct insn *i, const struct regs *r)
{
	enum { DIRECTION_FLAG = 0x400 };

	if (i->ends || i->ins.meta.category == ZYDIS_CATEGORY_WIDENOP ||
	    i->ins.meta.category == ZYDIS_CATEGORY_PREFETCH)
		return;
	EACH_POINT(p, g)
	for (unsigned k = 0; p->on && p->def.kind == DEBUG_ACCESS && k < i->ins.operand_count; k++) {
		const ZydisDecodedOperand *o = &i->op[k];
		uint64_t at, size = o->size / 8;

		if (o->type != ZYDIS_OPERAND_TYPE_MEMORY || !o->actions || o->mem.type == ZYDIS_MEMOP_TYPE_AGEN ||
		    !insn_address(i, o, r, &at))
			continue;
		if (i->ins.attributes & ZYDIS_ATTRIB_HAS_REP) {
			at -= X86_REG(r, eflags) & DIRECTION_FLAG ? size * (X86_REG(r, rcx) - 1) : 0;
			size *= X86_REG(r, rcx);
		}
		p->touched |= size && at < p->def.address + p->def.length && p->def.address < at + size;
	}
}

bool traps_watch_triggered(struct gdb *g, struct point *p)
{
	bool triggered = p->touched, was_readable = p->readable;
	unsigned char *now;

	p->touched = false;
	if (p->def.kind == DEBUG_ACCESS)
		return triggered;
	now = xmalloc(p->def.length);
	p->readable = pread(g->followed.mem, now, p->def.length, (off_t)p->def.address) == (ssize_t)p->def.length;
	triggered = was_readable && p->readable && memcmp(now, p->value, p->def.length) != 0;
	free(p->value);
	p->value = now;
	return triggered;
}
