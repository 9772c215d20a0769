#include "tracer/patch/debugreg.h"

#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/sim.h"

#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

/* The fields of DR_CONTROL. */
enum { DR_RW_EXECUTE = 0, DR_RW_WRITE = 1, DR_RW_READ = 3, DR_LEN_1 = 0, DR_LEN_2 = 4, DR_LEN_4 = 12, DR_LEN_8 = 8 };
enum { DR_ENABLE_SIZE = 2, DR_CONTROL_SHIFT = 16, DR_CONTROL_SIZE = 4 };

static const enum debugreg_owner priority[] = {DEBUGREG_SITES, DEBUGREG_WATCHES, DEBUGREG_PROBES, DEBUGREG_GDB};

/* struct task.debugregs */
struct debugregs {
	struct debugreg wanted[DEBUGREG_OWNERS][DEBUG_REGS];
	struct grant {
		enum debugreg_owner owner;
		unsigned request;
	} grant[DEBUG_REGS]; /* of each register */
	unsigned n;
};

static bool poke(const struct task *t, unsigned n, uint64_t v)
{
	return x86_set_debugreg(t->tid, n, v);
}

static unsigned read_status(const struct task *t)
{
	return (unsigned)x86_debugreg(t->tid, DR_STATUS);
}

static const struct debugreg *request_in(const struct debugregs *d, unsigned reg)
{
	return &d->wanted[d->grant[reg].owner][d->grant[reg].request];
}

/* The registers of a set of owners, a bit for each. */
static unsigned registers_of(const struct task *t, unsigned owners)
{
	unsigned registers = 0;

	for (unsigned i = 0; t->debugregs && i < t->debugregs->n; i++)
		registers |= (owners >> t->debugregs->grant[i].owner & 1) << i;
	return registers;
}

static unsigned requests_in(const struct task *t, unsigned registers)
{
	unsigned requests = 0;

	for (; registers; registers &= registers - 1)
		requests |= 1u << t->debugregs->grant[__builtin_ctz(registers)].request;
	return requests;
}

static bool load(const struct task *t)
{
	static const uint64_t kinds[] = {
		[DEBUGREG_EXECUTE] = DR_RW_EXECUTE, [DEBUGREG_WRITE] = DR_RW_WRITE, [DEBUGREG_ACCESS] = DR_RW_READ};
	static const uint64_t lengths[] = {[1] = DR_LEN_1, [2] = DR_LEN_2, [4] = DR_LEN_4, [8] = DR_LEN_8};
	struct debugregs *d = t->debugregs;
	uint64_t control = 0;
	bool ok = poke(t, DR_CONTROL, 0);

	d->n = 0;
	for (size_t o = 0; o < ARRAY_LEN(priority); o++)
		for (unsigned i = 0; i < DEBUG_REGS && d->n < DEBUG_REGS; i++) {
			const struct debugreg *r = &d->wanted[priority[o]][i];

			if (!r->kind)
				continue;
			ENSURE(r->length < ARRAY_LEN(lengths) && r->length && r->at % r->length == 0);
			ok &= poke(t, d->n, r->at);
			control |= 1ull << DR_ENABLE_SIZE * d->n;
			control |= (kinds[r->kind] | lengths[r->length]) << (DR_CONTROL_SHIFT + DR_CONTROL_SIZE * d->n);
			d->grant[d->n++] = (struct grant){priority[o], i};
		}
	return !control || (poke(t, DR_CONTROL, control) && ok);
}

unsigned debugreg_set(struct task *t, enum debugreg_owner owner, const struct debugreg wanted[DEBUG_REGS])
{
	static const struct debugreg none[DEBUG_REGS];
	const unsigned had = registers_of(t, 1u << owner);

	if (!t->debugregs)
		t->debugregs = xnew(struct debugregs);
	memcpy(t->debugregs->wanted[owner], wanted ? wanted : none, sizeof none);
	if (load(t)) {
		/* gdb's registers are the last, and the other owners must still see their hits. */
		if (owner == DEBUGREG_GDB && had)
			poke(t, DR_STATUS, read_status(t) & ~had);
	} else if (owner != DEBUGREG_GDB) {
		sim_warn(t->sim, "no hardware breakpoint is available: %s", strerror(errno));
	} else if (wanted) { /* gdb single-steps instead */
		return debugreg_set(t, owner, NULL);
	}
	return debugreg_granted(t, owner);
}

unsigned debugreg_set_all(struct task *t, enum debugreg_owner owner, const uint64_t at[DEBUG_REGS], int kind)
{
	struct debugreg wanted[DEBUG_REGS];

	for (unsigned i = 0; i < DEBUG_REGS; i++)
		wanted[i] = (struct debugreg){at[i], at[i] ? kind : DEBUGREG_UNUSED, 1};
	return debugreg_set(t, owner, wanted);
}

unsigned debugreg_granted(const struct task *t, enum debugreg_owner owner)
{
	return requests_in(t, registers_of(t, 1u << owner));
}

unsigned debugreg_room(const struct task *t, enum debugreg_owner owner)
{
	unsigned earlier = 0;

	for (size_t o = 0; priority[o] != owner; o++)
		earlier |= 1u << priority[o];
	return DEBUG_REGS - (unsigned)__builtin_popcount(registers_of(t, earlier));
}

static unsigned hit_registers(const struct task *t, unsigned owners)
{
	const unsigned registers = registers_of(t, owners);

	return registers ? read_status(t) & registers : 0;
}

unsigned debugreg_hits(const struct task *t, enum debugreg_owner owner)
{
	return requests_in(t, hit_registers(t, 1u << owner));
}

void debugreg_forget_hits(const struct task *t)
{
	poke(t, DR_STATUS, 0);
}

bool debugreg_any(const struct task *t, unsigned owners)
{
	return registers_of(t, owners) != 0;
}

bool debugreg_any_hit(const struct task *t, unsigned owners)
{
	return hit_registers(t, owners) != 0;
}

bool debugreg_breaks_at(const struct task *t, unsigned owners, uint64_t at)
{
	for (unsigned registers = registers_of(t, owners); registers; registers &= registers - 1) {
		const struct debugreg *r = request_in(t->debugregs, (unsigned)__builtin_ctz(registers));

		if (r->kind == DEBUGREG_EXECUTE && r->at == at)
			return true;
	}
	return false;
}

void debugreg_free(struct task *t)
{
	free(t->debugregs);
	t->debugregs = NULL;
}
